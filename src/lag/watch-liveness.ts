import type { Clock } from "../library/base/index.ts";

/** A watch may end this much later than its timeout, for example on a busy API server. */
export const END_GRACE_MS = 10_000;
/** A gap is harmless if the watch was interrupted for at most this long, as by a restart of one of several API servers. */
const SHORT_INTERRUPTION_MS = 30_000;
/**
 * How long a harmless gap is excused. By then, an etcd progress notification (at most 22 minutes after an event) and a
 * bookmark have moved every live cache past it.
 */
const PASSES_GAP_MS = 1_500_000;

/**
 * Tracks whether a head watch is alive, and would therefore have seen a change.
 *
 * A watch on an idle type may get no bookmarks for many minutes, so silence proves nothing. But the API server ends
 * every watch at its timeout. If we asked for 90 s and the watch is still silent after that, it's overdue, and probably
 * dead. So a watch is alive as long as data, or its end, arrives when it's due.
 *
 * A gap is remembered until a later unexcused gap includes it, or etcd is restored.
 */
export class WatchLiveness {
  readonly #clock: Clock;
  /** When the API server must have sent something. */
  #dueAt = Number.POSITIVE_INFINITY;
  #endsAt = Number.POSITIVE_INFINITY;
  /** Until when the watch is known or presumed to have delivered all changes. */
  #watchedUntil = Number.NEGATIVE_INFINITY;
  #isAlive = false;
  /** Whether a watch has worked since the head table last got an older start. */
  #hasWatched = false;
  /** The position of the last watch that was overdue when it failed. */
  #diedAt = -1n;
  /** Ranges of versions that no watch has delivered. `covers` ignores each until `excusedUntil`. */
  #gaps: { readonly last: bigint; readonly excusedUntil: number }[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** For how long data or the end of a watch has been overdue. 0 if nothing is. */
  get overdueMs(): number {
    return Math.max(0, this.#clock.monotonic() - this.#dueAt);
  }

  /** Whether the last watch has proved to work. */
  get isAlive(): boolean {
    return this.#isAlive;
  }

  /** Whether a change after this version would have been seen, apart from short interruptions. */
  covers(version: bigint): boolean {
    const now = this.#clock.monotonic();
    return this.#hasWatched && this.#gaps.every(({ last, excusedUntil }) => version >= last || now < excusedUntil);
  }

  /** Whether the first change after this version may have waited for a dead watch to be replaced. */
  wasDeadAfter(version: bigint): boolean {
    return version <= this.#diedAt;
  }

  opened(timeoutSeconds: number): void {
    this.#endsAt = this.#clock.monotonic() + timeoutSeconds * 1_000;
    this.#dueAt = Math.min(this.#dueAt, this.#endsAt);
  }

  received(): void {
    this.#isAlive = this.#hasWatched = true;
    this.#dueAt = Math.max(this.#endsAt, this.#clock.monotonic());
  }

  /** Notes that the API server has ended the watch in the regular way, or that the watch of a busy cache replaces it. */
  completed(): void {
    this.#isAlive = this.#hasWatched = true;
    this.#dueAt = Number.POSITIVE_INFINITY;
  }

  /** Notes that the watch has failed at this version. Unless it was overdue, it counts as having worked until now. */
  failed(position: bigint): void {
    if (!this.#isAlive) return;
    if (this.overdueMs > 0) this.#diedAt = position;
    else this.#watchedUntil = this.#clock.monotonic();
    this.#isAlive = false;
  }

  /** Notes that the next watch starts at an older version, whose changes have not been seen. */
  extended(): void {
    this.#watchedUntil = Number.NEGATIVE_INFINITY;
    this.#isAlive = this.#hasWatched = false;
  }

  /** Notes a gap: the changes up to this version are no longer available. After a short interruption, it is ignored for 25 minutes. */
  skippedTo(last: bigint): void {
    const now = this.#clock.monotonic();
    const isShort = now - this.#watchedUntil <= SHORT_INTERRUPTION_MS;
    const gaps = [...this.#gaps, { last, excusedUntil: isShort ? now + PASSES_GAP_MS : now }];
    // The last gap that is not excused includes all before it.
    const oldest = gaps.findLastIndex(({ excusedUntil }) => excusedUntil <= now);
    this.#gaps = gaps.slice(Math.max(0, oldest));
  }

  /** Notes that a restore of etcd has replaced the history. */
  rewound(): void {
    this.#gaps = [];
    this.#diedAt = -1n;
  }
}
