# Lets a Prometheus of the Prometheus Operator scrape the controller of deploy.yaml. Replace the marked label, which is that of
# kube-prometheus-stack as the release kps.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: backup-controller
  namespace: backup-controller
  labels:
    release: kps # must match the serviceMonitorSelector of your Prometheus
spec:
  selector:
    matchLabels: { app: backup-controller }
  endpoints:
    # For an InformerController that serves plain HTTP, keep only the port, and omit the objects below.
    - port: metrics
      scheme: https
      # The Manager signs its own certificate, so Prometheus sends a token that may only read /metrics.
      tlsConfig: { insecureSkipVerify: true }
      authorization:
        credentials: { name: backup-controller-scraper, key: token }
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: backup-controller-scraper
  namespace: backup-controller
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  name: backup-controller-scraper
  namespace: backup-controller
  annotations:
    kubernetes.io/service-account.name: backup-controller-scraper
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: backup-controller-metrics-reader
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: backup-controller-metrics-reader }
subjects:
  - kind: ServiceAccount
    name: backup-controller-scraper
    namespace: backup-controller
