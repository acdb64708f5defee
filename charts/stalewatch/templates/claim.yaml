{{- $persistence := .Values.persistence | default dict }}
{{- if and (include "stalewatch.claim" .) (not (include "stalewatch.text" $persistence.existingClaim)) }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "stalewatch.metadata" . | nindent 2 }}
  annotations:
    # A rollback to a revision without persistence would delete it.
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  {{- with include "stalewatch.text" $persistence.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ include "stalewatch.text" $persistence.size | default "1Gi" }}
{{- end }}
