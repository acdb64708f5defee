# Generated from src/mixin: npm run generate. Changes made here are lost.
groups:
  - name: stalewatch.self
    rules:
      - alert: StalewatchAbsent
        expr: absent(stalewatch_check_threshold_seconds)
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: Stalewatch is not running or not scraped
          description: "Prometheus has not scraped Stalewatch for 10 minutes. Until it does, no alert reports stuck Jobs or stale caches. Next: kubectl get pods -A -l app.kubernetes.io/name=stalewatch"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchAbsent.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
      - alert: StalewatchDown
        expr: |-
          up == 0
          and on (cluster, job, instance)
          max_over_time(stalewatch_build_info[1d]) > 0
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Stalewatch at {{ $labels.instance }} is down
          description: "Its scrapes have failed for 5 minutes. Problems that only this instance can see raise no alert. Next: kubectl get pods -A -l app.kubernetes.io/name=stalewatch"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchDown.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
      - alert: StalewatchSeriesDropped
        expr: increase(stalewatch_series_dropped_total[15m]) > 0
        for: 15m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.family }} is incomplete"
          description: "Stalewatch at {{ $labels.instance }} has more series of this metric than --max-series allows. Objects without a series raise no alert. Next: stalewatch jobs"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchSeriesDropped.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
  - name: stalewatch.jobs
    rules:
      - alert: StalewatchJobStuck
        expr: |-
          (
            time()
            -
            min by (cluster, namespace, check, reason, owner_kind, owner_name, cause) (stalewatch_stuck_since_timestamp_seconds{resource=~"jobs|pods", severity=~"warning|critical"})
          )
          unless on (cluster, cause)
          (count by (cluster, cause) (
            count by (cluster, cause, namespace, owner_kind, owner_name) (stalewatch_stuck_since_timestamp_seconds{cause!="", severity=~"warning|critical"})
          ) >= 5)
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.owner_kind }} {{ $labels.namespace }}/{{ $labels.owner_name }}: {{ if eq $labels.check \"admission-denied\" }}Admission rejects the Job's pods{{ else if eq $labels.check \"container-config\" }}Container cannot be created{{ else if eq $labels.check \"crash-loop\" }}Job keeps crashing{{ else if eq $labels.check \"deadline-ignored\" }}Job runs past its deadline{{ else if eq $labels.check \"failure-not-recorded\" }}Job failure is not recorded{{ else if eq $labels.check \"image-pull\" }}Image cannot be pulled{{ else if eq $labels.check \"indexes-blocked\" }}Indexed Job makes no progress{{ else if eq $labels.check \"init-container\" }}Init container does not complete{{ else if eq $labels.check \"job-deletion-blocked\" }}Job cannot be deleted{{ else if eq $labels.check \"job-ignored\" }}Job has not started{{ else if eq $labels.check \"kueue-suspended\" }}Admitted Job is still suspended{{ else if eq $labels.check \"long-running\" }}Job runs longer than usual{{ else if eq $labels.check \"manager-inactive\" }}Job's controller does not respond{{ else if eq $labels.check \"multikueue-sync\" }}MultiKueue Job is out of sync{{ else if eq $labels.check \"no-pods\" }}Job has no pods{{ else if eq $labels.check \"orphan-finalizer\" }}Deleted Job keeps its orphan finalizer{{ else if eq $labels.check \"pod-not-terminating\" }}Pod does not terminate{{ else if eq $labels.check \"pod-replacement\" }}Job cannot replace a pod{{ else if eq $labels.check \"queued\" }}Job is queued{{ else if eq $labels.check \"quota-exceeded\" }}Quota blocks the Job's pods{{ else if eq $labels.check \"service-account-missing\" }}Job's ServiceAccount is missing{{ else if eq $labels.check \"sidecar-not-exiting\" }}Sidecar keeps the Job running{{ else if eq $labels.check \"stale-status\" }}Job status is out of date{{ else if eq $labels.check \"success-not-recorded\" }}Job success is not recorded{{ else if eq $labels.check \"suspended\" }}Job is still suspended{{ else if eq $labels.check \"too-many-pods\" }}Job creates too many pods{{ else if eq $labels.check \"tracking-finalizer\" }}Pod keeps its Job finalizer{{ else if eq $labels.check \"ttl-ignored\" }}Finished Job is not cleaned up{{ else if eq $labels.check \"uncounted-pods\" }}Finished pods are not counted{{ else if eq $labels.check \"unkillable-process\" }}Pod process cannot be killed{{ else if eq $labels.check \"unschedulable\" }}Pod cannot be scheduled{{ else if eq $labels.check \"volume-mount\" }}Volume cannot be mounted{{ else }}{{ $labels.reason }}{{ end }}"
          description: "It has been stuck for {{ $value | humanizeDuration }} and does not recover without help ({{ $labels.reason }}). Next: stalewatch jobs -n {{ $labels.namespace }}"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchJobStuck.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
      - alert: StalewatchJobStuck
        expr: |-
          (
            time()
            -
            min by (cluster, namespace, check, reason, owner_kind, owner_name, cause) (stalewatch_stuck_since_timestamp_seconds{resource=~"jobs|pods", severity="critical"})
          )
          unless on (cluster, cause)
          (count by (cluster, cause) (
            count by (cluster, cause, namespace, owner_kind, owner_name) (stalewatch_stuck_since_timestamp_seconds{cause!="", severity="critical"})
          ) >= 5)
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.owner_kind }} {{ $labels.namespace }}/{{ $labels.owner_name }}: {{ if eq $labels.check \"admission-denied\" }}Admission rejects the Job's pods{{ else if eq $labels.check \"container-config\" }}Container cannot be created{{ else if eq $labels.check \"crash-loop\" }}Job keeps crashing{{ else if eq $labels.check \"deadline-ignored\" }}Job runs past its deadline{{ else if eq $labels.check \"failure-not-recorded\" }}Job failure is not recorded{{ else if eq $labels.check \"image-pull\" }}Image cannot be pulled{{ else if eq $labels.check \"indexes-blocked\" }}Indexed Job makes no progress{{ else if eq $labels.check \"init-container\" }}Init container does not complete{{ else if eq $labels.check \"job-deletion-blocked\" }}Job cannot be deleted{{ else if eq $labels.check \"job-ignored\" }}Job has not started{{ else if eq $labels.check \"kueue-suspended\" }}Admitted Job is still suspended{{ else if eq $labels.check \"long-running\" }}Job runs longer than usual{{ else if eq $labels.check \"manager-inactive\" }}Job's controller does not respond{{ else if eq $labels.check \"multikueue-sync\" }}MultiKueue Job is out of sync{{ else if eq $labels.check \"no-pods\" }}Job has no pods{{ else if eq $labels.check \"orphan-finalizer\" }}Deleted Job keeps its orphan finalizer{{ else if eq $labels.check \"pod-not-terminating\" }}Pod does not terminate{{ else if eq $labels.check \"pod-replacement\" }}Job cannot replace a pod{{ else if eq $labels.check \"queued\" }}Job is queued{{ else if eq $labels.check \"quota-exceeded\" }}Quota blocks the Job's pods{{ else if eq $labels.check \"service-account-missing\" }}Job's ServiceAccount is missing{{ else if eq $labels.check \"sidecar-not-exiting\" }}Sidecar keeps the Job running{{ else if eq $labels.check \"stale-status\" }}Job status is out of date{{ else if eq $labels.check \"success-not-recorded\" }}Job success is not recorded{{ else if eq $labels.check \"suspended\" }}Job is still suspended{{ else if eq $labels.check \"too-many-pods\" }}Job creates too many pods{{ else if eq $labels.check \"tracking-finalizer\" }}Pod keeps its Job finalizer{{ else if eq $labels.check \"ttl-ignored\" }}Finished Job is not cleaned up{{ else if eq $labels.check \"uncounted-pods\" }}Finished pods are not counted{{ else if eq $labels.check \"unkillable-process\" }}Pod process cannot be killed{{ else if eq $labels.check \"unschedulable\" }}Pod cannot be scheduled{{ else if eq $labels.check \"volume-mount\" }}Volume cannot be mounted{{ else }}{{ $labels.reason }}{{ end }}"
          description: "It has been stuck for {{ $value | humanizeDuration }} and does not recover without help ({{ $labels.reason }}). Next: stalewatch jobs -n {{ $labels.namespace }}"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchJobStuck.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
      - alert: StalewatchJobOwnerStuck
        expr: |-
          (
            time()
            -
            min by (cluster, namespace, check, reason, owner_kind, owner_name, cause) (stalewatch_stuck_since_timestamp_seconds{resource!~"jobs|pods", severity=~"warning|critical"})
          )
          unless on (cluster, cause)
          (count by (cluster, cause) (
            count by (cluster, cause, namespace, owner_kind, owner_name) (stalewatch_stuck_since_timestamp_seconds{cause!="", severity=~"warning|critical"})
          ) >= 5)
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.owner_kind }} {{ $labels.namespace }}/{{ $labels.owner_name }}: {{ if eq $labels.check "kueue-quota-leak" }}Finished Job still holds quota{{ else if eq $labels.check "missed-runs" }}CronJob missed more than 100 runs{{ else if eq $labels.check "missing-job" }}Owner waits for a deleted Job{{ else if eq $labels.check "name-conflict" }}Job name is already taken{{ else if eq $labels.check "owner-deletion-blocked" }}Owner cannot be deleted{{ else if eq $labels.check "owner-status" }}Owner status does not match its Job{{ else if eq $labels.check "run-blocked" }}Previous run blocks the CronJob{{ else if eq $labels.check "run-overdue" }}Scheduled run has not started{{ else if eq $labels.check "stale-active-jobs" }}CronJob lists the wrong active Jobs{{ else if eq $labels.check "stale-lock" }}Lock holder no longer runs{{ else if eq $labels.check "too-many-jobs" }}CronJob accumulates Jobs{{ else }}{{ $labels.reason }}{{ end }}'
          description: "It has been stuck for {{ $value | humanizeDuration }} and does not recover without help ({{ $labels.reason }}). Next: stalewatch jobs -n {{ $labels.namespace }}"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchJobOwnerStuck.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
      - alert: StalewatchJobOwnerStuck
        expr: |-
          (
            time()
            -
            min by (cluster, namespace, check, reason, owner_kind, owner_name, cause) (stalewatch_stuck_since_timestamp_seconds{resource!~"jobs|pods", severity="critical"})
          )
          unless on (cluster, cause)
          (count by (cluster, cause) (
            count by (cluster, cause, namespace, owner_kind, owner_name) (stalewatch_stuck_since_timestamp_seconds{cause!="", severity="critical"})
          ) >= 5)
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.owner_kind }} {{ $labels.namespace }}/{{ $labels.owner_name }}: {{ if eq $labels.check "kueue-quota-leak" }}Finished Job still holds quota{{ else if eq $labels.check "missed-runs" }}CronJob missed more than 100 runs{{ else if eq $labels.check "missing-job" }}Owner waits for a deleted Job{{ else if eq $labels.check "name-conflict" }}Job name is already taken{{ else if eq $labels.check "owner-deletion-blocked" }}Owner cannot be deleted{{ else if eq $labels.check "owner-status" }}Owner status does not match its Job{{ else if eq $labels.check "run-blocked" }}Previous run blocks the CronJob{{ else if eq $labels.check "run-overdue" }}Scheduled run has not started{{ else if eq $labels.check "stale-active-jobs" }}CronJob lists the wrong active Jobs{{ else if eq $labels.check "stale-lock" }}Lock holder no longer runs{{ else if eq $labels.check "too-many-jobs" }}CronJob accumulates Jobs{{ else }}{{ $labels.reason }}{{ end }}'
          description: "It has been stuck for {{ $value | humanizeDuration }} and does not recover without help ({{ $labels.reason }}). Next: stalewatch jobs -n {{ $labels.namespace }}"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchJobOwnerStuck.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
      - alert: StalewatchSharedCause
        expr: |-
          count by (cluster, cause) (
            count by (cluster, cause, namespace, owner_kind, owner_name) (stalewatch_stuck_since_timestamp_seconds{cause!="", severity=~"warning|critical"})
          ) >= 5
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Many Jobs are stuck: {{ $labels.cause }}"
          description: "{{ $value }} CronJobs or other owners have stuck Jobs because of {{ $labels.cause }}. They raise no alerts of their own. Next: stalewatch jobs"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchSharedCause.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
      - alert: StalewatchSharedCause
        expr: |-
          count by (cluster, cause) (
            count by (cluster, cause, namespace, owner_kind, owner_name) (stalewatch_stuck_since_timestamp_seconds{cause!="", severity="critical"})
          ) >= 5
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Many Jobs are stuck: {{ $labels.cause }}"
          description: "{{ $value }} CronJobs or other owners have stuck Jobs because of {{ $labels.cause }}. They raise no alerts of their own. Next: stalewatch jobs"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchSharedCause.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
  - name: stalewatch.lag
    rules:
      - alert: StalewatchCacheLagging
        expr: stalewatch_cache_state{state="lagging"} == 1
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Cache of {{ $labels.resource }} in {{ $labels.target }} is stale
          description: "Its lag has exceeded --lag-budget for 5 minutes. Controllers that use the cache act on old objects: they may create a Job twice or do nothing. Next: stalewatch explain StalewatchCacheLagging"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchCacheLagging.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
      - alert: StalewatchCacheStalled
        expr: stalewatch_cache_state{state="stalled"} == 1
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: Cache of {{ $labels.resource }} in {{ $labels.target }} has stalled
          description: "It no longer receives changes. Controllers that use the cache act on old objects until {{ $labels.target }} restarts or relists. Next: stalewatch explain StalewatchCacheStalled"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchCacheStalled.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
      - alert: StalewatchCacheNeverSynced
        expr: |-
          stalewatch_cache_unsynced_seconds{target!="self"}
          and ignoring (state)
          stalewatch_cache_state{state="never_synced"} == 1
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: Cache of {{ $labels.resource }} in {{ $labels.target }} has never synced
          description: "It has waited {{ $value | humanizeDuration }} for its first list. Controllers that need the cache do nothing, often without an error. Next: stalewatch doctor"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchCacheNeverSynced.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
      - alert: StalewatchTargetDown
        expr: stalewatch_target_up == 0
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Cannot scrape target {{ $labels.target }}
          description: "Stalewatch at {{ $labels.instance }} has not read its metrics for 10 minutes. If its caches are stale, no alert reports it. Next: stalewatch explain StalewatchTargetDown"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchTargetDown.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
  - name: stalewatch.caches
    rules:
      - alert: StalewatchStaleSkips
        expr: |-
          (
            sum without (result) (rate(stalewatch_reconciles_total{result="skipped"}[15m]))
            /
            sum without (result) (rate(stalewatch_reconciles_total[15m]))
            > 0.2
          )
          and
          sum without (result) (increase(stalewatch_reconciles_total{result="skipped"}[15m])) > 10
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Controller {{ $labels.controller }} often waits for a stale cache
          description: "{{ $value | humanizePercentage }} of its reconciles are skipped, because a cache does not yet contain the controller's latest writes. Its work is delayed. Next: stalewatch explain StalewatchStaleSkips"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchStaleSkips.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers?var-controller={{ $labels.controller }}
      - alert: StalewatchCacheNotCatchingUp
        expr: |-
          increase(stale_sync_skips_total[10m]) > 10
          unless (
            increase(stale_sync_wait_seconds_count[10m]) > 0
            or
            (stale_sync_wait_seconds_count unless stale_sync_wait_seconds_count offset 10m)
          )
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Controller {{ $labels.controller }} is blocked by a stale cache of {{ $labels.resource }}
          description: "It has skipped {{ $value | humanize }} reconciles in 10 minutes, and the cache never received the controller's writes. The affected objects are not reconciled at all. Next: stalewatch explain StalewatchCacheNotCatchingUp"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchCacheNotCatchingUp.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers?var-controller={{ $labels.controller }}
      - alert: StalewatchStoreWaitLong
        expr: histogram_quantile(0.9, rate(stale_sync_wait_seconds_bucket[15m])) > 30
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Controller {{ $labels.controller }} waits too long for its cache of {{ $labels.resource }}
          description: "One in ten waits takes {{ $value | humanizeDuration }} or longer. Until then, the affected objects are not reconciled. Next: stalewatch explain StalewatchStoreWaitLong"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchStoreWaitLong.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers?var-controller={{ $labels.controller }}
      - alert: StalewatchCacheNotMoving
        expr: |-
          changes(store_resource_version[15m]) == 0
          and
          store_resource_version offset 15m > 0
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Cache of {{ $labels.resource }} in {{ $labels.instance }} receives no changes
          description: "Its resourceVersion has not changed for 15 minutes, so its watch has probably failed. Controllers that use the cache act on old objects. Next: stalewatch explain StalewatchCacheNotMoving"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchCacheNotMoving.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
      - alert: StalewatchWatchFlapping
        expr: sum without (reason) (increase(stalewatch_watch_restarts_total{purpose="cache", reason!~"ended|relist"}[15m])) > 10
        for: 5m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: Watch of {{ $labels.resource }} in {{ $labels.instance }} keeps failing
          description: "It has failed {{ $value | humanize }} times in 15 minutes. After each failure, the cache is stale until the next watch starts. Next: stalewatch explain StalewatchWatchFlapping"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchWatchFlapping.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
      - alert: StalewatchRelistsRepeated
        expr: sum without (reason) (increase(stalewatch_relists_total[1h])) > 3
        for: 5m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} relists {{ $labels.resource }} too often"
          description: "It has relisted them {{ $value | humanize }} times in an hour, because its watch could not resume. Relists of many objects slow down the API server. Next: stalewatch explain StalewatchRelistsRepeated"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchRelistsRepeated.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
      - alert: StalewatchListsFailing
        expr: sum without (reason) (increase(stalewatch_list_failures_total{purpose="cache"}[10m])) > 5
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot list {{ $labels.resource }}"
          description: "{{ $value | humanize }} list requests have failed in 10 minutes. The cache is stale or empty, and controllers that need it do not start. Next: stalewatch doctor"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchListsFailing.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
      - alert: StalewatchEventsLost
        expr: |-
          sum without (change) (increase(stalewatch_missed_watch_events_total[1h])) > 0
          unless
          sum without (reason) (increase(stalewatch_relists_total{reason="rewind"}[1h])) > 0
        for: 1m
        labels:
          severity: info
        annotations:
          summary: Watch of {{ $labels.resource }} in {{ $labels.instance }} missed changes
          description: "A relist found {{ $value | humanize }} changes that the watch had not delivered. Controllers reacted to them late. This is normal after a long outage of the API server. Next: stalewatch explain StalewatchEventsLost"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchEventsLost.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
  - name: stalewatch.queues
    rules:
      - alert: StalewatchQueueNotDraining
        expr: |-
          sum without (priority) (workqueue_depth{controller!=""}) > 0
          unless
          rate(workqueue_work_duration_seconds_count{controller!=""}[10m]) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: Controller {{ $labels.controller }} processes nothing
          description: "{{ $value | humanize }} objects are waiting, and no reconcile has finished for 10 minutes. The controller ignores all changes. Next: stalewatch explain StalewatchQueueNotDraining"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchQueueNotDraining.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers?var-controller={{ $labels.controller }}
      - alert: StalewatchQueueWaitLong
        expr: |-
          1 - (
            rate(workqueue_queue_duration_seconds_bucket{controller!="", le=~"100|100.0"}[15m])
            / ignoring (le)
            rate(workqueue_queue_duration_seconds_count{controller!=""}[15m])
          ) > 0.1
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Controller {{ $labels.controller }} reacts slowly
          description: "{{ $value | humanizePercentage }} of its reconciles wait longer than 100 seconds for a worker. Changes take effect late. Next: stalewatch explain StalewatchQueueWaitLong"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchQueueWaitLong.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers?var-controller={{ $labels.controller }}
      - alert: StalewatchQueueOftenDeep
        expr: sum_over_time((sum without (priority) (workqueue_depth{controller!=""}) > bool 20)[6h:1m]) / 360 > 0.5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The queue of controller {{ $labels.controller }} is rarely empty
          description: "More than 20 objects were waiting during more than half of the last 6 hours. The sync period is too short, or there are too few workers. Next: stalewatch tune {{ $labels.controller }} --prometheus URL"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchQueueOftenDeep.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers?var-controller={{ $labels.controller }}
      - alert: StalewatchLowPriorityStarved
        expr: |-
          (
            min_over_time(workqueue_depth{controller!="", priority=~"-.+"}[30m]) > 0
            and
            delta(workqueue_depth{controller!="", priority=~"-.+"}[30m]) >= 0
          )
          and on (cluster, job, instance, name, controller)
          rate(workqueue_work_duration_seconds_count{controller!=""}[30m]) > 0
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Controller {{ $labels.controller }} does not process low-priority objects
          description: "At least {{ $value | humanize }} objects with priority {{ $labels.priority }} have waited for 30 minutes, while others are processed. Changes from before the controller started, or that a watch missed, have no effect. Next: stalewatch explain StalewatchLowPriorityStarved"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchLowPriorityStarved.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers?var-controller={{ $labels.controller }}
      - alert: StalewatchRequeuesLate
        expr: histogram_quantile(0.9, rate(requeue_lateness_seconds_bucket[15m])) > 30
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Requeues of controller {{ $labels.controller }} run late
          description: "One in ten requeues after {{ $labels.interval }} starts {{ $value | humanizeDuration }} late or later. Timeouts and retries are delayed. Next: stalewatch explain StalewatchRequeuesLate"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchRequeuesLate.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers?var-controller={{ $labels.controller }}
  - name: stalewatch.reconciles
    rules:
      - alert: StalewatchReconcileErrors
        expr: |-
          (
            sum without (result) (rate(stalewatch_reconciles_total{result=~"error|terminal_error"}[15m]))
            /
            sum without (result) (rate(stalewatch_reconciles_total[15m]))
            > 0.1
          )
          and
          sum without (result) (increase(stalewatch_reconciles_total{result=~"error|terminal_error"}[15m])) > 5
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Reconciles of controller {{ $labels.controller }} are failing
          description: "{{ $value | humanizePercentage }} of its reconciles fail. Changes to the affected objects have no effect until a retry succeeds. Next: stalewatch explain StalewatchReconcileErrors"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchReconcileErrors.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers?var-controller={{ $labels.controller }}
      - alert: StalewatchReconcilePanics
        expr: increase(controller_runtime_reconcile_panics_total[15m]) > 0
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: Controller {{ $labels.controller }} has a bug
          description: "{{ $value | humanize }} of its reconciles have failed in 15 minutes with a panic, or with a JavaScript error such as TypeError. The affected objects are not reconciled. Next: stalewatch explain StalewatchReconcilePanics"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchReconcilePanics.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers?var-controller={{ $labels.controller }}
      - alert: StalewatchAPIRequestsFailing
        expr: |-
          (
            sum without (code, method) (rate(rest_client_requests_total{code=~"5..|429|<error>"}[15m]))
            /
            sum without (code, method) (rate(rest_client_requests_total[15m]))
            > 0.1
          )
          and on (cluster, job, instance)
          stalewatch_build_info
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Requests of {{ $labels.instance }} to the API server are failing
          description: "{{ $value | humanizePercentage }} of its requests to {{ $labels.host }} fail with status 429, 5xx or no response. Its caches and findings may be out of date. Next: kubectl get --raw '/readyz?verbose'"
          runbook_url: https://github.com/stalewatch/stalewatch/blob/main/docs/runbooks/StalewatchAPIRequestsFailing.md
          dashboard_url: https://grafana.example.com/d/stalewatch-controllers
