apiVersion: v1
kind: ServiceAccount
metadata: { name: cronjob-example, namespace: default }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: cronjob-example }
rules:
  - { apiGroups: [batch.example.com], resources: [cronjobs], verbs: [list, watch] }
  - { apiGroups: [batch.example.com], resources: [cronjobs/status], verbs: [patch] }
  # Required to own Jobs.
  - { apiGroups: [batch.example.com], resources: [cronjobs/finalizers], verbs: [update] }
  - { apiGroups: [batch], resources: [jobs], verbs: [list, watch, create, delete] }
  # Required for leader election.
  - { apiGroups: [""], resources: [events], verbs: [create, patch] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [cronjob-example], verbs: [get, patch] }
  # Required to check who reads the metrics.
  - { apiGroups: [authentication.k8s.io], resources: [tokenreviews], verbs: [create] }
  - { apiGroups: [authorization.k8s.io], resources: [subjectaccessreviews], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: cronjob-example }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cronjob-example }
subjects:
  - { kind: ServiceAccount, name: cronjob-example, namespace: default }
