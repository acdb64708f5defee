// Reads the series of one controller and of its process, and joins them into scrapes.
import {
  type Inputs,
  inputsFrom,
  type Pressure,
  type ProcessUse,
  resyncObjects,
  resyncReconcileSeconds,
  syncPeriod,
} from "../../runtime/tuning/index.ts";
import { type PromSeries, SKIPPING_CONTROLLERS } from "../targets/index.ts";
import type { ProcessCounter, QueueScrape } from "./steps.ts";

/** Evaluates PromQL at a Unix time, which defaults to now. */
export type PromQuery = (promql: string, atSeconds?: number) => Promise<readonly PromSeries[]>;

/** Labels that distinguish controllers. Replicas of one controller differ only in `instance`. */
export const IDENTITY: readonly string[] = ["cluster", "namespace", "job"];
/** A week at 15 s. */
export const MAX_SCRAPES = 40_320;
/** The most points per series and query. VictoriaMetrics rejects more than 30,000. */
export const MAX_POINTS: number = MAX_SCRAPES / 2;
/** The labels of the metrics themselves. Series that differ only in others are copies, as from two replicas of Prometheus. */
const OWN_LABELS = "name, priority, result, trigger, code, method, verb, host, operation, group, resource";

const TRIGGERS = "stalewatch_reconcile_triggers_total";
const ESTIMATED_OBJECTS = "stalewatch_sync_period_estimated_objects";
const ESTIMATED_SECONDS = "stalewatch_sync_period_estimated_reconcile_seconds";

export type HistoryQuery = (promql: string) => Promise<readonly PromSeries[]>;
export type GaugeQuery = (promql: string) => Promise<number | undefined>;

/** Returns one series per process, with the last `count` points. */
export async function readHistory(
  query: PromQuery,
  promql: string,
  count: number,
  interval: number,
  now: number | undefined,
): Promise<readonly PromSeries[]> {
  const process = `${IDENTITY.join(", ")}, instance`;
  const sum = `sum by (${process}) (max by (${process}, ${OWN_LABELS}) (${promql}))`;
  const joined = new Map<string, PromSeries>();
  for (let done = 0; done < count; done += MAX_POINTS) {
    const window = `[${Math.min(MAX_POINTS, count - done) * interval}s:${interval}s]`;
    for (const one of await query(`${sum}${window}`, now && now - done * interval)) {
      const key = matchersOf([...IDENTITY, "instance"], one.labels);
      const later = joined.get(key)?.samples ?? [];
      // Some engines include both ends of a window.
      const earlier = one.samples.filter(([atSeconds]) => atSeconds < (later[0]?.[0] ?? Infinity));
      joined.set(key, { ...one, samples: [...earlier, ...later] });
    }
  }
  return [...joined.values()];
}

export interface Selectors {
  readonly ofProcess: (metric: string, more?: string) => string;
  readonly ofQueue: (metric: string, more?: string) => string;
  readonly ofController: (metric: string, more?: string) => string;
}

export function selectorsOf(controller: string, selector: string): Selectors {
  const matching =
    (label: string) =>
    (metric: string, more = ""): string =>
      `${metric}{${[`${label}=${JSON.stringify(controller)}`, more, selector].filter(Boolean).join(",")}}`;
  return {
    ofProcess: (metric, more = "") => `${metric}{${[more, selector].filter(Boolean).join(",")}}`,
    ofQueue: matching("name"),
    ofController: matching("controller"),
  };
}

export async function readGauges(gauge: GaugeQuery, { ofQueue, ofController }: Selectors): Promise<Inputs> {
  const input = async (name: keyof Inputs, metric: string): Promise<Inputs> =>
    inputsFrom(metric, { [name]: await gauge(ofController(metric)) });

  const period = await input("syncPeriodSeconds", syncPeriod.name);
  const objects = await input("objects", resyncObjects.name);
  // go/stalewatch exports the period too, but neither of these. Prometheus may drop one of them.
  const isLibrary =
    period.syncPeriodSeconds !== undefined && (objects.objects ?? (await gauge(ofController(TRIGGERS)))) !== undefined;
  return {
    ...period,
    ...(await input("workers", "controller_runtime_max_concurrent_reconciles")),
    ...inputsFrom("workqueue_depth", {
      priorityQueue: (await gauge(ofQueue("workqueue_depth", 'priority!=""'))) !== undefined,
    }),
    ...(isLibrary && {
      ...inputsFrom(syncPeriod.name, { resync: "spread" }),
      ...objects,
      ...(await input("reconcileSeconds", resyncReconcileSeconds.name)),
    }),
  };
}

