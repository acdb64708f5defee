import type { InformerStatus } from "../cache/index.ts";
import type { ControllerStatus } from "../controller/index.ts";
import type { DelayAnswer } from "../../monitor/controllers/index.ts";
import type { LagStatus } from "../../monitor/lag/index.ts";
import type { TargetCacheStatus, TargetStatus } from "../../monitor/targets/index.ts";
import type { CacheView, DelayView, LateRequeuesView, TargetView } from "./answers.ts";
import type { QueueSource, RequeuesSource } from "./status-app.ts";

// The JSON of the API. Unknown values are null.

export function cacheView(status: InformerStatus, lag: LagStatus): CacheView {
  const { name, resource, state, synced, objects, storeVersion, lastError, lastContactAt } = status;
  return {
    target: "self",
    name,
    group: resource.group,
    version: resource.version,
    resource: resource.resource,
    storeResourceVersion: storeVersion,
    ...lagView(lag),
    informer: { state, synced, objects, lastError: lastError ?? null, lastContactAt: timestamp(lastContactAt) },
  };
}

export function targetCacheView({ lag, storeVersion, ...cache }: TargetCacheStatus): CacheView {
  return { ...cache, storeResourceVersion: storeVersion, ...lagView(lag) };
}

type LagView = Pick<
  CacheView,
  | "headResourceVersion"
  | "state"
  | "lagLowerBoundSeconds"
  | "lagUpperBoundSeconds"
  | "unsyncedSeconds"
  | "eventsBehind"
  | "observedAt"
  | "confirmedBy"
  | "confirmedSecondsAgo"
  | "message"
  | "history"
>;

function lagView(lag: LagStatus): LagView {
  return {
    headResourceVersion: lag.headVersion ?? null,
    state: lag.state,
    lagLowerBoundSeconds: seconds(lag.lowerBoundMs),
    lagUpperBoundSeconds: seconds(lag.upperBoundMs),
    unsyncedSeconds: seconds(lag.unsyncedMs),
    eventsBehind: lag.eventsBehind ?? null,
    observedAt: timestamp(lag.observedAt),
    confirmedBy: lag.confirmedBy ?? null,
    confirmedSecondsAgo: seconds(lag.confirmedAgoMs),
    message: lag.message ?? null,
    history: [],
  };
}

export function delayView({ delay, resource: type, count, p50, p90, p99 }: DelayAnswer): DelayView {
  const { group, version, resource } = type;
  const percentiles = { p50: boundsView(p50), p90: boundsView(p90), p99: boundsView(p99) };
  return { delay, group, version, resource, count, percentiles };
}

function boundsView({ lowerBoundMs, upperBoundMs }: DelayAnswer["p50"]): DelayView["percentiles"]["p50"] {
  return { lowerBoundSeconds: lowerBoundMs / 1_000, upperBoundSeconds: upperBoundMs / 1_000 };
}

export function targetView(status: TargetStatus): TargetView {
  const { name, address, up, message, remedy, restarts, skips, caches, metrics, notes } = status;
  return {
    name,
    address,
    up: up ?? null,
    message: message ?? null,
    remedy: remedy || null,
    lastScrapeAt: timestamp(status.lastScrapeAt),
    lastSuccessAt: timestamp(status.lastSuccessAt),
    scrapeSeconds: seconds(status.scrapeMs),
    leader: metrics?.isLeader ?? null,
    processStartedAt: timestamp(metrics?.startedAt === undefined ? undefined : metrics.startedAt * 1_000),
    restarts,
    caches,
    staleSyncSkips: skips,
    queues: metrics?.queues ?? [],
    reconciles: metrics?.reconciles ?? [],
    notes,
  };
}

export function queueSource(status: ControllerStatus): QueueSource {
  const { depthByPriority } = status.queue;
  return {
    controller: status.name,
    depths: () => Object.entries(depthByPriority).map(([priority, depth]) => ({ priority: Number(priority), depth })),
    processing: () => status.running.map(({ key, startedAt }) => ({ key, since: startedAt })),
    waiting: () => waitingKeys(status),
  };
}

export function requeuesSource(status: ControllerStatus): RequeuesSource {
  const { name, intervals, recoveredTriggers } = status;
  return { controller: name, accounts: intervals, recoveredTriggers, waiting: () => waitingKeys(status) };
}

const LATE_AFTER_MS = 1_000;

/** Returns the latest controller first. `now` is monotonic time. */
export function lateRequeuesViews(controllers: readonly ControllerStatus[], now: number): readonly LateRequeuesView[] {
  const views = controllers.flatMap(({ name: controller, due }) => {
    const late = [...due].filter(({ trigger, dueAt }) => trigger.interval !== undefined && now - dueAt > LATE_AFTER_MS);
    if (late.length === 0) return [];
    const { key, trigger, dueAt } = late.reduce((a, b) => (b.dueAt < a.dueAt ? b : a));
    return {
      controller,
      count: late.length,
      key,
      interval: trigger.interval ?? "",
      lateSeconds: Math.round(now - dueAt) / 1_000,
    };
  });
  return views.sort((a, b) => b.lateSeconds - a.lateSeconds);
}

function* waitingKeys({ waiting }: ControllerStatus): ReturnType<QueueSource["waiting"]> {
  for (const { key, trigger, addedAt, dueAt } of waiting) {
    yield { key, interval: trigger.interval, since: addedAt, dueAt };
  }
}

function seconds(ms: number | undefined): number | null {
  return ms === undefined ? null : ms / 1_000;
}

/** Returns null for a time that no Date can hold: a target can claim to have started at any time. */
function timestamp(ms: number | undefined): string | null {
  const date = new Date(ms ?? Number.NaN);
  return Number.isNaN(date.getTime()) ? null : date.toISOString();
}
