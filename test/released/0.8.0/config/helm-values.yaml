mode: cluster
image: { repository: registry.example.com/stalewatch, tag: frozen }
imagePullSecrets: [{ name: registry }]
config:
  lag-budget: 1m
  cron-time-zone: Europe/Berlin
  owner-labels: [team]
  max-series: 2000
  termination-messages: false
  thresholds: /etc/stalewatch/thresholds.yaml
  owners: [/etc/stalewatch/owners.yaml]
files:
  thresholds.yaml: |
    - { check: image-pull, warning: 5m }
  owners.yaml: |
    - { group: example.com, version: v1, kind: Run, resource: runs }
controllers:
  - { group: example.com, resource: backups, like: kopf, workload: backup-operator }
env: [{ name: OTEL_SERVICE_NAME, value: jobs }]
ports: { metrics: 9444, health: 9082 }
logs: { enabled: true, controllers: { enabled: true, namespaces: [frozen-operators] } }
persistence: { enabled: true, storageClass: frozen-class, size: 2Gi }
monitoring: { receiver: { webhookConfigs: [{ urlSecret: { name: frozen-webhook, key: url } }] }, alertmanagerNamespace: frozen-alerts, testAlert: 1798000000, enabled: true, podMonitor: true, tokenSecret: frozen-token, labels: { release: stack }, rules: true, inhibitions: true, dashboards: true, tlsConfig: {}, config: { cluster-label: k8s_cluster, namespace-label: exported_namespace, keep-firing-for: false, unused-rules: false, status-url: "https://stalewatch.example.com", label: { tier: platform }, severity: { StalewatchJobFailed: info } } }
prometheus: { lookup: false, namespace: monitoring, serviceAccount: prometheus }
serviceAccount: { existing: "" }
rbac:
  view: true
  readRoles: true
  installedTypes: false
  typesWithoutSubresource: false
  apiGroups: [kueue.x-k8s.io]
  extraRules: [{ apiGroups: [example.com], resources: [runs, backups], verbs: [list, watch] }]
networkPolicy: { enabled: true }
resources: { limits: { memory: 1Gi } }
securityContext: { runAsUser: 1000 }
extraContainers: []
extraVolumes: [{ name: ca, configMap: { name: ca } }]
extraVolumeMounts: [{ name: ca, mountPath: /etc/ca }]
podLabels: { team: platform }
podAnnotations: { example.com/team: platform }
nodeSelector: { pool: system }
tolerations: [{ key: system, operator: Exists }]
affinity: {}
priorityClassName: system-cluster-critical
