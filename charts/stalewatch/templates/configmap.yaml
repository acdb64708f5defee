apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "stalewatch.metadata" . | nindent 2 }}
  {{- if eq .Values.mode "sidecar" }}
  annotations:
    # The pods of your controller cannot start without it, as long as they have the container.
    helm.sh/resource-policy: keep
  {{- end }}
data:
  config.yaml: |
    {{- include "stalewatch.config" . | nindent 4 }}
  {{- if eq .Values.mode "sidecar" }}
  patch: |
    spec:
      template:
        {{- include "stalewatch.pod" . | nindent 8 }}
  removal-patch: |
    spec:
      template:
        {{- include "stalewatch.removal" . | trim | nindent 8 }}
  # The pod of `helm test` cannot reach the targets on the loopback of your controller.
  helm-test.yaml: |
    {{- omit (include "stalewatch.config" . | fromYaml) "target" | toYaml | nindent 4 }}
  {{- end }}
  {{- with include "stalewatch.files" . | fromJson }}{{ toYaml . | nindent 2 }}{{ end }}
