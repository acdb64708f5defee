# cluster: a Deployment that watches all namespaces.
# namespace: a Deployment that watches its own namespace, without cluster-wide permissions.
# sidecar: permissions, and a patch that adds the container to the pod of your controller.
mode: cluster

image:
  repository: stalewatch
  # Defaults to the appVersion of the chart. To pin a digest, use TAG@sha256:DIGEST.
  tag: ""
imagePullSecrets: []

# Flags of `stalewatch run` without the leading dashes, such as `lag-budget: 1m`.
config: {}
# Texts by file name, mounted in /etc/stalewatch. For the flags `thresholds` and `owners`.
files: {}
# Profiles of more resource types, as in the file of the flag `controllers`. Each type also needs a rule in rbac.extraRules.
controllers: []
# Environment variables of the container, such as OTEL_EXPORTER_OTLP_ENDPOINT.
env: []
ports:
  metrics: 8444
  health: 8082

monitoring:
  # Creates the ServiceMonitor, the alert rules and the dashboards. Requires the CRDs of Prometheus Operator.
  enabled: false
  # Labels that the serviceMonitorSelector and the ruleSelector of your Prometheus require.
  labels: {}
  # Disable these in all but one release per cluster.
  rules: true
  dashboards: true
  # Of the ServiceMonitor. If empty, Prometheus accepts any certificate, because the default one is self-signed.
  tlsConfig: {}

prometheus:
  # If set, the NetworkPolicy allows scrapes only from this namespace.
  namespace: ""
  # If set, this service account in that namespace gets the permission to read /metrics.
  serviceAccount: ""

serviceAccount:
  # Name of a service account to use instead of a new one. In mode sidecar, that of your controller.
  existing: ""
rbac:
  # More rules for the role, as `controllers` and the flags `target`, `owners` and `watch-resource` need them.
  extraRules: []
networkPolicy:
  enabled: true

# Measured: 100 MiB with 1,000 pods, and up to 343 MiB with 50,000 Jobs and 100,000 pods.
# There is no CPU limit, because throttling makes the caches lag.
resources:
  requests:
    cpu: 50m
    memory: 128Mi
  limits:
    memory: 512Mi
# Of the container, so that it also applies in the pod of a controller.
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
  seccompProfile:
    type: RuntimeDefault

# For example a proxy for the status page. The Service and the NetworkPolicy include the ports of these containers.
extraContainers: []
extraVolumes: []
extraVolumeMounts: []

podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
