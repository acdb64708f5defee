{{- /* Prometheus can't verify the default certificate, so it gets a token that is good for little else. */}}
{{- with include "stalewatch.scraper" . }}
{{- $metadata := set (include "stalewatch.metadata" $ | fromYaml) "name" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- toYaml $metadata | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  {{- merge (dict "annotations" (dict "kubernetes.io/service-account.name" .)) $metadata | toYaml | nindent 2 }}
{{- if ne $.Values.mode "namespace" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- omit $metadata "namespace" | toYaml | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "stalewatch.name" $ }}-metrics-reader
subjects:
  - kind: ServiceAccount
    name: {{ . }}
    namespace: {{ $.Release.Namespace | quote }}
{{- end }}
{{- end }}
