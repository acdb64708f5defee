import type { DashboardName } from "../rules/definition.ts";

/** A dashboard that answers one question. Its first row shows the problem. The others explain it, and are folded. */
export interface DashboardSpec {
  readonly name: DashboardName;
  readonly title: string;
  readonly question: string;
  /** In addition to the data source and the cluster. Each offers the values of a label of some series. */
  readonly variables: readonly DashboardVariable[];
  /** Panels by the title of their row. */
  readonly rows: Readonly<Record<string, readonly PanelSpec[]>>;
}

export interface DashboardVariable {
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
  readonly queries: readonly PanelQuery[];
}

export interface PanelQuery {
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

/** Matchers for the processes and controllers that the user has selected in the dashboard's variables. */
export const PROCESS: string = `${CLUSTER}, job=~"$job"`;
export const CONTROLLER: string = `${PROCESS}, controller=~"$controller"`;

export const controllerVariables: readonly DashboardVariable[] = [
  { name: "job", title: "Scrape job", series: `workqueue_adds_total{${CLUSTER}}`, label: "job" },
  { name: "controller", title: "Controller", series: `workqueue_adds_total{${PROCESS}}`, label: "name" },
];

/** Selects one series per sidecar. */
export const SIDECAR: string = `stalewatch_check_threshold_seconds{${CLUSTER}, check="job-failed"}`;

/** Keeps some of the series of an expression, before they are aggregated. */
export type SeriesFilter = (series: string) => string;

/** Matches series to the sidecar by instance, as a scrape job may cover other programs too. The range is for rates, which outlast it. */
const OF_SIDECAR = `on (cluster, job, instance) last_over_time(${SIDECAR}[$__rate_interval])`;

/** Filters that separate the user's controllers from those with which the sidecar itself evaluates objects. */
export const exceptSidecar: SeriesFilter = (series) => `(${series} unless ${OF_SIDECAR})`;
export const onlySidecar: SeriesFilter = (series) => `(${series} and ${OF_SIDECAR})`;

export function rateOf(counter: string, selector: string, by: string, filter?: SeriesFilter): string {
  const rate = `rate(${counter}{${selector}}[$__rate_interval])`;
  return `sum by (cluster, ${by}) (${filter?.(rate) ?? rate})`;
}

/** A quantile of a histogram, whether Prometheus stores its native or its classic form. `sumOf` aggregates one form. */
export function histogramQuantile(quantile: number, sumOf: (suffix: string, moreLabels: string) => string): string {
  return [sumOf("", ""), sumOf("_bucket", ", le")].map((sum) => `histogram_quantile(${quantile}, ${sum})`).join(" or ");
}

export function quantileOf(
  quantile: number,
  histogram: string,
  selector: string,
  by: string,
  filter?: SeriesFilter,
): PanelQuery {
  const expr = histogramQuantile(quantile, (suffix, le) => rateOf(histogram + suffix, selector, by + le, filter));
  return { expr, name: `p${quantile * 100}` };
}

/** A graph of the 99th percentile and the median of a duration. Grafana asks for exemplars only with the first query of a histogram. */
export function durationGraph(
  histogram: string,
  selector: string,
  by: string,
  filter?: SeriesFilter,
): Pick<PanelSpec, "type" | "unit" | "queries"> {
  return {
    type: "graph",
    unit: "s",
    queries: [
      { ...quantileOf(0.99, histogram, selector, by, filter), exemplars: true },
      quantileOf(0.5, histogram, selector, by, filter),
    ],
  };
}

/** A stat that counts `series`. It is 0 only while one of the observers, by default a sidecar, is scraped, and otherwise unknown. */
export function problemCount(
  series: string,
  observers: string = `stalewatch_check_threshold_seconds{${CLUSTER}}`,
): Pick<PanelSpec, "type" | "unit" | "redFrom" | "queries"> {
  const expr = `count(${series}) or 0 * group(${observers})`;
  return { type: "stat", unit: "short", redFrom: 1, queries: [{ expr }] };
}

/** Marks a panel that is empty without a sidecar. */
export function needsSidecar(panel: PanelSpec): PanelSpec {
  return { ...panel, description: `Needs the sidecar. ${panel.description}`, noValue: "no sidecar" };
}

export const silentClusters: PanelSpec = needsSidecar({
  title: "Silent clusters",
  description:
    "Clusters whose sidecar sent metrics in the last day, but does not now. Their problems are missing here.",
  ...problemCount(
    `group by (cluster) (last_over_time(${SIDECAR}[1d])) unless on (cluster) stalewatch_check_threshold_seconds{${CLUSTER}}`,
  ),
});

/** The last row of a dashboard, with panels that `onlySidecar` filters. */
export function sidecarRow(panels: readonly PanelSpec[]): DashboardSpec["rows"] {
  return {
    "Does the sidecar keep up?": panels.map((panel) => needsSidecar({ ...panel, title: `${panel.title} (sidecar)` })),
  };
}
