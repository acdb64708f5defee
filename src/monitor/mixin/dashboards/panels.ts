import type { DashboardName } from "../rules/definition.ts";

/** A dashboard that answers one question. Its first row shows the problem, the others explain it. */
export interface DashboardSpec {
  readonly name: DashboardName;
  readonly title: string;
  readonly question: string;
  /** In addition to the data source and the cluster. Each offers the values of a label of some series. */
  readonly variables: readonly Variable[];
  /** Panels by the title of their row. */
  readonly rows: Readonly<Record<string, readonly PanelSpec[]>>;
}

export interface Variable {
  readonly name: string;
  readonly title: string;
  /** One selector, or one per metric. */
  readonly series: string | readonly string[];
  readonly label: string;
}

export interface PanelSpec {
  /** A table has a column per query, and a row per series, with the highest value of the first query on top. */
  readonly type: "stat" | "table" | "graph";
  readonly title: string;
  /** Describes the panel and which values are a problem. */
  readonly description: string;
  /** A Grafana unit such as "s", "ops" or "short". */
  readonly unit: string;
  /** Number of the 24 columns. */
  readonly width?: number;
  /** A stat is red from this value. */
  readonly redFrom?: number;
  /** What a stat shows without data. Defaults to "unknown". */
  readonly noValue?: string;
  readonly queries: readonly Query[];
}

export interface Query {
  readonly expr: string;
  /** Names the column of a table, or distinguishes the queries of a graph. Legends also show the labels of the first `by`. */
  readonly name?: string;
  /** Overrides the unit for a column. */
  readonly unit?: string;
  /** Orders the rows of a table that the first column does not tell apart. */
  readonly breaksTies?: boolean;
  /** Shows the exemplars of the series in a graph, as dots that link to traces. */
  readonly exemplars?: boolean;
}

export const CLUSTER = 'cluster=~"$cluster"';

/** Select the series of the selected processes and controllers. */
export const PROCESS: string = `${CLUSTER}, job=~"$job"`;
export const CONTROLLER: string = `${PROCESS}, controller=~"$controller"`;

export const controllerVariables: readonly Variable[] = [
  { name: "job", title: "Scrape job", series: `workqueue_adds_total{${CLUSTER}}`, label: "job" },
  { name: "controller", title: "Controller", series: `workqueue_adds_total{${PROCESS}}`, label: "name" },
];

/** The increase of counters per second. */
export function rateOf(counter: string, selector: string, by: string): string {
  return `sum by (cluster, ${by}) (rate(${counter}{${selector}}[$__rate_interval]))`;
}

/** A quantile of a histogram, whether Prometheus stores its native or its classic form. `sumOf` aggregates one form. */
export function histogramQuantile(quantile: number, sumOf: (suffix: string, moreLabels: string) => string): string {
  return [sumOf("", ""), sumOf("_bucket", ", le")].map((sum) => `histogram_quantile(${quantile}, ${sum})`).join(" or ");
}

export function quantileOf(quantile: number, histogram: string, selector: string, by: string): Query {
  const expr = histogramQuantile(quantile, (suffix, le) => rateOf(histogram + suffix, selector, by + le));
  return { expr, name: `p${quantile * 100}` };
}

/**
 * A graph of the 99th percentile and the median of a duration. Grafana asks for exemplars only with the first query that reads a
 * histogram.
 */
export function durations(
  histogram: string,
  selector: string,
  by: string,
): Pick<PanelSpec, "type" | "unit" | "queries"> {
  return {
    type: "graph",
    unit: "s",
    queries: [
      { ...quantileOf(0.99, histogram, selector, by), exemplars: true },
      quantileOf(0.5, histogram, selector, by),
    ],
  };
}

/** A number of problems. It is 0 only while one of the observers, by default a sidecar, is scraped: without data, nothing is known. */
export function problems(
  series: string,
  observers: string = `stalewatch_check_threshold_seconds{${CLUSTER}}`,
): Pick<PanelSpec, "type" | "unit" | "redFrom" | "queries"> {
  const expr = `count(${series}) or 0 * group(${observers})`;
  return { type: "stat", unit: "short", redFrom: 1, queries: [{ expr }] };
}

/** Marks a panel that is empty without a sidecar. */
export function fromSidecar(panel: PanelSpec): PanelSpec {
  return { ...panel, description: `Needs the sidecar. ${panel.description}`, noValue: "no sidecar" };
}

export const silentClusters: PanelSpec = fromSidecar({
  title: "Silent clusters",
  description:
    "Clusters whose sidecar sent metrics in the last day, but does not now. Their problems are missing here.",
  ...problems(
    `group by (cluster) (last_over_time(stalewatch_check_threshold_seconds{${CLUSTER}, check="job-failed"}[1d])) unless on (cluster) stalewatch_check_threshold_seconds{${CLUSTER}}`,
  ),
});

/** Selects a gauge of work queues. Those of client-go have only a name, and are so many that idle ones are left out. */
export function ofEachQueue(gauge: string): string {
  const named = `${gauge}{${PROCESS}, name=~"$controller", controller=""} > 0`;
  return `${gauge}{${CONTROLLER}, controller!=""} or label_replace(${named}, "controller", "$1", "name", "(.+)")`;
}

export const queuedObjects: PanelSpec = {
  type: "graph",
  title: "Queued objects",
  description:
    "Changes have priority 0, the first list and resyncs have -100. A queue that never returns to 0 does not drain.",
  unit: "short",
  queries: [{ expr: `sum by (cluster, job, controller, priority) (${ofEachQueue("workqueue_depth")})` }],
};
