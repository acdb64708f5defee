import { OPERATOR, type RuleCase, series } from "../rule-case.ts";

const RUNNER = { ...OPERATOR, controller: "runner" };
const QUEUE = { ...RUNNER, name: "runner" };
const standby = series("leader_election_master_status", OPERATOR, 0, 0);
const reconciles = series("controller_runtime_reconcile_total", { ...RUNNER, result: "success" }, 5, 5);

/** The series of a controller of kube-controller-manager, which have no label `controller`. */
function upstream(name: string, skips: number): RuleCase["series"] {
  const job = "kube-controller-manager";
  return {
    [`${name} skips`]: series(`${name}_controller_stale_sync_skips_total`, { job, resource: "pods" }, skips, 0),
    [`${name} adds`]: series("workqueue_adds_total", { job, name }, 100, 100),
  };
}

export const controllerCases: readonly RuleCase[] = [
  {
    alert: "StalewatchControllerStopped",
    series: { depth: series("workqueue_depth", QUEUE, 7, 0), reconciles: { ...reconciles, value: 0 } },
    minutes: [24, 40, 50],
    labels: { severity: "critical", ...RUNNER },
    summary: "Controller runner of operator has stopped working",
    description:
      "7 objects are waiting, and no reconcile finishes. The controller ignores all changes. Next: stalewatch explain StalewatchControllerStopped",
    silent: {
      "the replica is a standby": { standby },
      "no object waits": { depth: { value: 0 } },
      "a reconcile finishes every 10 minutes": { reconciles: { value: 0.1 } },
      "Prometheus does not store the reconciles": { reconciles: { isScraped: () => false } },
    },
    firing: {
      "another replica is a standby": { standby: { ...standby, labels: { ...OPERATOR, instance: "b" } } },
      "the replica holds one of two leases": {
        standby,
        leader: { ...standby, value: 1, labels: { ...OPERATOR, name: "other" } },
      },
      "one object waits": { depth: { value: 1 } },
    },
  },
  {
    alert: "StalewatchQueueNotDraining",
    series: { depth: series("workqueue_depth", QUEUE, 21, 0), reconciles },
    minutes: [70, 85, 155],
    labels: { severity: "warning", ...RUNNER },
    summary: "Controller runner of operator cannot drain its queue",
    description:
      "The queue was deep in 55% of the last 2 hours, so changes and requeues may be late. The sync period is too short, or there are too few workers. Next: stalewatch tune runner --prometheus URL",
    silent: {
      "the replica is a standby": { standby },
      "20 objects wait": { depth: { value: 20 } },
      "the queue drains after an hour": { depth: { until: 65 } },
      "the queue belongs to no controller": { depth: { labels: { controller: "" } } },
    },
  },
  {
    alert: "StalewatchStaleSkips",
    series: {
      skips: series("stale_sync_skips_total", RUNNER, 50, 0),
      adds: series("workqueue_adds_total", QUEUE, 100, 100),
    },
    minutes: [27, 45, 63],
    labels: { severity: "warning", ...RUNNER },
    summary: "Controller runner of operator keeps waiting for a stale cache",
    description:
      "50% of its reconciles are skipped, because a cache does not yet contain the controller's latest writes. Its work is delayed. Next: stalewatch explain StalewatchStaleSkips",
    silent: {
      "20% are skipped": { skips: { value: 20 } },
      "10 of 15 are skipped": { skips: { value: 10 / 15 }, adds: { value: 1, healthy: 1 } },
      "the skips end after 5 minutes": { skips: { until: 10 } },
      "Prometheus does not store the queue": { adds: { isScraped: () => false } },
    },
    firing: {
      "21% are skipped": { skips: { value: 21 } },
      "11 of 15 are skipped": { skips: { value: 11 / 15 }, adds: { value: 1, healthy: 1 } },
    },
    others: {
      "two of three upstream controllers skip reconciles": [
        { skips: { value: 0 }, ...upstream("job", 50), ...upstream("daemonset", 50), ...upstream("replicaset", 1) },
        "StalewatchStaleSkips",
        "StalewatchStaleSkips",
      ],
    },
  },
  {
    alert: "StalewatchReconcileErrors",
    series: {
      errors: series("stalewatch_reconciles_total", { ...RUNNER, result: "error" }, 30, 0),
      rest: series("stalewatch_reconciles_total", { ...RUNNER, result: "changed" }, 90, 90),
    },
    minutes: [27, 45, 64],
    labels: { severity: "warning", ...RUNNER },
    summary: "Controller runner of operator keeps failing",
    description:
      "25% of its reconciles fail. Changes to the affected objects have no effect until a retry succeeds. Next: stalewatch explain StalewatchReconcileErrors",
    silent: {
      "10% fail": { errors: { value: 10 } },
      "5 of 20 fail": { errors: { value: 5 / 15 }, rest: { value: 1, healthy: 1 } },
      "the reconciles are skipped": { errors: { labels: { result: "skipped" } } },
    },
    firing: {
      "11% fail": { errors: { value: 11 } },
      "6 of 21 fail": { errors: { value: 6 / 15 }, rest: { value: 1, healthy: 1 } },
      "the errors are terminal": { errors: { labels: { result: "terminal_error" } } },
    },
  },
];
