# An example for Alertmanager 0.25 or newer. Add your integrations to the receivers, and a route for each team.
route:
  receiver: platform # warnings about the cluster, and namespaces without a team
  group_by: [cluster, namespace, alertname]
  group_wait: 1m
  group_interval: 5m
  repeat_interval: 24h
  routes:
    - matchers: ['severity="info"']
      receiver: nobody
    - matchers: ['severity="critical"']
      receiver: on-call
      repeat_interval: 4h
    - matchers: ['namespace=~"shop|shop-.+"']
      receiver: team-shop
    - matchers: ['namespace=~"data|data-.+"']
      receiver: team-data

inhibit_rules:
  # Without the sidecar, these alerts end although their problems may not.
  - source_matchers: ['alertname="StalewatchDown"']
    target_matchers: ['alertname=~"Stalewatch(Job.+|ApiServerStale|Cache.+|ControllerNotAnswering|WriteLoop|LeaderMissing|OldFindings|TargetDown|SeriesDropped)"']
    equal: [cluster]
  # A stale API server makes every cache stale, including those in which the sidecar reads leases and answers.
  - source_matchers: ['alertname="StalewatchApiServerStale"']
    target_matchers: ['alertname=~"Stalewatch(Cache.+|Controller.+|Stale.+|WatchFailing|EventsLost|LeaderMissing|WorkerHung|QueueNotDraining|ReconcileErrors)"']
    equal: [cluster]
  - source_matchers: ['alertname="StalewatchApiServerStale"']
    target_matchers: ['alertname="StalewatchJobsBlocked"', 'cause=~".+ controller|scheduler .+"']
    equal: [cluster]
  - source_matchers: ['alertname="StalewatchCacheStalled"']
    target_matchers: ['alertname="StalewatchCacheLagging"']
    equal: [cluster, target]
  # A warning that has become critical must not be sent as resolved.
  - source_matchers: ['alertname="StalewatchControllerNotAnswering"', 'severity="critical"']
    target_matchers: ['alertname="StalewatchControllerNotAnswering"', 'severity="warning"']
    equal: [cluster, program]
  # A controller skips reconciles or waits while its cache is stale.
  - source_matchers: ['alertname=~"StalewatchCache(Lagging|Stalled)"']
    target_matchers: ['alertname=~"StalewatchStale(Skips|Reads)"']
    equal: [cluster]
  # A process that has crashed has neither a leader nor metrics.
  - source_matchers: ['alertname="StalewatchLeaderMissing"']
    target_matchers: ['alertname="StalewatchTargetDown"']
    equal: [cluster]
  - source_matchers: ['alertname="StalewatchControllerStopped"']
    target_matchers: ['alertname="StalewatchQueueNotDraining"']
    equal: [cluster, namespace, job, controller]

receivers:
  - name: on-call
  - name: platform
  - name: team-shop
  - name: team-data
  - name: nobody
