// Where the time of the workers goes, and how long a change waits for them.
import { DEFAULT_MAX_WAIT_SECONDS } from "../library/tuning/index.ts";
import { INSTANCE, queueAsController, withLabel } from "../alerting/index.ts";
import { CLUSTER, CONTROLLER, type PanelSpec, PER_MINUTE, PROCESS } from "./panels.ts";
import { highestOf, labeled, meanOf, rateOf, WITH_CONTROLLERS } from "./programs.ts";
import { QUEUE } from "./queues.ts";
import { highestEver, worstLines } from "./worst-lines.ts";

/** Divides seconds of work per second by the controller's workers, or by 1 if their number is unknown. */
export function shareOfWorkers(work: string): string {
  const workers = `controller_runtime_max_concurrent_reconciles{${CLUSTER}} or ${queueAsController(`workqueue_adds_total{${CLUSTER}}`)} ^ 0`;
  return `(${work}) / on (${INSTANCE}, controller) group_left () max by (${INSTANCE}, controller) (${workers})`;
}

const RECONCILES = "stalewatch_work_reconciles_total";

/** Keeps the series of the controllers that export no causes. */
function withoutCauses(series: string): string {
  return `(${series}) unless on (${INSTANCE}, controller) ${RECONCILES}{${CLUSTER}}`;
}

/** One label has the cause and the interval, because Grafana merges a row that lacks a label into all others. */
function perCause(series: string): string {
  return highestOf(
    `label_replace(${series}, "cause", "requeue $1", "interval", "(.+)")`,
    "controller, cause",
    WITH_CONTROLLERS,
  );
}

function endedWith(result: string): string {
  return `${rateOf("controller_runtime_reconcile_total", `${CONTROLLER}, result="${result}"`)} > 0`;
}

const WHOLE_TIME = withLabel(
  "cause",
  "all causes",
  queueAsController(`${rateOf("workqueue_work_duration_seconds_sum", QUEUE)} > 0`),
);
const WAITS_BY_CAUSE = `${rateOf("stalewatch_work_wait_seconds_total", CONTROLLER)} / (${rateOf(RECONCILES, CLUSTER)} > 0)`;
/** controller-runtime counts how a reconcile ends, but not why it began. */
const RESULTS = labeled("cause", {
  "ended in an error": endedWith("error"),
  "asked to requeue": endedWith("requeue_after"),
});

/** The part of the changes that a controller causes itself, which is nearly all of them in a write loop. */
function ownWrites(counter: string): string {
  const rate = rateOf(counter, `${CONTROLLER}, origin="own_write"`, "group, resource");
  return withLabel("cause", "change: own writes", `${rate} > 0`);
}

const WORK_TIMES = [
  `${rateOf("stalewatch_work_seconds_total", CONTROLLER)} > 0`,
  ownWrites("stalewatch_change_seconds_total"),
  withoutCauses(WHOLE_TIME),
];
const RECONCILE_RATES = [
  `${rateOf(RECONCILES, CONTROLLER)} > 0`,
  ownWrites("stalewatch_change_reconciles_total"),
  withoutCauses(RESULTS),
];

export const workByCause: PanelSpec = {
  type: "table",
  title: "Work by cause",
  description:
    "Five-minute averages. 'Busy' is the share of worker time spent on each cause, and 'Late by' is the time spent waiting for a worker. The change row includes the controller's own writes. Operators without a Stalewatch library have one row for all causes, plus a row for each reconcile result.",
  unit: "s",
  width: 16,
  height: 10,
  noValue: "No reconciles have finished in the last 5 minutes, or Prometheus has no work queue metrics",
  queries: [
    ...WORK_TIMES.map((work) => ({ name: "Busy", expr: perCause(shareOfWorkers(work)) })),
    ...RECONCILE_RATES.map((rates) => ({ name: "Reconciles", expr: `60 * ${perCause(rates)}` })),
    { name: "Late by", expr: perCause(WAITS_BY_CAUSE) },
  ],
  columns: [
    { heading: "Program", label: "program", width: 205, grows: true },
    { heading: "Controller", label: "controller", width: 205, grows: true },
    { heading: "Cause", label: "cause", width: 160 },
    { heading: "Busy", width: 68, unit: "percentunit" },
    { heading: "Reconciles", width: 100, unit: PER_MINUTE },
    { heading: "Late by", width: 90, redFrom: DEFAULT_MAX_WAIT_SECONDS },
  ],
  sortBy: { Busy: "descending" },
};

const CHANGES = 'cause="change"';
/** 0 while no change arrives. */
const CHANGE_WAITS = `${rateOf("stalewatch_work_wait_seconds_total", `${CONTROLLER}, ${CHANGES}`)} / clamp_min(${rateOf(RECONCILES, `${CLUSTER}, ${CHANGES}`)}, 1e-9)`;
const KEY_WAITS = meanOf("workqueue_queue_duration_seconds", `${PROCESS}, name=~"$controller"`);
/** Leaves out the API server's own queues, and the controllers that count the wait of changes. */
const WORST_KEY_WAITS = `${highestEver(KEY_WAITS)} unless on (cluster, job, instance) workqueue_adds_total{${CLUSTER}, name="autoregister"} @ end() unless on (cluster, job, controller) ${RECONCILES}{${CLUSTER}} @ end()`;

export const waitForWorker: PanelSpec = {
  type: "graph",
  title: "Wait for a worker",
  hasProgramLast: true,
  description:
    "How long a change waits for a worker, on average, in the slowest controllers. stalewatch tune judges the same wait, and aims at 30 seconds. Without a Stalewatch library, the line includes resyncs and requeues. A rate limiter that requeues objects, as Crossplane's does, hides their wait.",
  unit: "s",
  redFrom: DEFAULT_MAX_WAIT_SECONDS,
  height: 10,
  noValue: "Nothing was reconciled, or Prometheus has no work queue metrics",
  queries: [
    worstLines({ series: CHANGE_WAITS, by: "controller", replicas: "max" }),
    worstLines({ series: KEY_WAITS, by: "name", replicas: "max", scores: WORST_KEY_WAITS }),
  ],
};
