# Tables show this workload as pools-system/controller. The forms for scripts have the bare name.
apiVersion: apps/v1
kind: Deployment
metadata:
  { name: controller, namespace: pools-system, uid: a, generation: 1, creationTimestamp: "2026-06-01T09:00:00Z" }
spec:
  replicas: 1
  selector: { matchLabels: { app: controller } }
  template:
    metadata: { labels: { app: controller } }
    spec: { serviceAccountName: controller, containers: [{ name: main, image: example.com/pools:v1 }] }
status: { observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1 }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: pools, uid: b }
rules: [{ apiGroups: [pools.example.com], resources: [pools, pools/status], verbs: [list, watch, update] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: pools, uid: c }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pools }
subjects: [{ kind: ServiceAccount, name: controller, namespace: pools-system }]
---
apiVersion: pools.example.com/v1
kind: Pool
metadata: { name: a, namespace: shop, uid: d, generation: 1, creationTimestamp: "2026-06-01T09:00:00Z" }
spec: {}
status: { observedGeneration: 1 }
