{{- if include "stalewatch.isMonitored" . }}
{{- /* Only a lookup shows that Helm itself is about to create the object. Argo CD may install the CRDs in the same sync. */}}
{{- if and (not (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1")) (lookup "v1" "ConfigMap" .Release.Namespace "") }}
{{- fail "monitoring.enabled needs Prometheus Operator, and this cluster does not have its CRDs: install it first, such as with kube-prometheus-stack, or leave out the values of monitoring and read \"Without Prometheus Operator\" in docs/install.md" }}
{{- end }}
{{- $monitoring := include "stalewatch.monitoring" . | fromJson }}
{{- $metadata := set (include "stalewatch.metadata" . | fromYaml) "labels" $monitoring.monitorLabels }}
{{- /* Argo CD, Flux and `helm template` show no notes. */}}
{{- if .Values.prometheus.lookup }}
{{- $notes := include "stalewatch.monitoringNotes" . | fromJson }}
{{- $lines := concat ($notes.found | default list) ($notes.left | default list) }}
{{- $_ := set $metadata "annotations" (dict "stalewatch.dev/notes" (join "\n" $lines)) }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: {{ include "stalewatch.monitorKind" . }}
metadata:
  {{- toYaml $metadata | nindent 2 }}
spec:
  selector:
    matchLabels:
  {{- if .Values.monitoring.podMonitor }}
      {{- include "stalewatch.podSelector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: stalewatch
      # The same job as with the ServiceMonitor.
      relabelings:
        - action: replace
          targetLabel: job
          replacement: {{ $metadata.name }}
  {{- else }}
      {{- include "stalewatch.serviceSelector" . | nindent 6 }}
  endpoints:
    - port: metrics
  {{- end }}
      {{- with .Values.monitoring.interval }}
      interval: {{ . }}
      {{- end }}
      {{- if eq (include "stalewatch.namespaceLabel" .) "exported_namespace" }}
      # Moves the namespace of the Job to exported_namespace, where the rules expect it.
      honorLabels: false
      {{- else }}
      # Keeps the namespace of the Job in alerts.
      honorLabels: true
      {{- end }}
      {{- if include "stalewatch.secure" . }}
      scheme: https
      authorization:
        credentials:
          name: {{ include "stalewatch.text" .Values.monitoring.tokenSecret | default (include "stalewatch.scraper" .) | quote }}
          key: token
      tlsConfig:
        {{- .Values.monitoring.tlsConfig | default (dict "insecureSkipVerify" true) | toYaml | nindent 8 }}
      {{- end }}
{{- end }}
