import { type Clock, formatDuration } from "../library/base/index.ts";
import { isTooManyRequests } from "../library/kube/index.ts";
import type { CacheObservation } from "./bounds.ts";
import type { LagStatus } from "./lag-status.ts";
import { countBefore, type HeadTable } from "./head-table.ts";

/** A consistent read waits this long for the watch cache, before it asks etcd or fails (blockTimeout in k8s.io/apiserver). */
export const WATCH_CACHE_WAIT_MS = 3_000;

/**
 * Another connection may lead to a different, healthy API server. So a good read there only ends the lag if the stale
 * server hasn't been seen for this long.
 */
const OTHER_SERVER_MS = 20_000;

/** When a watch cache catches up, all late changes arrive at once. Controllers get this long to reconcile them. */
const BACKLOG_MS = 30_000;

type VersionSample = Omit<CacheObservation, "scope">;

/**
 * Returns the versions of etcd and of the watch cache if the API server has rejected a consistent read because that cache is behind. It
 * does so with the feature gate ConsistentListFromCacheSkipTimeoutFallback.
 */
export function versionsInRefusal(thrown: unknown): { readonly etcd: string; readonly cached: string } | undefined {
  const match = isTooManyRequests(thrown) && /Too large resource version: (\d+), current: (\d+)/.exec(thrown.message);
  return match ? { etcd: match[1] ?? "", cached: match[2] ?? "" } : undefined;
}

/**
 * Tracks the lag of the API server's own cache of one resource type, which feeds every watch.
 *
 * If that cache is a minute behind etcd, every controller's cache is too, and none of them is to blame. Its lag is the
 * time since etcd committed the first revision that it hasn't reached. A consistent read asks it to reach the current
 * revision, so changes to all types count. It counts as behind until a read finds it current, with the exception that
 * `OTHER_SERVER_MS` describes.
 */
export class WatchCache {
  readonly #table: HeadTable;
  /** Set while the watch cache is behind the last consistent read. */
  #behind: VersionSample | undefined;
  /** The last observation before it caught up. */
  #lastBehind: VersionSample | undefined;
  /** The connection of the last observation. */
  #connection = "";
  #caughtUpAt: number = Number.NEGATIVE_INFINITY;

  constructor(table: HeadTable) {
    this.#table = table;
  }

  /** Call it after each consistent read, with an observation if the watch cache had not reached the version of that read. */
  observe(behind: VersionSample | undefined, now: number, connection: string): void {
    if (this.#behind && !behind && connection !== this.#connection && now - this.#behind.receivedAt < OTHER_SERVER_MS)
      return;
    if (this.#behind) this.#caughtUpAt = now;
    this.#lastBehind = behind ?? this.#lastBehind;
    this.#behind = behind;
    this.#connection = connection;
  }

  /** Whether the watch cache was behind etcd at the last consistent read. */
  get isBehind(): boolean {
    return this.#behind !== undefined;
  }

  /** Whether the watch cache is behind etcd, or was at some time after `at` (monotonic milliseconds). */
  wasBehindSince(at: number): boolean {
    return this.#behind !== undefined || this.#caughtUpAt >= at;
  }

  /** Returns its version and lag at the last consistent read, or undefined unless it was behind then. */
  status(lagBudgetMs: number, clock: Clock): { readonly storeVersion: string; readonly lag: LagStatus } | undefined {
    if (!this.#behind) return undefined;
    return { storeVersion: String(this.#behind.version), lag: this.#lagAt(this.#behind, lagBudgetMs, clock) };
  }

  /** Returns its last lag if that exceeded the budget, and has ended so recently that controllers may still have a backlog. */
  endedLag(lagBudgetMs: number, clock: Clock): LagStatus | undefined {
    if (this.#behind || !this.#lastBehind || clock.monotonic() - this.#caughtUpAt >= BACKLOG_MS) return undefined;
    const lag = this.#lagAt(this.#lastBehind, lagBudgetMs, clock);
    return lag.state === "lagging" ? lag : undefined;
  }

  #lagAt({ version, sentAt, receivedAt }: VersionSample, lagBudgetMs: number, clock: Clock): LagStatus {
    const reads = this.#table.view()?.reads ?? [];
    const reached = countBefore(reads, (read) => read.version <= version);
    const [before, after] = [reads[reached - 1], reads[reached]];
    const lowerBoundMs = Math.max(0, sentAt - (after?.respondedAt ?? sentAt));
    const upperBoundMs = before && Math.max(0, receivedAt - before.sentAt);
    return {
      ...lagState(lowerBoundMs, upperBoundMs, lagBudgetMs),
      lowerBoundMs,
      upperBoundMs,
      headVersion: String(this.#table.newest),
      observedAt: clock.now() - (clock.monotonic() - receivedAt),
    };
  }
}

function lagState(
  lowerBoundMs: number,
  upperBoundMs: number | undefined,
  lagBudgetMs: number,
): Pick<LagStatus, "state" | "message"> {
  if (lowerBoundMs > lagBudgetMs) return { state: "lagging", message: "it is behind etcd, so all watches are late" };
  if (upperBoundMs !== undefined && upperBoundMs <= lagBudgetMs) return { state: "fresh" };
  const wait = formatDuration(WATCH_CACHE_WAIT_MS);
  return { state: "unknown", message: `it is more than ${wait} behind etcd, and may exceed --lag-budget` };
}
