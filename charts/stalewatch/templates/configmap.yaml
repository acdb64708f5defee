apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "stalewatch.metadata" . | nindent 2 }}
data:
  config.yaml: |
    {{- include "stalewatch.config" . | nindent 4 }}
  {{- if eq .Values.mode "sidecar" }}
  patch: |
    spec:
      template:
        {{- include "stalewatch.pod" . | nindent 8 }}
  {{- end }}
  {{- with include "stalewatch.files" . | fromJson }}{{ toYaml . | nindent 2 }}{{ end }}
