// Reads the series of one controller. To rank 200 controllers, each gets a reader whose queries leave out the controller's name. The
// queries are then identical, so each is sent once, and every reader picks its own series from the response.
import type { PromSeries } from "../lag/targets/index.ts";
import { matchersOf } from "./identity.ts";

/** Evaluates PromQL at a Unix time, which defaults to now. */
export type PromQuery = (promql: string, atSeconds?: number) => Promise<readonly PromSeries[]>;

/** A week at 15 s. */
export const MAX_SCRAPES = 40_320;
/** The most points per series and query. VictoriaMetrics rejects more than 30,000. */
export const MAX_POINTS: number = MAX_SCRAPES / 2;
/**
 * The labels that belong to the metrics themselves. Series that differ only in other labels are duplicates, as from two
 * Prometheus replicas.
 */
const OWN_LABELS = "name, controller, priority, result, trigger, code, method, verb, host, operation, group, resource";

/** Sends each distinct query once. The responses are kept for as long as the returned function is. */
export function memoized(query: PromQuery): PromQuery {
  const responses = new Map<string, Promise<readonly PromSeries[]>>();
  return (promql, atSeconds) => {
    const key = `${atSeconds} ${promql}`;
    const response = responses.get(key) ?? query(promql, atSeconds);
    responses.set(key, response);
    return response;
  };
}

export interface MetricSelection {
  readonly promql: string;
  /** The label that names the controller. Absent for a metric of the whole process. */
  readonly owner?: "name" | "controller";
  /** Additional labels of the metric itself, over which to sum. */
  readonly parts?: string;
}

/** Applies a PromQL function to a selection. */
export function around(selection: MetricSelection, wrap: (promql: string) => string): MetricSelection {
  return { ...selection, promql: wrap(selection.promql) };
}

export interface ReaderOptions {
  readonly query: PromQuery;
  readonly controller: string;
  /** The series of workqueue_adds_total at the last scrape, one per replica. */
  readonly replicas: readonly PromSeries[];
  /** The names of the labels that distinguish controllers. */
  readonly identity: readonly string[];
  /** Label matchers for every query, or "". */
  readonly selector: string;
  /** Whether other controllers are read with the same queries. */
  readonly isShared: boolean;
  /** The scrape interval, in seconds. */
  readonly interval: number;
}

export class SeriesReader {
  readonly controller: string;
  readonly replicas: readonly PromSeries[];
  readonly identity: readonly string[];
  readonly interval: number;
  /** The time at which all queries are evaluated. */
  readonly now: number | undefined;
  readonly #options: ReaderOptions;

  constructor(options: ReaderOptions) {
    this.controller = options.controller;
    this.replicas = options.replicas;
    this.identity = options.identity;
    this.interval = options.interval;
    this.now = options.replicas[0]?.samples[0]?.[0];
    this.#options = options;
  }

  processMetric(metric: string, more = ""): MetricSelection {
    return { promql: `${metric}{${[more, this.#options.selector].filter(Boolean).join(",")}}` };
  }

  queueMetric(metric: string, more = ""): MetricSelection {
    return this.#owned("name", metric, more);
  }

  controllerMetric(metric: string, more = ""): MetricSelection {
    return this.#owned("controller", metric, more);
  }

  /** Evaluates a query whose series aren't this controller's, such as the kubelet's. */
  foreign(promql: string): Promise<readonly PromSeries[]> {
    return this.#options.query(promql, this.now);
  }

  async instant(selection: MetricSelection, atSeconds: number | undefined = this.now): Promise<readonly PromSeries[]> {
    const { promql, owner } = selection;
    const own = this.replicas[0]?.labels ?? {};
    const series = await this.#options.query(promql, atSeconds);
    return series.filter(
      ({ labels }) =>
        (!this.#options.isShared || !owner || labels[owner] === this.controller) &&
        this.identity.every((name) => labels[name] === own[name]),
    );
  }

  /** Returns the value from the replica `instance`, or else the highest from any replica. */
  async gauge(selection: MetricSelection, instance?: string): Promise<number | undefined> {
    const series = await this.instant(selection);
    const preferred = series.filter(({ labels }) => instance !== undefined && labels["instance"] === instance);
    const values = (preferred.length > 0 ? preferred : series).flatMap(({ samples }) => samples[0]?.[1] ?? []);
    return values.length > 0 ? Math.max(...values) : undefined;
  }

  /** The range of a subquery with this many points. */
  window(points: number): string {
    return `[${points * this.interval}s:${this.interval}s]`;
  }

  /** Returns one series per process with the last `count` points. Long histories are read in chunks, newest first. */
  async history(selection: MetricSelection, count: number): Promise<readonly PromSeries[]> {
    const process = [...this.identity, "instance"];
    const kept = [...process, selection.owner].filter(Boolean).join(", ");
    const distinct = [...process, OWN_LABELS, selection.parts].filter(Boolean).join(", ");
    const joined = new Map<string, PromSeries>();
    for (let done = 0; done < count; done += MAX_POINTS) {
      const window = this.window(Math.min(MAX_POINTS, count - done));
      const sum = around(selection, (promql) => `sum by (${kept}) (max by (${distinct}) (${promql}))${window}`);
      for (const one of await this.instant(sum, this.now && this.now - done * this.interval)) {
        const key = matchersOf(process, one.labels);
        const later = joined.get(key)?.samples ?? [];
        // Some engines include both ends of a window.
        const earlier = one.samples.filter(([atSeconds]) => atSeconds < (later[0]?.[0] ?? Infinity));
        joined.set(key, { ...one, samples: [...earlier, ...later] });
      }
    }
    return [...joined.values()];
  }

  #owned(owner: "name" | "controller", metric: string, more: string): MetricSelection {
    const name = this.#options.isShared ? "" : `${owner}=${JSON.stringify(this.controller)}`;
    return { ...this.processMetric(metric, [name, more].filter(Boolean).join(",")), owner };
  }
}
