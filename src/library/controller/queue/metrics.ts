import type { Counter, Family, Gauge, Histogram, Meter, MetricDefinition } from "../../base/index.ts";

/** controller-runtime's buckets. Those of component-base end at 10 s, which is shorter than many backlogs. */
const buckets: readonly number[] = [1e-8, 1e-7, 1e-6, 1e-5, 1e-4, 1e-3, 1e-2, 0.1, 1, 10, 100, 1_000];
const queueLabels = { name: "open", controller: "open" } as const;
type QueueLabel = "name" | "controller";

// Names, types and labels are upstream's:
// https://github.com/kubernetes-sigs/controller-runtime/blob/main/pkg/internal/metrics/workqueue.go
const workqueueDepth: MetricDefinition<QueueLabel | "priority"> = {
  name: "workqueue_depth",
  type: "gauge",
  help: "Number of keys ready to be processed. Delayed keys are not included.",
  labels: { ...queueLabels, priority: "open" },
  stability: "BETA",
};

const workqueueAdds: MetricDefinition<QueueLabel> = {
  name: "workqueue_adds_total",
  type: "counter",
  help: "Total keys added to the work queue.",
  labels: queueLabels,
  stability: "BETA",
};

const workqueueQueueDuration: MetricDefinition<QueueLabel> = {
  name: "workqueue_queue_duration_seconds",
  type: "histogram",
  help: "Time that keys waited in the queue.",
  labels: queueLabels,
  buckets,
  stability: "BETA",
};

const workqueueWorkDuration: MetricDefinition<QueueLabel> = {
  name: "workqueue_work_duration_seconds",
  type: "histogram",
  help: "Time that workers took to process a key.",
  labels: queueLabels,
  buckets,
  stability: "BETA",
};

const workqueueUnfinishedWork: MetricDefinition<QueueLabel> = {
  name: "workqueue_unfinished_work_seconds",
  type: "gauge",
  help: "Sum of the running times of all reconciles in progress. Grows steadily while a worker is stuck.",
  labels: queueLabels,
  stability: "BETA",
};

const workqueueLongestRunning: MetricDefinition<QueueLabel> = {
  name: "workqueue_longest_running_processor_seconds",
  type: "gauge",
  help: "Running time of the longest reconcile in progress.",
  labels: queueLabels,
  stability: "BETA",
};

const workqueueRetries: MetricDefinition<QueueLabel> = {
  name: "workqueue_retries_total",
  type: "counter",
  help: "Total keys added with a delay: retries and requeues.",
  labels: queueLabels,
  stability: "BETA",
};

export const workqueueMetrics: readonly MetricDefinition[] = [
  workqueueDepth,
  workqueueAdds,
  workqueueQueueDuration,
  workqueueWorkDuration,
  workqueueUnfinishedWork,
  workqueueLongestRunning,
  workqueueRetries,
];

/** controller-runtime's limit on distinct values of the priority label, and its name for the others. */
const MAX_PRIORITY_LABELS = 25;
const OTHER_PRIORITIES = "exceeded_cardinality_limit";

/** Running times of the keys that workers are processing. */
export interface RunningWork {
  totalMs: number;
  longestMs: number;
}

/**
 * Records upstream's metrics for one queue.
 *
 * `workqueue_unfinished_work_seconds` and `workqueue_longest_running_processor_seconds` are computed during each scrape. Upstream updates
 * them every 500 ms and stops at shutdown. Here they still show a stuck worker during shutdown, until `close` is called.
 */
export class QueueMetrics {
  /** Number of ready keys, for each priority that has any. */
  readonly depthByPriority: Map<number, number> = new Map();
  readonly #labels: { readonly name: string; readonly controller: string };
  readonly #depth: Family<"name" | "controller" | "priority", Gauge>;
  readonly #depths: Map<number, Gauge> = new Map();
  readonly #adds: Counter;
  readonly #queueDuration: Histogram;
  readonly #workDuration: Histogram;
  readonly #retries: Counter;
  readonly #collect: () => void;
  readonly #stopCollecting: () => void;

  constructor(labels: { name: string; controller: string }, meter: Meter, running: () => RunningWork) {
    this.#labels = labels;
    this.#depth = meter.gauge(workqueueDepth);
    this.#depthOf(0);
    this.#adds = meter.counter(workqueueAdds).labels(labels);
    this.#queueDuration = meter.histogram(workqueueQueueDuration).labels(labels);
    this.#workDuration = meter.histogram(workqueueWorkDuration).labels(labels);
    this.#retries = meter.counter(workqueueRetries).labels(labels);
    const unfinished = meter.gauge(workqueueUnfinishedWork).labels(labels);
    const longest = meter.gauge(workqueueLongestRunning).labels(labels);
    this.#collect = () => {
      const { totalMs, longestMs } = running();
      unfinished.set(totalMs / 1_000);
      longest.set(longestMs / 1_000);
    };
    this.#stopCollecting = meter.onCollect(this.#collect, "queues");
  }

  added(priority: number): void {
    this.#adds.inc();
    this.#count(priority, 1);
  }

  taken(priority: number, queueMs: number): void {
    this.#count(priority, -1);
    this.#queueDuration.observe(queueMs / 1_000);
  }

  dropped(priority: number): void {
    this.#count(priority, -1);
  }

  priorityRaised(from: number, to: number): void {
    this.#count(from, -1);
    this.#count(to, 1);
  }

  processed(workMs: number): void {
    this.#workDuration.observe(workMs / 1_000);
  }

  retried(): void {
    this.#retries.inc();
  }

  close(): void {
    this.#collect();
    this.#stopCollecting();
  }

  #count(priority: number, by: 1 | -1): void {
    this.#depthOf(priority).add(by);
    const depth = (this.depthByPriority.get(priority) ?? 0) + by;
    if (depth > 0) this.depthByPriority.set(priority, depth);
    else this.depthByPriority.delete(priority);
  }

  #depthOf(priority: number): Gauge {
    let gauge = this.#depths.get(priority);
    if (!gauge) {
      const label = this.#depths.size < MAX_PRIORITY_LABELS ? String(priority) : OTHER_PRIORITIES;
      gauge = this.#depth.labels({ ...this.#labels, priority: label });
      // Do not remember priorities beyond the limit: their number is unbounded.
      if (label !== OTHER_PRIORITIES) this.#depths.set(priority, gauge);
    }
    return gauge;
  }
}
