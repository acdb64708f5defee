# Lets a Prometheus of the Prometheus Operator scrape the controller of deploy.yaml. Replace the three marked values, which are those of
# kube-prometheus-stack as the release kps in the namespace monitoring.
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
    # For an InformerController that serves plain HTTP, keep only the port, and omit the binding below.
    - port: metrics
      scheme: https
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      # The Manager signs its own certificate.
      tlsConfig: { insecureSkipVerify: true }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: backup-controller-metrics-reader
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: backup-controller-metrics-reader }
subjects:
  - kind: ServiceAccount
    name: kps-kube-prometheus-stack-prometheus # the service account of your Prometheus
    namespace: monitoring # and its namespace
