import { setImmediate } from "node:timers/promises";
import type { Clock } from "./env.ts";

/** One turn of the event loop may contain the slices of several tasks, and a garbage collection. */
const SLICE_MS = 4;

/** Divides long work, so that it does not block the event loop. Short work takes a single slice. */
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
