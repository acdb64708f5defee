{{- $clusterWide := ne .Values.mode "namespace" }}
{{- $kind := ternary "ClusterRole" "Role" $clusterWide }}
{{- $metadata := include "stalewatch.metadata" . | fromYaml }}
{{- if $clusterWide }}{{ $metadata = omit $metadata "namespace" }}{{ end }}
{{- $config := include "stalewatch.config" . | fromYaml }}
{{- $readsLogs := get $config "controller-logs" | toString | eq "true" }}
{{- /* The setting is a list, or names with commas between them. */}}
{{- $logNamespaces := get $config "controller-logs-namespace" | default list | join "," | nospace | splitList "," | compact | uniq }}
{{- $reviews := and $clusterWide (include "stalewatch.secure" .) -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  {{- toYaml $metadata | nindent 2 }}
rules:
  - apiGroups: [batch]
    resources: [jobs, cronjobs]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [list, watch]
  # Show whether their controllers answer.
  - apiGroups: [apps]
    resources: [deployments, replicasets, statefulsets, daemonsets]
    verbs: [list, watch]
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [persistentvolumeclaims{{ if $clusterWide }}, namespaces{{ end }}]
    verbs: [list, watch]
  {{- range $group, $resources := include "stalewatch.operatorTypes" . | fromJson }}
  - apiGroups: [{{ $group }}]
    resources: [{{ join ", " $resources }}]
    verbs: [list, watch]
  {{- end }}
  {{- range $group, $resources := include "stalewatch.installedTypes" . | fromJson }}
  - {apiGroups: [{{ quote $group }}], resources: {{ toJson $resources }}, verbs: [list, watch]}
  {{- end }}
  # Listed only to find the cause of a problem.
  - apiGroups: [""]
    resources: [events{{ if $clusterWide }}, nodes{{ end }}]
    verbs: [list]
  {{- if ne (toString .Values.rbac.readRoles) "false" }}
  # Show which workload answers a type. Listed at most every ten minutes.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles, rolebindings{{ if $clusterWide }}, clusterroles, clusterrolebindings{{ end }}]
    verbs: [list]
  {{- if $clusterWide }}
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    verbs: [list]
  {{- end }}
  {{- end }}
  {{- if or (get $config "keep-logs" | toString | eq "true") (get $config "alert-log-line" | toString | eq "true") }}
  # Read only when a container of a Job fails or is stopped.
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
  {{- end }}
  {{- if and $readsLogs (not $logNamespaces) }}
  # Read only for the workloads that run controllers.
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
  {{- end }}
  {{- if $clusterWide }}
  # Names the aggregated API that keeps a cache from syncing.
  - apiGroups: [apiregistration.k8s.io]
    resources: [apiservices]
    verbs: [list]
  {{- if include "stalewatch.isMonitored" . }}
  # Show the way from a scrape to a notification, and whether Prometheus Operator answers.
  - apiGroups: [monitoring.coreos.com]
    resources: [{{ include "stalewatch.monitoringTypes" . }}]
    verbs: [list]
  - apiGroups: [monitoring.coreos.com]
    resources: [prometheuses, prometheusagents, thanosrulers, alertmanagers]
    verbs: [list, watch]
  {{- end }}
  {{- end }}
  {{- if $reviews }}
  # Reviews check the tokens of scrapes. They store nothing.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
  {{- end }}
  {{- with .Values.rbac.extraRules }}{{ toYaml . | nindent 2 }}{{ end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $kind }}
  name: {{ $metadata.name }}
subjects:
  - kind: ServiceAccount
    name: {{ include "stalewatch.serviceAccount" . }}
    namespace: {{ .Release.Namespace | quote }}
{{- range ternary $logNamespaces list $readsLogs }}
{{- /* Releases with the same name in two namespaces may read the logs of the same third one. */}}
{{- $logs := merge (dict "name" (printf "%s-logs-%s" $metadata.name $.Release.Namespace) "namespace" .) $metadata }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- toYaml $logs | nindent 2 }}
rules:
  # Read only for the workloads that run controllers.
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- toYaml $logs | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $logs.name }}
subjects:
  - kind: ServiceAccount
    name: {{ include "stalewatch.serviceAccount" $ }}
    namespace: {{ $.Release.Namespace | quote }}
{{- end }}
{{- if .Values.rbac.view }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  {{- toYaml (merge (dict "name" (printf "%s-view" $metadata.name)) $metadata) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: view
subjects:
  - kind: ServiceAccount
    name: {{ include "stalewatch.serviceAccount" . }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
{{- if $reviews }}
{{- $reader := merge (dict "name" (printf "%s-metrics-reader" $metadata.name)) $metadata }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- toYaml $reader | nindent 2 }}
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
{{- with include "stalewatch.text" .Values.prometheus.serviceAccount }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- toYaml $reader | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $reader.name }}
subjects:
  - kind: ServiceAccount
    name: {{ toYaml . }}
    namespace: {{ include "stalewatch.text" $.Values.prometheus.namespace | required "prometheus.serviceAccount needs a namespace: set prometheus.namespace" | quote }}
{{- end }}
{{- end }}
