import { type Clock, formatDuration } from "../../runtime/base/index.ts";
import { isComparableVersion } from "../../runtime/kube/index.ts";
import { type CacheScope, lagBounds, type LagBounds } from "./bounds.ts";
import type { ReadSource } from "./head-table.ts";
import type { HeadWatch } from "./head-watch.ts";

export const LAG_STATES = [
  /** The lag is at most the budget. */
  "fresh",
  /** The lag exceeds the budget. */
  "lagging",
  /** The version has not changed for so long, although there were changes, that the watch of the cache must be dead. */
  "stalled",
  /** The informer has stopped, or its process is a standby. */
  "stopped",
  /** The cache contains changes that a restore of the API server has removed. */
  "rewind",
  /** The cache cannot complete its first list. */
  "never_synced",
  /** The lag cannot be determined, as `message` explains. */
  "unknown",
] as const;

type LagState = (typeof LAG_STATES)[number];

/** Lag of a cache at `observedAt`. Milliseconds, never negative. */
export interface LagStatus extends Partial<Omit<LagBounds, "confirmedBy">> {
  readonly state: LagState;
  /** Explains the states "unknown" and "never_synced". */
  readonly message?: string | undefined;
  /** How long the cache has been observed without its first list. Undefined once it has synced. */
  readonly unsyncedMs?: number | undefined;
  /** Version of the last change on the API server. */
  readonly headVersion?: string | undefined;
  /** Wall time. */
  readonly observedAt: number;
  /** The read that proves the upper bound. */
  readonly confirmedBy?: ReadSource | undefined;
  /** How long before `observedAt` that read was sent. */
  readonly confirmedAgoMs?: number | undefined;
}

/** A cache that was at `version` at some time between `sentAt` and `receivedAt` (monotonic milliseconds). */
export interface VersionObservation {
  /** "" or "0" before the first list. */
  readonly version: string;
  /** Number of completed lists, if known. */
  readonly lists?: number;
  readonly sentAt: number;
  readonly receivedAt: number;
}

/** Default of `--lag-budget`: the lag up to which a cache counts as fresh. */
export const LAG_BUDGET_MS = 30_000;

/** Even an idle cache receives a bookmark about once a minute. */
export const STALLED_AFTER_MS = 90_000;

export interface CacheLagOptions {
  /** Watches the resource type of the cache. */
  readonly head: Pick<HeadWatch, "table" | "doubt" | "probe" | "cover">;
  readonly scope: CacheScope;
  /** Whether observed versions are only their last 15 digits, as in the metrics of client-go. */
  readonly isTruncated?: boolean;
  /** Whether the caller relists a cache in state "rewind". Every restore then causes a relist, although some caches may not need it. */
  readonly isRelistable?: boolean;
  readonly lagBudgetMs?: number | undefined;
  /** How long a change may stay unnoticed. A cache is "stalled" if it misses a change for 90 s, minus this time. */
  readonly noticeDelayMs?: number;
  readonly clock: Clock;
}

/** Determines the lag of one cache from repeated observations of its version. */
export class CacheLag {
  readonly #options: CacheLagOptions;
  #observation: VersionObservation = { version: "", sentAt: 0, receivedAt: 0 };
  #isCovered = false;
  #version: bigint | undefined;
  #changedAt = 0;
  #lists: number | undefined;
  /** Regressions of the head table that have been taken into account. */
  #rewinds: number;
  /** The cache may contain changes that a restore has removed. */
  #isRewound = false;
  /** The cache has noticed a restore before the head table. */
  #isAheadOfHead = false;
  /** When the version decreased. The next read shows whether the API server was restored. */
  #decreasedAt: number | undefined;
  /** A version above everything that the API server is known to have. */
  #excess: { readonly version: bigint; readonly receivedAt: number } | undefined;

  constructor(options: CacheLagOptions) {
    this.#options = options;
    this.#rewinds = options.head.table.rewinds;
  }

  observe(observation: VersionObservation): void {
    const { version, lists } = observation;
    const isListed = !this.#isCovered || lists !== this.#observation.lists;
    this.#observation = observation;
    if (isListed && !hasNeverSynced(observation) && isComparableVersion(version)) {
      this.#isCovered = true;
      this.#options.head.cover((newest) => this.#parse(version, newest));
    }
    this.#update();
  }

