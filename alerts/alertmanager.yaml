# Generated from src/alerting: npm run generate. Changes made here are lost.
# For Alertmanager 0.25 or newer. The receivers won't send anything until you add your integrations.
# The last 4 inhibitions replace kube-prometheus-stack's defaults, which would hide alerts about other causes.
# For Slack or PagerDuty, add these to a receiver. Alertmanager's own messages don't say what is wrong.
#   slack_configs:
#     - api_url_file: /etc/alertmanager/slack-url
#       send_resolved: true
#       fallback: "{{ with index (or .Alerts.Firing .Alerts) 0 }}{{ if eq .Status \"resolved\" }}Resolved: {{ end }}{{ .Annotations.summary | reReplaceAll \"&\" \"&amp;\" | reReplaceAll \"<\" \"&lt;\" | reReplaceAll \">\" \"&gt;\" }}{{ end }}"
#       title: "{{ \"\" }}"
#       text: "{{ range $i, $_ := .Alerts.Firing }}{{ if lt $i 10 }}{{ .Annotations.summary | reReplaceAll \"&\" \"&amp;\" | reReplaceAll \"<\" \"&lt;\" | reReplaceAll \">\" \"&gt;\" }}\n{{ .Annotations.description | reReplaceAll \"&\" \"&amp;\" | reReplaceAll \"<\" \"&lt;\" | reReplaceAll \">\" \"&gt;\" }}\n\n{{ else if eq $i 10 }}Alertmanager shows the other firing alerts.\n{{ end }}{{ end }}{{ range $i, $_ := .Alerts.Resolved }}{{ if lt $i 10 }}Resolved: {{ .Annotations.summary | reReplaceAll \"&\" \"&amp;\" | reReplaceAll \"<\" \"&lt;\" | reReplaceAll \">\" \"&gt;\" }}\n\n{{ else if eq $i 10 }}Alertmanager shows the other resolved alerts.\n{{ end }}{{ end }}"
#       footer: "{{ with index (or .Alerts.Firing .Alerts) 0 }}{{ .Labels.alertname }}{{ end }}"
#       mrkdwn_in: ["pretext"]
#   pagerduty_configs:
#     - routing_key_file: /etc/alertmanager/pagerduty-key
#       description: "{{ with index (or .Alerts.Firing .Alerts) 0 }}{{ .Annotations.summary }}{{ end }}"
route:
  receiver: platform
  group_by:
    - cluster
    - namespace
    - alertname
    - check
    - cause
    - program
    - target
    - job
    - controller
  group_wait: 1m
  group_interval: 5m
  repeat_interval: 24h
  routes:
    - matchers:
        - severity="info"
      receiver: nobody
    - matchers:
        - severity="critical"
      receiver: on-call
      repeat_interval: 4h
      routes:
        - matchers:
            - alertname="StalewatchJobsBlocked"
            - cause="manager Kueue"
          group_by:
            - cluster
            - alertname
            - cause
        - matchers:
            - program_id=~".+"
          group_by:
            - cluster
            - program_id
    - matchers:
        - alertname="StalewatchJobsBlocked"
        - cause="manager Kueue"
      group_by:
        - cluster
        - alertname
        - cause
    - matchers:
        - program_id=~".+"
      group_by:
        - cluster
        - program_id
inhibit_rules:
  - source_matchers:
      - alertname=~"Stalewatch(WatchStalled|CacheStalled|CacheNeverSynced|ControllerDown)"
      - program_id=~".+"
      - severity="critical"
    target_matchers:
      - alertname=~"Stalewatch(ControllerNotAnswering|CacheLagging|WatchLagging|WatchFailing|StaleSkips|WorkerHung|QueueNotDraining)"
      - severity="warning"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname="StalewatchControllerNotAnswering"
      - program_id=~".+"
      - severity="critical"
    target_matchers:
      - alertname=~"Stalewatch(CacheLagging|WatchLagging|WatchFailing|StaleSkips|WorkerHung|QueueNotDraining)"
      - severity="warning"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname=~"Stalewatch(ControllerDown|ControllerNotAnswering)"
      - program_id=~".+"
      - severity!~"info"
    target_matchers:
      - alertname="StalewatchControllerGone"
      - severity="warning"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname="StalewatchControllerStopped"
      - program_id=~".+"
      - severity="critical"
    target_matchers:
      - alertname=~"Stalewatch(WorkerHung|QueueNotDraining)"
      - severity="warning"
    equal:
      - cluster
      - program_id
      - controller
  - source_matchers:
      - alertname="StalewatchControllerNotAnswering"
      - severity="critical"
    target_matchers:
      - alertname="StalewatchControllerNotAnswering"
      - severity="warning"
    equal:
      - cluster
      - program
  - source_matchers:
      - alertname="StalewatchCacheLagging"
      - program_id=~".+"
      - severity!~"info"
    target_matchers:
      - alertname=~"Stalewatch(WatchLagging|StaleSkips)"
      - severity="warning"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname="StalewatchStaleSkips"
      - program_id=~".+"
      - severity!~"info"
    target_matchers:
      - alertname="StalewatchWatchLagging"
      - severity="warning"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname="StalewatchWriteLoop"
      - program_id=~".+"
      - severity!~"info"
      - controller=~".+"
    target_matchers:
      - alertname="StalewatchWriteLoop"
      - severity="warning"
      - controller!~".+"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname="StalewatchLeaderMissing"
      - severity!~"info"
      - owner_name="kube-controller-manager"
    target_matchers:
      - alertname="StalewatchTargetDown"
      - severity="warning"
      - target="kube-controller-manager"
    equal:
      - cluster
  - source_matchers:
      - alertname="StalewatchLeaderMissing"
      - severity!~"info"
      - owner_name="kube-scheduler"
    target_matchers:
      - alertname="StalewatchTargetDown"
      - severity="warning"
      - target="kube-scheduler"
    equal:
      - cluster
  - source_matchers:
      - severity="critical"
    target_matchers:
      - severity=~"warning|info"
      - alertname!~"Stalewatch.+"
    equal:
      - cluster
      - namespace
      - alertname
  - source_matchers:
      - severity="warning"
    target_matchers:
      - severity="info"
      - alertname!~"Stalewatch.+"
    equal:
      - cluster
      - namespace
      - alertname
  - source_matchers:
      - alertname="InfoInhibitor"
    target_matchers:
      - severity="info"
      - alertname!~"Stalewatch.+"
    equal:
      - cluster
      - namespace
  - source_matchers: []
    target_matchers:
      - alertname="InfoInhibitor"
    equal:
      - cluster
receivers:
  - name: on-call
  - name: platform
  - name: nobody
