namespace: [shop]
watch-resource: [apps/v1/deployments]
sync-period: 1d
probe-interval: 1s
lag-budget: 1m
strict-readiness: false
concurrency: 3
kube-api-qps: 50
kube-api-burst: 100
state-dir: state-dir
max-series: 1000
feature-gates: [StaleControllerConsistencyJob=false]
thresholds: config/thresholds.yaml
owners: [config/owners.yaml, generic]
termination-messages: false
metrics-secure: false
log-level: info
log-format: json
trace-noop: false
controllers: [config/profiles.yaml]
owner-labels: [team, app]
keep-logs: true
alert-log-line: true
controller-logs: true
controller-logs-namespace: [shop]
cron-time-zone: Europe/Berlin
# The checker replaces TARGET_PORT with the port of its own mock.
prometheus: http://127.0.0.1:TARGET_PORT
prometheus-username: reader
prometheus-password-file: config/password
prometheus-header: [X-Scope-OrgID=shop]
target-interval: 1s
