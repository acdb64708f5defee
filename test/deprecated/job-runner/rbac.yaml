# What the controller may do in the namespaces that it works in; bind it to its service account.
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
  # The owner references of its Jobs and leases block the deletion of the run.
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
