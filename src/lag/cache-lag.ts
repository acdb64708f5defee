import { type Clock, formatDuration } from "../library/base/index.ts";
import {
  heldState,
  LAG_BUDGET_MS,
  STALLED_AFTER_MS,
  LAGGING_HOLDS_MS,
  stateOfWrites,
  type WriteEvidence,
} from "../library/controller/index.ts";
import { isComparableVersion } from "../library/kube/index.ts";
import { type BookmarkEvidence, MISSED_BOOKMARKS_MS } from "./bookmarks.ts";
import { type CacheObservation, type CacheScope, lagBounds, type LagBounds } from "./bounds.ts";
import { SILENCE_MS } from "./cache-feed.ts";
import type { HeadView } from "./head-table.ts";
import type { HeadWatch } from "./head-watch.ts";
import type { LagStatus } from "./lag-status.ts";
import { LateArrivals } from "./late-arrivals.ts";
import { type UnprovenLag, unprovenState } from "./unproven-lag.ts";
import { nextVersionState, judgeVersion, type VersionState } from "./version-state.ts";
import { END_GRACE_MS } from "./watch-liveness.ts";

/** The version that a cache reported at some time between `sentAt` and `receivedAt` (monotonic milliseconds). */
export interface VersionObservation {
  /** "" or "0" before the first list. */
  readonly version: string;
  /** Number of completed lists, if known. */
  readonly lists?: number;
  readonly sentAt: number;
  readonly receivedAt: number;
}

const NO_RESPONSE = "the API server has not responded yet";

export interface CacheLagOptions {
  /** The head watch of the cache's resource type. */
  readonly head: UnprovenLag["head"] &
    Pick<HeadWatch, "unreliableReason" | "probe" | "cover"> &
    Partial<Pick<HeadWatch, "watchCache" | "feed">>;
  readonly scope: CacheScope;
  /** Shared by the caches of one program. Without it, a cache of unknown scope is never "stalled". */
  readonly bookmarks?: BookmarkEvidence;
  /** Whether observed versions are only their last 15 digits, as in the metrics of client-go. */
  readonly isTruncated?: boolean;
  /** Whether the caller relists a cache in state "rewind". Every restore then causes a relist, although some caches may not need it. */
  readonly isRelistable?: boolean;
  /** Whether "lagging" lasts until a change arrives in time. Not for a cache whose state decides whether its objects can be used now. */
  readonly holdsLagging?: boolean;
  readonly lagBudgetMs?: number | undefined;
  /** How long a change may stay unnoticed. A cache is "stalled" if it misses a change for 90 s, minus this time. */
  readonly noticeDelayMs?: number;
  readonly clock: Clock;
}

/**
 * Determines one cache's lag and state, by comparing repeated observations of its version with a head watch.
 *
 * Suppose that a scrape shows a controller's Job cache at version 100, while our head watch received version 101 forty
 * seconds ago. If that cache holds all Jobs, it's `lagging`, and after 90 s without moving it's `stalled`. If we don't
 * know its selectors, it may not need version 101 at all. It's then only `stalled` if it misses its bookmarks too.
 *
 * bounds.ts computes the bounds, and version-state.ts decides whether the versions can be compared at all. Each
 * observation replaces the previous one. Only late-arrivals.ts keeps a state going after its cause has passed.
 */
export class CacheLag {
  readonly #options: CacheLagOptions;
  readonly #arrivals: LateArrivals;
  #observation: VersionObservation = { version: "", sentAt: 0, receivedAt: 0 };
  #state: VersionState;
  /** Whether the version has changed since it was first observed, so that it is not the version of the first list. */
  #hasMoved = false;

  constructor(options: CacheLagOptions) {
    this.#options = options;
    this.#arrivals = new LateArrivals(options.lagBudgetMs ?? LAG_BUDGET_MS);
    this.#state = { name: "unlisted", rewinds: options.head.table.rewinds };
  }

