import { CLUSTER, CONTROLLER, type PanelSpec, PER_MINUTE, PROCESS, SIDECAR } from "./panels.ts";
import { durationGraph, exceptStandbys, highestOf, meanOf, peakOf, perMinute, rateOf } from "./programs.ts";

/** A queue with more objects has a backlog, as for StalewatchQueueNotDraining. */
export const BACKLOG = 20;

/** Selects work queues by their name: those of kube-controller-manager and old controller-runtime have no label `controller`. */
export const QUEUE: string = `${PROCESS}, name=~"$controller"`;

const DEPTHS = exceptStandbys(`max_over_time(workqueue_depth{${QUEUE}}[$__rate_interval])`);
const BY_PRIORITY = `label_replace(label_replace(${DEPTHS}, "priority", "changes", "priority", "0"), "priority", "resyncs", "priority", "-100")`;

export const WAIT = "workqueue_queue_duration_seconds";

/** The buckets of work queues are tenfold, so a quantile would show waits of 2 s as 5 s or 10 s. */
const WAITS: Readonly<Record<string, string>> = {
  mean: meanOf(WAIT, QUEUE),
  p50: `histogram_quantile(0.5, ${rateOf(WAIT, QUEUE)}) >= 0 unless ${WAIT}_count{${CLUSTER}}`,
};

const durations = durationGraph("controller_runtime_reconcile_time_seconds", CONTROLLER, (series) =>
  highestOf(series, "controller"),
);

export const queueWait: PanelSpec = {
  type: "graph",
  title: "Queue wait",
  description: "Mean time that objects wait for a worker, in each program's slowest queue. Shows the worst programs.",
  unit: "s",
  width: 24,
  noValue: "Nothing has been dequeued, or no controller exports work queue metrics",
  queries: [{ expr: highestOf(meanOf(WAIT, QUEUE), "") }],
};

export const queuePanels: readonly PanelSpec[] = [
  {
    type: "graph",
    title: "Queued objects",
    description:
      "Recent peak depth of each queue, excluding standby replicas. Resyncs include the initial list, and are only processed when no changes are queued.",
    unit: "short",
    width: 24,
    noValue: "No controller exports workqueue_depth",
    queries: [{ legend: "{{name}} queue, {{priority}}", expr: highestOf(BY_PRIORITY, "name, priority") }],
  },
  {
    type: "graph",
    title: "Time in the queue",
    description:
      "Mean time that objects wait for a worker. Changes are delayed by this much. If only native histograms are stored, this is the median.",
    unit: "s",
    width: 24,
    noValue: "Nothing has been dequeued, or no controller exports work queue metrics",
    queries: Object.entries(WAITS).map(([name, waits]) => ({
      legend: "{{name}} queue",
      name,
      expr: highestOf(waits, "name"),
    })),
  },
  {
    type: "graph",
    title: "Results by controller",
    description:
      "Errors are retried with backoff. Skipped reconciles count as requeue_after in TypeScript, and as success or requeue in Go.",
    unit: PER_MINUTE,
    width: 24,
    noValue: "Needs controller-runtime or the Stalewatch library",
    queries: [{ expr: perMinute(rateOf("controller_runtime_reconcile_total", CONTROLLER), "controller, result") }],
  },
  {
    ...durations,
    title: "Reconcile duration",
    description:
      "If the longest in-progress time keeps growing, a reconcile is stuck. If exemplars are stored, dots link to traces (TypeScript library only).",
    width: 24,
    noValue: "No reconciles have run, or no controller exports reconcile durations",
    queries: [
      ...durations.queries,
      {
        name: "in progress",
        expr: highestOf(peakOf(`workqueue_longest_running_processor_seconds{${QUEUE}}`), "name"),
      },
    ],
  },
];

function ofSidecar(series: string): string {
  return `max by (cluster, name) (${series} and on (cluster, instance) ${SIDECAR})`;
}

export const sidecarQueues: PanelSpec = {
  type: "table",
  title: "Queues (sidecar)",
  description: "The sidecar uses controllers of its own to check objects. If they fall behind, its findings are late.",
  unit: "s",
  queries: [
    { name: "Queued", expr: ofSidecar(`sum without (priority) (workqueue_depth{${CLUSTER}})`) },
    { name: "Mean wait", expr: ofSidecar(meanOf(WAIT, CLUSTER)) },
    { name: "Mean duration", expr: ofSidecar(meanOf("workqueue_work_duration_seconds", CLUSTER)) },
    { name: "Longest in progress", expr: ofSidecar(`workqueue_longest_running_processor_seconds{${CLUSTER}}`) },
    { name: "Reconciles", expr: ofSidecar(`60 * ${rateOf("workqueue_work_duration_seconds_count", CLUSTER)}`) },
    {
      name: "Errors",
      expr: ofSidecar(
        `60 * label_replace(${rateOf("controller_runtime_reconcile_errors_total", CLUSTER)}, "name", "$1", "controller", "(.+)")`,
      ),
    },
  ],
  columns: [
    { heading: "Queue", label: "name", width: 140, grows: true },
    { heading: "Queued", width: 100, unit: "short", redFrom: BACKLOG + 1 },
    { heading: "Mean wait", width: 125 },
    { heading: "Mean duration", width: 125 },
    { heading: "Longest in progress", width: 170 },
    { heading: "Reconciles", width: 125, unit: PER_MINUTE },
    { heading: "Errors", width: 125, unit: PER_MINUTE },
  ],
  sortBy: { Queued: "descending" },
};
