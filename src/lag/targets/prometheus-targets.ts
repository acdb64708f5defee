// Reads cache versions from Prometheus, for controllers that we can't scrape ourselves.
//
// A version means little without the time at which it was exported: a sample from 25 s ago would make a healthy cache
// look 25 s behind. So we find each process's last scrape, fetch the samples with exactly that timestamp, and convert
// it to our own clock. That works only on the Prometheus that did the scraping. A store such as Thanos has a different
// clock, so its samples come with `timeProblem` instead of times.
import { type Clock, oneLine, type Sample } from "../../library/base/index.ts";
import { ScrapeError } from "./scrape/errors.ts";
import type { ScrapeResult, ScrapeTimes } from "./scrape/parser.ts";
import { limitMembers, finishedSource, type TargetGroup } from "./groups.ts";
import { programIdOfTarget } from "./programs.ts";
import { STORE_VERSIONS, type Target, WANTED_NAMES, WHO_EXPORTS_VERSIONS } from "./scraped-metrics.ts";

type PromLabels = Readonly<Record<string, string>>;

/** A series in the result of a query. */
export interface PromSeries {
  readonly labels: PromLabels;
  /** Unix time in seconds and value, oldest first. */
  readonly samples: readonly (readonly [number, number])[];
}

/** One connection to Prometheus, so that the clock and the samples come from the same replica behind a Service. */
export interface PrometheusConnection extends AsyncDisposable {
  /** Evaluates PromQL at a Unix time, which defaults to the server's now. */
  query(promql: string, atSeconds?: number): Promise<readonly PromSeries[]>;
  /** Returns the labels of the targets from which this server itself scrapes the metric. */
  scrapedTargets(metric: string): Promise<readonly PromLabels[]>;
}

interface PrometheusTargetsOptions {
  readonly address: string;
  /** Matchers of target labels, without braces. May be empty. */
  readonly selector: string;
  readonly connect: (signal: AbortSignal) => Promise<PrometheusConnection>;
}

/** An older scrape says too little about the present. */
const MAX_AGE = "2m";
/** Prometheus rounds times down to milliseconds, and moves the timestamp of a scrape by up to 2 ms to compress it better. */
const TOLERANCE_MS = 5;
/** A query is part of the URL, which proxies limit to 8 kB. */
const METRICS_PER_QUERY = 8;
const NAME_LABEL = "stalewatch_metric";
const CLUSTER_LABELS = ["cluster", "cluster_id", "cluster_name", "k8s_cluster_name"];
const OTHER_CLOCK =
  "cannot read the clock of the Prometheus that scrapes it: set --prometheus to that server, not to Thanos, Mimir or another store";

/** Returns a group of targets that are read from Prometheus instead of scraped: all processes for which it has cache versions. */
export function prometheusTargets(options: PrometheusTargetsOptions): TargetGroup {
  const { address, selector, connect } = options;
  return {
    name: "prometheus",
    address,
    async discover(clock, signal) {
      await using prometheus = await connect(signal);
      const processes = await findProcesses(prometheus, options);
      const scraped = await Promise.all([...STORE_VERSIONS].map((metric) => prometheus.scrapedTargets(metric)));
      const local = new Set(scraped.flat().map(targetName));
      const timesOf = await readClock(prometheus, clock);
      const targets: Target[] = [];
      for (const labels of processes) {
        const name = targetName(labels);
        const scrape = await readLastScrape(prometheus, labels, selector, local.has(name) ? timesOf : undefined);
        targets.push({ name, address, source: finishedSource(scrape), programId: programIdOfTarget(labels) });
      }
      return targets;
    },
  };
}

/** Returns the target labels of each process. Throws if there are none or too many, or if they may be of several clusters. */
async function findProcesses(
  prometheus: PrometheusConnection,
  { address, selector }: PrometheusTargetsOptions,
): Promise<readonly PromLabels[]> {
  const versions = [...STORE_VERSIONS].map((metric) => `last_over_time(${metric}{${selector}}[15m])`);
  // `up` continues while scrapes fail, and ends with the pod. The `unless` excludes sidecars, whose caches are "self".
  const found = await prometheus.query(
    `up{${selector}} and on (job, instance) (${versions.join(" or ")}) unless on (job, instance) stalewatch_target_up`,
  );
  const processes = found.map(({ labels }) => labels);
  if (processes.length === 0) {
    const what = `${address} has no cache versions${selector && ` for {${oneLine(selector)}}`}`;
    const check = selector ? "--prometheus-selector" : "that it scrapes the controller";
    throw new ScrapeError("selection", what, `check ${check}; ${WHO_EXPORTS_VERSIONS}`);
  }
  // The versions of another cluster would look like lag.
  for (const label of CLUSTER_LABELS) {
    const clusters = [...new Set(processes.flatMap((labels) => labels[label] ?? []))].toSorted();
    if (clusters.length < 2) continue;
    const remedy = `set --prometheus-selector to this cluster, such as '${label}="${oneLine(clusters[0] ?? "")}"'`;
    throw new ScrapeError("selection", `${address} has samples from ${clusters.length} clusters`, remedy);
  }
  if (new Set(processes.map(targetName)).size < processes.length) {
    const what = `${address} has several processes with the same job and instance`;
    throw new ScrapeError("selection", what, "set --prometheus-selector to one cluster and one replica of Prometheus");
  }
  limitMembers(processes.length, address, "select fewer with --prometheus-selector");
  return processes;
}

