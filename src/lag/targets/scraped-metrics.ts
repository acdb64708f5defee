// Extracts what Stalewatch needs from another process's /metrics: cache versions, stale sync skips, work queues and
// leadership.
//
// For example, kube-controller-manager's `informer_store_resource_version` series for Jobs becomes an ExportedCache,
// whose version is later compared with the head. We don't control what a target exports, so the `MAX_` constants cap
// what one scrape can make us keep, and a note says when a list was cut short.
import { type Clock, pluralize, type Sample, withTimeout } from "../../library/base/index.ts";
import { cacheLateWrite, cacheMissingWrite, type WriteEvidence } from "../../library/controller/index.ts";
import type { Scope } from "../../library/kube/index.ts";
import type { CacheScope } from "../index.ts";
import { parseScope, SCOPE_INFO } from "./exported-scopes.ts";
import { READ_WAIT_NAMES, type ReadWaits, readWaitsOf } from "./read-waits.ts";
import { ScrapeError } from "./scrape/errors.ts";
import type { ScrapeResult, ScrapeSource } from "./scrape/parser.ts";

/** Another process that exports the versions of its caches. */
export interface Target {
  /** Unique among the targets. "self" is this process. */
  readonly name: string;
  /** URL for messages, without query and credentials. */
  readonly address: string;
  readonly source: ScrapeSource;
  /** NAMESPACE/WORKLOAD, if its discovery has shown that. */
  readonly programId?: string | undefined;
  /** Defaults to the scope that each cache exports, to "all" for kube-controller-manager and kube-scheduler, and else to "unknown". */
  readonly scope?: CacheScope;
}

/** A cache as a target exports it. */
export interface ExportedCache {
  /** Name of the informers, such as "kube-controller-manager". */
  readonly name: string;
  readonly group: string;
  readonly version: string;
  /** As exported. client-go derives it from the kind: "networkpolicys". */
  readonly resource: string;
  /** Last 15 digits of the cache's resourceVersion, "" before the first list. */
  readonly storeVersion: string;
  /** Missing unless the target exports a valid one. */
  readonly scope?: Scope;
  /** How late the target's own writes reach this cache. Missing unless it uses the library, and has written an object of this cache. */
  readonly writes?: Omit<WriteEvidence, "unchangedMs">;
}

/** Reconciles that a controller skipped because a cache did not yet contain its latest writes. */
export interface StaleSyncSkips {
  readonly controller: string;
  readonly group: string;
  /** Plural of the cached resource type. */
  readonly resource: string;
  readonly total: number;
}

/** A work queue. Counters start with the process. */
interface TargetQueue {
  readonly name: string;
  readonly depth: number;
  readonly adds: number;
  readonly retries: number;
  readonly unfinishedSeconds: number;
  readonly longestRunningSeconds: number;
  readonly queueDuration: TargetDuration;
  readonly workDuration: TargetDuration;
}

interface TargetDuration {
  readonly count: number;
  readonly seconds: number;
}

/** Reconciles of a controller that is built with controller-runtime. Counters start with the process. */
interface TargetReconciles {
  readonly controller: string;
  /** Number of reconciles by result: success, error, requeue, requeue_after. */
  readonly results: Readonly<Record<string, number>>;
  readonly duration: TargetDuration;
}

/** The metrics of a target that Stalewatch uses. */
export interface TargetMetrics {
  /** Unix time in seconds, if exported. */
  readonly startedAt: number | undefined;
  /** The name that a program with either library exports. */
  readonly program: string | undefined;
  /** Undefined without leader election. */
  readonly isLeader: boolean | undefined;
  /** Names of the leases for which it is a candidate. */
  readonly leases: readonly string[];
  readonly caches: readonly ExportedCache[];
  readonly readWaits: ReadWaits;
  readonly skips: readonly StaleSyncSkips[];
  readonly queues: readonly TargetQueue[];
  readonly reconciles: readonly TargetReconciles[];
  /** How long all requests have waited for the client's rate limiter. 0 if not exported. */
  readonly rateLimiterSeconds: number;
  readonly notes: readonly string[];
}

export const WHO_EXPORTS_VERSIONS =
  "kube-controller-manager 1.37 and later exports each cache's resourceVersion. To do the same with controller-runtime, use go/stalewatch or copy examples/cacheversions.go (docs/targets.md#go-controllers)";

