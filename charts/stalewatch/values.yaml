# cluster: a Deployment that watches all namespaces.
# namespace: a Deployment that watches its own namespace, without cluster-wide permissions.
# sidecar: permissions, and a patch that adds the container to the pod of your controller.
mode: cluster

image:
  repository: stalewatch
  # Defaults to the appVersion of the chart. To pin a digest, use TAG@sha256:DIGEST. Quote a tag such as "1.0" or "007", which YAML shortens.
  tag: ""
  # Always, IfNotPresent or Never. If empty, Kubernetes chooses.
  pullPolicy: ""
imagePullSecrets: []
# Labels for every object that the chart creates, including its pods. In mode sidecar, your controller's pod doesn't get them.
commonLabels: {}

# Flags of `stalewatch run` without the leading dashes, such as `lag-budget: 1m`. `owner-labels` also applies to the rules.
config: {}
# Texts by file name, mounted in /etc/stalewatch. For the flags `thresholds` and `owners`.
files: {}
# Profiles of more resource types, as in the file of the flag `controllers`. A profile grants nothing: Helm prints the rule that it needs.
controllers: []
# Environment variables of the container, such as OTEL_EXPORTER_OTLP_ENDPOINT.
env: []
logs:
  # Keeps the last log lines of failed containers in memory, and grants get on pods/log. Everyone who may open the status page can then
  # read those lines, of all namespaces. In mode sidecar, your controller gets the permission too.
  enabled: false
  controllers:
    # Reads the logs of the workloads that run controllers, which show most causes, and grants get on pods/log. That permission covers the
    # logs of all pods. Everyone who may open the status page can read the line that names a cause. Independent of logs.enabled.
    enabled: false
    # Grants the permission only in these namespaces, which must exist, and reads no log elsewhere. Empty means all that it watches.
    namespaces: []
persistence:
  # Also keeps the sidecar's state on a claim. Its ConfigMap is enough for most clusters, but is smaller and has shorter messages.
  # The chart's own claim outlives the release. Not in mode sidecar.
  enabled: false
  # Name of a claim to use instead of a new one. It implies `enabled`.
  existingClaim: ""
  # Defaults to that of the cluster.
  storageClass: ""
  size: 1Gi
ports:
  metrics: 8444
  health: 8082

monitoring:
  # Creates the ServiceMonitor, the alert rules and the dashboards. Requires the CRDs of Prometheus Operator.
  # With auto, a first `helm install` in mode cluster does so if it finds them, and upgrades keep that choice. A receiver turns it on too.
  # Without one, `helm template` and Argo CD need true.
  enabled: auto
  # Labels that the serviceMonitorSelector and the ruleSelector of your Prometheus require. If you set any, the chart adds none that it has looked up.
  labels: {}
  # The scrape interval, such as 30s. The rules need 15s to 2m. If empty, your Prometheus's own interval applies.
  interval: ""
  # Creates a PodMonitor instead of the ServiceMonitor.
  podMonitor: false
  # Name of a Secret in this namespace, whose key `token` the collector sends. If empty, the chart creates one, for a service account
  # that may only read /metrics. Stalewatch never reads it.
  tokenSecret: ""
  # Disable these in all but one release per cluster.
  rules: true
  dashboards: true
  # Flags of `stalewatch rules` and `stalewatch dashboards` without the leading dashes, such as `cluster-label: k8s_cluster`.
  # docs/reference/chart.md lists those that the chart takes.
  config: {}
  # Of the monitor. If empty, Prometheus accepts any certificate, because the default one is self-signed.
  tlsConfig: {}
  # A receiver of an AlertmanagerConfig, without its name. If set, the chart routes all warnings and critical alerts of Stalewatch to it.
  # For example: {webhookConfigs: [{urlSecret: {name: stalewatch-webhook, key: url}}]}, with that Secret in the namespace of Alertmanager.
  receiver: {}
  # Without a receiver, creates an AlertmanagerConfig with only the inhibitions, if the cluster serves that type. Not in mode namespace.
  inhibitions: true
  # Where the AlertmanagerConfig goes. Defaults to the namespace of the oldest Alertmanager that the chart finds, or else to that of the release.
  alertmanagerNamespace: ""
  # A Unix time, such as that of `date +%s`. The alert StalewatchTest fires until 15 minutes after it.
  testAlert: 0

# The ConfigMaps that hold the Grafana dashboards. docs/reference/chart.md says which Grafana setups load them.
dashboards:
  # Creates them regardless of the monitoring values, so you don't need Prometheus Operator.
  enabled: false
  # Defaults to the release's namespace. Any other namespace must already exist.
  namespace: ""
  # Added to grafana_dashboard: "1". You can also give that label another value.
  labels: {}
  # For example, grafana_folder: Platform.
  annotations: {}

prometheus:
  # Looks up the Prometheus and PrometheusAgent objects, and adds the labels that they require.
  # Not in mode namespace. Disable it if you may not list them, as in a dry run with fewer permissions.
  lookup: true
  # If set, the NetworkPolicy allows scrapes only from this namespace, and the chart looks only there.
  namespace: ""
  # If set, this service account in that namespace may read /metrics. The chart's own monitor doesn't need it.
  serviceAccount: ""

serviceAccount:
  # Name of a service account to use instead of a new one. In mode sidecar, that of your controller.
  existing: ""
rbac:
  # The groups of operator-types.yaml that the role covers, such as [kueue.x-k8s.io], or [] for none.
  # auto means all of them, but in mode namespace, if Helm knows the cluster, only those that it serves or the Role already has.
  apiGroups: auto
  # More rules for the role, as `controllers` and the flags `target`, `owners` and `watch-resource` need them.
  # Each type with a status that the role covers is checked. `stalewatch doctor` prints the rules for the rest of your cluster.
  extraRules: []
  # Grants list and watch for each installed custom type with a status subresource, by name. Run `helm upgrade` after you install another.
  # It needs Helm's lookup, so not `helm template`, Argo CD or mode namespace. In mode sidecar, your controller gets these permissions too.
  installedTypes: false
  # With installedTypes, also grants them for types without that subresource, if their schema has a status or allows any field.
  # Operators built with kopf often have such types. Like other custom objects, theirs may contain credentials.
  typesWithoutSubresource: false
  # Lets Stalewatch list roles, bindings and CustomResourceDefinitions, which show the workload that answers each type.
  readRoles: true
  # Also binds Kubernetes' role `view`, to which many operators add their types. It grants more than Stalewatch reads, such as ConfigMaps
  # and the logs of pods, but no Secrets. In mode sidecar, your controller gets these permissions too.
  view: false
networkPolicy:
  enabled: true

# docs/evidence.md has what the sidecar needs. The limit is tight for 100,000 pods of Jobs.
# There is no CPU limit, because throttling makes the caches lag.
resources:
  requests:
    cpu: 50m
    memory: 128Mi
  limits:
    memory: 512Mi
# Of the container, so that it also applies in the pod of a controller. On OpenShift, the chart leaves out the user and group 65532.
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
# The pod's security context, such as fsGroup. Where both set a field, securityContext wins. Not in mode sidecar.
podSecurityContext: {}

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
