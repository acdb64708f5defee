import { type Clock, pause } from "../library/base/index.ts";
import type { ObservedWatch, WatchObserver } from "../library/cache/index.ts";
import { isComparableVersion, type KubeObject, type WatchEvent } from "../library/kube/index.ts";
import { countBefore, type HeadTable } from "./head-table.ts";

/**
 * A cache takes over from the second watch after this many punctual events in a row, each within `SILENCE_MS` of the
 * last.
 */
const BUSY_EVENTS = 8;
/**
 * At least this many events in one chunk are recorded as one point. The table would soon merge them anyway, so this
 * just saves garbage.
 */
const BURST_EVENTS = 16;
/** A cache is punctual if it receives an event at most this long after the second watch. */
const PUNCTUAL_MS = 500;
/** With a fixed probe interval, a cache must reach the version of a read this soon, so that a second watch can still confirm it in time. */
export const REACH_READ_MS = 1_000;
/** After this time without an event, the type is idle or the watch of the cache is dead. Only a second watch can decide that. */
export const SILENCE_MS = 3_000;

/** What fills the head table. */
type FeedState = { readonly name: "nothing" } | SecondWatch | FeedingCache;

interface SecondWatch {
  readonly name: "second watch";
  readonly stop: AbortController;
  /** The punctual events in a row that each watch of a cache has received, and the monotonic time of the last one. */
  readonly streaks: Map<ObservedWatch, { readonly count: number; readonly at: number }>;
}

interface FeedingCache {
  readonly name: "cache";
  readonly watch: ObservedWatch;
  readonly stop: AbortController;
  advancedAt: number;
}

const NOTHING: FeedState = { name: "nothing" };

/**
 * Fills a head table from the watch of one of our own caches, so that the API server sends a busy type's events only
 * once. The cache must have the same type and scope as the table.
 *
 * Suppose that the sidecar caches Jobs, and also measures lag on them. The head watch is then a "second watch" that
 * receives the same events. Once the cache has received several events as promptly as the second watch, it takes over,
 * and the second watch closes. The second watch comes back if the cache goes silent, falls behind a read, or its watch
 * ends.
 *
 * This is sound because a late event only widens the bounds. Any watch is valid evidence, as long as it continues from
 * the table's position in the same history.
 */
export class CacheFeed implements WatchObserver {
  readonly #table: HeadTable;
  readonly #clock: Clock;
  readonly #onFailure: (thrown: unknown) => void;
  #state: FeedState = NOTHING;
  #silentAt: bigint | undefined;

  /** Calls `onFailure` if the watch that feeds the table fails. */
  constructor(table: HeadTable, clock: Clock, onFailure: (thrown: unknown) => void) {
    this.#table = table;
    this.#clock = clock;
    this.#onFailure = onFailure;
  }

  get isFeeding(): boolean {
    return this.#state.name === "cache";
  }

  /** The version at which a cache last stopped feeding the table. The next event may have arrived up to `SILENCE_MS` late. */
  get silentAt(): bigint | undefined {
    return this.#silentAt;
  }

  /** Lets a cache take over. Call it when the second watch opens, and close that watch when the returned signal aborts. */
  offer(): AbortSignal {
    const stop = new AbortController();
    const streaks: SecondWatch["streaks"] = this.#state.name === "second watch" ? this.#state.streaks : new Map();
    this.#state = { name: "second watch", stop, streaks };
    return stop.signal;
  }

  /** Stops the feed. No cache fills the table until the next `offer`. */
  stop(): void {
    const state = this.#state;
    this.#state = NOTHING;
    if (state.name !== "cache") return;
    this.#silentAt = this.#table.position;
    state.stop.abort();
  }

