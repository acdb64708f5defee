{{- $metadata := merge (dict "name" (include "stalewatch.stateName" .)) (include "stalewatch.metadata" . | fromYaml) -}}
# The sidecar keeps its state here. It has no data, so that Helm, Argo CD and Flux leave the sidecar's alone.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- toYaml $metadata | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- toYaml $metadata | nindent 2 }}
rules:
  # The sidecar's only write.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ quote $metadata.name }}]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $metadata.name }}
subjects:
  - kind: ServiceAccount
    name: {{ include "stalewatch.serviceAccount" . }}
    namespace: {{ .Release.Namespace | quote }}
