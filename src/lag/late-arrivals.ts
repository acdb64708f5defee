import { HeldLag } from "../library/controller/index.ts";
import { type CacheObservation, lagBounds } from "./bounds.ts";
import { countBefore, type HeadView } from "./head-table.ts";

/**
 * Keeps a target's cache "lagging" while changes keep reaching it late.
 *
 * Suppose that every event reaches a controller 45 s late. A scrape just after an arrival shows no lag, although
 * nothing has improved. So we compare each observation with the previous one, and only a change that arrived within the
 * budget counts as progress. `HeldLag` says what else ends the state.
 */
export class LateArrivals {
  readonly #budgetMs: number;
  readonly #held: HeldLag;
  #previous: CacheObservation | undefined;
  #last: CacheObservation | undefined;
  /** Whether the lag exceeded the budget at the last observation, and the version of the cache had not changed. */
  #wasStuck = false;
  /**
   * Whether a stuck cache has just jumped to the present. It may have relisted while its watch is still dead, so that
   * doesn't count as progress until it moves again.
   */
  #mayBeListed = false;

  constructor(budgetMs: number) {
    this.#budgetMs = budgetMs;
    this.#held = new HeldLag(budgetMs);
  }

  /** The last lag above the budget while the state "lagging" holds, and otherwise 0. */
  get lateMs(): number {
    return this.#last ? this.#held.lateMs(this.#last.sentAt) : 0;
  }

  observe(head: HeadView, cache: CacheObservation): void {
    this.#previous = this.#last;
    this.#last = cache;
    const hasMoved = cache.version !== this.#previous?.version;
    if (hasMoved) this.#mayBeListed = this.#wasStuck && (this.ageOfLastArrival(head) ?? 0) <= this.#budgetMs;
    if (!this.#mayBeListed && this.#hasRecentChange(head, cache)) this.#held.progressed();
    const { lowerBoundMs } = lagBounds(head, cache);
    this.#wasStuck = !hasMoved && lowerBoundMs > this.#budgetMs;
    this.#held.lagged(lowerBoundMs, cache.sentAt);
    if (!this.#mayBeListed && lowerBoundMs === 0) this.#held.caughtUp();
  }

  /** Drops the history. Call it if the versions cannot be compared, or if the cache is not to blame for its lag. */
  forget(): void {
    this.#held.progressed();
    this.#previous = undefined;
    this.#last = undefined;
    this.#wasStuck = false;
  }

  /**
   * Returns the age of the event to which the cache has moved between its last two observations, if it was already missing at the first
   * of them. With unknown selectors, that alone proves nothing: a bookmark can have the version of an event.
   */
  ageOfLastArrival({ points }: HeadView): number | undefined {
    const previous = this.#previous;
    const last = this.#last;
    if (!previous || !last || last.version <= previous.version) return undefined;
    const point = points[countBefore(points, (earlier) => earlier.last < last.version)];
    if (!point || point.events === 0 || last.version < point.first) return undefined;
    return point.lastArrival < previous.sentAt ? last.sentAt - point.lastArrival : undefined;
  }

  /** Notes that the target has waited this long for one of its own writes to reach this cache. */
  waited(ms: number): void {
    if (!this.#last) return;
    this.#held.lagged(ms, this.#last.sentAt);
    // Nothing shows whether the next write is missing already.
    this.#held.caughtUp();
  }

  /** Whether the cache contains an event or a bookmark that is younger than the budget. */
  #hasRecentChange({ points, reads }: HeadView, { version, sentAt }: CacheObservation): boolean {
    const since = sentAt - this.#budgetMs;
    const read = reads[countBefore(reads, (earlier) => earlier.version < version) - 1];
    if (read && read.sentAt >= since) return true;
    const point = points[countBefore(points, ({ first }) => first <= version) - 1];
    return point !== undefined && point.events > 0 && point.firstArrival >= since;
  }
}