  /**
   * Resolves when a second watch is necessary: the cache is silent, or has not reached a read after `reachMs`. Calls `probeIfDue`
   * repeatedly, which returns when the last and the next read are sent.
   */
  async whileFeeding(
    probeIfDue: () => { readonly last: number; readonly next: number },
    reachMs: number,
  ): Promise<void> {
    const [state, table] = [this.#state, this.#table];
    if (state.name !== "cache") return;
    while (this.#state === state) {
      const now = this.#clock.monotonic();
      const isLate = table.position < table.newest && now >= table.lastReadAt + reachMs;
      if (isLate || now >= state.advancedAt + SILENCE_MS) return this.stop();
      const { last, next } = probeIfDue();
      const times = [state.advancedAt + SILENCE_MS, last + reachMs, next].filter((at) => at > now);
      await pause(this.#clock, Math.ceil(Math.min(...times) - now), state.stop.signal);
    }
  }

  received(watch: ObservedWatch, after: string, events: readonly WatchEvent<KubeObject>[]): void {
    if (this.#state.name === "second watch") this.#consider(this.#state, watch, after, events);
    const state = this.#state;
    if (state.name !== "cache" || state.watch !== watch) return;
    if (!this.#continuesTable(watch, after)) return this.stop();
    const { position } = this.#table;
    const now = this.#clock.monotonic();
    for (const event of this.#recordsAsBurst(events, now) ? [] : events) {
      const version = eventVersion(event);
      if (!isComparableVersion(version)) return this.stop();
      if (event.type === "BOOKMARK") this.#table.bookmark(version);
      else this.#table.event(version, now);
    }
    if (this.#table.position > position) state.advancedAt = now;
  }

  #recordsAsBurst(events: readonly WatchEvent<KubeObject>[], now: number): boolean {
    const [first, last] = [events[0], events.at(-1)];
    if (!first || !last || events.length < BURST_EVENTS || events.some(({ type }) => type === "BOOKMARK")) return false;
    return this.#table.burst({ first: eventVersion(first), last: eventVersion(last), events: events.length }, now);
  }

  ended(watch: ObservedWatch, thrown?: unknown): void {
    const state = this.#state;
    if (state.name === "second watch") state.streaks.delete(watch);
    if (state.name !== "cache" || state.watch !== watch) return;
    this.stop();
    if (thrown !== undefined) this.#onFailure(thrown);
  }

  /** Counts the punctual events of a cache's watch, and lets it take over once it has had enough in a row. */
  #consider(state: SecondWatch, watch: ObservedWatch, after: string, events: readonly WatchEvent<KubeObject>[]): void {
    const last = events.at(-1);
    const version = last ? eventVersion(last) : "";
    const changes = events.filter(({ type }) => type !== "BOOKMARK").length;
    const isPunctual = isComparableVersion(version) && this.#isPunctual(BigInt(version));
    const now = this.#clock.monotonic();
    const streak = state.streaks.get(watch);
    // A pause resets the streak. If events are rare, each takeover would close the second watch, only for the next
    // silence to open another.
    const before = streak && now < streak.at + SILENCE_MS ? streak.count : 0;
    const count = isPunctual ? before + changes : 0;
    state.streaks.set(watch, { count, at: now });
    if (count < BUSY_EVENTS || !this.#continuesTable(watch, after)) return;
    this.#state = { name: "cache", watch, stop: new AbortController(), advancedAt: now };
    state.stop.abort();
  }

  #isPunctual(version: bigint): boolean {
    const { points = [], reads = [] } = this.#table.view() ?? {};
    const point = points[countBefore(points, ({ last }) => last < version)];
    const isRecent = !point || this.#clock.monotonic() - point.firstArrival <= PUNCTUAL_MS;
    // Without reads, nothing would reveal a cache that falls behind.
    const read = reads.at(-1);
    return isRecent && read !== undefined && version >= read.version;
  }

  #continuesTable({ openedAt }: ObservedWatch, after: string): boolean {
    const view = this.#table.view();
    // A watch from before a restore may still deliver events that the restore has removed.
    if (!view || (this.#table.rewinds > 0 && openedAt < view.beganAt)) return false;
    return isComparableVersion(after) && BigInt(after) <= view.position;
  }
}

/** Returns the resourceVersion of an event, or "" if it has none. */
export function eventVersion(event: WatchEvent<KubeObject>): string {
  return event.type === "BOOKMARK" ? event.resourceVersion : (event.object?.metadata.resourceVersion ?? "");
}
