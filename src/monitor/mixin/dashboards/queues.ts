import { queueAsController } from "../definitions.ts";
import {
  CLUSTER,
  CONTROLLER,
  durationGraph,
  exceptSidecar,
  meanOf,
  onlySidecar,
  type PanelSpec,
  PROCESS,
  rateOf,
} from "./panels.ts";

const BY = "job, controller";

/** A queue with more objects has a backlog, as for StalewatchQueueNotDraining. */
export const BACKLOG = 20;

/** Selects work queues by their name: those of kube-controller-manager and old controller-runtime have no label `controller`. */
export const QUEUE: string = `${PROCESS}, name=~"$controller"`;

const DEPTHS = queueAsController(exceptSidecar(`workqueue_depth{${QUEUE}}`));
const BY_PRIORITY = `label_replace(label_replace(${DEPTHS}, "priority", "changes", "priority", "0"), "priority", "resyncs", "priority", "-100")`;

const WAIT = "workqueue_queue_duration_seconds";
const OF_QUEUE = "job, name";

/** The buckets of work queues are tenfold, so a quantile would show waits of 2 s as 5 s or 10 s. */
export const MEAN_QUEUE_WAIT: string = meanOf(WAIT, QUEUE, OF_QUEUE, exceptSidecar);

const durations = durationGraph("controller_runtime_reconcile_time_seconds", CONTROLLER, BY, exceptSidecar);

export const queuePanels: readonly PanelSpec[] = [
  {
    type: "graph",
    title: "Queued objects",
    description:
      "Resyncs include the first list, and wait until no change is queued. A queue that never returns to 0 does not drain.",
    unit: "short",
    width: 12,
    ranksLegend: true,
    noValue: "No program exports workqueue_depth",
    queries: [{ expr: `sum by (cluster, ${BY}, priority) (${BY_PRIORITY})` }],
  },
  {
    type: "graph",
    title: "Time in the queue",
    description:
      "Mean time that objects wait for a worker. Changes take effect this much later. With only native histograms, the median.",
    unit: "s",
    width: 12,
    ranksLegend: true,
    noValue: "No object has left a queue, or no program exports its queues",
    queries: [
      { name: "mean", expr: MEAN_QUEUE_WAIT },
      {
        name: "p50",
        expr: `histogram_quantile(0.5, ${rateOf(WAIT, QUEUE, OF_QUEUE, exceptSidecar)}) >= 0 unless on (cluster, job) ${WAIT}_count{${CLUSTER}}`,
      },
    ],
  },
  {
    type: "graph",
    title: "Reconciles by result",
    description:
      "Errors are retried with backoff. Skipped reconciles count as requeue_after, and in Go as success or requeue.",
    unit: "ops",
    width: 12,
    ranksLegend: true,
    noValue: "Needs controller-runtime or the library",
    queries: [{ expr: rateOf("controller_runtime_reconcile_total", CONTROLLER, `${BY}, result`, exceptSidecar) }],
  },
  {
    ...durations,
    title: "Duration of reconciles",
    description: "If the longest in progress grows steadily, it hangs. The dots link to traces of single reconciles.",
    width: 12,
    ranksLegend: true,
    noValue: "No reconcile has run, or no program exports their duration",
    queries: [
      ...durations.queries,
      {
        name: "in progress",
        expr: `max by (cluster, ${OF_QUEUE}) (${exceptSidecar(`workqueue_longest_running_processor_seconds{${QUEUE}}`)})`,
      },
    ],
  },
];

function ofSidecar(aggregation: string, series: string): string {
  return `${aggregation} by (cluster, job, name) (${onlySidecar(series)})`;
}

export const sidecarQueues: PanelSpec = {
  type: "table",
  title: "Queues (sidecar)",
  description: "The sidecar checks objects with controllers of its own. If they fall behind, its findings are late.",
  unit: "s",
  queries: [
    { name: "Queued", expr: ofSidecar("sum", `workqueue_depth{${CLUSTER}}`) },
    { name: "Mean wait", expr: meanOf(WAIT, CLUSTER, "job, name", onlySidecar) },
    { name: "Mean duration", expr: meanOf("workqueue_work_duration_seconds", CLUSTER, "job, name", onlySidecar) },
    { name: "Longest in progress", expr: ofSidecar("max", `workqueue_longest_running_processor_seconds{${CLUSTER}}`) },
    { name: "Reconciles", expr: rateOf("workqueue_work_duration_seconds_count", CLUSTER, "job, name", onlySidecar) },
    {
      name: "Errors",
      expr: `sum by (cluster, job, name) (label_replace(${onlySidecar(`rate(controller_runtime_reconcile_errors_total{${CLUSTER}}[$__rate_interval])`)}, "name", "$1", "controller", "(.+)"))`,
    },
  ],
  columns: [
    { heading: "Queue", label: "name", width: 200, grows: true },
    { heading: "Queued", width: 130, unit: "short", redFrom: BACKLOG + 1 },
    { heading: "Mean wait", width: 150 },
    { heading: "Mean duration", width: 150 },
    { heading: "Longest in progress", width: 170 },
    { heading: "Reconciles", width: 150, unit: "ops" },
    { heading: "Errors", width: 150, unit: "ops" },
  ],
  sortBy: { Queued: "descending" },
};
