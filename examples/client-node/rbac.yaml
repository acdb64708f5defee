apiVersion: v1
kind: ServiceAccount
metadata: { name: report-example, namespace: default }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: report-example }
rules:
  - { apiGroups: [example.com], resources: [reports], verbs: [list, watch] }
  - { apiGroups: [example.com], resources: [reports/status], verbs: [patch] }
  - { apiGroups: [batch], resources: [jobs], verbs: [list, watch, create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: report-example }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: report-example }
subjects:
  - { kind: ServiceAccount, name: report-example, namespace: default }
