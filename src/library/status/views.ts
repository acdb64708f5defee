import type { Clock } from "../base/index.ts";
import type { Informer, InformerStatus } from "../cache/index.ts";
import { type ControllerStatus, type IntervalAccount, staleStateOf, writeEvidenceOf } from "../controller/index.ts";
import type { CacheView, IntervalView, LateRequeuesView, QueueView, RequeuesView, WaitingView } from "./reports.ts";

// The JSON of the API. Unknown values are null.

export type LagView = Omit<
  CacheView,
  "target" | "name" | "group" | "version" | "resource" | "storeResourceVersion" | "informer"
>;

/** A cache of a Manager. Without a head watch, only its own writes and watches can show that it is stale, and nothing shows that it is fresh. */
export function ownCacheView(cache: Informer, now: number): CacheView {
  const unknown = cacheView(cache.status(), unknownLag("run the sidecar to measure the lag", now));
  const stale = staleStateOf(cache);
  if (!stale) return unknown;
  const missingMs = writeEvidenceOf(cache)?.missingMs ?? 0;
  return { ...unknown, ...stale, lagLowerBoundSeconds: Math.floor(missingMs) / 1_000 };
}

/** The lag of a cache that nothing measures. */
function unknownLag(message: string, now: number): LagView {
  return {
    headResourceVersion: null,
    state: "unknown",
    lagLowerBoundSeconds: null,
    lagUpperBoundSeconds: null,
    unsyncedSeconds: null,
    eventsBehind: null,
    observedAt: timestamp(now),
    confirmedBy: null,
    confirmedSecondsAgo: null,
    message,
    history: [],
  };
}

export function cacheView(status: InformerStatus, lag: LagView): CacheView {
  const { name, resource, state, synced, objects, storeVersion, lastError, lastContactAt } = status;
  return {
    target: "self",
    name,
    group: resource.group,
    version: resource.version,
    resource: resource.resource,
    storeResourceVersion: storeVersion,
    ...lag,
    informer: { state, synced, objects, lastError: lastError ?? null, lastContactAt: timestamp(lastContactAt) },
  };
}

const LATE_AFTER_MS = 1_000;

/** Returns the latest controller first. `now` is monotonic time. */
export function lateRequeuesViews(controllers: readonly ControllerStatus[], now: number): readonly LateRequeuesView[] {
  const views = controllers.flatMap(({ name: controller, due }) => {
    const late = [...due].filter(({ trigger, dueAt }) => trigger.interval !== undefined && now - dueAt > LATE_AFTER_MS);
    if (late.length === 0) return [];
    const { key, trigger, dueAt } = late.reduce((a, b) => (b.dueAt < a.dueAt ? b : a));
    return { controller, count: late.length, key, interval: trigger.interval ?? "", lateSeconds: seconds(now - dueAt) };
  });
  return views.sort((a, b) => b.lateSeconds - a.lateSeconds);
}

/** Returns null for a time that no Date can hold: a target can claim to have started at any time. */
export function timestamp(ms: number | undefined): string | null {
  const date = new Date(ms ?? Number.NaN);
  return Number.isNaN(date.getTime()) ? null : date.toISOString();
}

export function queueView(
  status: ControllerStatus,
  clock: Clock,
  limit: number,
  waitingLimit: number = limit,
): QueueView {
  const now = clock.monotonic();
  const depthByPriority = Object.entries(status.queue.depthByPriority)
    .map(([priority, depth]) => ({ priority: Number(priority), depth }))
    .sort((a, b) => b.priority - a.priority);
  const processing = status.running.toSorted((a, b) => a.startedAt - b.startedAt);
  const waiting = [...status.waiting];
  return {
    controller: status.name,
    totals: { depth: status.queue.depth, processing: processing.length, waiting: waiting.length },
    depthByPriority,
    processing: processing
      .slice(0, limit)
      .map(({ key, startedAt }) => ({ key, since: wallTime(startedAt, clock), ageSeconds: seconds(now - startedAt) })),
    waiting: waitingLimit > 0 ? waitingViews(waiting, clock, waitingLimit) : [],
  };
}

export function requeuesView(status: ControllerStatus, clock: Clock, limit: number): RequeuesView {
  const waiting = [...status.waiting];
  return {
    controller: status.name,
    intervals: status.intervals.map(intervalView),
    recoveredTriggers: status.recoveredTriggers,
    totals: { waiting: waiting.length },
    waiting: waitingViews(waiting, clock, limit),
  };
}

export function intervalView({ interval, lateness, ...account }: IntervalAccount): IntervalView {
  const { requested, fired, superseded, dropped, recoveredTriggers } = account;
  const waiting = requested - fired - superseded - dropped;
  return {
    name: interval.name,
    type: interval.type,
    seconds: interval.ms / 1_000,
    source: interval.source,
    requeues: { requested, fired, superseded, dropped, waiting, recoveredTriggers },
    latenessSeconds: fired === 0 ? null : { mean: seconds(lateness.mean), max: seconds(lateness.max) },
  };
}

function waitingViews(waiting: ControllerStatus["waiting"], clock: Clock, limit: number): readonly WaitingView[] {
  const now = clock.monotonic();
  const soonest = [...waiting].sort((a, b) => a.dueAt - b.dueAt).slice(0, limit);
  return soonest.map(({ key, trigger, addedAt, dueAt }) => ({
    key,
    interval: trigger.interval ?? null,
    since: wallTime(addedAt, clock),
    dueAt: wallTime(dueAt, clock),
    dueInSeconds: seconds(dueAt - now),
  }));
}

/** Converts a monotonic time to RFC 3339. */
function wallTime(at: number, clock: Clock): string {
  return new Date(Math.round(at + clock.now() - clock.monotonic())).toISOString();
}

function seconds(ms: number): number {
  return Math.round(ms) / 1_000;
}
