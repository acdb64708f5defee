import { type CacheView, type LagView, timestamp } from "../../library/status/index.ts";
import type { LagStatus, RemoteCacheStatus } from "../index.ts";
import type { TargetMetrics } from "./scraped-metrics.ts";
import type { TargetStatus } from "./targets.ts";

/** The JSON of `/api/v1/targets`. This file converts the status of targets and caches to such JSON, with seconds and null. */
export interface TargetsReport {
  readonly at: string;
  readonly targets: readonly TargetView[];
}

/** Another process whose caches Stalewatch evaluates. */
export interface TargetView {
  readonly name: string;
  /** Without credentials and query. */
  readonly address: string;
  /** Whether the last scrape succeeded. Null before the first. */
  readonly up: boolean | null;
  /** The problem with the scrape or with the caches. */
  readonly message: string | null;
  readonly remedy: string | null;
  readonly lastScrapeAt: string | null;
  readonly lastSuccessAt: string | null;
  readonly scrapeSeconds: number | null;
  /** Null if the process does not use leader election. */
  readonly leader: boolean | null;
  /** Names of the leases for which it is a candidate. */
  readonly leases: readonly string[];
  readonly processStartedAt: string | null;
  /** How often the process behind the address has changed. */
  readonly restarts: number;
  readonly caches: number;
  /** Reconciles that were skipped because of a stale cache, including those from before a restart of the target. */
  readonly staleSyncSkips: TargetMetrics["skips"];
  /** Work queues. Like those of `reconciles`, their counters start with the target's process. */
  readonly queues: TargetMetrics["queues"];
  readonly reconciles: TargetMetrics["reconciles"];
  /** Problems with single metrics of the target. */
  readonly notes: readonly string[];
}

export function targetCacheView({ lag, storeVersion, ...cache }: RemoteCacheStatus): CacheView {
  return { ...cache, storeResourceVersion: storeVersion, ...lagView(lag) };
}

export function lagView(lag: LagStatus): LagView {
  return {
    headResourceVersion: lag.headVersion ?? null,
    state: lag.state,
    lagLowerBoundSeconds: secondsOrNull(lag.lowerBoundMs),
    lagUpperBoundSeconds: secondsOrNull(lag.upperBoundMs),
    unsyncedSeconds: secondsOrNull(lag.unsyncedMs),
    eventsBehind: lag.eventsBehind ?? null,
    observedAt: timestamp(lag.observedAt),
    confirmedBy: lag.confirmedBy ?? null,
    confirmedSecondsAgo: secondsOrNull(lag.confirmedAgoMs),
    message: lag.message ?? null,
    history: [],
  };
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
    scrapeSeconds: secondsOrNull(status.scrapeMs),
    leader: metrics?.isLeader ?? null,
    leases: metrics?.leases ?? [],
    processStartedAt: timestamp(metrics?.startedAt === undefined ? undefined : metrics.startedAt * 1_000),
    restarts,
    caches,
    staleSyncSkips: skips,
    queues: metrics?.queues ?? [],
    reconciles: metrics?.reconciles ?? [],
    notes,
  };
}

function secondsOrNull(ms: number | undefined): number | null {
  return ms === undefined ? null : ms / 1_000;
}
