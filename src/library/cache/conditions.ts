import { type Clock, Deadline, unlessAborted } from "../base/index.ts";

interface Waiter {
  readonly condition: () => boolean;
  readonly resolve: () => void;
  readonly reject: (reason: unknown) => void;
}

const TIME_IS_UP: Error = new Error("the time is up");

/** Lets callers wait for a condition of a cache. Conditions are checked once per batch of changes, not once per event. */
export class CacheConditions {
  readonly #waiters: Set<Waiter> = new Set();
  #closed: { readonly reason: unknown } | undefined;

  /** Resolves once `condition` returns true. Rejects if it throws, and with the reason of `signal` or of `close`. */
  async wait(condition: () => boolean, signal?: AbortSignal): Promise<void> {
    if (condition()) return;
    if (this.#closed) throw this.#closed.reason;
    signal?.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const waiter = { condition, resolve, reject };
    this.#waiters.add(waiter);
    try {
      await unlessAborted(promise, signal);
    } finally {
      this.#waiters.delete(waiter);
    }
  }

  /** Waits until the monotonic time `until` at most, and returns whether the condition holds then. Never rejects. */
  async waitUntil(condition: () => boolean, until: number, clock: Clock, signal?: AbortSignal): Promise<boolean> {
    // Node may fire a timer a little early.
    while (!condition() && clock.monotonic() < until) {
      using deadline = new Deadline(clock, signal).set(Math.ceil(until - clock.monotonic()), () => TIME_IS_UP);
      await this.wait(condition, deadline.signal).catch(() => undefined);
      if (!deadline.hasPassed) break;
    }
    return condition();
  }

  check(): void {
    for (const { condition, resolve, reject } of this.#waiters) {
      try {
        if (condition()) resolve();
      } catch (thrown) {
        reject(thrown);
      }
    }
  }

  /** Resolves all waits, because their conditions may never hold now. Callers have to check again what to wait for. */
  release(): void {
    for (const { resolve } of this.#waiters) resolve();
  }

  /** Rejects all present and future waits: the cache no longer changes. */
  close(reason: unknown): void {
    this.#closed = { reason };
    for (const { reject } of this.#waiters) reject(reason);
  }
}
