import { queueAsController } from "../rules/programs.ts";
import { CONTROLLER, durationGraph, type SeriesFilter, type PanelSpec, PROCESS, rateOf } from "./panels.ts";

const BY = "job, controller";

/** Selects work queues by their name: those of kube-controller-manager and old controller-runtime have no label `controller`. */
export const QUEUE: string = `${PROCESS}, name=~"$controller"`;

/** Selects a gauge of work queues. Those of client-go are so many that idle ones are left out. */
function busyQueues(gauge: string): string {
  return queueAsController(`${gauge}{${QUEUE}, controller!=""} or ${gauge}{${QUEUE}} > 0`);
}

export function queuedObjects(depths: string): PanelSpec {
  return {
    type: "graph",
    title: "Queued objects",
    description:
      "Changes have priority 0, the first list and resyncs have -100. A queue that never returns to 0 does not drain.",
    unit: "short",
    queries: [{ expr: `sum by (cluster, ${BY}, priority) (${depths})` }],
  };
}

/** Returns the panels about the work queues and reconciles of the processes that `filter` keeps. */
export function queuePanels(filter: SeriesFilter): readonly PanelSpec[] {
  const waits = durationGraph("workqueue_queue_duration_seconds", QUEUE, BY, (series) =>
    queueAsController(filter(series)),
  );
  return [
    queuedObjects(filter(busyQueues("workqueue_depth"))),
    {
      title: "Time in the queue",
      description: "Time that objects wait for a worker. Changes take effect this much later.",
      ...waits,
      // The quantile of an idle queue is NaN, which would fill the legend.
      queries: waits.queries.map((query) => ({ ...query, expr: `(${query.expr}) >= 0` })),
    },
    {
      type: "graph",
      title: "Longest reconcile in progress",
      description: "If it grows steadily, the reconcile hangs.",
      unit: "s",
      queries: [
        { expr: `max by (cluster, ${BY}) (${filter(busyQueues("workqueue_longest_running_processor_seconds"))})` },
      ],
    },
    {
      type: "graph",
      title: "Reconciles by result",
      description:
        "Errors are retried with backoff. Skipped reconciles count as requeue_after, and in Go as success or requeue.",
      unit: "ops",
      width: 12,
      queries: [{ expr: rateOf("controller_runtime_reconcile_total", CONTROLLER, `${BY}, result`, filter) }],
    },
    {
      title: "Duration of reconciles",
      description: "The dots link to traces of single reconciles.",
      width: 12,
      ...durationGraph("controller_runtime_reconcile_time_seconds", CONTROLLER, BY, filter),
    },
  ];
}