  observe(observation: VersionObservation): void {
    const { head } = this.#options;
    const { name } = this.#state;
    const isFirst = name === "unlisted" || (name === "waiting" && head.table.newest > 0n);
    const isListed = isFirst || observation.lists !== this.#observation.lists;
    this.#hasMoved ||= !hasNeverSynced(this.#observation) && observation.version !== this.#observation.version;
    this.#observation = observation;
    if (isListed && isComparableVersion(observation.version)) {
      head.cover((newest) => this.#parse(observation.version, newest));
    }
    this.#update();
    if (this.#options.holdsLagging) this.#noteArrivals();
  }

  /** Whether the event that the cache has just received was older than the budget. That may explain a long wait of its program. */
  get hasReceivedOldEvent(): boolean {
    return this.#ageOfLastArrival() > (this.#options.lagBudgetMs ?? LAG_BUDGET_MS);
  }

  /** Notes that a read of its program has waited this long for the event that the cache has just received. */
  waited(ms: number): void {
    // With a known scope, the head watch already shows the lag.
    if (this.#options.scope === "unknown") this.#arrivals.waited(Math.min(ms, this.#ageOfLastArrival()));
  }

  /** Returns the lag at the last observation, to which `writes` must belong. Later reads of the API server tighten its bounds. */
  status(writes?: WriteEvidence): LagStatus {
    const { head, lagBudgetMs } = this.#options;
    const status = this.#statusByHead();
    // A program keeps exporting late writes for a while after the API server itself has lagged. That isn't its fault.
    const isExcused = head.watchCache?.wasBehindSince(this.#observation.sentAt - LAGGING_HOLDS_MS) ?? false;
    return isExcused ? status : withWrites(status, writes, lagBudgetMs);
  }

  #ageOfLastArrival(): number {
    const view = this.#options.head.table.view();
    return (view && this.#arrivals.ageOfLastArrival(view)) ?? 0;
  }

  #noteArrivals(): void {
    const { head, scope } = this.#options;
    const { sentAt, receivedAt } = this.#observation;
    const state = this.#state;
    const view = head.table.view();
    if (!view || state.name !== "followed" || head.unreliableReason !== undefined) return;
    const isServerBehind = head.watchCache?.wasBehindSince(sentAt) ?? false;
    if (isServerBehind || judgeVersion(state, head.table) !== "trusted") this.#arrivals.forget();
    else this.#arrivals.observe(view, { version: state.version, sentAt, receivedAt, scope });
  }

  #statusByHead(): LagStatus {
    const { head, clock, scope } = this.#options;
    const { version: observed, sentAt, receivedAt } = this.#observation;
    this.#update();
    const view = head.table.view();
    const headVersion = head.table.lastEvent?.version ?? (view && String(view.position));
    const common = { headVersion, observedAt: clock.now() - (clock.monotonic() - receivedAt) };
    if (hasNeverSynced(this.#observation)) return { ...common, state: "never_synced" };
    const unknown = (message?: string): LagStatus => ({ ...common, state: "unknown", message });
    if (!isComparableVersion(observed)) return unknown(`resourceVersion "${observed}" is not a number`);
    if (head.unreliableReason !== undefined) return unknown(head.unreliableReason);
    if (this.#state.name !== "followed") return unknown(NO_RESPONSE);
    const { version, changedAt } = this.#state;
    const trust = judgeVersion(this.#state, head.table);
    if (trust === "decreased")
      return unknown("the resourceVersion decreased: etcd may have been restored from a backup");
    if (trust === "impossible") {
      return unknown(
        `resourceVersion ${version} is newer than the API server's: is the target connected to a different cluster?`,
      );
    }
    if (!view) return unknown(NO_RESPONSE);
    if (trust === "rewound") return { ...common, state: "rewind" };
    const observation = { version, sentAt, receivedAt, scope };
    const { confirmedBy, ...bounds } = lagBounds(view, observation);
    return {
      ...common,
      ...bounds,
      ...this.#decideState(view, observation, bounds, receivedAt - changedAt),
      confirmedBy: confirmedBy?.source,
      confirmedAgoMs: confirmedBy && Math.max(0, receivedAt - confirmedBy.sentAt),
    };
  }

  #decideState(
    view: HeadView,
    observation: CacheObservation,
    bounds: Omit<LagBounds, "confirmedBy">,
    unchangedMs: number,
  ): Pick<LagStatus, "state" | "message"> {
    const { head, lagBudgetMs = LAG_BUDGET_MS } = this.#options;
    const isServerBehind = head.watchCache?.wasBehindSince(observation.sentAt) ?? false;
    // Reads show when etcd committed a change. While the API server is behind, ignore them, so that the cache is only
    // blamed for the time since the event was sent.
    const own = isServerBehind ? { ...view, reads: [] } : view;
    const lacksMs = lagBounds(own, { ...observation, scope: "all" }).lowerBoundMs;
    const stillMs = Math.min(lacksMs, unchangedMs);
    if (observation.scope === "all") {
      if (stillMs >= this.#stalledAfterMs(observation.version, isServerBehind)) return { state: "stalled" };
      if (lacksMs > lagBudgetMs) return { state: "lagging" };
    } else if (stillMs >= MISSED_BOOKMARKS_MS && this.#followsBookmarks()) {
      return {
        state: "stalled",
        message: `it has received neither events nor bookmarks for ${formatDuration(stillMs)}`,
      };
    }
    const { lateMs } = this.#arrivals;
    if (lateMs > 0 && !isServerBehind) return heldState("a change", lateMs);
    if ((bounds.upperBoundMs ?? Infinity) <= lagBudgetMs) return { state: "fresh" };
    const unselected = observation.scope === "all" ? undefined : { lacksMs, stillMs };
    const { version, sentAt: at } = observation;
    return unprovenState({ ...bounds, head, lagBudgetMs, version, at, isServerBehind, unselected });
  }

  /**
   * Returns how long a cache must lack a change to count as stalled. That's less than the usual 90 s, down to about
   * half, if we may have noticed the change late ourselves.
   */
  #stalledAfterMs(version: bigint, isServerBehind: boolean): number {
    const { head, isRelistable, noticeDelayMs = 0 } = this.#options;
    // With a fixed interval, reads show when a change was committed even while the head watch is dead.
    if (head.probeIntervalMs === undefined && !isServerBehind && head.liveness?.wasDeadAfter(version)) {
      // The dead watch was also given some grace. A relist is harmless, so it needn't wait for that on top.
      return STALLED_AFTER_MS / 2 - (isRelistable ? END_GRACE_MS : 0);
    }
    const unnoticedMs = noticeDelayMs + (head.feed?.silentAt === version ? SILENCE_MS : 0);
    return Math.max(STALLED_AFTER_MS - unnoticedMs, STALLED_AFTER_MS / 2);
  }

  #followsBookmarks(): boolean {
    const { head, bookmarks } = this.#options;
    return bookmarks !== undefined && bookmarks.areFollowed && head.table.hasBookmarks;
  }

  #update(): void {
    if (!isComparableVersion(this.#observation.version)) return;
    const { head, bookmarks, isRelistable = false } = this.#options;
    const version = this.#parse(this.#observation.version, head.table.newest);
    this.#state = nextVersionState(this.#state, { ...this.#observation, version }, head, isRelistable);
    const view = head.table.view();
    if (view && this.#hasMoved && head.unreliableReason === undefined) bookmarks?.note(view, version);
  }

  #parse(version: string, newest: bigint): bigint {
    return this.#options.isTruncated ? restoreDigits(BigInt(version), newest) : BigInt(version);
  }
}

/** Adds what follows from writes of a program that have not reached its own cache. That needs no head watch, and no known scope. */
export function withWrites(
  status: LagStatus,
  writes: WriteEvidence | undefined,
  lagBudgetMs: number = LAG_BUDGET_MS,
): LagStatus {
  if (!writes || status.state === "rewind" || status.state === "never_synced") return status;
  const stale = stateOfWrites(writes, lagBudgetMs);
  if (!stale && status.lowerBoundMs === undefined) return status;
  // Another process has timed the writes, and its clock must not raise the lower bound above the upper one.
  const missingMs = Math.min(writes.missingMs, status.upperBoundMs ?? Infinity);
  const lowerBoundMs = Math.max(status.lowerBoundMs ?? 0, missingMs);
  return { ...status, lowerBoundMs, ...(status.state !== "stalled" && stale) };
}

function hasNeverSynced({ version }: VersionObservation): boolean {
  return version === "" || version === "0";
}

/** client-go exports the last 15 digits of a resourceVersion. */
const MODULUS = 10n ** 15n;

/** Returns the version with these last 15 digits that is closest to `newest`. */
function restoreDigits(lastDigits: bigint, newest: bigint): bigint {
  const below = newest - ((newest - lastDigits) % MODULUS);
  const candidates = [below - MODULUS, below, below + MODULUS].filter((version) => version >= 0n);
  return candidates.reduce((closest, version) =>
    distance(version, newest) < distance(closest, newest) ? version : closest,
  );
}

function distance(a: bigint, b: bigint): bigint {
  return a < b ? b - a : a - b;
}
