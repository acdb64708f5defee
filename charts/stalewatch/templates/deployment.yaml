{{- if ne .Values.mode "sidecar" }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "stalewatch.metadata" . | nindent 2 }}
spec:
  replicas: 1
  # Two pods would export every series twice, and share the claim.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      {{- include "stalewatch.podSelector" . | nindent 6 }}
  template:
    {{- include "stalewatch.pod" . | nindent 4 }}
{{- end }}
