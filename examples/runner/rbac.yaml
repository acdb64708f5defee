# For the controller in the README of the repository.
apiVersion: v1
kind: ServiceAccount
metadata: { name: runner, namespace: default }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: runner }
rules:
  - { apiGroups: [""], resources: [configmaps], verbs: [list, watch] }
  # Required to own Jobs.
  - { apiGroups: [""], resources: [configmaps/finalizers], verbs: [update] }
  - { apiGroups: [batch], resources: [jobs], verbs: [list, watch, create] }
  # Required to check who reads the metrics.
  - { apiGroups: [authentication.k8s.io], resources: [tokenreviews], verbs: [create] }
  - { apiGroups: [authorization.k8s.io], resources: [subjectaccessreviews], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: runner }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: runner }
subjects:
  - { kind: ServiceAccount, name: runner, namespace: default }
