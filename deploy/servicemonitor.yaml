# Generated: npm run generate. Changes made here are lost.
---
# Source: stalewatch/templates/scraper.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/instance: stalewatch
    app.kubernetes.io/name: stalewatch
  name: stalewatch-scraper
  namespace: stalewatch
automountServiceAccountToken: false
---
# Source: stalewatch/templates/scraper.yaml
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  annotations:
    kubernetes.io/service-account.name: stalewatch-scraper
  labels:
    app.kubernetes.io/instance: stalewatch
    app.kubernetes.io/name: stalewatch
  name: stalewatch-scraper
  namespace: stalewatch
---
# Source: stalewatch/templates/scraper.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: stalewatch
    app.kubernetes.io/name: stalewatch
  name: stalewatch-scraper
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: stalewatch-metrics-reader
subjects:
  - kind: ServiceAccount
    name: stalewatch-scraper
    namespace: "stalewatch"
---
# Source: stalewatch/templates/monitor.yaml
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  labels:
    app.kubernetes.io/instance: stalewatch
    app.kubernetes.io/name: stalewatch
  name: stalewatch
  namespace: stalewatch
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: stalewatch
      stalewatch: "stalewatch"
  endpoints:
    - port: metrics
      # Keeps the namespace of the Job in alerts.
      honorLabels: true
      scheme: https
      authorization:
        credentials:
          name: "stalewatch-scraper"
          key: token
      tlsConfig:
        insecureSkipVerify: true
