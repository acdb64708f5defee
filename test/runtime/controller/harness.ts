import type { Clock, Timer } from "../../../src/runtime/base/index.ts";

interface SetTimer {
  readonly at: number;
  readonly run: () => void;
}

/** A clock that only `advance` moves. It runs due timers synchronously. */
export class SteppedClock implements Clock {
  #now = 0;
  #timers: SetTimer[] = [];

  now(): number {
    return this.#now;
  }

  monotonic(): number {
    return this.#now;
  }

  setTimer(run: () => void, delayMs: number): Timer {
    const timer = { at: this.#now + Math.max(delayMs, 0), run };
    this.#timers.push(timer);
    return { cancel: () => this.#remove(timer) };
  }

  get timers(): number {
    return this.#timers.length;
  }

  advance(ms: number): void {
    const target = this.#now + ms;
    for (;;) {
      const [next] = this.#timers.toSorted((a, b) => a.at - b.at);
      if (!next || next.at > target) break;
      this.#remove(next);
      this.#now = next.at;
      next.run();
    }
    this.#now = target;
  }

  /** Advances the time without running timers, like a busy event loop. */
  block(ms: number): void {
    this.#now += ms;
  }

  #remove(timer: SetTimer): void {
    this.#timers = this.#timers.filter((other) => other !== timer);
  }
}

/** Lets pending promise callbacks run. */
export function settle(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
