{{- if .Values.monitoring.enabled }}
{{- $monitoring := include "stalewatch.monitoring" . | fromJson }}
{{- $metadata := set (include "stalewatch.metadata" . | fromYaml) "labels" $monitoring.monitorLabels }}
{{- /* `helm template` and Argo CD show no notes. */}}
{{- if and $monitoring.left .Values.prometheus.lookup }}
{{- $_ := set $metadata "annotations" (dict "stalewatch.dev/notes" (concat $monitoring.found $monitoring.left | join "\n")) }}
{{- end }}
{{- $secret := include "stalewatch.text" .Values.monitoring.tokenSecret }}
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
      {{- if eq (include "stalewatch.namespaceLabel" .) "exported_namespace" }}
      # Moves the namespace of the Job to exported_namespace, where the rules expect it.
      honorLabels: false
      {{- else }}
      # Keeps the namespace of the Job in alerts.
      honorLabels: true
      {{- end }}
      {{- if include "stalewatch.secure" . }}
      scheme: https
      {{- if $secret }}
      authorization:
        credentials:
          name: {{ quote $secret }}
          key: token
      {{- else if .Values.monitoring.podMonitor }}
      {{- fail "a PodMonitor can send a token only from a Secret: set monitoring.tokenSecret" }}
      {{- else }}
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      {{- end }}
      tlsConfig:
        {{- .Values.monitoring.tlsConfig | default (dict "insecureSkipVerify" true) | toYaml | nindent 8 }}
      {{- end }}
{{- end }}
