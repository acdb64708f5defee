import { setImmediate } from "node:timers/promises";
import type { Clock } from "./env.ts";

/** Kept short, because one turn of the event loop may run slices of several tasks, plus a garbage collection. */
const SLICE_MS = 4;

/**
 * Splits long work into slices, so that it doesn't block the event loop. Call `yieldIfOver` between steps, such as
 * after rendering each metric family. Work that fits into one slice never yields.
 */
export class TimeSlices {
  readonly #clock: Clock;
  #startedAt: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#startedAt = clock.monotonic();
  }

  /** The current slice is used up. */
  get isOver(): boolean {
    return this.#clock.monotonic() - this.#startedAt >= SLICE_MS;
  }

  /** Gives the event loop a turn if the current slice is used up. */
  async yieldIfOver(): Promise<void> {
    if (!this.isOver) return;
    await setImmediate();
    this.#startedAt = this.#clock.monotonic();
  }
}
