import { type CacheView, type DelayView, type LagView, timestamp } from "../../runtime/status/index.ts";
import type { DelayAnswer } from "../controllers/index.ts";
import type { LagStatus } from "../lag/index.ts";
import type { TargetCacheStatus, TargetStatus } from "./index.ts";
import type { TargetView } from "../jobs/answer.ts";

export function targetCacheView({ lag, storeVersion, ...cache }: TargetCacheStatus): CacheView {
  return { ...cache, storeResourceVersion: storeVersion, ...lagView(lag) };
}

export function lagView(lag: LagStatus): LagView {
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

function seconds(ms: number | undefined): number | null {
  return ms === undefined ? null : ms / 1_000;
}
