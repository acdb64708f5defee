import { BoundedMap, type Meter } from "../../library/base/index.ts";
import { targetStaleSyncSkipsTotal } from "./metrics.ts";
import type { StaleSyncSkips, TargetMetrics } from "./scraped-metrics.ts";

type SkipLabels = Omit<StaleSyncSkips, "total">;

/** How many processes' counters to remember, because several may take turns responding at one address. */
const MAX_PROCESSES = 4;
/** Limits the memory, because a target could export new series on every scrape. */
const MAX_SERIES = 500;

/**
 * Kubernetes 1.36 exports these counters only after the first skip, so a missing series means 0.
 * Source: pkg/controller/{daemon,job,replicaset,statefulset} (metrics.go and the consistency stores).
 */
const UPSTREAM: readonly SkipLabels[] = [
  { controller: "daemonset", group: "apps", resource: "daemonsets" },
  { controller: "daemonset", group: "", resource: "pods" },
  { controller: "job", group: "batch", resource: "jobs" },
  { controller: "job", group: "", resource: "pods" },
  { controller: "replicaset", group: "apps", resource: "replicasets" },
  { controller: "replicaset", group: "", resource: "pods" },
  { controller: "statefulset", group: "apps", resource: "statefulsets" },
  { controller: "statefulset", group: "", resource: "pods" },
];

/**
 * Re-exports a target's skipped reconciles as one counter, whatever the target calls its metric.
 *
 * We add up the increases for each process separately. If the target counted 40 skips, restarted and then counted 3,
 * our total is 43. The totals last until the target is removed, which calls `retract`.
 */
export class StaleSyncSkipsCounter {
  readonly #target: string;
  readonly #meter: Meter;
  /** Last values by process and series. */
  readonly #processes: BoundedMap<string, Map<string, number>> = new BoundedMap(MAX_PROCESSES);
  readonly #totals: Map<string, StaleSyncSkips> = new Map();
  #isFull = false;

  constructor(target: string, meter: Meter) {
    this.#target = target;
    this.#meter = meter;
  }

  /** The total of each series, including what the first scraped process had counted before. */
  get totals(): readonly StaleSyncSkips[] {
    return [...this.#totals.values()];
  }

  get notes(): readonly string[] {
    return this.#isFull ? [`ignored all but the first ${MAX_SERIES} stale sync skip counters`] : [];
  }

  add({ skips, caches }: TargetMetrics, process: string): void {
    const last = this.#lastOf(process);
    const isUpstream = caches.some(({ name }) => name === "kube-controller-manager");
    if (isUpstream) for (const labels of UPSTREAM) this.#increase(labels, 0);
    for (const skip of skips) {
      const key = skipKey(skip);
      const before = last.get(key) ?? 0;
      const isReset = skip.total < before;
      if (this.#increase(skip, isReset ? skip.total : skip.total - before)) last.set(key, skip.total);
    }
  }

  retract(): void {
    const family = this.#meter.counter(targetStaleSyncSkipsTotal);
    for (const { total: _, ...labels } of this.totals) family.remove({ target: this.#target, ...labels });
  }

  #lastOf(process: string): Map<string, number> {
    const known = this.#processes.peek(process);
    if (known) return known;
    const created = new Map<string, number>();
    this.#processes.set(process, created);
    return created;
  }

  /** Returns false if there are too many series. */
  #increase({ controller, group, resource }: SkipLabels, by: number): boolean {
    const labels = { controller, group, resource };
    const key = skipKey(labels);
    const known = this.#totals.get(key);
    if (!known && this.#totals.size >= MAX_SERIES) {
      this.#isFull = true;
      return false;
    }
    this.#totals.set(key, { ...labels, total: (known?.total ?? 0) + by });
    this.#meter
      .counter(targetStaleSyncSkipsTotal)
      .labels({ target: this.#target, ...labels })
      .inc(by);
    return true;
  }
}

function skipKey({ controller, group, resource }: SkipLabels): string {
  return [controller, group, resource].join("\u0000");
}
