# Generated from src/monitor/mixin: npm run generate. Changes made here are lost.
# For Alertmanager 0.25 or newer. The receivers send nothing until you add your integrations. Replace the routes of the teams.
# The last 4 inhibitions replace the defaults of kube-prometheus-stack, which would hide alerts about other causes.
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
            - alertname="StalewatchLeaderMissing"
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
            - owner_name
        - matchers:
            - alertname="StalewatchJobsBlocked"
            - cause="manager Kueue"
          group_by:
            - cluster
            - alertname
            - cause
    - matchers:
        - alertname="StalewatchJobsBlocked"
        - cause="manager Kueue"
      group_by:
        - cluster
        - alertname
        - cause
    - matchers:
        - namespace=~"shop|shop-.+"
      receiver: team-shop
      routes:
        - matchers:
            - alertname="StalewatchStaleSkips"
          group_by:
            - cluster
            - namespace
            - alertname
            - check
            - cause
            - program
            - target
            - job
    - matchers:
        - namespace=~"data|data-.+"
      receiver: team-data
      routes:
        - matchers:
            - alertname="StalewatchStaleSkips"
          group_by:
            - cluster
            - namespace
            - alertname
            - check
            - cause
            - program
            - target
            - job
    - matchers:
        - alertname="StalewatchLeaderMissing"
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
        - owner_name
    - matchers:
        - alertname="StalewatchStaleSkips"
      group_by:
        - cluster
        - namespace
        - alertname
        - check
        - cause
        - program
        - target
        - job
inhibit_rules:
  - source_matchers:
      - alertname="StalewatchDown"
    target_matchers:
      - alertname=~"Stalewatch(Job.+|ApiServerStale|Cache.+|ControllerNotAnswering|WriteLoop|LeaderMissing|OldFindings|TargetDown|SeriesDropped|ApiServerUnreachable)"
    equal:
      - cluster
  - source_matchers:
      - alertname="StalewatchApiServerUnreachable"
    target_matchers:
      - alertname=~"Stalewatch(Job.+|ApiServerStale|Cache.+|ControllerNotAnswering|WriteLoop|LeaderMissing|OldFindings|TargetDown|SeriesDropped)"
    equal:
      - cluster
  - source_matchers:
      - alertname="StalewatchApiServerUnreachable"
    target_matchers:
      - alertname=~"Stalewatch(Cache.+|Controller.+|Stale.+|Watch.+|EventsLost|LeaderMissing|WorkerHung|QueueNotDraining|ReconcileErrors)"
    equal:
      - cluster
  - source_matchers:
      - alertname="StalewatchApiServerStale"
    target_matchers:
      - alertname=~"Stalewatch(Cache.+|Controller.+|Stale.+|Watch.+|EventsLost|LeaderMissing|WorkerHung|QueueNotDraining|ReconcileErrors)"
    equal:
      - cluster
  - source_matchers:
      - alertname="StalewatchApiServerStale"
    target_matchers:
      - alertname="StalewatchJobsBlocked"
      - cause=~".+ controller|scheduler .+"
    equal:
      - cluster
  - source_matchers:
      - alertname="StalewatchCacheStalled"
    target_matchers:
      - alertname="StalewatchCacheLagging"
    equal:
      - cluster
      - target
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
      - alertname="StalewatchWatchStalled"
    target_matchers:
      - alertname=~"Stalewatch(WatchFailing|WatchLagging|EventsLost)"
    equal:
      - cluster
      - namespace
      - job
      - program
  - source_matchers:
      - alertname="StalewatchLeaderMissing"
      - owner_name="kube-controller-manager"
    target_matchers:
      - alertname="StalewatchTargetDown"
      - target="kube-controller-manager"
    equal:
      - cluster
  - source_matchers:
      - alertname="StalewatchLeaderMissing"
      - owner_name="kube-scheduler"
    target_matchers:
      - alertname="StalewatchTargetDown"
      - target="kube-scheduler"
    equal:
      - cluster
  - source_matchers:
      - alertname="StalewatchControllerStopped"
    target_matchers:
      - alertname="StalewatchQueueNotDraining"
    equal:
      - cluster
      - namespace
      - job
      - program
      - controller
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
  - name: team-shop
  - name: team-data
  - name: nobody
