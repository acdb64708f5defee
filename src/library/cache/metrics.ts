import {
  type Counter,
  type LabelValues,
  type Meter,
  type MetricDefinition,
  recordOf,
  StalewatchError,
} from "../base/index.ts";
import {
  ApiError,
  invalidObjectsTotal,
  isComparableVersion,
  isExpired,
  isForbidden,
  isNotFound,
  isTooManyRequests,
  isUnauthorized,
  isVersionTooLarge,
  lacksCredentials,
  type Resource,
  type Scope,
  versionToMetric,
} from "../kube/index.ts";

const FAILURES = [
  /** No response, or a broken connection. */
  "unreachable",
  /** No event, bookmark or end bookmark for too long. */
  "idle_timeout",
  "throttled",
  "server_error",
  "version_too_large",
  "expired",
  "unauthorized",
  "forbidden",
  "not_found",
  /** Any other 4xx response. */
  "rejected",
  /** A response or frame that is not what was requested. */
  "decode_error",
  /** A bug in this program. */
  "internal",
] as const;

/** Why a list or watch failed. */
export type FailureReason = (typeof FAILURES)[number];

const RESTARTS: readonly RestartReason[] = [...FAILURES, "ended", "ended_early", "relist"];

/** Why a watch was followed by another one. */
export type RestartReason = FailureReason | "ended" | "ended_early" | "relist";

const HEAD_RESTARTS = ["unreachable", "expired", "rewind", "decode_error"] as const;

/** Why a head watch restarted. */
export type HeadRestartReason = (typeof HEAD_RESTARTS)[number];

const RELISTS = ["expired", "rewind", "decode_error", "watch_failed", "verification"] as const;

export type RelistReason = (typeof RELISTS)[number];

const RENEWALS = ["quiet", "missed_changes"] as const;

/** Purpose of a request: a cache, or the latest resourceVersion of a type (head). */
const PURPOSES = ["cache", "head"] as const;

const CHANGES = ["added", "updated", "deleted"] as const;
type Change = (typeof CHANGES)[number];

const DEFECTS = ["transform_error", "invalid_resource_version"] as const;

/** Defect of an object that could be decoded. */
export type Defect = (typeof DEFECTS)[number];

type ResourceLabel = "group" | "version" | "resource";
type CacheLabel = "name" | ResourceLabel;
const resourceLabels: Readonly<Record<ResourceLabel, "open">> = { group: "open", version: "open", resource: "open" };
const cache: Readonly<Record<CacheLabel, "open">> = { name: "open", ...resourceLabels };

const storeResourceVersion: MetricDefinition<CacheLabel> = {
  name: "store_resource_version",
  type: "gauge",
  help: "Last 15 digits of the cache's resourceVersion.",
  labels: cache,
  stability: "BETA",
};

const informerStoreResourceVersion: MetricDefinition<CacheLabel> = {
  name: "informer_store_resource_version",
  type: "gauge",
  help: "Last 15 digits of the cache's resourceVersion, under the name that client-go uses.",
  labels: cache,
  stability: "ALPHA",
};

const cacheScopeInfo: MetricDefinition<CacheLabel | "cache_namespace" | "label_selector" | "field_selector"> = {
  name: "stalewatch_cache_scope_info",
  type: "gauge",
  help: "Always 1. Carries the cache's namespace and selectors. An empty label means all. Absent if the scope is unknown.",
  labels: { ...cache, cache_namespace: "open", label_selector: "open", field_selector: "open" },
  stability: "ALPHA",
};

const informerQueuedItems: MetricDefinition<CacheLabel> = {
  name: "informer_queued_items",
  type: "gauge",
  help: "Number of watch events not yet applied to the cache. A full list counts as one.",
  labels: cache,
  stability: "ALPHA",
};

