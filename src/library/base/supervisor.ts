import { isAbort } from "./errors.ts";

/**
 * Runs tasks as a group, like Go's errgroup. If one fails, the others' signal aborts, and `ended` rejects with its
 * error.
 */
export class Supervisor {
  /** Aborts with the given signal, or when a task fails. */
  readonly signal: AbortSignal;
  readonly #failure: AbortController = new AbortController();
  readonly #running: Set<Promise<void>> = new Set();

  constructor(stop: AbortSignal) {
    this.signal = AbortSignal.any([stop, this.#failure.signal]);
  }

  /** Aborts with the first error. */
  get failed(): AbortSignal {
    return this.#failure.signal;
  }

  /**
   * Starts a task, which may finish early without stopping the others. Once the signal has aborted, rejecting with its
   * reason or an `AbortError` doesn't count as a failure.
   */
  start(task: (signal: AbortSignal) => Promise<unknown>): void {
    const { signal } = this;
    const run = async (): Promise<void> => {
      try {
        await task(signal);
      } catch (error) {
        if (!signal.aborted || !(error === signal.reason || isAbort(error))) this.#failure.abort(error);
      }
    };
    const running: Promise<void> = run().then(() => void this.#running.delete(running));
    this.#running.add(running);
  }

  /** Waits for all tasks, also those that start meanwhile. Then rejects with the first error. */
  async ended(): Promise<void> {
    while (this.#running.size > 0) await Promise.all(this.#running);
    this.failed.throwIfAborted();
  }
}