export const MAX_SCRAPE_MS = 10_000;

/** Scrapes the samples that Stalewatch uses, within 10 s or a shorter interval. Rejects with a `ScrapeError` or the signal's reason. */
export async function scrapeTarget(
  { address, source }: Pick<Target, "address" | "source">,
  clock: Clock,
  signal: AbortSignal,
  intervalMs: number = MAX_SCRAPE_MS,
): Promise<ScrapeResult> {
  const ms = Math.min(intervalMs, MAX_SCRAPE_MS);
  const timeoutError = (): ScrapeError => {
    const longer = ms < MAX_SCRAPE_MS ? ", or increase --target-interval" : "";
    return new ScrapeError(
      "timeout",
      `${address} timed out after ${ms / 1_000}s`,
      `check its load and the network${longer}`,
    );
  };
  return await withTimeout({ clock, ms, signal, timeoutError }, (limited) =>
    source.read({ wanted: isWanted, signal: limited }),
  );
}

const MAX_CACHES = 500;
const MAX_OTHERS = 500;
const MAX_LABEL_LENGTH = 253;
const MAX_TYPE_NOTES = 10;

/** The metrics with the resourceVersion of a cache: client-go's, and that of Stalewatch's library. */
export const STORE_VERSIONS: ReadonlySet<string> = new Set([
  "informer_store_resource_version",
  "store_resource_version",
]);
/** Counters of skipped reconciles. The controller is in a label or in the name: `job_controller_stale_sync_skips_total`. */
const SKIPS = /^(?:(\w+?)(?:_controller)?_)?stale_sync_skips_total$/;
const START_TIME = "process_start_time_seconds";
const PROGRAM_INFO = "stalewatch_program_info";
const LEADER = "leader_election_master_status";
const RATE_LIMITER = "rest_client_rate_limiter_duration_seconds_sum";

const QUEUE: Readonly<Record<string, string>> = {
  workqueue_depth: "depth",
  workqueue_adds_total: "adds",
  workqueue_retries_total: "retries",
  workqueue_unfinished_work_seconds: "unfinished",
  workqueue_longest_running_processor_seconds: "longest",
  workqueue_queue_duration_seconds_count: "queueCount",
  workqueue_queue_duration_seconds_sum: "queueSum",
  workqueue_work_duration_seconds_count: "workCount",
  workqueue_work_duration_seconds_sum: "workSum",
};
const RECONCILES: Readonly<Record<string, string>> = {
  controller_runtime_reconcile_total: "total",
  controller_runtime_reconcile_time_seconds_count: "count",
  controller_runtime_reconcile_time_seconds_sum: "sum",
};

const NAMES: ReadonlySet<string> = new Set([
  ...STORE_VERSIONS,
  SCOPE_INFO,
  cacheMissingWrite.name,
  cacheLateWrite.name,
  ...READ_WAIT_NAMES,
  START_TIME,
  PROGRAM_INFO,
  LEADER,
  RATE_LIMITER,
  ...Object.keys(QUEUE),
  ...Object.keys(RECONCILES),
]);

/** The counters of stale sync skips in kube-controller-manager 1.37, by the name of the controller's queue. */
export const SKIPPING_CONTROLLERS: Readonly<Record<string, string>> = {
  daemonset: "daemonset_controller_stale_sync_skips_total",
  horizontalpodautoscaler: "horizontal_pod_autoscaler_controller_stale_sync_skips_total",
  job: "job_controller_stale_sync_skips_total",
  replicaset: "replicaset_controller_stale_sync_skips_total",
  statefulset: "statefulset_controller_stale_sync_skips_total",
};

/** The wanted metrics as an explicit list, because not every PromQL engine accepts a pattern for metric names. */
export const WANTED_NAMES: readonly string[] = [
  ...NAMES,
  "stale_sync_skips_total",
  ...Object.values(SKIPPING_CONTROLLERS),
];

function isWanted(name: string): boolean {
  return NAMES.has(name) || (name.endsWith("stale_sync_skips_total") && SKIPS.test(name));
}

