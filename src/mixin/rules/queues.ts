import type { RuleGroup } from "../alert-rule.ts";

/** Problems of work queues. The rules also apply to controllers that use controller-runtime. */
export const queueRules: RuleGroup = {
  name: "stalewatch.queues",
  rules: [
    {
      name: "StalewatchQueueNotDraining",
      severity: "critical",
      expr: `sum without (priority) (workqueue_depth{controller!=""}) > 0
unless
rate(workqueue_work_duration_seconds_count{controller!=""}[10m]) > 0`,
      for: "10m",
      summary: "Controller {{ $labels.controller }} processes nothing",
      description:
        "{{ $value | humanize }} objects are waiting, and no reconcile has finished for 10 minutes. The controller ignores all changes.",
    },
    {
      name: "StalewatchQueueWaitLong",
      severity: "warning",
      // Prometheus 3 writes the bound as 100.0.
      expr: `1 - (
  rate(workqueue_queue_duration_seconds_bucket{controller!="", le=~"100|100.0"}[15m])
  / ignoring (le)
  rate(workqueue_queue_duration_seconds_count{controller!=""}[15m])
) > 0.1`,
      for: "15m",
      keepFiringFor: "5m",
      summary: "Controller {{ $labels.controller }} reacts slowly",
      description:
        "{{ $value | humanizePercentage }} of its reconciles wait longer than 100 seconds for a worker. Changes take effect late.",
    },
    {
      name: "StalewatchQueueOftenDeep",
      severity: "warning",
      // Not avg_over_time: the first list of a new process would be all of its history.
      expr: `sum_over_time((sum without (priority) (workqueue_depth{controller!=""}) > bool 20)[6h:1m]) / 360 > 0.5`,
      for: "15m",
      summary: "The queue of controller {{ $labels.controller }} is rarely empty",
      description:
        "More than 20 objects were waiting during more than half of the last 6 hours. The sync period is too short, or there are too few workers.",
      next: "stalewatch tune {{ $labels.controller }} --prometheus URL",
    },
    {
      name: "StalewatchLowPriorityStarved",
      severity: "warning",
      expr: `(
  min_over_time(workqueue_depth{controller!="", priority=~"-.+"}[30m]) > 0
  and
  delta(workqueue_depth{controller!="", priority=~"-.+"}[30m]) >= 0
)
and on (cluster, job, instance, name, controller)
rate(workqueue_work_duration_seconds_count{controller!=""}[30m]) > 0`,
      for: "10m",
      keepFiringFor: "5m",
      summary: "Controller {{ $labels.controller }} does not process low-priority objects",
      description:
        "At least {{ $value | humanize }} objects with priority {{ $labels.priority }} have waited for 30 minutes, while others are processed. Changes from before the controller started, or that a watch missed, have no effect.",
    },
    {
      name: "StalewatchRequeuesLate",
      severity: "warning",
      expr: `histogram_quantile(0.9, rate(requeue_lateness_seconds_bucket[15m])) > 30`,
      for: "15m",
      keepFiringFor: "5m",
      summary: "Requeues of controller {{ $labels.controller }} run late",
      description:
        "One in ten requeues after {{ $labels.interval }} starts {{ $value | humanizeDuration }} late or later. Timeouts and retries are delayed.",
    },
  ],
};
