# Generated: npm run generate. Changes made here are lost.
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
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      tlsConfig:
        insecureSkipVerify: true
