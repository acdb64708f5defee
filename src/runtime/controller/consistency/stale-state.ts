import { formatDuration } from "../../base/index.ts";

/** Default of `--lag-budget`: the lag up to which a cache counts as fresh. */
export const LAG_BUDGET_MS = 30_000;
/** Even an idle cache receives a bookmark about once a minute. */
export const STALLED_AFTER_MS = 90_000;
/** The state "lagging" ends this long after its last evidence. */
export const LAGGING_HOLDS_MS = 120_000;

/**
 * Remembers that changes reach a cache late. The lag is the age of the oldest missing change, so it falls whenever one arrives, however
 * late: with a constant delay, it saws up and down. The state "lagging" therefore holds until a change arrives in time, or until its deadline.
 *
 * A single delay is not a pattern: if the lag has exceeded the budget only once, the state "lagging" also ends when the cache has caught up. Times
 * are monotonic milliseconds.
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

  /** Notes a lower bound of the lag. One within the budget does not show progress. */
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
