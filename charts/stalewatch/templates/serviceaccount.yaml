{{- if not (include "stalewatch.text" .Values.serviceAccount.existing) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "stalewatch.metadata" . | nindent 2 }}
{{- end }}
