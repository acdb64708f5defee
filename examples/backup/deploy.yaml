apiVersion: v1
kind: Namespace
metadata:
  name: backup-controller
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: backup-controller
  namespace: backup-controller
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: backup-controller
rules:
  - apiGroups: [example.com]
    resources: [backups]
    verbs: [list, watch, patch]
  - apiGroups: [example.com]
    resources: [backups/status]
    verbs: [patch]
  # Required to own Jobs.
  - apiGroups: [example.com]
    resources: [backups/finalizers]
    verbs: [update]
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, watch, create]
  # Leader election requires both Events and Leases.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, patch]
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
metadata:
  name: backup-controller
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: backup-controller }
subjects:
  - { kind: ServiceAccount, name: backup-controller, namespace: backup-controller }
---
# Bind this role to the service account of your Prometheus.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: backup-controller-metrics-reader
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
---
apiVersion: v1
kind: Service
metadata:
  name: backup-controller
  namespace: backup-controller
  labels: { app: backup-controller }
spec:
  selector: { app: backup-controller }
  ports:
    - { name: metrics, port: 8443, targetPort: metrics }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: backup-controller
  namespace: backup-controller
spec:
  replicas: 2
  selector:
    matchLabels: { app: backup-controller }
  template:
    metadata:
      labels: { app: backup-controller }
    spec:
      serviceAccountName: backup-controller
      securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: backup-controller
          image: registry.example/backup-controller:v1
          resources: { requests: { cpu: 50m, memory: 256Mi } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          ports:
            - { name: metrics, containerPort: 8443 }
            - { name: health, containerPort: 8081 }
          livenessProbe:
            httpGet: { path: /healthz, port: health }
          readinessProbe:
            httpGet: { path: /readyz, port: health }