function targetName({ job = "", instance = "" }: PromLabels): string {
  return oneLine(`${job}/${instance}`);
}

/** Converts a scrape from the clock of Prometheus to the monotonic clock. */
type ToScrapeTimes = (atSeconds: number, durationSeconds: number) => ScrapeTimes;

/** Prometheus reads its clock at some time during the query, so the duration of the query widens the bounds. */
async function readClock(prometheus: PrometheusConnection, clock: Clock): Promise<ToScrapeTimes | undefined> {
  const before = clock.monotonic();
  const [time] = await prometheus.query("vector(time())");
  const after = clock.monotonic();
  const nowSeconds = time?.samples[0]?.[1];
  if (nowSeconds === undefined) return undefined;
  return (atSeconds, durationSeconds) => ({
    sentAt: before + (atSeconds - nowSeconds) * 1_000 - TOLERANCE_MS,
    receivedAt: Math.min(after + (atSeconds + durationSeconds - nowSeconds) * 1_000 + TOLERANCE_MS, clock.monotonic()),
  });
}

/**
 * Reconstructs a process's last scrape. We need a range selector to get the scrape's timestamp, because an instant
 * query returns the time of the query instead.
 */
async function readLastScrape(
  prometheus: PrometheusConnection,
  target: PromLabels,
  selector: string,
  timesOf: ToScrapeTimes | undefined,
): Promise<ScrapeResult | ScrapeError> {
  const { job = "", instance = "" } = target;
  const matchers = `job=${JSON.stringify(job)},instance=${JSON.stringify(instance)},${selector}`;
  const [durations] = await prometheus.query(`scrape_duration_seconds{${matchers}}[${MAX_AGE}]`);
  const last = durations?.samples.at(-1);
  if (!last) {
    const what = `Prometheus has no scrape_duration_seconds for it within ${MAX_AGE}`;
    return new ScrapeError("unreachable", what, "keep this metric, and scrape at least once a minute");
  }
  const [at, duration] = last;
  const series = await wantedSeries(prometheus, matchers, at);
  const samples = series.flatMap(({ labels, samples: values }) =>
    values.map(([, value]) => restoreSample(labels, target, value)),
  );
  if (samples.length === 0) {
    return new ScrapeError(
      "unreachable",
      "its last scrape by Prometheus failed",
      "check the /targets page in Prometheus",
    );
  }
  const timing = timesOf ? { times: timesOf(at, duration) } : { timeProblem: OTHER_CLOCK };
  return { samples, types: new Map(), duplicates: 0, malformed: 0, ...timing };
}

/** Returns the series that have a sample at exactly this time. */
async function wantedSeries(
  prometheus: PrometheusConnection,
  matchers: string,
  at: number,
): Promise<readonly PromSeries[]> {
  // Copy the name into a label, because `or` ignores names and would drop a metric with the same labels as another.
  const metrics = WANTED_NAMES.map((name) => {
    return `label_replace(last_over_time(${name}{${matchers}}[1ms]),"${NAME_LABEL}","${name}","","")`;
  });
  const series: PromSeries[] = [];
  for (let from = 0; from < metrics.length; from += METRICS_PER_QUERY) {
    series.push(...(await prometheus.query(metrics.slice(from, from + METRICS_PER_QUERY).join(" or "), at)));
  }
  return series;
}

/** Restores the exported labels. Prometheus drops empty ones, such as the core group, and renames those that the target has too. */
function restoreSample({ [NAME_LABEL]: name = "", ...stored }: PromLabels, target: PromLabels, value: number): Sample {
  const labels = new Map([["group", ""]]);
  for (const [label, text] of Object.entries(stored)) {
    if (text !== target[label]) labels.set(label.replace(/^exported_/, ""), text);
  }
  return { name, labels, value };
}
