import { formatDuration } from "../../base/index.ts";

/** Default of `--lag-budget`: the lag up to which a cache counts as fresh. */
export const LAG_BUDGET_MS = 30_000;
/**
 * A cache that lacks a change and hasn't moved for this long is stalled. Even an idle one gets a bookmark about once a
 * minute.
 */
export const STALLED_AFTER_MS = 90_000;
/** The state "lagging" ends this long after its last evidence. */
export const LAGGING_HOLDS_MS = 120_000;

/**
 * Remembers that changes reach a cache late, so that its state doesn't flap.
 *
 * Suppose that a proxy delays every event by 45 s, and there's one change a minute. The lag is the age of the oldest
 * missing change, so it climbs to 45 s, drops to 0 when that change arrives, and climbs again. The cache is no
 * healthier at the low points. So "lagging" holds until a change arrives within the budget, or until `LAGGING_HOLDS_MS`
 * has passed without new evidence.
 *
 * A single delay isn't a pattern, though. If the lag has exceeded the budget only once, "lagging" also ends when the
 * cache has caught up. Times are monotonic milliseconds.
 */
export class HeldLag {
  readonly #budgetMs: number;
  /** How often the lag has risen above the budget since the last progress. */
  #rises = 0;
  #isAbove = false;
  #hasCaughtUp = false;
  #lateMs = 0;
  #lateAt = Number.NEGATIVE_INFINITY;

  constructor(budgetMs: number) {
    this.#budgetMs = budgetMs;
  }

  /**
   * Notes a lower bound on the lag. A bound within the budget doesn't show progress, because the real lag may be
   * higher.
   */
  lagged(lowerBoundMs: number, at: number): void {
    const wasAbove = this.#isAbove;
    this.#isAbove = lowerBoundMs > this.#budgetMs;
    if (!this.#isAbove) return;
    if (this.#hasExpired(at)) this.#rises = 1;
    else if (!wasAbove) this.#rises += 1;
    this.#hasCaughtUp = false;
    this.#lateMs = lowerBoundMs;
    this.#lateAt = at;
  }

  /** Notes that a change has arrived within the budget. */
  progressed(): void {
    this.#rises = 0;
    this.#isAbove = false;
  }

  /** Notes that the cache is not known to lack anything. */
  caughtUp(): void {
    this.#hasCaughtUp = true;
    this.#isAbove = false;
  }

  /** Returns the last lag above the budget while the state "lagging" holds, and otherwise 0. */
  lateMs(at: number): number {
    const isLate = this.#rises > (this.#hasCaughtUp ? 1 : 0);
    return isLate && !this.#hasExpired(at) ? this.#lateMs : 0;
  }

  #hasExpired(at: number): boolean {
    return at - this.#lateAt > LAGGING_HOLDS_MS;
  }
}

/** What the writes of a program prove about one of its caches, whatever its selectors are. Milliseconds. */
export interface WriteEvidence {
  /** For how long the cache has lacked a write that it must receive. This is a lower bound of its lag. */
  readonly missingMs: number;
  /** The result of `HeldLag.lateMs` for these writes. */
  readonly lateMs: number;
  /** For how long the version of the cache has not changed, at least. */
  readonly unchangedMs: number;
}

export interface StaleState {
  readonly state: "lagging" | "stalled";
  readonly message: string;
}

/** Returns undefined unless the writes prove that the cache is stale. */
export function stateOfWrites(
  { missingMs, lateMs, unchangedMs }: WriteEvidence,
  budgetMs: number,
): StaleState | undefined {
  if (missingMs > budgetMs) {
    const lacks = `it has been missing one of this program's writes for ${wholeSeconds(missingMs)}`;
    if (Math.min(missingMs, unchangedMs) < STALLED_AFTER_MS) return { state: "lagging", message: lacks };
    return { state: "stalled", message: `${lacks}, and has received nothing for ${wholeSeconds(unchangedMs)}` };
  }
  return lateMs > budgetMs ? heldState("one of this program's writes", lateMs) : undefined;
}

/** Explains a state that holds although the lag is within the budget at the moment. */
export function heldState(what: string, lateMs: number): StaleState {
  const message = `${what} arrived at least ${wholeSeconds(lateMs)} late, and none has arrived in time since`;
  return { state: "lagging", message };
}

/** Rounds down, so that a lower bound stays true. */
function wholeSeconds(ms: number): string {
  return formatDuration(ms < 1_000 ? ms : Math.floor(ms / 1_000) * 1_000);
}
