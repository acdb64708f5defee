// Recording rules of earlier releases that no alert reads. Users may query them, so they keep their meaning, and share no code.
import type { RuleGroup } from "./definition.ts";

/** Several groups, because Mimir allows 20 rules in one. */
export const releasedRules: readonly RuleGroup[] = [
  {
    name: "stalewatch.unused-by-alerts.controllers",
    thresholdOf: "StalewatchWatchStalled",
    alerts: [],
    records: {
      "controller:stalewatch_known:group": `# The controllers and leases of each process but the sidecar.
group by (cluster, namespace, job, controller, name) (
  (controller_runtime_max_concurrent_reconciles unless on (cluster, job, instance) stalewatch_check_threshold_seconds)
  or leader_election_master_status and on (cluster, job, instance)
    (controller_runtime_max_concurrent_reconciles unless on (cluster, job, instance) stalewatch_check_threshold_seconds)
  or last_over_time(controller:stalewatch_known:group[1d]) and on (cluster, namespace, job) up
)`,
      "controller:stalewatch_known_program:group": `# The names that other alerts may have for the program of each controller: its job, or the controller itself.
group by (cluster, namespace, job, controller, program) (
  label_replace(
    controller:stalewatch_known:group,
    "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")
  or label_replace(controller:stalewatch_known:group, "program", "$1", "controller", "(.+)")
)`,
      "job:stalewatch_outage_explained:group": `# The processes whose outage would be no news, because their lease or the API server has an alert.
group by (cluster, namespace, job) (
  controller:stalewatch_known:group and on (cluster, name) label_replace(
    ALERTS{alertname="StalewatchLeaderMissing", alertstate="firing"},
    "name", "$1", "owner_name", "(.+)")
  or controller:stalewatch_known:group
    and on (cluster) ALERTS{alertname="StalewatchApiServerUnreachable", alertstate="firing", severity="critical"}
)`,
      "program:stalewatch_alerts:group": `# The alerts that fire for a program as a whole.
group by (cluster, program, severity) (label_replace(label_replace(label_replace(label_replace(label_replace(label_replace(
  group without (program) (ALERTS{alertname=~"StalewatchJobsBlocked|StalewatchCacheLagging|StalewatchCacheStalled|StalewatchStaleReads|StalewatchWatchStalled|StalewatchWatchLagging", alertstate="firing"}),
  "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?"),
  "program", "$1", "target", "(.+)"),
  "program", "$1", "cause", "scheduler (.+)"),
  "program", "kube-scheduler", "cause", "scheduler default-scheduler"),
  "program", "kube-controller-manager", "cause", "Job controller|CronJob controller|TTL controller"),
  "program", "kueue", "cause", "manager Kueue")
)`,
      "controller:workqueue_depth:sum": `# The objects that wait for each controller, except in a standby.
sum by (cluster, namespace, job, controller) (
  label_replace(workqueue_depth, "controller", "$1", "name", "(.+)")
  unless on (cluster, job, instance) max without (name) (leader_election_master_status) == 0
  unless on (cluster, job, instance, name)
    (queue:workqueue_finished:total == 0 and on (cluster, namespace, job, name) queue:workqueue_finished:total > 0)
)`,
      "controller:workqueue_program:group": `# The names that other alerts may have for the program of each queue: its job, or the controller itself.
group by (cluster, namespace, job, controller, program, severity) (
  label_replace(
    label_replace(controller:workqueue_depth:sum, "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")
    or label_replace(controller:workqueue_depth:sum, "program", "$1", "controller", "(.+)"), "severity", "critical", "", "")
  or label_replace(
    label_replace(controller:workqueue_depth:sum, "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")
    or label_replace(controller:workqueue_depth:sum, "program", "$1", "controller", "(.+)"), "severity", "warning", "", "")
)`,
      "controller:stalewatch_reported:group": `# The severities of the alerts that fire for a controller, its program or the API server.
group by (cluster, namespace, job, controller, severity) (
  ALERTS{alertname=~"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors", alertstate="firing"}
    unless ALERTS{severity="info"}
  or controller:workqueue_program:group and on (cluster, program, severity)
    (ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing"} or program:stalewatch_alerts:group)
  or controller:workqueue_program:group{severity="critical"}
    and on (cluster) ALERTS{alertname="StalewatchApiServerStale", alertstate="firing", severity="critical"}
)`,
      "job:stalewatch_frozen_cache:group": `# The processes with a cache that stays stalled although it lacks no old write.
group by (cluster, namespace, job) (
  min_over_time(stalewatch_own_cache_state{state="stalled"}[270s]) == 1
  unless ignoring (state) stalewatch_cache_missing_write_seconds > 300
)`,
      "job:stalewatch_silent_watches:group": `# The processes in which three watches of a cache have fallen silent.
group by (cluster, namespace, job) (
  stalewatch_longest_stale_sync_wait_seconds
  and on (cluster, job, instance, group, resource) increase(stalewatch_watch_restarts_total{purpose="cache", reason="idle_timeout"}[15m]) > 2.5
)
unless on (cluster, namespace, job) (
  ALERTS{alertname="StalewatchEventsLost", alertstate="firing"}
  unless on (cluster, namespace, job) ALERTS{alertname="StalewatchWatchStalled", alertstate="firing"}
)`,
      "job:stalewatch_worst_watch:max": `# The worst cache of each process: one that calls itself stalled, or else the one with the longest wait, or else the one with the most silent watches.
topk by (cluster, namespace, job) (1, max by (cluster, namespace, job, resource) (
  (max_over_time(stalewatch_own_cache_state{state="stalled"}[2m]) == 1) * Inf
  or max_over_time(stalewatch_longest_stale_sync_wait_seconds[2m]) > $threshold
  or increase(stalewatch_watch_restarts_total{purpose="cache", reason="idle_timeout"}[15m]) > 0
))`,
      "job:workqueue_throttled:ratio2h": `# The programs whose workers spend much of their time in the client's rate limiter, where more workers would only wait.
sum by (cluster, namespace, job) (increase(rest_client_rate_limiter_duration_seconds_sum[2h]))
/ (sum by (cluster, namespace, job) (increase(workqueue_work_duration_seconds_sum[2h])) > 0)
>= 0.2`,
      "job:rest_client_conflicts:increase15m": `# The conflicts of each process.
sum by (cluster, namespace, job) (increase(rest_client_requests_total{code="409", method=~"PUT|PATCH"}[15m])) > 0`,
      "controller:reconcile_errors:increase15m": `# The failed reconciles of each controller, including conflicts.
sum by (cluster, namespace, job, controller) (increase(controller_runtime_reconcile_total{result="error"}[15m]))`,
      "controller:stalewatch_reconcile_errors:increase15m": `# The failed reconciles of a controller with either library, including conflicts.
sum by (cluster, namespace, job, controller) (increase(stalewatch_reconciles_total{result=~"error|terminal_error"}[15m]))`,
      "controller:reconciles:increase15m": `# All reconciles of each controller.
sum by (cluster, namespace, job, controller) (increase(stalewatch_reconciles_total[15m]))
or sum by (cluster, namespace, job, controller) (increase(controller_runtime_reconcile_total[15m]))`,
      "controller:reconcile_errors:only18m": `# The controllers in which nothing succeeds.
sum by (cluster, namespace, job, controller) (increase(controller_runtime_reconcile_total{result="error"}[18m]))
/ sum by (cluster, namespace, job, controller) (increase(controller_runtime_reconcile_total[18m])) == 1
unless on (cluster, namespace, job) job:rest_client_conflicts:increase15m`,
    },
  },
  {
    name: "stalewatch.unused-by-alerts.waits",
    thresholdOf: "StalewatchStaleSkips",
    alerts: [],
    records: {
      "controller:stale_sync_skips:offset1m": `# The skipped reconciles a minute ago.
stale_sync_skips_total offset 1m
or label_replace(capi_reconcile_stale_cache_skips_total offset 1m, "resource", "$1", "cached_kind", "(.+)")
or label_replace(daemonset_controller_stale_sync_skips_total offset 1m, "controller", "daemonset", "", "")
or label_replace(horizontal_pod_autoscaler_controller_stale_sync_skips_total offset 1m, "controller", "horizontalpodautoscaler", "", "")
or label_replace(job_controller_stale_sync_skips_total offset 1m, "controller", "job", "", "")
or label_replace(replicaset_controller_stale_sync_skips_total offset 1m, "controller", "replicaset", "", "")
or label_replace(statefulset_controller_stale_sync_skips_total offset 1m, "controller", "statefulset", "", "")`,
      "controller:stale_sync_skips:ratio15m": `# The share of skipped reconciles in 15 minutes.
(sum by (cluster, namespace, job, controller) (rate(controller:stale_sync_skips:total[15m])) > 0)
/ ((
  sum by (cluster, namespace, job, controller) (
    label_replace(rate(workqueue_adds_total[15m]), "controller", "$1", "name", "(.+)")
  )
  or sum by (cluster, namespace, job, controller) (rate(controller_runtime_reconcile_total[15m]))
) > 0)
and sum by (cluster, namespace, job, controller) (increase(controller:stale_sync_skips:total[15m])) > 10`,
      "controller:stale_sync_skips:ratio3m": `# The share in 3 minutes.
(sum by (cluster, namespace, job, controller) (rate(controller:stale_sync_skips:total[3m])) > 0)
/ ((
  sum by (cluster, namespace, job, controller) (
    label_replace(rate(workqueue_adds_total[3m]), "controller", "$1", "name", "(.+)")
  )
  or sum by (cluster, namespace, job, controller) (rate(controller_runtime_reconcile_total[3m]))
) > 0)`,
      "controller:stale_sync_skips:ratio1m": `# The share in the last minute.
(sum by (cluster, namespace, job, controller) (controller:stale_sync_skips:total - controller:stale_sync_skips:offset1m) > 0)
/ ((
  sum by (cluster, namespace, job, controller) (
    label_replace(workqueue_adds_total - workqueue_adds_total offset 1m, "controller", "$1", "name", "(.+)")
  )
  or sum by (cluster, namespace, job, controller) (controller_runtime_reconcile_total - controller_runtime_reconcile_total offset 1m)
) > 0)`,
      "cache:stale_sync_wait_seconds:max3m": `# How long a controller waits for a cache: the higher of the mean and the longest scraped wait.
increase(stale_sync_wait_seconds_sum[3m]) / (increase(stale_sync_wait_seconds_count[3m]) > 0)
  > max_over_time(stalewatch_longest_stale_sync_wait_seconds[3m])
or max_over_time(stalewatch_longest_stale_sync_wait_seconds[3m])`,
      "controller:stalewatch_write_delay_seconds:max3m": `# How late the program's own writes reach a cache for which it skips, or else how long it waits.
max by (cluster, namespace, job, controller) (
  ((cache:stale_sync_wait_seconds:max3m)
    unless on (cluster, job, instance) last_over_time(stalewatch_cache_late_write_seconds{name!~"client-node-.*"}[5m])
    unless on (cluster, job, instance) last_over_time(stalewatch_cache_scope_info{name!~"client-node-.*"}[5m]))
  or 0 * (increase(stale_sync_skips_total[3m]) > 0)
    + on (cluster, namespace, job, instance, group, resource) group_left ()
    max by (cluster, namespace, job, instance, group, resource) (max_over_time(stalewatch_cache_late_write_seconds[3m]))
)`,
      "program:stalewatch_cache_fresh:max5m": `# 1 if the sidecar has found a cache fresh, in a range that bridges its restart.
max by (cluster, program, resource) (
  label_replace(
    max_over_time(stalewatch_cache_state{state="fresh"}[5m]),
    "program", "$1", "target", "(.+)")
  or label_replace(
    max_over_time(stalewatch_cache_state{state="fresh"}[5m]),
    "program", "$1", "name", "(.+)")
)`,
      "controller:stalewatch_lag_unmeasured:group": `# The controllers with a cache that neither the sidecar calls fresh nor the library times.
group by (cluster, namespace, job, controller) (
  label_replace(
    controller:stale_sync_skips:total,
    "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")
    unless on (cluster, program) program:stalewatch_cache_fresh:max5m == 1
  or label_replace(
    controller:stale_sync_skips:total,
    "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")
    and on (cluster, program, resource) program:stalewatch_cache_fresh:max5m == 0
)
unless on (cluster, namespace, job, controller) stalewatch_longest_stale_sync_wait_seconds`,
      "job:consistency_wait_seconds:usual15m": `# The mean wait of more than 10 reads of controller-runtime for its cache.
sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum[15m]))
/ (sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_count[15m])) > 10)
or (histogram_quantile(0.5, sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds[15m])))
  and sum by (cluster, namespace, job) (increase(controller_runtime_reconcile_total[15m])) > 10)`,
      "job:consistency_wait_seconds:usual3m": `# The processes whose reads have waited for 30 s in 3 minutes, with the median of a native histogram.
0 * (sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum[3m])) > 30)
/ (sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_count[3m])) > 0)
or (histogram_quantile(0.5, sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds[3m])))
  and histogram_quantile(1, sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds[3m]))) > 30)`,
      "job:stalewatch_cause_pending:group": `# The waiting processes for which an alert that names the cause is pending.
group by (cluster, namespace, job) (
  (controller:stale_sync_skips:ratio3m or job:consistency_wait_seconds:usual3m)
    and on (cluster) ALERTS{alertname="StalewatchCacheLagging", alertstate="pending"}
  or ALERTS{alertname="StalewatchWatchStalled", alertstate="pending"}
)`,
      "controller:stale_sync_skips:lasting": `# The controllers without a measured cache whose share has been high for 15 minutes.
count_over_time((controller:stale_sync_skips:ratio15m > $threshold)[15m:1m]) >= 15
and controller:stalewatch_lag_unmeasured:group`,
    },
  },
];

