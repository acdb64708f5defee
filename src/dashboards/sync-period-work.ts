// Where the time of the workers goes, and how long a change waits for them.
import { DEFAULT_MAX_WAIT_SECONDS } from "../library/tuning/index.ts";
import { INSTANCE, queueAsController, withLabel, WORKERS } from "../alerting/index.ts";
import { CLUSTER, CONTROLLER, type PanelSpec, PER_MINUTE } from "./panels.ts";
import { highestOf, meanOf, rateOf, shortlistOf } from "./programs.ts";
import { QUEUE, WAIT } from "./queues.ts";

/** Divides each cause's seconds of work per second by the controller's workers. */
function shareOfWorkers(work: string): string {
  return `(${work})\n  / on (${INSTANCE}, controller) group_left () max by (${INSTANCE}, controller) (${WORKERS}{${CLUSTER}})`;
}

/** Keeps the series of the processes without a metric. It looks back as far as a rate, which outlasts a crashed process. */
function withoutMetric(series: string, metric: string): string {
  return `${series}\n  unless on (${INSTANCE}) last_over_time(${metric}{${CLUSTER}}[$__rate_interval])`;
}

/** Keeps the series of the processes that don't export their number of workers, where one worker counts as 100%. */
export function withoutWorkers(work: string): string {
  return withoutMetric(work, WORKERS);
}

const RECONCILES = "stalewatch_work_reconciles_total";

/** Keeps the series of the processes that export no causes. */
function withoutCauses(series: string): string {
  return withoutMetric(series, RECONCILES);
}

/** One label has the cause and the interval, because Grafana merges a row that lacks a label into all others. */
function perCause(series: string): string {
  return highestOf(`label_replace(${series}, "cause", "requeue $1", "interval", "(.+)")`, "controller, cause");
}

/** A program without a library has one row for each queue. */
function perQueue(series: string): string {
  return withLabel("cause", "all causes", highestOf(withoutCauses(series), "controller"));
}

function queueRate(counter: string): string {
  return queueAsController(`${rateOf(counter, QUEUE)} > 0`);
}

const WAITS_BY_CAUSE = `${rateOf("stalewatch_work_wait_seconds_total", CONTROLLER)} / (${rateOf(RECONCILES, CLUSTER)} > 0)`;

/** The part of the changes that a controller causes itself, which is nearly all of them in a write loop. */
function ownWrites(counter: string): string {
  const rate = rateOf(counter, `${CONTROLLER}, origin="own_write"`, "group, resource");
  return withLabel("cause", "change: own writes", `${rate} > 0`);
}

const WORK = queueRate("workqueue_work_duration_seconds_sum");

const BUSY = [
  perCause(shareOfWorkers(`${rateOf("stalewatch_work_seconds_total", CONTROLLER)} > 0`)),
  highestOf(shareOfWorkers(ownWrites("stalewatch_change_seconds_total")), "controller, cause"),
  perQueue(shareOfWorkers(WORK)),
  perQueue(withoutWorkers(WORK)),
];
const RECONCILE_RATES = [
  perCause(`${rateOf(RECONCILES, CONTROLLER)} > 0`),
  highestOf(ownWrites("stalewatch_change_reconciles_total"), "controller, cause"),
  perQueue(queueRate("workqueue_work_duration_seconds_count")),
];
const WAITS = [perCause(WAITS_BY_CAUSE), perQueue(queueAsController(meanOf(WAIT, QUEUE)))];

export const workByCause: PanelSpec = {
  type: "table",
  title: "Work by cause",
  description:
    "Five-minute averages. 'Busy' is the share of worker time spent on each cause, and 'Wait' is the mean time in the queue. The change row includes the controller's own writes. Operators without a Stalewatch library have one row for all causes. To tell apart an operator's namespaces, select one.",
  unit: "s",
  height: 9,
  noValue: "No reconciles have finished in the last 5 minutes, or Prometheus has no work queue metrics",
  queries: [
    ...BUSY.map((expr) => ({ name: "Busy", expr })),
    ...RECONCILE_RATES.map((rates) => ({ name: "Reconciles", expr: `60 * ${rates}` })),
    ...WAITS.map((expr) => ({ name: "Wait", expr })),
  ],
  columns: [
    { heading: "Program", label: "program", width: 215 },
    { heading: "Controller", label: "controller", width: 130, grows: true },
    { heading: "Cause", label: "cause", width: 200 },
    { heading: "Busy", width: 62, unit: "percentunit" },
    { heading: "Reconciles", width: 90, unit: PER_MINUTE },
    { heading: "Wait", width: 80, redFrom: DEFAULT_MAX_WAIT_SECONDS },
  ],
  sortBy: { Busy: "descending" },
};

const CHANGES = 'cause="change"';
const CHANGE_WAITING = shortlistOf(rateOf("stalewatch_work_wait_seconds_total", `${CONTROLLER}, ${CHANGES}`));
/** 0 while no change arrives. */
const CHANGE_WAITS = `${CHANGE_WAITING} / clamp_min(${rateOf(RECONCILES, `${CLUSTER}, ${CHANGES}`)}, 1e-9)`;

const WAITING = shortlistOf(rateOf(`${WAIT}_sum`, QUEUE));
/** The comparison drops the queues that have handed out nothing. */
const WAITS_OF_QUEUES = queueAsController(`${WAITING} / ${rateOf(`${WAIT}_count`, CLUSTER)} < Inf`);

export const waitForWorker: PanelSpec = {
  type: "graph",
  title: "Wait for a worker",
  hasProgramLast: true,
  description:
    "Mean time that objects spend in the queue, in the slowest of the 100 queues with the most waiting. A Stalewatch library adds a line for changes alone, without resyncs and requeues, which stalewatch tune aims to keep under 30 seconds. A rate limiter that requeues objects, as Crossplane's does, hides their wait.",
  unit: "s",
  width: 12,
  redFrom: DEFAULT_MAX_WAIT_SECONDS,
  noValue: "Nothing was reconciled, or Prometheus has no work queue metrics",
  queries: [
    { expr: highestOf(WAITS_OF_QUEUES, "controller", { among: WAITING }) },
    { name: "changes", expr: highestOf(CHANGE_WAITS, "controller", { among: CHANGE_WAITING }) },
  ],
};
