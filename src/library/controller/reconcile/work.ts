import { type Counter, type Meter, type MetricDefinition, noopMeter } from "../../base/index.ts";
import { type Cause, causeOf, type CauseType, causeTypes } from "../queue/cause.ts";
import type { QueueEntry } from "../queue/triggers.ts";
import { originMetrics } from "./origins.ts";
import { writeLoopObjects } from "./write-loops.ts";

type WorkMetric = MetricDefinition<"controller" | "cause" | "interval">;

function workMetric(name: string, help: string): WorkMetric {
  const labels = { controller: "open", cause: causeTypes, interval: "open" } as const;
  return { name, type: "counter", help, labels, stability: "ALPHA" };
}

const workReconciles: WorkMetric = workMetric(
  "stalewatch_work_reconciles_total",
  "Total finished reconciles, each attributed to one cause.",
);
const workSeconds: WorkMetric = workMetric(
  "stalewatch_work_seconds_total",
  "Total worker time spent on reconciles, by cause.",
);
const workWaitSeconds: WorkMetric = workMetric(
  "stalewatch_work_wait_seconds_total",
  "Total time from when a key became due until its reconcile started, by cause.",
);

export const workMetrics: readonly MetricDefinition[] = [
  workReconciles,
  workSeconds,
  workWaitSeconds,
  ...originMetrics,
  writeLoopObjects,
];

type Series = Readonly<Record<"reconciles" | "seconds" | "waitSeconds", Counter>>;

/**
 * Attributes the workers' time to causes, which is how `tune` learns whether resyncs, requeues or changes keep a
 * controller busy.
 *
 * If a change triggers a reconcile that is skipped because of a stale cache, the real work happens in the next one. So
 * a skipped reconcile isn't counted, and we remember its cause until that key starts again.
 */
export class WorkTracker {
  readonly #controller: string;
  readonly #meter: Meter;
  readonly #byType: ReadonlyMap<CauseType, Series>;
  readonly #byInterval: Map<string, Series> = new Map();
  readonly #skipped: Map<string, Cause> = new Map();

  constructor(controller: string, meter: Meter) {
    this.#controller = controller;
    this.#meter = meter;
    const types = causeTypes.filter((type) => type !== "requeue");
    this.#byType = new Map(types.map((type) => [type, this.#createSeries(type, "")]));
  }

  addInterval(name: string): void {
    this.#byInterval.set(name, this.#createSeries("requeue", name));
  }

  started(entry: QueueEntry, listedAt: number): Cause {
    const skipped = this.#skipped.get(entry.key);
    if (skipped) this.#skipped.delete(entry.key);
    return causeOf(entry, listedAt, skipped);
  }

  skipped(key: string, cause: Cause): void {
    this.#skipped.set(key, cause);
  }

  ended({ type, interval, dueAt }: Cause, startedAt: number, endedAt: number): void {
    const series = interval === undefined ? this.#byType.get(type) : this.#byInterval.get(interval);
    series?.reconciles.inc();
    series?.seconds.inc((endedAt - startedAt) / 1_000);
    series?.waitSeconds.inc(Math.max(startedAt - dueAt, 0) / 1_000);
  }

  #createSeries(cause: CauseType, interval: string): Series {
    const labels = { controller: this.#controller, cause, interval };
    return {
      reconciles: this.#meter.counter(workReconciles).labels(labels),
      seconds: this.#meter.counter(workSeconds).labels(labels),
      waitSeconds: this.#meter.counter(workWaitSeconds).labels(labels),
    };
  }
}

/** Returns undefined if the meter discards these metrics, as it does for the sidecar's own controllers. */
export function trackWork(controller: string, meter: Meter): WorkTracker | undefined {
  const isDiscarded = meter.counter(workReconciles) === noopMeter.counter(workReconciles);
  return isDiscarded ? undefined : new WorkTracker(controller, meter);
}