  /** Returns the lag at the last observation. Later reads of the API server make its bounds tighter. */
  status(): LagStatus {
    const { head, clock, scope } = this.#options;
    const { sentAt, receivedAt } = this.#observation;
    this.#update();
    const view = head.table.view();
    const headVersion = head.table.lastEvent?.version ?? (view && String(view.position));
    const common = { headVersion, observedAt: clock.now() - (clock.monotonic() - receivedAt) };
    if (hasNeverSynced(this.#observation)) return { ...common, state: "never_synced" };
    const message = this.#doubt();
    if (message !== undefined || !view || this.#version === undefined) return { ...common, state: "unknown", message };
    if (this.#isRewound) return { ...common, state: "rewind" };
    const { confirmedBy, ...bounds } = lagBounds(view, { version: this.#version, sentAt, receivedAt, scope });
    return {
      ...common,
      ...bounds,
      ...this.#stateOf(bounds),
      confirmedBy: confirmedBy?.source,
      confirmedAgoMs: confirmedBy && Math.max(0, receivedAt - confirmedBy.sentAt),
    };
  }

  /** Returns why the lag cannot be determined now. */
  #doubt(): string | undefined {
    const { head } = this.#options;
    const { version } = this.#observation;
    if (!isComparableVersion(version)) return `resourceVersion "${version}" is not a number`;
    if (head.doubt !== undefined) return head.doubt;
    if (this.#version === undefined) return "the API server has not responded yet";
    if (this.#decreasedAt !== undefined)
      return "the resourceVersion decreased: etcd may have been restored from a backup";
    if (this.#isRewound || !this.#isImpossible()) return undefined;
    return `resourceVersion ${this.#version} is newer than the API server's: does the target use another cluster?`;
  }

  #stateOf({ lowerBoundMs, upperBoundMs }: Omit<LagBounds, "confirmedBy">): Pick<LagStatus, "state" | "message"> {
    const { lagBudgetMs = LAG_BUDGET_MS, noticeDelayMs = 0 } = this.#options;
    const stalledAfterMs = Math.max(STALLED_AFTER_MS - noticeDelayMs, STALLED_AFTER_MS / 2);
    const unchangedMs = this.#observation.receivedAt - this.#changedAt;
    if (Math.min(lowerBoundMs, unchangedMs) >= stalledAfterMs) return { state: "stalled" };
    if (lowerBoundMs > lagBudgetMs) return { state: "lagging" };
    if (upperBoundMs !== undefined && upperBoundMs <= lagBudgetMs) return { state: "fresh" };
    return { state: "unknown", message: this.#explainUnknown(lowerBoundMs, upperBoundMs) };
  }

  #explainUnknown(lowerBoundMs: number, upperBoundMs: number | undefined): string {
    if (!this.#options.head.table.keepsReads) return "no upper bound, because --probe-interval is 0";
    if (upperBoundMs === undefined) return "no upper bound yet: the cache is older than Stalewatch's watch";
    const upper = formatDuration(upperBoundMs);
    return lowerBoundMs > 0
      ? `the lag is between ${formatDuration(lowerBoundMs)} and ${upper}, which may exceed --lag-budget`
      : `the lag may be up to ${upper}: set --probe-interval at least 3s below --lag-budget`;
  }

  /** Follows the sequence of versions. Has no effect if neither the cache nor the head table has changed. */
  #update(): void {
    const { version: observed, lists, receivedAt } = this.#observation;
    const { head } = this.#options;
    const { newest } = head.table;
    if (hasNeverSynced(this.#observation) || !isComparableVersion(observed) || newest === 0n) return;
    const version = this.#parse(observed, newest);
    this.#followHead(this.#version ?? version);
    if (this.#version !== undefined && version < this.#version) this.#decreased();
    if (lists !== this.#lists) {
      this.#lists = lists;
      this.#isRewound = false;
      this.#excess = undefined;
      this.#isAheadOfHead ||= head.doubt !== undefined;
    }
    if (version !== this.#version) this.#changedAt = receivedAt;
    this.#version = version;
    this.#followExcess(version, newest);
    this.#isRewound ||= this.#options.isRelistable === true && this.#isImpossible();
  }

  #followExcess(version: bigint, newest: bigint): void {
    const { version: excess = 0n } = this.#excess ?? {};
    if (excess <= newest || version < excess) this.#excess = undefined;
    if (version > newest) this.#excess ??= { version, receivedAt: this.#observation.receivedAt };
  }

  /** Takes regressions of the head table into account. */
  #followHead(version: bigint): void {
    const { head, isRelistable = false } = this.#options;
    const { rewinds, lastReadAt } = head.table;
    if (this.#decreasedAt !== undefined && lastReadAt >= this.#decreasedAt) this.#decreasedAt = undefined;
    if (rewinds !== this.#rewinds) {
      this.#rewinds = rewinds;
      // A version below the start of the new history does not prove that the cache has none of the removed changes.
      const isAffected = isRelistable || version > (head.table.view()?.start ?? version);
      this.#isRewound ||= isAffected && !this.#isAheadOfHead;
      this.#isAheadOfHead = false;
    } else if (head.doubt === undefined && this.#decreasedAt === undefined) {
      this.#isAheadOfHead = false;
    }
  }

  /** A cache goes back only after a restore, or if a target is not a single process. */
  #decreased(): void {
    if (!this.#isRewound) {
      this.#decreasedAt = this.#observation.receivedAt;
      this.#isAheadOfHead = true;
      this.#options.head.probe();
    }
    this.#isRewound = false;
  }

  /** Returns true if a read that was sent after the observation returned a lower version. */
  #isImpossible(): boolean {
    return this.#excess !== undefined && this.#options.head.table.lastReadAt >= this.#excess.receivedAt;
  }

  #parse(version: string, newest: bigint): bigint {
    return this.#options.isTruncated ? complete(BigInt(version), newest) : BigInt(version);
  }
}

function hasNeverSynced({ version }: VersionObservation): boolean {
  return version === "" || version === "0";
}

/** client-go exports the last 15 digits of a resourceVersion. */
const MODULUS = 10n ** 15n;

/** Returns the version with these last 15 digits that is closest to `newest`. */
function complete(lastDigits: bigint, newest: bigint): bigint {
  const below = newest - ((newest - lastDigits) % MODULUS);
  const candidates = [below - MODULUS, below, below + MODULUS].filter((version) => version >= 0n);
  return candidates.reduce((closest, version) =>
    distance(version, newest) < distance(closest, newest) ? version : closest,
  );
}

function distance(a: bigint, b: bigint): bigint {
  return a < b ? b - a : a - b;
}
