import type { MetricDefinition } from "../base/index.ts";
import { STALE_REASONS } from "../cache/index.ts";
import type { TriggerType } from "./queue/triggers.ts";
import { workMetrics } from "./reconcile/work.ts";

const controllerLabel = { controller: "open" } as const;
const cacheLabels = { ...controllerLabel, group: "open", resource: "open" } as const;

export const staleSyncSkips: MetricDefinition<"controller" | "group" | "resource"> = {
  name: "stale_sync_skips_total",
  type: "counter",
  help: "Total reconciles skipped because the cache did not yet contain the controller's latest writes.",
  labels: cacheLabels,
  stability: "BETA",
};

export const staleSyncWait: MetricDefinition<"controller" | "group" | "resource"> = {
  name: "stale_sync_wait_seconds",
  type: "histogram",
  help: "Time from the first skipped reconcile of a key until the controller's writes no longer held it back.",
  labels: cacheLabels,
  buckets: [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 120, 300],
  stability: "BETA",
};

export type ReadWaitResult = "caught_up" | "gave_up" | "cache_late";

export const readWaits: MetricDefinition<"controller" | "group" | "resource" | "result"> = {
  name: "stalewatch_read_waits_total",
  type: "counter",
  help: "Total waits for the process's own writes before a cached read, by whether the cache caught up, the wait gave up, or there was none because the cache is late.",
  labels: { ...cacheLabels, result: ["caught_up", "gave_up", "cache_late"] },
  stability: "ALPHA",
};

export const correctedReads: MetricDefinition<"controller" | "group" | "resource"> = {
  name: "stalewatch_corrected_reads_total",
  type: "counter",
  help: "Total cached reads whose result was corrected with a write that the cache had not yet received.",
  labels: cacheLabels,
  stability: "ALPHA",
};

export const unattributedWrites: MetricDefinition<"controller" | "group" | "resource"> = {
  name: "stalewatch_unattributed_writes_total",
  type: "counter",
  help: "Total writes through client-node that do not belong to a running reconcile, so later reconciles may not wait for them.",
  labels: cacheLabels,
  stability: "ALPHA",
};

export const staleSyncLongestWait: MetricDefinition<"controller" | "group" | "resource"> = {
  name: "stalewatch_longest_stale_sync_wait_seconds",
  type: "gauge",
  help: "Longest current wait of any key for the controller's writes to reach the cache. 0 if no key is waiting.",
  labels: cacheLabels,
  stability: "ALPHA",
};

export type WrittenCacheLabel = "name" | "group" | "version" | "resource";
const writtenCacheLabels = { name: "open", group: "open", version: "open", resource: "open" } as const;

export const cacheMissingWrite: MetricDefinition<WrittenCacheLabel> = {
  name: "stalewatch_cache_missing_write_seconds",
  type: "gauge",
  help: "How long the cache has been missing one of this process's writes, which is a lower bound on its lag. Absent before the first write.",
  labels: writtenCacheLabels,
  stability: "ALPHA",
};

export const cacheLateWrite: MetricDefinition<WrittenCacheLabel> = {
  name: "stalewatch_cache_late_write_seconds",
  type: "gauge",
  help: "While the cache is lagging or stalled, how long the last late write (over 30 s) took to reach it. Otherwise 0. Absent before the first write.",
  labels: writtenCacheLabels,
  stability: "ALPHA",
};

/** `ok` means that nothing shows that the cache is stale. Only the sidecar can prove that it is fresh. */
export const OWN_CACHE_STATES = ["ok", "lagging", "stalled", "never_synced"] as const;

export const ownCacheState: MetricDefinition<WrittenCacheLabel | "state"> = {
  name: "stalewatch_own_cache_state",
  type: "gauge",
  help: "1 for the cache's current state, as judged from the program's own watches and writes, and 0 for all other states.",
  labels: { ...writtenCacheLabels, state: OWN_CACHE_STATES },
  stability: "ALPHA",
};

export const ownCacheStaleInfo: MetricDefinition<WrittenCacheLabel | "state" | "reason"> = {
  name: "stalewatch_own_cache_stale_info",
  type: "gauge",
  help: "Always 1. Carries the state and reason of a cache that is not ok. Absent while the cache is ok.",
  labels: { ...writtenCacheLabels, state: OWN_CACHE_STATES.filter((state) => state !== "ok"), reason: STALE_REASONS },
  stability: "ALPHA",
};

export const cacheVerifiedTimestamp: MetricDefinition<WrittenCacheLabel> = {
  name: "stalewatch_cache_verified_timestamp_seconds",
  type: "gauge",
  help: "Unix time at which an audit last found that the cache matched the API server. Absent before that.",
  labels: writtenCacheLabels,
  stability: "ALPHA",
};

export const cacheObjects: MetricDefinition<WrittenCacheLabel> = {
  name: "stalewatch_cache_objects",
  type: "gauge",
  help: "Number of objects in the cache.",
  labels: writtenCacheLabels,
  stability: "ALPHA",
};

