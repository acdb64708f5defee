image: { repository: registry.example.com/stalewatch, tag: test }
imagePullSecrets: [{ name: registry }]
config:
  lag-budget: 1m
  max-series: 2000000
  termination-messages: false
  owners: [/etc/stalewatch/owners.yaml]
files:
  owners.yaml: |
    - { group: example.com, version: v1, kind: Backup, resource: backups }
controllers:
  - { group: example.com, resource: backups, like: kopf, workload: backup-operator }
env: [{ name: OTEL_SERVICE_NAME, value: jobs }]
ports: { metrics: 9444 }
monitoring: { enabled: true, labels: { release: stack } }
prometheus: { namespace: monitoring, serviceAccount: prometheus }
rbac:
  extraRules: [{ apiGroups: [example.com], resources: [backups], verbs: [list, watch] }]
resources: { limits: { memory: 1Gi } }
extraContainers:
  - name: proxy
    image: registry.example.com/proxy
    ports: [{ name: page, containerPort: 8080 }]
    securityContext:
      runAsNonRoot: true
      allowPrivilegeEscalation: false
      capabilities: { drop: [ALL] }
      seccompProfile: { type: RuntimeDefault }
extraVolumes: [{ name: ca, configMap: { name: ca } }]
extraVolumeMounts: [{ name: ca, mountPath: /etc/ca }]
podLabels: { team: platform }
podAnnotations: { example.com/team: platform }
nodeSelector: { pool: system }
tolerations: [{ key: system, operator: Exists }]
priorityClassName: system-cluster-critical
