apiVersion: apps/v1
kind: Deployment
metadata: { name: controller, namespace: default }
spec:
  # Without leader election, only one process may run.
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app: controller }
  template:
    metadata:
      labels: { app: controller }
    spec:
      serviceAccountName: controller
      securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: controller
          image: controller
          command: [node, main.ts]
          resources: { requests: { cpu: 50m, memory: 256Mi } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          ports:
            - { name: metrics, containerPort: 8443 }
            - { name: health, containerPort: 8081 }
          livenessProbe:
            httpGet: { path: /healthz, port: health }
          readinessProbe:
            httpGet: { path: /readyz, port: health }
---
apiVersion: v1
kind: Service
metadata:
  name: controller
  namespace: default
  labels: { app: controller }
spec:
  selector: { app: controller }
  ports:
    - { name: metrics, port: 8443, targetPort: metrics }
---
# Bind this role to the service account of your Prometheus.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: controller-metrics-reader }
rules:
  - { nonResourceURLs: [/metrics], verbs: [get] }
