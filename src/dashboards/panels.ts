import type { DashboardName } from "../alerting/index.ts";

/** A dashboard that answers one question. */
export interface DashboardSpec {
  readonly name: DashboardName;
  readonly title: string;
  readonly question: string;
  /** In addition to the data source and the cluster. Each offers the values of a label of some series. */
  readonly variables: readonly DashboardVariable[];
  /** Adds a text box for a regular expression for pods, which selects one program of a shared scrape job. */
  readonly filtersPods?: true;
  /** Marks each start of a new pod on all graphs. */
  readonly marksRollouts?: true;
  /** The panels that show the problem. A laptop has room for 17 rows of the grid. */
  readonly firstScreen: readonly PanelSpec[];
  /** The panels that explain it, by the title of their folded row. */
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
  /** A table has a row per series. Its queries share a row if their labels agree. */
  readonly type: "stat" | "table" | "graph";
  readonly title: string;
  /** Describes the panel and which values are a problem. */
  readonly description: string;
  /** A Grafana unit such as "s", "short" or `PER_MINUTE`. */
  readonly unit: string;
  /** Number of the grid's 24 columns. */
  readonly width?: number;
  /** Number of the grid's rows, of 38 pixels each. */
  readonly height?: number;
  /** A stat is green below this value and red from it. A graph has a dashed line there. */
  readonly redFrom?: number;
  /** The legend of a graph shows the last values, the highest first by default. `names` is for a graph with a few fixed lines. */
  readonly legendOrder?: "lowest" | "names";
  /** The legend of a graph omits the lines that never exceed this value, so that it has room for the others. */
  readonly quietUpTo?: number;
  /** Legends read "order in shop/orders". In a narrow graph, a long program name would hide what tells its lines apart. */
  readonly hasProgramLast?: true;
  /** The axis of a graph reaches at least this value. Defaults to 1. */
  readonly softMax?: number;
  /** A graph is red while a critical alert about a cache fires. */
  readonly showsAlerts?: boolean;
  /** What the panel shows without data: whether that is healthy, or what is missing. */
  readonly noValue?: string;
  readonly queries: readonly PanelQuery[];
  /** The columns of a table, after that of the cluster. Other labels are hidden, but links can use them. */
  readonly columns?: readonly ColumnSpec[];
  readonly ranking?: RowRanking;
  /** The headings by which a table is sorted, the first one first. */
  readonly sortBy?: Readonly<Record<string, "ascending" | "descending">>;
}

/** Reduces the rows of a table to one for each key and cluster, and sorts them by their highest rank. Each label comes from the highest series that has it. */
interface RowRanking {
  readonly key: string;
  /** The name of the queries whose values are ranks. A row without a rank isn't shown. */
  readonly rank: string;
  /** A row that lacks one of these labels isn't shown either. */
  readonly needs: readonly string[];
  /** The hidden labels that links use, with the value for a row that lacks one. */
  readonly linkDefaults: Readonly<Record<string, string>>;
}

export interface PanelQuery {
  readonly expr: string;
  /** The heading of its column in a table. If several queries fill one column, it shows the highest value. In a graph, a word of the legend. */
  readonly name?: string;
  /** Such as "{{resource}} cache". It follows the cluster, the namespace and the program. Defaults to the other labels of the first `by`. A stat shows it as it is, above the value. */
  readonly legend?: string;
  /** The color of its lines in a graph. */
  readonly color?: Color;
  /** It limits its lines itself. Any other query of a graph is cut to the highest values of each step. */
  readonly isBounded?: true;
  /** Shows the exemplars of the series in a graph, as dots that link to traces. */
  readonly exemplars?: boolean;
}

export type Color = "red" | "orange" | "yellow" | "green" | "blue" | "text";