/** Reads what go/stalewatch expects of a resync. Undefined without that package, and before its first reconcile. */
export async function readEstimate(gauge: GaugeQuery, { ofController }: Selectors): Promise<Inputs | undefined> {
  const objects = await gauge(ofController(ESTIMATED_OBJECTS));
  if (objects === undefined) return undefined;
  return {
    ...inputsFrom(ESTIMATED_OBJECTS, { objects }),
    ...inputsFrom(ESTIMATED_SECONDS, { reconcileSeconds: await gauge(ofController(ESTIMATED_SECONDS)) }),
  };
}

type QueueSeries = Readonly<Record<Exclude<keyof QueueScrape, "atSeconds" | ProcessCounter>, readonly PromSeries[]>>;
type ProcessSeries = Readonly<Partial<Record<ProcessCounter, readonly PromSeries[]>>>;

/** The `part` of a native histogram. An engine without them would reject the function. */
async function nativePart(
  history: HistoryQuery,
  part: "sum" | "count",
  metric: string,
): Promise<readonly PromSeries[]> {
  const isStored = (await history(`count without () (${metric})`)).length > 0;
  return isStored ? await history(`histogram_${part}(${metric})`) : [];
}

export async function readProcess(history: HistoryQuery, ofProcess: Selectors["ofProcess"]): Promise<ProcessSeries> {
  const seconds = async (metric: string): Promise<readonly PromSeries[]> => {
    const classic = await history(ofProcess(`${metric}_sum`));
    return classic.length > 0 ? classic : await nativePart(history, "sum", ofProcess(metric));
  };
  return {
    processWorkSeconds: await seconds("workqueue_work_duration_seconds"),
    limiterSeconds: await seconds("rest_client_rate_limiter_duration_seconds"),
    requestSeconds: await seconds("rest_client_request_duration_seconds"),
    requests: await history(ofProcess("rest_client_requests_total")),
    writes: await history(ofProcess("rest_client_requests_total", 'method=~"POST|PUT|PATCH"')),
    rejections: await history(ofProcess("rest_client_requests_total", 'code="429"')),
    conflicts: await history(ofProcess("rest_client_requests_total", 'code="409"')),
    cpuSeconds: await history(ofProcess("process_cpu_seconds_total")),
    readWaitSeconds: await seconds("controller_runtime_client_consistency_wait_duration_seconds"),
  };
}

/** Reads the reconciles skipped for a stale cache. kube-controller-manager has one counter per controller, and measures no waits. */
export async function readSkips(
  history: HistoryQuery,
  controller: string,
  { ofProcess, ofController }: Selectors,
): Promise<ProcessSeries> {
  const skips = await history(ofController("stale_sync_skips_total"));
  if (skips.length > 0) {
    return {
      skips,
      skipWaits: await history(ofController("stale_sync_wait_seconds_count")),
      skipWaitSeconds: await history(ofController("stale_sync_wait_seconds_sum")),
    };
  }
  const counter = new Map(Object.entries(SKIPPING_CONTROLLERS)).get(controller);
  return counter ? { skips: await history(ofProcess(counter)) } : {};
}

/** The oldest minor version among the replicas. Only the programs of Kubernetes export one. */
export async function readKubernetesMinor(
  query: PromQuery,
  ofProcess: Selectors["ofProcess"],
  now: number | undefined,
): Promise<number | undefined> {
  const builds = await query(ofProcess("kubernetes_build_info"), now);
  const minors = builds.flatMap(({ labels }) => /^v1\.(\d+)\./.exec(labels["git_version"] ?? "")?.[1] ?? []);
  return minors.length > 0 ? Math.min(...minors.map(Number)) : undefined;
}

/** Containers that serve the metrics of another one. The label `container` of a target names the one with the scraped port. */
const METRICS_PROXY = /^proxy$|(^|-)(rbac|o?auth2?|metrics)-proxy(-|$)/;

/** Returns PromQL for the share of throttled CPU periods of each container in which this replica may run. */
function throttlingQuery({ labels }: PromSeries, { seconds, process }: Pressure): string {
  const pod = matchersOf(
    ["cluster", "namespace", "pod"].filter((name) => name in labels),
    labels,
  );
  const scraped = labels["container"] ?? "";
  const isOwn = scraped !== "" && !METRICS_PROXY.test(scraped);
  const matchers = scraped === "" ? pod : `${pod},container${isOwn ? "=" : "!="}${JSON.stringify(scraped)}`;
  const rate = (name: string): string => `rate(container_cpu_${name}_total{${matchers}}[${Math.ceil(seconds)}s])`;
  const share = `${rate("cfs_throttled_periods")} / (${rate("cfs_periods")} > 0)`;
  if (isOwn || process.usedCores === undefined) return share;
  // A container that uses much less CPU than the process does not contain it.
  return `${share} unless on (container) (sum by (container) (${rate("usage_seconds")}) < ${process.usedCores / 2})`;
}

