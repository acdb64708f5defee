import { isAbort } from "./errors.ts";

/** Runs tasks together. If one fails, the signal of the others aborts. */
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

  /** A task may end early. It does not fail by rejecting with an `AbortError` or the signal's reason after the abort. */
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
