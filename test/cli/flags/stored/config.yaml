# Paths are relative to the root of the project.
namespace: [shop]
watch: [v1/configmaps]
limits: test/cli/flags/stored/limits.yaml
parents: [test/cli/flags/stored/parents.yaml]
sync-period: 10m
feature-gates:
  StaleControllerConsistencyJob: false
heartbeat-interval: 30s
leader-elect: true
leader-election-id: stalewatch
leader-election-namespace: shop
leader-elect-lease-duration: 15s
leader-elect-renew-deadline: 10s
leader-elect-retry-period: 2s
metrics-bind-address: 127.0.0.1:0
metrics-secure: false
health-probe-bind-address: 127.0.0.1:0
status-bind-address: 127.0.0.1:0
log-format: json
