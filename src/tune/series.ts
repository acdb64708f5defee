// Reads the series of one controller and its process, and joins them into scrapes.
//
// Which metrics exist depends on the framework. For example, a client-go controller has no error counter, so we read
// workqueue_retries_total instead. In a scrape, a missing queue counter becomes 0, but a missing `RecentSeries` column
// stays undefined, so that callers can tell "none" from "unknown".
import {
  type Inputs,
  inputsFrom,
  type Pressure,
  type ProcessUse,
  resyncObjects,
  resyncReconcileSeconds,
  syncPeriod,
} from "../library/tuning/index.ts";
import { type PromSeries, SKIPPING_CONTROLLERS } from "../lag/targets/index.ts";
import { around, type MetricSelection, type SeriesReader } from "./reader.ts";
import { OVERLOAD_SCRAPES, type QueueScrape, type RecentColumn } from "./steps.ts";

const TRIGGERS = "stalewatch_reconcile_triggers_total";
const ESTIMATED_OBJECTS = "stalewatch_sync_period_estimated_objects";
const ESTIMATED_RECONCILES = "stalewatch_sync_period_estimated_reconciles";
const ESTIMATED_SECONDS = "stalewatch_sync_period_estimated_reconcile_seconds";
export const START_TIME = "process_start_time_seconds";
export const LONGEST_RUNNING = "workqueue_longest_running_processor_seconds";

type HistoryQuery = (selection: MetricSelection) => Promise<readonly PromSeries[]>;

async function readInput(reader: SeriesReader, name: keyof Inputs, metric: string, instance?: string): Promise<Inputs> {
  return inputsFrom("exported", { [name]: await reader.gauge(reader.controllerMetric(metric), instance) }, metric);
}

/** Reads the settings that the controller exports, preferably from the replica `instance`. */
export async function readGauges(reader: SeriesReader, instance?: string): Promise<Inputs> {
  const input = (name: keyof Inputs, metric: string): Promise<Inputs> => readInput(reader, name, metric, instance);

  const period = await input("syncPeriodSeconds", syncPeriod.name);
  const objects = await input("objects", resyncObjects.name);
  // Detect the TypeScript library. The Go package exports the period too, but neither of these two. We check both,
  // because Prometheus may drop one.
  const isLibrary =
    period.syncPeriodSeconds !== undefined &&
    (objects.objects ?? (await reader.gauge(reader.controllerMetric(TRIGGERS)))) !== undefined;
  const priorityQueue = (await reader.gauge(reader.queueMetric("workqueue_depth", 'priority!=""'))) !== undefined;
  return {
    ...period,
    ...(await input("workers", "controller_runtime_max_concurrent_reconciles")),
    ...inputsFrom("exported", { priorityQueue }, "workqueue_depth"),
    ...(isLibrary && {
      ...inputsFrom("exported", { resync: "spread" }, syncPeriod.name),
      ...objects,
      ...(await input("reconcileSeconds", resyncReconcileSeconds.name)),
    }),
  };
}

/** Reads the Go package's estimate of a resync. Undefined without that package, or before the first reconcile. */
export async function readEstimate(reader: SeriesReader): Promise<Inputs | undefined> {
  const inputs = await readInput(reader, "objects", ESTIMATED_OBJECTS);
  return inputs.objects && { ...inputs, ...(await readInput(reader, "reconcileSeconds", ESTIMATED_SECONDS)) };
}

/** Reads the Go package's count of the objects, once for each type that the controller owns or watches. */
export function readResyncedKeys(reader: SeriesReader): Promise<Inputs> {
  return readInput(reader, "objects", ESTIMATED_RECONCILES);
}

export interface ExportedSettings {
  readonly period: number | undefined;
  readonly isPeriodExported: boolean;
  readonly objects: number | undefined;
  /** The lengths of the requeue intervals, by name. */
  readonly intervals: ReadonlyMap<string, number>;
}