/** Extracts caches, queues and leadership from the samples of a scrape. Never throws: ignores what it cannot use, and notes it. */
export function parseTargetMetrics(scrape: ScrapeResult): TargetMetrics {
  const notes = [...describeScrapeProblems(scrape)];
  const named = (isNamed: (name: string) => boolean): readonly Sample[] =>
    scrape.samples.filter(({ name }) => isNamed(name));
  const limit = <T>(max: number, what: string, items: readonly T[]): readonly T[] => {
    if (items.length > max) notes.push(`ignored all but the first ${max} of ${items.length} ${what}`);
    return items.slice(0, max);
  };
  const leaders = named((name) => name === LEADER).map(({ value }) => value === 1);
  const leases = named((name) => name === LEADER).flatMap(({ labels }) => shortLabel(labels, "name") ?? []);
  const startedAt = named((name) => name === START_TIME)[0]?.value;
  const programs = named((name) => name === PROGRAM_INFO).flatMap(({ labels }) => shortLabel(labels, "program") ?? []);
  return {
    program: programs[0],
    startedAt: startedAt !== undefined && Number.isFinite(startedAt) && startedAt > 0 ? startedAt : undefined,
    isLeader: leaders.length === 0 ? undefined : leaders.includes(true),
    leases: limit(MAX_OTHERS, "leases", leases),
    caches: withDetails(
      limit(MAX_CACHES, "caches", parseCaches(named((name) => STORE_VERSIONS.has(name)))),
      scrape.samples,
      notes,
    ),
    readWaits: readWaitsOf(scrape.samples),
    skips: limit(MAX_OTHERS, "stale sync skip counters", parseSkips(named((name) => SKIPS.test(name)))),
    queues: limit(MAX_OTHERS, "work queues", parseQueues(scrape.samples)),
    reconciles: limit(MAX_OTHERS, "controllers", parseReconciles(scrape.samples)),
    rateLimiterSeconds: named((name) => name === RATE_LIMITER).reduce(
      (sum, { value }) => sum + (isCount(value) ? value : 0),
      0,
    ),
    notes,
  };
}

function* describeScrapeProblems({ duplicates, malformed, types, timeProblem }: ScrapeResult): Generator<string> {
  if (timeProblem !== undefined) yield timeProblem;
  if (duplicates > 0) yield `ignored ${duplicates} duplicate series`;
  if (malformed > 0) yield `ignored ${pluralize(malformed, "malformed line")}`;
  const unexpected = [...types].filter(([name, type]) => !["untyped", "unknown", expectedType(name)].includes(type));
  for (const [name, type] of unexpected.slice(0, MAX_TYPE_NOTES)) {
    const [shortName, shortType] = [name, type].map((text) => text.slice(0, MAX_LABEL_LENGTH));
    yield `${shortName} has type ${shortType}, expected ${expectedType(name)}`;
  }
  const more = unexpected.length - MAX_TYPE_NOTES;
  if (more > 0) yield `${more} more metrics have an unexpected type`;
}

function expectedType(name: string): string {
  return name.endsWith("_total") ? "counter" : "gauge";
}

function parseCaches(samples: readonly Sample[]): readonly ExportedCache[] {
  const caches = new Map<string, ExportedCache>();
  for (const { labels, value } of samples) {
    const [name, group, version, resource] = ["name", "group", "version", "resource"].map((label) =>
      shortLabel(labels, label),
    );
    if (name === undefined || group === undefined || version === undefined || resource === undefined) continue;
    const key = [name, group, version, resource].join("\u0000");
    if (!caches.has(key)) caches.set(key, { name, group, version, resource, storeVersion: parseStoreVersion(value) });
  }
  return [...caches.values()];
}