/** These were never part of the rules for users without a sidecar. */
export const releasedSidecarRules: RuleGroup = {
  name: "stalewatch.unused-by-alerts.sidecar",
  alerts: [],
  records: {
    "controller:stalewatch_active_alerts:group": `# The pending and firing alerts about one controller.
group by (alertname, cluster, namespace, job, controller, program, severity) (
  label_replace(
    group without (program) (ALERTS{alertname=~"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining"}),
    "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")
  or label_replace(
    group without (program) (ALERTS{alertname=~"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining"}),
    "program", "$1", "controller", "(.+)")
)`,
    "program:stalewatch_other_alerts:group": `# The alerts for a program or its controllers, except StalewatchControllerNotAnswering.
group by (cluster, program, severity) (
  program:stalewatch_alerts:group
  or controller:stalewatch_active_alerts:group
    and on (alertname, cluster, namespace, job, controller) ALERTS{alertstate="firing"}
  or label_replace(
    min by (cluster, program) (
      controller:stalewatch_known_program:group
      and on (cluster, namespace, job) ALERTS{alertname="StalewatchControllerDown", alertstate="firing", severity="critical"}
    ),
    "severity", "critical", "", "")
)`,
    "target:stalewatch_recurring_lag_seconds:max": `# A lag that has returned twice, until StalewatchCacheLagging fires.
max by (cluster, target) (floor(max_over_time(stalewatch_cache_lag_lower_bound_seconds[5m])))
and on (cluster, target) max_over_time(target:stalewatch_cache_lagging:max[5m]) == 1
and on (cluster, target) resets(target:stalewatch_cache_lagging:max[30m] offset 5m) > 1
unless on (cluster, target) ALERTS{alertname="StalewatchCacheLagging", alertstate="firing"}`,
    "program:stalewatch_no_answer_since:min": `# Since when each program has not answered. It stays critical while its alert is, and several objects wait.
min by (cluster, program, severity) (
  label_replace(
    min by (cluster, program) (
      (controller:stalewatch_no_answer_since:min unless on (cluster, controller) stalewatch_controller_waiting_objects == 1)
      and on (cluster, program) ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing", severity="critical"}
    ),
    "severity", "critical", "", "")
  or controller:stalewatch_no_answer_since:min
)`,
  },
};