/** Reads the cores of the process and its CPU throttling. The kubelet exports the latter, joined by the label `pod`. */
export async function readCpu(
  gauge: GaugeQuery,
  ofProcess: Selectors["ofProcess"],
  replicas: readonly PromSeries[],
  pressure: Pressure,
  isLibrary: boolean,
): Promise<ProcessUse> {
  const shares: number[] = [];
  const queries = replicas.filter(({ labels }) => labels["pod"]).map((replica) => throttlingQuery(replica, pressure));
  for (const promql of new Set(queries)) {
    const share = await gauge(promql);
    if (share !== undefined) shares.push(share);
  }
  return {
    // JavaScript runs on one thread.
    cores: isLibrary ? 1 : await gauge(ofProcess("go_sched_gomaxprocs_threads")),
    throttledShare: shares.length > 0 ? Math.max(...shares) : undefined,
  };
}

export async function readSeries(
  history: HistoryQuery,
  { ofQueue, ofController }: Selectors,
  isLibrary: boolean,
): Promise<QueueSeries> {
  const adds = await history(ofQueue("workqueue_adds_total"));
  const end = lastTimeOf(adds.flatMap(({ samples }) => samples.filter(([, count]) => count > 0)));
  // A metric that was dropped or replaced within the history is absent now, not 0.
  const current = async (promql: string): Promise<readonly PromSeries[]> => {
    const series = await history(promql);
    return series.some(({ samples }) => lastTimeOf(samples) >= end) ? series : [];
  };
  const work = async (part: "sum" | "count"): Promise<readonly PromSeries[]> => {
    const classic = await current(ofQueue(`workqueue_work_duration_seconds_${part}`));
    return classic.length > 0 ? classic : await nativePart(current, part, ofQueue("workqueue_work_duration_seconds"));
  };
  const errors = await current(ofController("controller_runtime_reconcile_errors_total"));
  const triggers = async (matcher: string): Promise<readonly PromSeries[]> =>
    isLibrary ? await history(ofController(TRIGGERS, matcher)) : [];
  return {
    adds,
    depth: await current(ofQueue("workqueue_depth")),
    workers: await history(ofController("controller_runtime_max_concurrent_reconciles")),
    reconciles: await work("count"),
    workSeconds: await work("sum"),
    errors,
    requestedRequeues:
      errors.length > 0
        ? await history(ofController("controller_runtime_reconcile_total", 'result=~"requeue|requeue_after"'))
        : [],
    delayedAdds: errors.length > 0 ? [] : await history(ofQueue("workqueue_retries_total")),
    resyncs: await triggers('trigger="resync"'),
    requeues: await triggers('trigger="requeue"'),
    changes: await triggers('trigger!~"resync|retry"'),
    recoveredTriggers: isLibrary
      ? await history(ofController("stalewatch_recovered_triggers_total", 'trigger="resync"'))
      : [],
  };
}

function lastTimeOf(samples: PromSeries["samples"]): number {
  return samples.reduce((latest, [atSeconds]) => Math.max(latest, atSeconds), -Infinity);
}

export function absentMetric({ workSeconds, depth }: QueueSeries): string | false {
  return workSeconds.length === 0 ? "workqueue_work_duration_seconds" : depth.length === 0 && "workqueue_depth";
}

export function identityMatchers({ labels }: PromSeries): string {
  return matchersOf(IDENTITY, labels);
}

export function matchersOf(names: readonly string[], labels: PromSeries["labels"]): string {
  return names.map((name) => `${name}=${JSON.stringify(labels[name] ?? "")}`).join(",");
}

export function sameInstance(series: readonly PromSeries[], other: PromSeries | undefined): PromSeries | undefined {
  return series.find(({ labels }) => labels["instance"] === other?.labels["instance"]);
}

/** Joins the series of one process by time. Omits scrapes that have not measured the work. */
export function scrapesOf(adds: PromSeries, series: QueueSeries, shared: ProcessSeries): readonly QueueScrape[] {
  const byTime = (all: QueueSeries | ProcessSeries): (readonly [string, ReadonlyMap<number, number>])[] =>
    Object.entries(all).map(([name, column]) => [name, new Map(sameInstance(column, adds)?.samples)]);
  const [columns, optional] = [byTime(series), byTime(shared)];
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
