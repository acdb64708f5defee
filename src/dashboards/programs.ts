// Queries that turn the series of processes into one value per program, however often each process is scraped.
import {
  INSTANCE,
  jobAsName,
  PROGRAM,
  PROGRAM_INFO,
  scraped,
  standbys,
  withExportedName,
  withLabel,
} from "../alerting/index.ts";
import { CLUSTER, histogramQuantile, type PanelQuery, type PanelSpec, PROCESS, SIDECAR } from "./panels.ts";

const NAMES = `${PROGRAM_INFO}{${PROCESS}}`;
/** A rate outlasts its process. */
const RECENT_NAMES = `last_over_time(${NAMES}[$__rate_interval])`;

/**
 * Adds the label `program` to series with the labels of `INSTANCE`, and keeps those of the selected processes. A process that exports no
 * name must be among `unnamed`.
 */
export function withProgram(expr: string, unnamed: string = WITH_QUEUES): string {
  // An exported name has the value 1, so it wins.
  const names = `topk by (${INSTANCE}) (1, ${withExportedName(RECENT_NAMES)} or ${jobAsName(`0 * (${unnamed})`)})`;
  return `(${expr}) * on (${INSTANCE}) group_left (program) ${names} ^ 0`;
}

/** The processes with work queues, except the sidecar. It matches by instance, because a scrape job may cover other programs too. */
const WITH_QUEUES = `workqueue_adds_total{${PROCESS}} unless on (cluster, job, instance) ${SIDECAR}`;

/** Omits the sidecar and the API server. In k3s, the API server's process also runs the Kubernetes controllers, so it stays. */
export function exceptForeign(series: string, select: (selector: string) => string = String): string {
  const queue = (name: string): string => select(`workqueue_adds_total{${CLUSTER},name="${name}"}`);
  const apiServers = `${queue("autoregister")} unless ignoring (name) ${queue("deployment")}`;
  return `${series} unless on (cluster, job, instance) (${select(SIDECAR)} or ${apiServers})`;
}

/** The only queues of the kubelet and the scheduler, which are for their certificates and logs. */
export const CERTIFICATE_QUEUES = "(Dynamic(CA|Client|Serving)|RequestHeaderAuth|kubelet_).+";

/** The processes for a first screen. */
export const WITH_CONTROLLERS: string = exceptForeign(`workqueue_adds_total{${PROCESS},name!~"${CERTIFICATE_QUEUES}"}`);

export function exceptStandbys(series: string): string {
  return `(${series} unless on (${INSTANCE}) ${standbys(scraped(CLUSTER))})`;
}

function listOf(...labels: readonly string[]): string {
  return labels.filter(Boolean).join(", ");
}

/** The value of the worst replica of each program. */
export function highestOf(series: string, by: string, unnamed?: string): string {
  return `max by (${listOf(PROGRAM, by)}) (${withProgram(series, unnamed)})`;
}

/** Adds up the replicas of each program. The series of one process may differ only in `by`, because other labels tell its scrapes apart. */
export function totalOf(series: string, by: string, unnamed?: string): string {
  return `sum by (${listOf(PROGRAM, by)}) (${highestOf(series, listOf("instance", by), unnamed)})`;
}

/** The rate of a counter, added up over the labels `without`. */
export function rateOf(counter: string, selector: string, without?: string): string {
  const rate = `rate(${counter}{${selector}}[$__rate_interval])`;
  return without ? `sum without (${without}) (${rate})` : rate;
}

export function perMinute(rates: string, by: string, unnamed?: string): string {
  return `60 * ${totalOf(rates, by, unnamed)}`;
}

/** Combines series, and tells them apart by a label, so that one query looks up the programs of all. */
export function labeled(label: string, seriesByValue: Readonly<Record<string, string>>): string {
  return Object.entries(seriesByValue)
    .map(([value, series]) => withLabel(label, value, series))
    .join("\nor ");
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