/** Reads what a library exported about the replica `instance` at some time. */
export async function readSettings(
  reader: SeriesReader,
  instance?: string,
  atSeconds?: number,
): Promise<ExportedSettings> {
  const read = async (metric: string): Promise<ReadonlyMap<string, number>> => {
    const all = await reader.instant(reader.controllerMetric(metric), atSeconds);
    const own = all.filter(({ labels }) => labels["instance"] === instance);
    return new Map(own.map(({ labels, samples }) => [labels["interval"] ?? "", samples[0]?.[1] ?? 0]));
  };
  const period = (await read(syncPeriod.name)).get("");
  const objects = (await read(resyncObjects.name)).get("") ?? (await read(ESTIMATED_OBJECTS)).get("");
  return { period, isPeriodExported: period !== undefined, objects, intervals: await read("requeue_interval_seconds") };
}

type QueueSeries = Readonly<Record<Exclude<keyof QueueScrape, "atSeconds" | RecentColumn>, readonly PromSeries[]>>;
export type RecentSeries = Readonly<Partial<Record<RecentColumn, readonly PromSeries[]>>>;

/** Reads the sum or the count of a classic or native histogram. `select` turns the name of a metric into a selection. */
async function histogramPart(
  history: HistoryQuery,
  select: (metric: string) => MetricSelection,
  metric: string,
  part: "sum" | "count",
): Promise<readonly PromSeries[]> {
  const classic = await history(select(`${metric}_${part}`));
  if (classic.length > 0) return classic;
  // Check that the metric exists first, because an engine without native histograms would reject the function.
  const stored = await history(around(select(metric), (promql) => `count without () (${promql})`));
  return stored.length > 0 ? await history(around(select(metric), (promql) => `histogram_${part}(${promql})`)) : [];
}

/** Only the calls are read for `allPoints`, because we compare them across a rollout. */
export async function readProcess(reader: SeriesReader, points: number, allPoints: number): Promise<RecentSeries> {
  const history: HistoryQuery = (selection) => reader.history(selection, points);
  const part = (metric: string, which: "sum" | "count" = "sum"): Promise<readonly PromSeries[]> =>
    histogramPart(history, (name) => reader.processMetric(name), metric, which);
  const requests = (matcher: string): Promise<readonly PromSeries[]> =>
    history(reader.processMetric("rest_client_requests_total", matcher));
  return {
    processWorkSeconds: await part("workqueue_work_duration_seconds"),
    processReconciles: await part("workqueue_work_duration_seconds", "count"),
    limiterSeconds: await part("rest_client_rate_limiter_duration_seconds"),
    requestSeconds: await part("rest_client_request_duration_seconds"),
    requests: await reader.history(reader.processMetric("rest_client_requests_total"), allPoints),
    writes: await requests('method=~"POST|PUT|PATCH"'),
    rejections: await requests('code="429"'),
    conflicts: await requests('code="409"'),
    cpuSeconds: await history(reader.processMetric("process_cpu_seconds_total")),
    readWaitSeconds: await part("controller_runtime_client_consistency_wait_duration_seconds"),
  };
}

/** Reads how long keys waited for a worker. Only the libraries count changes and resyncs separately. */
export async function readWaits(reader: SeriesReader, points: number): Promise<RecentSeries> {
  const history: HistoryQuery = (selection) => reader.history(selection, points);
  const queued = (part: "sum" | "count"): Promise<readonly PromSeries[]> =>
    histogramPart(history, (name) => reader.queueMetric(name), "workqueue_queue_duration_seconds", part);
  return {
    waitSeconds: await queued("sum"),
    waits: await queued("count"),
    changeWaitSeconds: await history(reader.controllerMetric("stalewatch_work_wait_seconds_total", 'cause="change"')),
    changeWaits: await history(reader.controllerMetric("stalewatch_work_reconciles_total", 'cause="change"')),
    countedResyncs: await history(reader.controllerMetric("stalewatch_work_reconciles_total", 'cause="resync"')),
    urgentDepth: await history(reader.queueMetric("workqueue_depth", 'priority!~"-.*"')),
    longestRunning: await history(reader.queueMetric(LONGEST_RUNNING)),
  };
}

