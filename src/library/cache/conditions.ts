import { unlessAborted } from "../base/index.ts";

interface Waiter {
  readonly condition: () => boolean;
  readonly resolve: () => void;
  readonly reject: (reason: unknown) => void;
}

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