export const cacheUnverified: MetricDefinition<WrittenCacheLabel> = {
  name: "stalewatch_cache_unverified",
  type: "gauge",
  help: "1 while audits can't vouch for the cache, because a relist didn't fix a difference or versions have no order. Absent without audits.",
  labels: writtenCacheLabels,
  stability: "ALPHA",
};

/** Values of the label `result` in controller-runtime's counter. */
export type ReconcileResult = "success" | "error" | "requeue" | "requeue_after";

export const reconcileResults: readonly ReconcileResult[] = ["success", "error", "requeue", "requeue_after"];

// Names, types, labels and buckets of these families are upstream's:
// https://pkg.go.dev/sigs.k8s.io/controller-runtime/pkg/internal/controller/metrics
export const reconcileTotal: MetricDefinition<"controller" | "result"> = {
  name: "controller_runtime_reconcile_total",
  type: "counter",
  help: "Total reconciles by result. Skipped reconciles count as requeue_after.",
  labels: { ...controllerLabel, result: reconcileResults },
  stability: "BETA",
};

export const reconcileErrors: MetricDefinition<"controller"> = {
  name: "controller_runtime_reconcile_errors_total",
  type: "counter",
  help: "Total reconciles that failed.",
  labels: controllerLabel,
  stability: "BETA",
};

export const terminalErrors: MetricDefinition<"controller"> = {
  name: "controller_runtime_terminal_reconcile_errors_total",
  type: "counter",
  help: "Total reconciles that failed with a terminal error.",
  labels: controllerLabel,
  stability: "BETA",
};

export const reconcilePanics: MetricDefinition<"controller"> = {
  name: "controller_runtime_reconcile_panics_total",
  type: "counter",
  help: "Total reconciles that failed because of a bug: a TypeError, RangeError, ReferenceError, SyntaxError, or a thrown value that is not an Error.",
  labels: controllerLabel,
  stability: "BETA",
};

export const reconcileTimeouts: MetricDefinition<"controller"> = {
  name: "controller_runtime_reconcile_timeouts_total",
  type: "counter",
  help: "Total reconciles that exceeded reconcileTimeout.",
  labels: controllerLabel,
  stability: "BETA",
};

export const reconcileTime: MetricDefinition<"controller"> = {
  name: "controller_runtime_reconcile_time_seconds",
  type: "histogram",
  help: "Duration of reconciles.",
  labels: controllerLabel,
  buckets: [
    0.005, 0.01, 0.025, 0.05, 0.1, 0.15, 0.2, 0.25, 0.3, 0.35, 0.4, 0.45, 0.5, 0.6, 0.7, 0.8, 0.9, 1, 1.25, 1.5, 1.75,
    2, 2.5, 3, 3.5, 4, 4.5, 5, 6, 7, 8, 9, 10, 15, 20, 25, 30, 40, 50, 60,
  ],
  stability: "BETA",
};

export const activeWorkers: MetricDefinition<"controller"> = {
  name: "controller_runtime_active_workers",
  type: "gauge",
  help: "Number of workers that are running a reconcile.",
  labels: controllerLabel,
  stability: "BETA",
};

export const maxConcurrentReconciles: MetricDefinition<"controller"> = {
  name: "controller_runtime_max_concurrent_reconciles",
  type: "gauge",
  help: "Maximum number of concurrent reconciles.",
  labels: controllerLabel,
  stability: "BETA",
};

export const triggerTypes: readonly TriggerType[] = [
  "add",
  "update",
  "delete",
  "relist",
  "resync",
  "requeue",
  "retry",
  "caught_up",
  "manual",
];

export const reconcileTriggers: MetricDefinition<"controller" | "trigger"> = {
  name: "stalewatch_reconcile_triggers_total",
  type: "counter",
  help: "Total reconcile triggers by type. A reconcile with several triggers counts once per type.",
  labels: { ...controllerLabel, trigger: triggerTypes },
  stability: "BETA",
};

export const recoveredTriggers: MetricDefinition<"controller" | "trigger"> = {
  name: "stalewatch_recovered_triggers_total",
  type: "counter",
  help: "Total resyncs and requeues that caught a change whose event was lost.",
  labels: { ...controllerLabel, trigger: ["resync", "requeue"] },
  stability: "BETA",
};

/** `changed`: the reconcile has written something. `skipped`: a cache was stale. */
export const reconcileOutcomes = ["changed", "unchanged", "skipped", "error", "terminal_error"] as const;
export type ReconcileOutcome = (typeof reconcileOutcomes)[number];

export const reconcilesTotal: MetricDefinition<"controller" | "result"> = {
  name: "stalewatch_reconciles_total",
  type: "counter",
  help: "Total reconciles by result: whether they changed an object, were skipped or failed.",
  labels: { ...controllerLabel, result: reconcileOutcomes },
  stability: "ALPHA",
};