/** Reads the reconciles skipped for a stale cache. kube-controller-manager has one counter per controller, and measures no waits. */
export async function readSkips(reader: SeriesReader, points: number): Promise<RecentSeries> {
  const history = (metric: string): Promise<readonly PromSeries[]> =>
    reader.history(reader.controllerMetric(metric), points);
  const skips = await history("stale_sync_skips_total");
  if (skips.length > 0) {
    return {
      skips,
      skipWaits: await history("stale_sync_wait_seconds_count"),
      skipWaitSeconds: await history("stale_sync_wait_seconds_sum"),
    };
  }
  const counter = new Map(Object.entries(SKIPPING_CONTROLLERS)).get(reader.controller);
  return counter ? { skips: await reader.history(reader.processMetric(counter), points) } : {};
}

/** Returns the oldest Kubernetes minor version among the replicas. Only Kubernetes's own components export one. */
export async function readKubernetesMinor(reader: SeriesReader): Promise<number | undefined> {
  const builds = await reader.instant(reader.processMetric("kubernetes_build_info"));
  const minors = builds.flatMap(({ labels }) => /^v1\.(\d+)\./.exec(labels["git_version"] ?? "")?.[1] ?? []);
  return minors.length > 0 ? Math.min(...minors.map(Number)) : undefined;
}

/**
 * Matches sidecars that proxy another container's metrics. A target's `container` label then names the proxy, not the
 * controller.
 */
const METRICS_PROXY = /^proxy$|(^|-)(rbac|o?auth2?|metrics)-proxy(-|$)/;

/**
 * Returns the share of throttled CPU periods for each container that may be running a replica, from the kubelet's
 * metrics.
 */
async function readThrottling(reader: SeriesReader, usedCores = 0): Promise<readonly number[]> {
  const replicas = reader.replicas.filter(({ labels }) => labels["pod"]);
  if (replicas.length === 0) return [];
  const pod = [...reader.identity.filter((name) => name !== "job"), "pod"];
  const scraped = `and on (namespace, pod) ${reader.queueMetric("workqueue_adds_total").promql}`;
  const rate = (name: string): string => `rate(container_cpu_${name}_total[${OVERLOAD_SCRAPES * reader.interval}s])`;
  const shares = await reader.foreign(`${rate("cfs_throttled_periods")} / (${rate("cfs_periods")} > 0) ${scraped}`);
  const usage = await reader.foreign(`sum by (${pod.join(", ")}, container) (${rate("usage_seconds")}) ${scraped}`);
  return replicas.flatMap(({ labels: replica }) => {
    const isInPod = ({ labels }: PromSeries): boolean =>
      pod.every((name) => !replica[name] || labels[name] === replica[name]);
    const target = replica["container"];
    const mayContain = (container: string | undefined): boolean => {
      if (target && !METRICS_PROXY.test(target)) return container === target;
      const used = usage.find((one) => isInPod(one) && one.labels["container"] === container)?.samples[0]?.[1];
      // A container that uses far less CPU than the process can't be the one that runs it.
      return (!target || container !== target) && (used ?? Infinity) >= usedCores / 2;
    };
    return shares.flatMap((one) =>
      isInPod(one) && mayContain(one.labels["container"]) ? (one.samples[0]?.[1] ?? []) : [],
    );
  });
}

/** Reads the cores of the process and its CPU throttling. */
export async function readCpu(reader: SeriesReader, { process }: Pressure, isLibrary: boolean): Promise<ProcessUse> {
  const shares = await readThrottling(reader, process.usedCores);
  return {
    // JavaScript runs on one thread.
    cores: isLibrary ? 1 : await reader.gauge(reader.processMetric("go_sched_gomaxprocs_threads")),
    throttledShare: shares.length > 0 ? Math.max(...shares) : undefined,
  };
}

