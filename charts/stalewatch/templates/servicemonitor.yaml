{{- /* Also in mode sidecar: a PodMonitor cannot send the token of Prometheus without a Secret. */}}
{{- if .Values.monitoring.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "stalewatch.monitoringMetadata" . | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "stalewatch.labels" . | nindent 6 }}
  endpoints:
    - port: metrics
      # Keeps the namespace of the Job in alerts.
      honorLabels: true
      {{- if include "stalewatch.secure" . }}
      scheme: https
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      tlsConfig:
        {{- .Values.monitoring.tlsConfig | default (dict "insecureSkipVerify" true) | toYaml | nindent 8 }}
      {{- end }}
{{- end }}
