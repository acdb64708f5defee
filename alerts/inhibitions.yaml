# Generated from src/alerting: npm run generate. Changes made here are lost.
# Optional inhibit_rules for Alertmanager 0.25 or newer. They hide the warnings that another alert about the same program explains,
# and never a critical alert. alertmanager.yaml includes them. If you tell your clusters apart by a label other than cluster,
# replace that name.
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
