import { type Clock, formatDuration } from "../../runtime/base/index.ts";
import { isComparableVersion } from "../../runtime/kube/index.ts";
import { type CacheScope, lagBounds, type LagBounds } from "./bounds.ts";
import type { ReadSource } from "./head-table.ts";
import type { HeadWatch } from "./head-watch.ts";
import { step, trustIn, type VersionState } from "./version-state.ts";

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
  #state: VersionState;

  constructor(options: CacheLagOptions) {
    this.#options = options;
    this.#state = { name: "unlisted", rewinds: options.head.table.rewinds };
  }

  observe(observation: VersionObservation): void {
    const isListed = this.#state.name === "unlisted" || observation.lists !== this.#observation.lists;
    this.#observation = observation;
    if (isListed && isComparableVersion(observation.version)) {
      this.#options.head.cover((newest) => this.#parse(observation.version, newest));
    }
    this.#update();
  }

  /** Returns the lag at the last observation. Later reads of the API server make its bounds tighter. */
  status(): LagStatus {
    const { head, clock, scope } = this.#options;
    const { version: observed, sentAt, receivedAt } = this.#observation;
    this.#update();
    const view = head.table.view();
    const headVersion = head.table.lastEvent?.version ?? (view && String(view.position));
    const common = { headVersion, observedAt: clock.now() - (clock.monotonic() - receivedAt) };
    if (hasNeverSynced(this.#observation)) return { ...common, state: "never_synced" };
    const unknown = (message?: string): LagStatus => ({ ...common, state: "unknown", message });
    if (!isComparableVersion(observed)) return unknown(`resourceVersion "${observed}" is not a number`);
    if (head.doubt !== undefined) return unknown(head.doubt);
    if (this.#state.name !== "followed") return unknown("the API server has not responded yet");
    const { version, changedAt } = this.#state;
    const trust = trustIn(this.#state, head.table);
    if (trust === "decreased")
      return unknown("the resourceVersion decreased: etcd may have been restored from a backup");
    if (trust === "impossible") {
      return unknown(`resourceVersion ${version} is newer than the API server's: does the target use another cluster?`);
    }
    if (!view) return unknown();
    if (trust === "rewound") return { ...common, state: "rewind" };
    const { confirmedBy, ...bounds } = lagBounds(view, { version, sentAt, receivedAt, scope });
    return {
      ...common,
      ...bounds,
      ...this.#stateOf(bounds, receivedAt - changedAt),
      confirmedBy: confirmedBy?.source,
      confirmedAgoMs: confirmedBy && Math.max(0, receivedAt - confirmedBy.sentAt),
    };
  }

  #stateOf(
    { lowerBoundMs, upperBoundMs }: Omit<LagBounds, "confirmedBy">,
    unchangedMs: number,
  ): Pick<LagStatus, "state" | "message"> {
    const { lagBudgetMs = LAG_BUDGET_MS, noticeDelayMs = 0 } = this.#options;
    const stalledAfterMs = Math.max(STALLED_AFTER_MS - noticeDelayMs, STALLED_AFTER_MS / 2);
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

  #update(): void {
    if (!isComparableVersion(this.#observation.version)) return;
    const { head, isRelistable = false } = this.#options;
    const version = this.#parse(this.#observation.version, head.table.newest);
    this.#state = step(this.#state, { ...this.#observation, version }, head, isRelistable);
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