export async function readSeries(reader: SeriesReader, points: number, isLibrary: boolean): Promise<QueueSeries> {
  const history: HistoryQuery = (selection) => reader.history(selection, points);
  const adds = await history(reader.queueMetric("workqueue_adds_total"));
  const end = lastTimeOf(adds.flatMap(({ samples }) => samples.filter(([, count]) => count > 0)));
  // Treat a metric that was dropped or replaced during the history as absent, rather than as 0.
  const current: HistoryQuery = async (selection) => {
    const series = await history(selection);
    return series.some(({ samples }) => lastTimeOf(samples) >= end) ? series : [];
  };
  const work = (part: "sum" | "count"): Promise<readonly PromSeries[]> =>
    histogramPart(current, (name) => reader.queueMetric(name), "workqueue_work_duration_seconds", part);
  const errors = await current(reader.controllerMetric("controller_runtime_reconcile_errors_total"));
  const triggers = async (matcher: string): Promise<readonly PromSeries[]> =>
    isLibrary ? await history(reader.controllerMetric(TRIGGERS, matcher)) : [];
  return {
    adds,
    depth: await current(reader.queueMetric("workqueue_depth")),
    workers: await history(reader.controllerMetric("controller_runtime_max_concurrent_reconciles")),
    reconciles: await work("count"),
    workSeconds: await work("sum"),
    errors,
    requestedRequeues:
      errors.length > 0
        ? await history(
            reader.controllerMetric("controller_runtime_reconcile_total", 'result=~"requeue|requeue_after"'),
          )
        : [],
    delayedAdds: errors.length > 0 ? [] : await history(reader.queueMetric("workqueue_retries_total")),
    resyncs: await triggers('trigger="resync"'),
    requeues: await triggers('trigger="requeue"'),
    changes: await triggers('trigger!~"resync|retry"'),
    recoveredTriggers: isLibrary
      ? await history(reader.controllerMetric("stalewatch_recovered_triggers_total", 'trigger="resync"'))
      : [],
  };
}

function lastTimeOf(samples: PromSeries["samples"]): number {
  return samples.reduce((latest, [atSeconds]) => Math.max(latest, atSeconds), -Infinity);
}

export function absentMetric({
  workSeconds,
  depth,
}: QueueSeries): "workqueue_work_duration_seconds" | "workqueue_depth" | false {
  return workSeconds.length === 0 ? "workqueue_work_duration_seconds" : depth.length === 0 && "workqueue_depth";
}

export function sameInstance(series: readonly PromSeries[], other: PromSeries | undefined): PromSeries | undefined {
  return series.find(({ labels }) => labels["instance"] === other?.labels["instance"]);
}

/** Joins one process's series by time, and skips scrapes that lack the work duration. */
export function scrapesOf(adds: PromSeries, series: QueueSeries, recent: RecentSeries): readonly QueueScrape[] {
  const byTime = (all: QueueSeries | RecentSeries): (readonly [string, ReadonlyMap<number, number>])[] =>
    Object.entries(all).map(([name, column]) => [name, new Map(sameInstance(column, adds)?.samples)]);
  const [columns, optional] = [byTime(series), byTime(recent)];
  const worked = new Map(sameInstance(series.workSeconds, adds)?.samples);
  const measured = adds.samples.filter(([atSeconds]) => worked.has(atSeconds));
  return measured.map(([atSeconds]) => {
    return {
      atSeconds,
      ...Object.fromEntries(columns.map(([name, values]) => [name, values.get(atSeconds) ?? 0])),
      ...Object.fromEntries(
        optional.filter(([, values]) => values.has(atSeconds)).map(([name, values]) => [name, values.get(atSeconds)]),
      ),
    } as QueueScrape;
  });
}
