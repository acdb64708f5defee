// Where the time of the workers goes, and how long a change waits for them.
import { INSTANCE, queueAsController } from "../definitions.ts";
import { withLabel } from "../promql.ts";
import { CLUSTER, CONTROLLER, type PanelSpec, PER_MINUTE } from "./panels.ts";
import { highestOf, labeled, meanOf, rateOf, WITH_CONTROLLERS } from "./programs.ts";
import { QUEUE } from "./queues.ts";

const RECONCILES = "stalewatch_work_reconciles_total";

/** Keeps the series of the controllers that export no causes. */
function withoutCauses(series: string): string {
  return `(${series}) unless on (${INSTANCE}, controller) ${RECONCILES}{${CLUSTER}}`;
}

function ofWholeQueue(series: string, cause: string = "all causes"): string {
  return withLabel("cause", cause, queueAsController(series));
}

function waitOf(selector: string): string {
  return `${rateOf("stalewatch_work_wait_seconds_total", selector)} / (${rateOf(RECONCILES, CLUSTER)} > 0)`;
}

const WAIT_IN_QUEUE = meanOf("workqueue_queue_duration_seconds", QUEUE);
const CHANGES = `${CONTROLLER}, cause="change"`;
/** Next to the long names of kube-controller-manager, a legend has room for only a short word. */
const WAIT_WITHOUT_CHANGES = `${ofWholeQueue(WAIT_IN_QUEUE, "all")} unless on (${INSTANCE}, controller) ${rateOf(RECONCILES, CHANGES)} > 0`;

/** One label has the cause and the interval, because Grafana merges a row that lacks a label into all others. */
function perCause(...series: readonly string[]): string {
  const named = `label_replace(${series.join(" or ")}, "cause", "requeue $1", "interval", "(.+)")`;
  return highestOf(named, "controller, cause", WITH_CONTROLLERS);
}

function endedWith(result: string): string {
  return `${rateOf("controller_runtime_reconcile_total", `${CONTROLLER}, result="${result}"`)} > 0`;
}

const WHOLE_RATE = ofWholeQueue(`${rateOf("workqueue_work_duration_seconds_count", QUEUE)} > 0`);
const WHOLE_TIME = ofWholeQueue(`${rateOf("workqueue_work_duration_seconds_sum", QUEUE)} > 0`);
/** controller-runtime counts how a reconcile ends, but not why it began. */
const RESULTS = labeled("cause", {
  "ended in an error": endedWith("error"),
  "asked to requeue": endedWith("requeue_after"),
});

export const workByCause: PanelSpec = {
  type: "table",
  title: "Work by cause",
  description:
    "Means of 5 minutes. Busy is the number of workers that the cause occupies. Late by is the wait for a worker. Only Stalewatch's libraries after 0.6.0 export the time of each cause. Other programs have one row for all causes, and rows for how their reconciles ended.",
  unit: "s",
  width: 16,
  height: 10,
  noValue: "No reconcile has ended in 5 minutes, or no work queue is scraped",
  queries: [
    {
      name: "Busy",
      expr: `round(${perCause(`${rateOf("stalewatch_work_seconds_total", CONTROLLER)} > 0`, withoutCauses(WHOLE_TIME))}, 0.01)`,
    },
    {
      name: "Reconciles",
      expr: `60 * ${perCause(`${rateOf(RECONCILES, CONTROLLER)} > 0`, withoutCauses(`${WHOLE_RATE} or ${RESULTS}`))}`,
    },
    { name: "Interval", expr: perCause(meanOf("requeue_delay_seconds", CONTROLLER)) },
    {
      name: "Late by",
      expr: perCause(
        waitOf(`${CONTROLLER}, cause!="requeue"`),
        meanOf("requeue_lateness_seconds", CONTROLLER),
        withoutCauses(ofWholeQueue(WAIT_IN_QUEUE)),
      ),
    },
  ],
  columns: [
    { heading: "Program", label: "program", width: 125 },
    { heading: "Controller", label: "controller", width: 200, grows: true },
    { heading: "Cause", label: "cause", width: 160 },
    { heading: "Busy", width: 68, unit: "locale" },
    { heading: "Reconciles", width: 100, unit: PER_MINUTE },
    { heading: "Interval", width: 90 },
    { heading: "Late by", width: 90, redFrom: 30 },
  ],
  sortBy: { Busy: "descending" },
};

export const waitOfChanges: PanelSpec = {
  type: "graph",
  title: "Wait of a change",
  description:
    "Mean time from a change until a worker takes it, for the five slowest controllers. A controller that has had no change, or exports no causes, has the mean of all causes, marked all: with a priority queue, its changes wait less than that.",
  unit: "s",
  height: 10,
  noValue: "Nothing was reconciled, or no work queue is scraped",
  queries: [{ expr: `topk(5, ${perCause(waitOf(CHANGES), WAIT_WITHOUT_CHANGES)})` }],
};
