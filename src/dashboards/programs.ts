// Queries that turn the series of processes into one value per program, however often each process is scraped.
import { INSTANCE, LEADER, LISTED, NAMES, PROGRAM } from "../alerting/index.ts";
import { CLUSTER, histogramQuantile, MAX_LINES, type PanelQuery, type PanelSpec } from "./panels.ts";

/** Where the names of programs come from. */
export interface Naming {
  /** Defaults to the processes that the table of programs lists. */
  readonly record?: string;
  /** A metric of every process that should be shown if the rules aren't loaded. Defaults to that of a work queue. */
  readonly metric?: string;
  /** Whether the recording rule may not know some of these processes. Their scrape job then names them even if the rules are loaded. */
  readonly hasUnnamed?: boolean;
  /** A few series, whose processes are the only ones that need a name. */
  readonly among?: string | undefined;
}

/** Ten times the lines of a graph, so that replicas and processes that aren't shown can't crowd out the others. */
const SHORTLIST = 10 * MAX_LINES;

/** Keeps the highest series. For a whole fleet, each further PromQL operation would cost more than reading the series does. */
export function shortlistOf(series: string): string {
  return `topk(${SHORTLIST}, ${series})`;
}

/**
 * Adds the `program` label to series with the labels of a process. It comes from the recording rule, as in the alerts. A graph must also
 * work in a cluster without that rule, where the scrape job stands in for the name.
 */
export function withProgram(expr: string, naming: Naming = {}): string {
  const { record = LISTED, metric = "workqueue_adds_total", hasUnnamed = false, among } = naming;
  const unnamed = hasUnnamed ? INSTANCE : "cluster";
  return `(${expr})
  * on (${INSTANCE}) group_left (program) topk by (${INSTANCE}) (1, ${record}{${CLUSTER}}${among ? ` and on (instance) ${among}` : ""}
    or label_join(${metric}{${CLUSTER}} unless on (${unnamed}) ${NAMES}{${CLUSTER}}, "program", "", "job")) ^ 0`;
}

export function exceptStandbys(series: string): string {
  return `(${series} unless on (${INSTANCE}) max by (${INSTANCE}) (${LEADER}{${CLUSTER}}) == 0)`;
}

function listOf(...labels: readonly string[]): string {
  return labels.filter(Boolean).join(", ");
}

/** The value of the worst replica of each program. */
export function highestOf(series: string, by: string, naming?: Naming): string {
  return `max by (${listOf(PROGRAM, by)}) (${withProgram(series, naming)})`;
}

/** Adds up the replicas of each program. The series of one process may differ only in `by`, because other labels tell its scrapes apart. */
export function totalOf(series: string, by: string, naming?: Naming): string {
  return `sum by (${listOf(PROGRAM, by)}) (${highestOf(series, listOf("instance", by), naming)})`;
}

/** The rate of a counter, added up over the labels `without`. */
export function rateOf(counter: string, selector: string, without?: string): string {
  const rate = `rate(${counter}{${selector}}[$__rate_interval])`;
  return without ? `sum without (${without}) (${rate})` : rate;
}

export function perMinute(rates: string, by: string, naming?: Naming): string {
  return `60 * ${totalOf(rates, by, naming)}`;
}

/** The maximum of a gauge in each step of a graph. A step that is shorter than the scrape interval may have no sample. */
export function peakOf(gauge: string): string {
  return `(max_over_time(${gauge}[$__interval]) or ${gauge})`;
}

/** A quantile of a histogram in each process. */
export function quantileOf(quantile: number, histogram: string, selector: string, without?: string): string {
  return histogramQuantile(quantile, (suffix) => rateOf(histogram + suffix, selector, without));
}

/** The mean of a classic histogram in each process. It is exact, and omits what has observed nothing. */
export function meanOf(histogram: string, selector: string, without?: string): string {
  return `${rateOf(`${histogram}_sum`, selector, without)} / (${rateOf(`${histogram}_count`, CLUSTER, without)} > 0)`;
}

/** A graph of the 99th percentile and the median of a duration. Grafana asks for exemplars only with the first query of a histogram. */
export function durationGraph(
  histogram: string,
  selector: string,
  aggregate: (quantiles: string) => string,
): Pick<PanelSpec, "type" | "unit" | "queries"> {
  const line = (percent: number): PanelQuery => {
    return { name: `p${percent}`, expr: aggregate(quantileOf(percent / 100, histogram, selector)) };
  };
  return { type: "graph", unit: "s", queries: [{ ...line(99), exemplars: true }, line(50)] };
}