export const reconcileConflicts: MetricDefinition<"controller"> = {
  name: "stalewatch_reconcile_conflicts_total",
  type: "counter",
  help: "Total reconciles that failed with a conflict and will be retried. Excludes objects that had already failed 5 times in a row.",
  labels: controllerLabel,
  stability: "ALPHA",
};

export const eventResults = ["created", "updated", "rate_limited", "dropped", "failed"] as const;

/** Result of recording a Kubernetes Event. */
export type EventResult = (typeof eventResults)[number];

export const eventsTotal: MetricDefinition<"controller" | "result"> = {
  name: "stalewatch_recorded_events_total",
  type: "counter",
  help: "Total Kubernetes Events that a controller recorded, by result.",
  labels: { ...controllerLabel, result: eventResults },
  stability: "ALPHA",
};

/**
 * Result of a requeue. `fired`: it triggered a reconcile when it was due. `superseded`: another event came first. `dropped`: the
 * controller stopped first.
 */
export const requeueOutcomes = ["fired", "superseded", "dropped"] as const;
export type RequeueOutcome = (typeof requeueOutcomes)[number];

const intervalLabels = { ...controllerLabel, interval: "open" } as const;

export const requeuesTotal: MetricDefinition<"controller" | "interval" | "outcome"> = {
  name: "requeues_total",
  type: "counter",
  help: "Total requeues by result: fired on time, superseded by an earlier event, or dropped at shutdown.",
  labels: { ...intervalLabels, outcome: requeueOutcomes },
  stability: "BETA",
};

export const requeueIntervalSeconds: MetricDefinition<"controller" | "interval"> = {
  name: "requeue_interval_seconds",
  type: "gauge",
  help: "Configured duration of the interval.",
  labels: intervalLabels,
  stability: "BETA",
};

export const requeueDelaySeconds: MetricDefinition<"controller" | "interval"> = {
  name: "requeue_delay_seconds",
  type: "histogram",
  help: "Delay requested by reconciles.",
  labels: intervalLabels,
  buckets: [0.1, 1, 5, 10, 30, 60, 120, 300, 600, 1_800, 3_600],
  stability: "BETA",
};

export const requeueLatenessSeconds: MetricDefinition<"controller" | "interval"> = {
  name: "requeue_lateness_seconds",
  type: "histogram",
  help: "Time from when a requeue was due until its reconcile started.",
  labels: intervalLabels,
  buckets: [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 30, 60, 300],
  stability: "BETA",
};

// Names and meaning are upstream's (k8s.io/client-go/tools/leaderelection).
export const masterStatus: MetricDefinition<"name"> = {
  name: "leader_election_master_status",
  type: "gauge",
  help: "1 if this process holds the lease, otherwise 0.",
  labels: { name: "open" },
  stability: "ALPHA",
};

export const slowpathTotal: MetricDefinition<"name"> = {
  name: "leader_election_slowpath_total",
  type: "counter",
  help: "Total lease renewals that needed an extra read.",
  labels: { name: "open" },
  stability: "ALPHA",
};

/**
 * The families that the sidecar's `readOnlyMeter` suppresses for its own controllers, which never write. Despite the
 * name, they also cover cache state, audits, cache size and recovered triggers.
 *
 * `readWaits` and `correctedReads` aren't listed, but the sidecar doesn't export them either, because they only get a
 * series once a read finds one of the process's own writes missing from a cache.
 */
export const writeMetrics: readonly MetricDefinition[] = [
  staleSyncSkips,
  staleSyncWait,
  unattributedWrites,
  staleSyncLongestWait,
  cacheMissingWrite,
  cacheLateWrite,
  ownCacheState,
  ownCacheStaleInfo,
  cacheVerifiedTimestamp,
  cacheUnverified,
  cacheObjects,
  recoveredTriggers,
  eventsTotal,
];

export const electionMetrics: readonly MetricDefinition[] = [masterStatus, slowpathTotal];

export const controllerMetrics: readonly MetricDefinition[] = [
  staleSyncSkips,
  staleSyncWait,
  readWaits,
  correctedReads,
  unattributedWrites,
  staleSyncLongestWait,
  cacheMissingWrite,
  cacheLateWrite,
  ownCacheState,
  ownCacheStaleInfo,
  cacheVerifiedTimestamp,
  cacheUnverified,
  cacheObjects,
  reconcileTotal,
  reconcileErrors,
  terminalErrors,
  reconcilePanics,
  reconcileTimeouts,
  reconcileTime,
  activeWorkers,
  maxConcurrentReconciles,
  reconcileTriggers,
  recoveredTriggers,
  reconcilesTotal,
  reconcileConflicts,
  eventsTotal,
  requeuesTotal,
  requeueIntervalSeconds,
  requeueDelaySeconds,
  requeueLatenessSeconds,
  ...workMetrics,
  ...electionMetrics,
];
