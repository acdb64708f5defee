import type { Clock, Timer } from "../../../src/library/base/index.ts";

const START = Date.UTC(2026, 0, 2, 3, 4, 5);

interface SetTimer {
  readonly at: number;
  readonly run: () => void;
}

/** A clock that only `advance` moves. Due timers run synchronously, and monotonic time starts at 0. */
export class ManualClock implements Clock {
  #ms = 0;
  #timers: SetTimer[] = [];

  now(): number {
    return START + this.#ms;
  }

  monotonic(): number {
    return this.#ms;
  }

  setTimer(run: () => void, delayMs: number): Timer {
    const timer = { at: this.#ms + Math.max(delayMs, 0), run };
    this.#timers.push(timer);
    return { cancel: () => this.#remove(timer) };
  }

  get pending(): number {
    return this.#timers.length;
  }

  advance(ms: number): void {
    const target = this.#ms + ms;
    for (;;) {
      const [next] = this.#timers.toSorted((a, b) => a.at - b.at);
      if (!next || next.at > target) break;
      this.#remove(next);
      this.#ms = next.at;
      next.run();
    }
    this.#ms = target;
  }

  /** Advances the time without running timers, like a busy event loop. */
  block(ms: number): void {
    this.#ms += ms;
  }

  #remove(timer: SetTimer): void {
    this.#timers = this.#timers.filter((other) => other !== timer);
  }
}
