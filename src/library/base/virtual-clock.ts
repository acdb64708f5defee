import { setImmediate } from "node:timers/promises";
import type { Clock, Timer } from "./env.ts";
import { StalewatchError } from "./errors.ts";
import { KeyedHeap } from "./heap.ts";

/** After two turns of the event loop without activity, all code waits for timers. */
const QUIET_TURNS = 2;
/** After this many turns, busy probes no longer delay time. They probably wait for a timer too. */
const MAX_BUSY_TURNS = 50;
/** More rounds of timers without any progress in time are an endless loop. */
const MAX_ROUNDS = 100_000;

export interface VirtualClockOptions {
  /** Initial time in milliseconds since the Unix epoch. Defaults to 2026-01-01T00:00:00Z. */
  startMs?: number;
}

/**
 * A clock for tests, simulations and replays. Time moves only in `advance`. Timers fire in order, and all promises settle before time
 * moves on.
 *
 * Waits for promises, timers of this clock and `setImmediate`, but not for files, sockets, threads or Node's own timers.
 */
export class VirtualClock implements Clock {
  readonly #timers: KeyedHeap<VirtualTimer> = new KeyedHeap();
  readonly #busyProbes: Set<() => boolean> = new Set();
  #monotonicMs = 1_000;
  #wallOffsetMs: number;
  #activity = 0;
  #turn: Promise<void> = Promise.resolve();

  constructor(options: VirtualClockOptions = {}) {
    this.#wallOffsetMs = (options.startMs ?? Date.UTC(2026, 0, 1)) - this.#monotonicMs;
  }

  now(): number {
    return this.#monotonicMs + this.#wallOffsetMs;
  }

  monotonic(): number {
    return this.#monotonicMs;
  }

  setTimer(run: () => void, delayMs: number): Timer {
    const timer: VirtualTimer = { run };
    this.#timers.set(timer, this.#monotonicMs + Math.max(delayMs, 0));
    this.noteActivity();
    return {
      cancel: () => {
        if (this.#timers.delete(timer)) this.noteActivity();
      },
    };
  }

  /** Number of active timers. If it is not zero after everything was closed, there is a leak. */
  get waitingTimers(): number {
    return this.#timers.size;
  }

  /** Sets the wall clock forward or back, like an administrator or NTP. Does not affect monotonic time and timers. */
  shiftWall(byMs: number): void {
    this.#wallOffsetMs += byMs;
  }

  /** Waits until all code waits for timers, then moves time forward, timer by timer. Concurrent calls run one after the other. */
  advance(byMs: number): Promise<void> {
    const turn = this.#turn.then(() => this.#advance(byMs));
    this.#turn = turn.catch(() => {});
    return turn;
  }

  /** Makes a running `advance` wait again until all code waits for timers. */
  noteActivity(): void {
    this.#activity += 1;
  }

  /** Stops time while `busy` returns true, but not forever. Returns a function that removes the probe. */
  addBusyProbe(busy: () => boolean): () => void {
    this.#busyProbes.add(busy);
    return () => this.#busyProbes.delete(busy);
  }

  async #advance(byMs: number): Promise<void> {
    const target = this.#monotonicMs + Math.max(byMs, 0);
    await this.#quiet();
    let rounds = 0;
    for (let next = this.#timers.peek(); next && next.order <= target; next = this.#timers.peek()) {
      rounds = next.order > this.#monotonicMs ? 0 : rounds + 1;
      if (rounds > MAX_ROUNDS) {
        throw new StalewatchError("TIMER_LOOP", "endless loop of zero-delay timers", "find the code that sets them");
      }
      this.#monotonicMs = Math.max(this.#monotonicMs, next.order);
      this.#fireDue();
      await this.#quiet();
    }
    this.#monotonicMs = target;
  }

  #fireDue(): void {
    const due: VirtualTimer[] = [];
    for (let next = this.#timers.peek(); next && next.order <= this.#monotonicMs; next = this.#timers.peek()) {
      this.#timers.pop();
      due.push(next.key);
    }
    for (const timer of due) timer.run();
  }

  async #quiet(): Promise<void> {
    let seen = this.#activity;
    let quietTurns = 0;
    while (quietTurns < QUIET_TURNS || (quietTurns < MAX_BUSY_TURNS && this.#isBusy())) {
      await setImmediate();
      quietTurns = this.#activity === seen ? quietTurns + 1 : 0;
      seen = this.#activity;
    }
  }

  #isBusy(): boolean {
    return this.#busyProbes.values().some((busy) => busy());
  }
}

interface VirtualTimer {
  readonly run: () => void;
}
