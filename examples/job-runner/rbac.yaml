apiVersion: v1
kind: ServiceAccount
metadata: { name: job-runner, namespace: default }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: job-runner
rules:
  - apiGroups: [example.com]
    resources: [terraformruns]
    verbs: [get, list, watch, patch]
  - apiGroups: [example.com]
    resources: [terraformruns/status]
    verbs: [patch]
  # Required for the field blockOwnerDeletion in the owner references of Jobs and leases.
  - apiGroups: [example.com]
    resources: [terraformruns/finalizers]
    verbs: [update]
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, watch, create]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, create, patch, delete]
  # Required to check who reads the metrics.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: job-runner }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: job-runner }
subjects:
  - { kind: ServiceAccount, name: job-runner, namespace: default }