export interface ColumnSpec {
  readonly heading: string;
  /** The label that the column shows. Without one, it shows the values of the queries that are named like its heading. */
  readonly label?: string;
  /** In pixels. On a laptop, a table has `PIXELS_PER_COLUMN` for each column of the grid, less 10, and the cluster takes at least 90. */
  readonly width: number;
  /** Takes an equal share of the remaining room, so that `width` is its minimum. */
  readonly grows?: boolean;
  /** Overrides the unit of the panel. */
  readonly unit?: string;
  /** Defaults to 0 for a percentage, and otherwise to what Grafana finds fitting. */
  readonly decimals?: number;
  /** The color of each value that is a rating, and the words that replace it. */
  readonly verdicts?: Readonly<Record<string, { readonly color: Color; readonly text?: string }>>;
  /** The text that replaces a label which matches the regular expression in the key. It may use `$1`. */
  readonly rewrites?: Readonly<Record<string, string>>;
  /** A number is red from this value. */
  readonly redFrom?: number;
  readonly links?: readonly Link[];
}

/** Leads from a cell to the next step. A link to the status page exists only if its address is known. */
export type Link =
  | {
      readonly title: string;
      readonly dashboard: DashboardName;
      /** For each variable of that dashboard, the label of the row that has its value. */
      readonly variables: Readonly<Record<string, string>>;
    }
  | {
      readonly title: string;
      /** Follows the address of the status page. Each {{label}} is replaced by its value in the row. */
      readonly statusPath: string;
    };

/** In a window of 1,100 pixels, which is what Grafana's menu leaves of a laptop's screen. */
export const PIXELS_PER_COLUMN = 44.8;

export const PER_MINUTE = "suffix:/min";

/** The most lines that one query of a graph returns at a time. */
export const MAX_LINES = 10;

export const CLUSTER = 'cluster=~"$cluster"';

/** Matchers for the processes and controllers that the user has selected in the dashboard's variables. */
export const PROCESS: string = `${CLUSTER}, namespace=~"$namespace", job=~"$job", pod=~"$pod"`;
export const CONTROLLER: string = `${PROCESS}, controller=~"$controller"`;

/** Matchers for the alerts of the selected processes, and for those of the sidecar, which name none. */
export const OF_ALERTS: string = `${CLUSTER}, namespace=~"$namespace|", job=~"$job|", controller=~"$controller|"`;

/** A program that only has informers has no work queue. */
const OF_PROGRAMS = ["workqueue_adds_total", "stalewatch_own_cache_state"].map((metric) => `${metric}{${CLUSTER}}`);

export const controllerVariables: readonly DashboardVariable[] = [
  { name: "namespace", title: "Namespace", series: OF_PROGRAMS, label: "namespace" },
  { name: "job", title: "Scrape job", series: OF_PROGRAMS, label: "job" },
  { name: "controller", title: "Controller", series: `workqueue_adds_total{${PROCESS}}`, label: "name" },
];

/** Selects one series per sidecar. */
export const SIDECAR: string = `stalewatch_check_threshold_seconds{${CLUSTER}, check="job-failed"}`;

/** A quantile of a histogram, whether Prometheus stores its native or its classic form. `sumOf` aggregates one form. */
export function histogramQuantile(quantile: number, sumOf: (suffix: string, moreLabels: string) => string): string {
  return [sumOf("", ""), sumOf("_bucket", ", le")].map((sum) => `histogram_quantile(${quantile}, ${sum})`).join(" or ");
}

/** A stat that counts `series`. It is 0 only while a sidecar is scraped, and otherwise unknown. */
export function problemCount(series: string): Pick<PanelSpec, "type" | "unit" | "redFrom" | "queries"> {
  const expr = `count(${series}) or 0 * group(stalewatch_check_threshold_seconds{${CLUSTER}})`;
  return { type: "stat", unit: "short", redFrom: 1, queries: [{ expr }] };
}

/** Marks a panel that is empty without a sidecar. Its own `noValue` is for a panel that can also be empty with one. */
export function needsSidecar(panel: PanelSpec): PanelSpec {
  const noValue = panel.type === "stat" ? "no sidecar" : "Needs the sidecar";
  return { noValue, ...panel, description: `Needs the sidecar. ${panel.description}` };
}

export const silentClusters: PanelSpec = needsSidecar({
  title: "Silent clusters",
  description:
    "Clusters whose sidecar has stopped sending metrics within the last day. Their problems are missing here.",
  ...problemCount(
    `group by (cluster) (last_over_time(${SIDECAR}[1d])) unless on (cluster) stalewatch_check_threshold_seconds{${CLUSTER}}`,
  ),
});