export const informerProcessingLatencySeconds: MetricDefinition<CacheLabel> = {
  name: "informer_processing_latency_seconds",
  type: "histogram",
  help: "Time to apply a batch of watch events to the cache and call its event handlers.",
  labels: cache,
  buckets: [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
  stability: "ALPHA",
};

const watchRestartsTotal: MetricDefinition<ResourceLabel | "reason" | "purpose"> = {
  name: "stalewatch_watch_restarts_total",
  type: "counter",
  help: "Total watch restarts by reason, for both cache watches and watches that track the latest resourceVersion (head).",
  labels: { ...resourceLabels, reason: [...new Set([...RESTARTS, ...HEAD_RESTARTS])], purpose: PURPOSES },
  stability: "BETA",
};

const watchRenewalsTotal: MetricDefinition<ResourceLabel | "result"> = {
  name: "stalewatch_watch_renewals_total",
  type: "counter",
  help: "Total quiet watches that were replaced, by whether the replacement delivered missed changes.",
  labels: { ...resourceLabels, result: RENEWALS },
  stability: "ALPHA",
};

const listFailuresTotal: MetricDefinition<ResourceLabel | "reason" | "purpose"> = {
  name: "stalewatch_list_failures_total",
  type: "counter",
  help: "Total failed list requests by reason.",
  labels: { ...resourceLabels, reason: FAILURES, purpose: PURPOSES },
  stability: "BETA",
};

const relistsTotal: MetricDefinition<ResourceLabel | "reason"> = {
  name: "stalewatch_relists_total",
  type: "counter",
  help: "Total relists by reason.",
  labels: { ...resourceLabels, reason: RELISTS },
  stability: "BETA",
};

const relistDifferencesTotal: MetricDefinition<ResourceLabel | "change"> = {
  name: "stalewatch_missed_watch_events_total",
  type: "counter",
  help: "Total changes that the watch missed and a relist found.",
  labels: { ...resourceLabels, change: CHANGES },
  stability: "BETA",
};

const handlerErrorsTotal: MetricDefinition<ResourceLabel> = {
  name: "stalewatch_event_handler_errors_total",
  type: "counter",
  help: "Total exceptions thrown by a cache's event handlers.",
  labels: resourceLabels,
  stability: "ALPHA",
};

export const cacheMetrics: readonly MetricDefinition[] = [
  storeResourceVersion,
  informerStoreResourceVersion,
  cacheScopeInfo,
  informerQueuedItems,
  informerProcessingLatencySeconds,
  watchRestartsTotal,
  watchRenewalsTotal,
  listFailuresTotal,
  relistsTotal,
  relistDifferencesTotal,
  handlerErrorsTotal,
];

/** Counters of one resource type. Each series starts at 0, and all caches of the type share them. */
export interface CacheCounters {
  readonly restarts: Readonly<Record<RestartReason, Counter>>;
  readonly listFailures: Readonly<Record<FailureReason, Counter>>;
  readonly relists: Readonly<Record<RelistReason, Counter>>;
  readonly differences: Readonly<Record<Change, Counter>>;
  readonly defects: Readonly<Record<Defect, Counter>>;
  readonly handlerErrors: Counter;
}

/** Counts exceptions of event handlers of a resource type. */
export function handlerErrors(meter: Meter, { group, version, resource }: Pick<Resource, ResourceLabel>): Counter {
  return meter.counter(handlerErrorsTotal).labels({ group, version, resource });
}

/** Counters of failed lists of a resource type by reason. */
export function listFailures(
  meter: Meter,
  { group, version, resource }: Pick<Resource, ResourceLabel>,
): Readonly<Record<FailureReason, Counter>> {
  const family = meter.counter(listFailuresTotal);
  return recordOf(FAILURES, (reason) => family.labels({ group, version, resource, reason, purpose: "cache" }));
}

/** Counters of renewed watches of a resource type by result. Only the caches of controllers have them. */
export function renewalCounters(
  meter: Meter,
  { group, version, resource }: Resource,
): Readonly<Record<(typeof RENEWALS)[number], Counter>> {
  const family = meter.counter(watchRenewalsTotal);
  return recordOf(RENEWALS, (result) => family.labels({ group, version, resource, result }));
}

export function cacheCounters(meter: Meter, { group, version, resource }: Resource): CacheCounters {
  const labels = { group, version, resource };
  const restarts = meter.counter(watchRestartsTotal);
  const relists = meter.counter(relistsTotal);
  const differences = meter.counter(relistDifferencesTotal);
  const defects = meter.counter(invalidObjectsTotal);
  return {
    restarts: recordOf(RESTARTS, (reason) => restarts.labels({ ...labels, reason, purpose: "cache" })),
    listFailures: listFailures(meter, { group, version, resource }),
    relists: recordOf(RELISTS, (reason) => relists.labels({ ...labels, reason })),
    differences: recordOf(CHANGES, (change) => differences.labels({ ...labels, change })),
    defects: recordOf(DEFECTS, (defect) => defects.labels({ ...labels, reason: defect })),
    handlerErrors: handlerErrors(meter, labels),
  };
}

/** Counters of the head watch of one resource type. */
export interface HeadCounters {
  readonly restarts: Readonly<Record<HeadRestartReason, Counter>>;
  readonly listFailures: Readonly<Record<FailureReason, Counter>>;
}

export function headCounters(meter: Meter, { group, version, resource }: Resource): HeadCounters {
  const labels = { group, version, resource, purpose: "head" } as const;
  const restarts = meter.counter(watchRestartsTotal);
  const failures = meter.counter(listFailuresTotal);
  return {
    restarts: recordOf(HEAD_RESTARTS, (reason) => restarts.labels({ ...labels, reason })),
    listFailures: recordOf(FAILURES, (reason) => failures.labels({ ...labels, reason })),
  };
}

export function cacheLabels(name: string, { group, version, resource }: Resource): LabelValues<CacheLabel> {
  return { name, group, version, resource };
}

/** Sets the gauges of one cache at each scrape, so that events cost nothing. Returns a function that removes the series. */
export function publishGauges(
  meter: Meter,
  labels: LabelValues<CacheLabel>,
  read: { version: () => string; queued: () => number },
): () => void {
  const families = [storeResourceVersion, informerStoreResourceVersion, informerQueuedItems].map((definition) =>
    meter.gauge(definition),
  );
  const [version, upstreamVersion, queued] = families.map((family) => family.labels(labels));
  const stop = meter.onCollect(() => {
    const current = read.version();
    // As in client-go, a version that is not a number does not change the gauge.
    if (current === "" || isComparableVersion(current)) {
      version?.set(versionToMetric(current));
      upstreamVersion?.set(versionToMetric(current));
    }
    queued?.set(read.queued());
  }, "caches");
  return () => {
    stop();
    for (const family of families) family.remove(labels);
  };
}

/** Exports the scope of one cache. Returns a function that removes the series. */
export function publishScope(meter: Meter, cacheName: LabelValues<CacheLabel>, scope: Scope): () => void {
  const family = meter.gauge(cacheScopeInfo);
  const labels = {
    ...cacheName,
    cache_namespace: scope.namespace ?? "",
    label_selector: scope.labelSelector ?? "",
    field_selector: scope.fieldSelector ?? "",
  };
  family.labels(labels).set(1);
  return () => family.remove(labels);
}

/** Returns the reason under which a failure is counted. */
export function reasonOf(thrown: unknown): FailureReason {
  if (thrown instanceof StalewatchError && thrown.code === "INVALID_RESOURCE_VERSION") return "decode_error";
  if (!(thrown instanceof ApiError)) return "internal";
  const known = REASONS.find(([is]) => is(thrown));
  if (known) return known[1];
  if (thrown.status === 0) return thrown.reason === "InvalidResponse" ? "decode_error" : "unreachable";
  return thrown.status >= 500 ? "server_error" : "rejected";
}

const REASONS: readonly [(thrown: unknown) => boolean, FailureReason][] = [
  [isExpired, "expired"],
  [isTooManyRequests, "throttled"],
  [isVersionTooLarge, "version_too_large"],
  [isForbidden, "forbidden"],
  [isUnauthorized, "unauthorized"],
  [lacksCredentials, "unauthorized"],
  [isNotFound, "not_found"],
  [(thrown) => thrown instanceof ApiError && thrown.reason === "IdleTimeout", "idle_timeout"],
];