/** Adds each cache's scope and write delays. Those series have the same labels as the cache's version. */
function withDetails(
  caches: readonly ExportedCache[],
  samples: readonly Sample[],
  notes: string[],
): readonly ExportedCache[] {
  const byCache = (metric: string): ReadonlyMap<string, readonly Sample[]> =>
    Map.groupBy(
      samples.filter(({ name }) => name === metric),
      ({ labels }) => ["name", "group", "version", "resource"].map((label) => labels.get(label)).join("\u0000"),
    );
  const scopes = byCache(SCOPE_INFO);
  const missing = byCache(cacheMissingWrite.name);
  const late = byCache(cacheLateWrite.name);
  let invalid = 0;
  const detailed = caches.map((cache): ExportedCache => {
    const key = [cache.name, cache.group, cache.version, cache.resource].join("\u0000");
    const [info, another] = scopes.get(key) ?? [];
    const scope = info && !another ? parseScope(info.labels) : undefined;
    if (info && !scope) invalid += 1;
    const writes = missing.has(key) && { missingMs: msOf(missing.get(key)), lateMs: msOf(late.get(key)) };
    return { ...cache, ...(scope && { scope }), ...(writes && { writes }) };
  });
  if (invalid > 0) notes.push(`ignored the invalid or ambiguous ${SCOPE_INFO} of ${pluralize(invalid, "cache")}`);
  return detailed;
}

function msOf(seconds: readonly Sample[] | undefined): number {
  const ms = (seconds?.[0]?.value ?? 0) * 1_000;
  return isCount(ms) ? ms : 0;
}

function parseStoreVersion(value: number): string {
  if (value === 0) return "";
  // A float this large may have been rounded, so return something that can't be mistaken for a valid version.
  if (value > Number.MAX_SAFE_INTEGER) return value.toExponential();
  return Number.isInteger(value) ? String(BigInt(value) % 10n ** 15n) : String(value);
}

function parseSkips(samples: readonly Sample[]): readonly StaleSyncSkips[] {
  const skips = new Map<string, StaleSyncSkips>();
  for (const { name, labels, value } of samples) {
    const controller = shortLabel(labels, "controller") || SKIPS.exec(name)?.[1];
    const group = shortLabel(labels, "group");
    const resource = shortLabel(labels, "resource");
    if (!controller || group === undefined || !resource || !isCount(value)) continue;
    const key = [controller, group, resource].join("\u0000");
    if (!skips.has(key)) skips.set(key, { controller, group, resource, total: value });
  }
  return [...skips.values()];
}

function parseQueues(samples: readonly Sample[]): readonly TargetQueue[] {
  return [...sumsBy("name", samples, QUEUE)].map(([name, sum]) => ({
    name,
    depth: sum("depth"),
    adds: sum("adds"),
    retries: sum("retries"),
    unfinishedSeconds: sum("unfinished"),
    longestRunningSeconds: sum("longest"),
    queueDuration: { count: sum("queueCount"), seconds: sum("queueSum") },
    workDuration: { count: sum("workCount"), seconds: sum("workSum") },
  }));
}

function parseReconciles(samples: readonly Sample[]): readonly TargetReconciles[] {
  const results = new Map<string, Map<string, number>>();
  for (const { name, labels, value } of samples) {
    const controller = shortLabel(labels, "controller");
    const result = shortLabel(labels, "result");
    if (RECONCILES[name] !== "total" || !controller || !result || !isCount(value)) continue;
    results.getOrInsertComputed(controller, () => new Map()).set(result, value);
  }
  return [...sumsBy("controller", samples, RECONCILES)].map(([controller, sum]) => ({
    controller,
    results: Object.fromEntries(results.get(controller) ?? []),
    duration: { count: sum("count"), seconds: sum("sum") },
  }));
}

/** Sums the samples that `fields` names, by the value of a label. A queue can have several series, for example one depth per priority. */
function sumsBy(
  label: string,
  samples: readonly Sample[],
  fields: Readonly<Record<string, string>>,
): ReadonlyMap<string, (field: string) => number> {
  const sums = new Map<string, Map<string, number>>();
  for (const { name, labels, value } of samples) {
    const field = Object.hasOwn(fields, name) ? fields[name] : undefined;
    const key = shortLabel(labels, label);
    if (field === undefined || !key || !isCount(value)) continue;
    const known = sums.getOrInsertComputed(key, () => new Map());
    known.set(field, (known.get(field) ?? 0) + value);
  }
  return new Map([...sums].map(([key, values]) => [key, (field) => values.get(field) ?? 0]));
}

/** Returns undefined if the label is missing or too long for a name. */
function shortLabel(labels: ReadonlyMap<string, string>, label: string): string | undefined {
  const text = labels.get(label);
  return text !== undefined && text.length <= MAX_LABEL_LENGTH ? text : undefined;
}

function isCount(value: number): boolean {
  return Number.isFinite(value) && value >= 0;
}
