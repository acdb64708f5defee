import type { RuleGroup } from "./definition.ts";
import { unlessNotAnswering } from "./programs.ts";

const CONTROLLER = "cluster, namespace, job, controller";
const NAME = "Controller {{ $labels.controller }} of {{ $labels.job }}";

/**
 * Controllers that use this library or controller-runtime. No rule reads a histogram, because a Prometheus may store only its classic or
 * only its native form.
 */
export const controllerRules: RuleGroup = {
  name: "stalewatch.controllers",
  records: {
    // kube-controller-manager has the controller in the name of the metric. `rate` would drop that name, so this records the counters.
    "controller:stale_sync_skips:total": `stale_sync_skips_total
or
label_replace({__name__=~".+_controller_stale_sync_skips_total"}, "controller", "$1", "__name__", "(.+)_controller_stale_sync_skips_total")`,
    // With controller-runtime's `EnableWarmup`, a standby fills its queue and does not drain it.
    "controller:workqueue_depth:sum": `sum by (${CONTROLLER}) (
  workqueue_depth{controller!=""}
  unless on (cluster, job, instance)
  max without (name) (leader_election_master_status) == 0
)`,
  },
  alerts: [
    {
      name: "StalewatchControllerStopped",
      severity: "critical",
      expr: unlessNotAnswering(
        "StalewatchControllerStopped",
        "critical",
        `controller:workqueue_depth:sum > 0
and
sum by (${CONTROLLER}) (rate(controller_runtime_reconcile_total[10m])) == 0`,
      ),
      for: "10m",
      when: "objects wait, and no reconcile has finished for 10 minutes",
      summary: `${NAME} has stopped working`,
      description: "{{ $value }} objects are waiting, and no reconcile finishes. The controller ignores all changes.",
      dashboard: "controllers",
    },
    {
      name: "StalewatchQueueNotDraining",
      severity: "warning",
      // Not avg_over_time: the first list of a new process would be all of its history.
      expr: `count_over_time((controller:workqueue_depth:sum > $threshold)[2h:1m]) / 120 > 0.5`,
      threshold: { value: 20, unit: "count" },
      for: "5m",
      when: "more objects than the threshold were waiting in over half of the last 2 hours",
      summary: `${NAME} cannot drain its queue`,
      description:
        "The queue was deep in {{ $value | humanizePercentage }} of the last 2 hours, so changes and requeues may be late. The sync period is too short, or there are too few workers.",
      next: "stalewatch tune {{ $labels.controller }} --prometheus URL",
      dashboard: "sync-period",
    },
    {
      name: "StalewatchStaleSkips",
      severity: "warning",
      // Some skips are normal. A work queue has the name of its controller.
      expr: `(sum by (${CONTROLLER}) (increase(controller:stale_sync_skips:total[15m])) > 10)
/
sum by (${CONTROLLER}) (label_replace(increase(workqueue_adds_total[15m]), "controller", "$1", "name", "(.+)"))
> $threshold`,
      threshold: { value: 0.2, unit: "share" },
      for: "20m",
      when: "a larger share of reconciles than the threshold is skipped",
      summary: `${NAME} keeps waiting for a stale cache`,
      description:
        "{{ $value | humanizePercentage }} of its reconciles are skipped, because a cache does not yet contain the controller's latest writes. Its work is delayed.",
      dashboard: "controllers",
    },
    {
      name: "StalewatchReconcileErrors",
      severity: "warning",
      expr: `(sum by (${CONTROLLER}) (increase(stalewatch_reconciles_total{result=~"error|terminal_error"}[15m])) > 5)
/
sum by (${CONTROLLER}) (increase(stalewatch_reconciles_total[15m]))
> $threshold`,
      threshold: { value: 0.1, unit: "share" },
      for: "20m",
      when: "a larger share of reconciles than the threshold fails",
      summary: `${NAME} keeps failing`,
      description:
        "{{ $value | humanizePercentage }} of its reconciles fail. Changes to the affected objects have no effect until a retry succeeds.",
      dashboard: "controllers",
    },
  ],
};
