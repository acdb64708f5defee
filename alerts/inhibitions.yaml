# Generated from src/monitor/mixin: npm run generate. Changes made here are lost.
# Add these to the inhibit_rules of Alertmanager 0.25 or newer, so that a cause hides its symptoms. alertmanager.yaml includes them.
# All alerts about one program have the same program_id, which contains its namespace. If you tell your clusters apart by a label
# other than cluster, replace that name.
inhibit_rules:
  - source_matchers:
      - alertname="StalewatchDown"
    target_matchers:
      - alertname=~"Stalewatch(Job.+|ApiServerStale|Cache.+|ControllerNotAnswering|LeaderMissing|OldFindings|TargetDown|SeriesDropped|ApiServerUnreachable)"
    equal:
      - cluster
  - source_matchers:
      - alertname=~"Stalewatch(Down|ApiServerUnreachable)"
    target_matchers:
      - alertname="StalewatchWriteLoop"
      - controller!~".+"
    equal:
      - cluster
  - source_matchers:
      - alertname="StalewatchApiServerUnreachable"
    target_matchers:
      - alertname=~"Stalewatch(Job.+|ApiServerStale|Cache.+|ControllerNotAnswering|LeaderMissing|OldFindings|TargetDown|SeriesDropped)"
    equal:
      - cluster
  - source_matchers:
      - alertname="StalewatchApiServerUnreachable"
      - severity!~"info"
    target_matchers:
      - alertname=~"Stalewatch(Cache.+|Controller.+|Stale.+|Watch.+|EventsLost|LeaderMissing|WorkerHung|QueueNotDraining|ReconcileErrors)"
    equal:
      - cluster
  - source_matchers:
      - alertname="StalewatchApiServerStale"
      - severity!~"info"
    target_matchers:
      - alertname=~"Stalewatch(Cache.+|Controller.+|Stale.+|Watch.+|EventsLost|LeaderMissing|WorkerHung|QueueNotDraining|ReconcileErrors)"
    equal:
      - cluster
  - source_matchers:
      - alertname="StalewatchApiServerStale"
      - severity!~"info"
    target_matchers:
      - alertname="StalewatchJobsBlocked"
      - cause=~".+ controller|scheduler .+"
    equal:
      - cluster
  - source_matchers:
      - alertname="StalewatchWatchStalled"
      - program_id=~".+"
      - severity="critical"
    target_matchers:
      - alertname=~"Stalewatch(CacheStalled|CacheNeverSynced|ControllerNotAnswering|JobsBlocked|CacheLagging|ControllerDown|ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining|StaleReads|WatchLagging|WatchFailing|EventsLost)"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname="StalewatchWatchStalled"
      - program_id=~".+"
      - severity!~"info"
    target_matchers:
      - alertname=~"Stalewatch(CacheStalled|CacheNeverSynced|ControllerNotAnswering|JobsBlocked|CacheLagging|ControllerDown|ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining|StaleReads|WatchLagging|WatchFailing|EventsLost)"
      - severity="warning"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname=~"Stalewatch(CacheStalled|CacheNeverSynced)"
      - program_id=~".+"
      - severity="critical"
    target_matchers:
      - alertname=~"Stalewatch(ControllerNotAnswering|JobsBlocked|CacheLagging|ControllerDown|ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining|StaleReads|WatchLagging|WatchFailing|EventsLost)"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname=~"Stalewatch(CacheStalled|CacheNeverSynced)"
      - program_id=~".+"
      - severity!~"info"
    target_matchers:
      - alertname=~"Stalewatch(ControllerNotAnswering|JobsBlocked|CacheLagging|ControllerDown|ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining|StaleReads|WatchLagging|WatchFailing|EventsLost)"
      - severity="warning"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname=~"Stalewatch(LeaderMissing|ControllerNotAnswering)"
      - program_id=~".+"
      - severity="critical"
    target_matchers:
      - alertname="StalewatchControllerDown"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname=~"Stalewatch(LeaderMissing|ControllerNotAnswering)"
      - program_id=~".+"
      - severity!~"info"
    target_matchers:
      - alertname="StalewatchControllerDown"
      - severity="warning"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname="StalewatchControllerNotAnswering"
      - program_id=~".+"
      - controller!~".+"
      - severity="critical"
    target_matchers:
      - alertname=~"Stalewatch(JobsBlocked|CacheLagging|ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining|StaleReads|WatchLagging|WatchFailing)"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname="StalewatchControllerNotAnswering"
      - program_id=~".+"
      - controller!~".+"
      - severity!~"info"
    target_matchers:
      - alertname=~"Stalewatch(JobsBlocked|CacheLagging|ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining|StaleReads|WatchLagging|WatchFailing)"
      - severity="warning"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname="StalewatchControllerNotAnswering"
      - program_id=~".+"
      - severity="critical"
    target_matchers:
      - alertname=~"Stalewatch(ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining)"
    equal:
      - cluster
      - program_id
      - controller
  - source_matchers:
      - alertname="StalewatchControllerNotAnswering"
      - program_id=~".+"
      - severity!~"info"
    target_matchers:
      - alertname=~"Stalewatch(ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining)"
      - severity="warning"
    equal:
      - cluster
      - program_id
      - controller
  - source_matchers:
      - alertname="StalewatchJobsBlocked"
      - program_id=~".+"
      - severity="critical"
    target_matchers:
      - alertname=~"Stalewatch(ControllerStopped|WorkerHung|QueueNotDraining)"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname="StalewatchJobsBlocked"
      - program_id=~".+"
      - severity!~"info"
    target_matchers:
      - alertname=~"Stalewatch(ControllerStopped|WorkerHung|QueueNotDraining)"
      - severity="warning"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname="StalewatchCacheLagging"
      - program_id=~".+"
      - severity!~"info"
    target_matchers:
      - alertname=~"Stalewatch(ControllerStopped|StaleSkips|WorkerHung|ReconcileErrors|QueueNotDraining|StaleReads|WatchLagging|WatchFailing)"
      - severity="warning"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname="StalewatchControllerDown"
      - program_id=~".+"
      - severity="critical"
    target_matchers:
      - alertname=~"Stalewatch(ControllerStopped|WorkerHung|ReconcileErrors|QueueNotDraining|WatchFailing)"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname="StalewatchControllerDown"
      - program_id=~".+"
      - severity!~"info"
    target_matchers:
      - alertname=~"Stalewatch(ControllerStopped|WorkerHung|ReconcileErrors|QueueNotDraining|WatchFailing)"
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
    equal:
      - cluster
      - program_id
      - controller
  - source_matchers:
      - alertname="StalewatchControllerStopped"
      - program_id=~".+"
      - severity!~"info"
    target_matchers:
      - alertname=~"Stalewatch(WorkerHung|QueueNotDraining)"
      - severity="warning"
    equal:
      - cluster
      - program_id
      - controller
  - source_matchers:
      - alertname=~"Stalewatch(StaleSkips|StaleReads)"
      - program_id=~".+"
      - severity!~"info"
    target_matchers:
      - alertname=~"Stalewatch(WatchLagging|QueueNotDraining)"
      - severity="warning"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname="StalewatchWatchLagging"
      - program_id=~".+"
      - severity!~"info"
    target_matchers:
      - alertname="StalewatchQueueNotDraining"
      - severity="warning"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname=~"Stalewatch(WorkerHung|ReconcileErrors|WriteLoop)"
      - program_id=~".+"
      - severity!~"info"
    target_matchers:
      - alertname="StalewatchQueueNotDraining"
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
      - alertname="StalewatchWriteLoop"
      - controller=~".+"
      - severity!~"info"
    target_matchers:
      - alertname="StalewatchWriteLoop"
      - controller!~".+"
    equal:
      - cluster
      - program_id
  - source_matchers:
      - alertname="StalewatchWriteLoop"
      - controller=~".+"
      - severity!~"info"
    target_matchers:
      - alertname="StalewatchWriteLoop"
      - controller!~".+"
    equal:
      - cluster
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
