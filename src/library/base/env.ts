import { type Log, type Meter, noopLog, noopMeter, noopTracer, type Tracer } from "./telemetry.ts";

/**
 * The only source of time. Long-lived objects get it from their `env`, pure functions take `now` instead.
 *
 * Timers never fire early on the monotonic clock. Timers that are due at the same time may fire in any order.
 */
export interface Clock {
  /** Milliseconds since the Unix epoch. May jump when the system clock is set. Use it for timestamps. */
  now(): number;
  /** Milliseconds on a clock that never goes back. Use it for durations. */
  monotonic(): number;
  /** Calls `run` once after the delay. Keeps the process alive unless `unref` is set. */
  setTimer(run: () => void, delayMs: number, options?: { unref?: boolean }): Timer;
}

export interface Timer {
  /** Does nothing if the timer has fired. */
  cancel(): void;
}

/** Node fires timers with a longer delay immediately (https://nodejs.org/api/timers.html#settimeoutcallback-delay-args). */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

export const systemClock: Clock = {
  now: () => Date.now(),
  monotonic: () => performance.now(),
  setTimer(run, delayMs, options) {
    let handle: NodeJS.Timeout | undefined;
    const arm = (leftMs: number): void => {
      const step = Math.min(Math.max(leftMs, 0), MAX_TIMEOUT_MS);
      handle = setTimeout(() => (leftMs > step ? arm(leftMs - step) : run()), step);
      if (options?.unref) handle.unref();
    };
    arm(delayMs);
    return { cancel: () => clearTimeout(handle) };
  },
};

/** Resolves after `delayMs`. Rejects with the signal's reason if the signal aborts before that. */
export function sleep(clock: Clock, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(signal.reason as Error);
    const onAbort = (): void => {
      timer.cancel();
      reject(signal?.reason as Error);
    };
    const timer = clock.setTimer(() => {
      signal?.removeEventListener("abort", onAbort);
      resolve();
    }, delayMs);
    signal?.addEventListener("abort", onAbort, { once: true });
  });
}

/** Like `sleep`, but an abort ends the wait without an error. Returns false if the signal has aborted. */
export async function pause(clock: Clock, delayMs: number, signal: AbortSignal): Promise<boolean> {
  try {
    await sleep(clock, delayMs, signal);
  } catch (thrown) {
    if (!signal.aborted) throw thrown;
  }
  return !signal.aborted;
}

/** Node may fire a timer up to a millisecond before `monotonic` has reached its time. */
const EARLY_TIMER_MS = 2;

/**
 * Like `pause`, but ends at the next multiple of the interval. Periodic tasks whose intervals are multiples of each other then wake the
 * process together.
 */
export function pauseUntilTick(clock: Clock, intervalMs: number, signal: AbortSignal): Promise<boolean> {
  return pause(clock, untilTick(clock, intervalMs), signal);
}

/** Returns the milliseconds until the next multiple of the interval. */
export function untilTick(clock: Clock, intervalMs: number): number {
  const now = clock.monotonic();
  const ticks = Math.floor((now + EARLY_TIMER_MS) / intervalMs) + 1;
  return Math.ceil(ticks * intervalMs - now);
}

/** Returns a number in [0, 1). The only source of randomness. */
export type Random = () => number;

export const systemRandom: Random = Math.random;

/** Returns the same numbers for the same seed (mulberry32, public domain). For tests and simulations only. */
export function seededRandom(seed: number): Random {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = state;
    mixed = Math.imul(mixed ^ (mixed >>> 15), mixed | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** Resolves when `signal` aborts, or immediately if it has. Never rejects. */
export function whenAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener("abort", () => resolve(), { once: true });
  });
}

/** Settles like `work`, or rejects with the signal's reason after an abort. `work` continues. */
export function unlessAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal?.reason);
    if (signal?.aborted) abort();
    signal?.addEventListener("abort", abort);
    void work.then(resolve, reject).finally(() => signal?.removeEventListener("abort", abort));
  });
}

/** Waits for `work` for a limited time. Returns false if it takes longer, or if `giveUp` aborts first. */
export async function endsWithin(
  work: Promise<unknown>,
  ms: number,
  clock: Clock,
  giveUp?: AbortSignal,
): Promise<boolean> {
  const timeout = Promise.withResolvers<boolean>();
  const timer = clock.setTimer(() => timeout.resolve(false), ms);
  void (giveUp && whenAborted(giveUp).then(() => timeout.resolve(false)));
  try {
    return await Promise.race([work.then(() => true), timeout.promise]);
  } finally {
    timer.cancel();
  }
}

/** A signal that aborts with another one, or when its time is over. Dispose of it to cancel the timer. */
export class Deadline implements Disposable {
  readonly signal: AbortSignal;
  readonly #late: AbortController = new AbortController();
  readonly #clock: Clock;
  #timer: Timer | undefined;

  constructor(clock: Clock, signal?: AbortSignal) {
    this.#clock = clock;
    this.signal = signal ? AbortSignal.any([signal, this.#late.signal]) : this.#late.signal;
  }

  get hasPassed(): boolean {
    return this.#late.signal.aborted;
  }

  /** Replaces an earlier time. `reason` creates the reason of the abort. */
  set(ms: number, reason?: () => Error): this {
    this.clear();
    this.#timer = this.#clock.setTimer(() => this.#late.abort(reason?.()), Math.max(0, ms));
    return this;
  }

  clear(): void {
    this.#timer?.cancel();
  }

  [Symbol.dispose](): void {
    this.clear();
  }
}

export interface TimeLimit {
  readonly clock: Clock;
  readonly ms: number;
  /** Aborts the call too. */
  readonly signal?: AbortSignal | undefined;
  /** Creates the error for a timeout. */
  readonly timeoutError: () => Error;
}

/** Calls a function with a signal that aborts after `ms`. Rejects with `timeoutError()` then, otherwise settles like the call. */
export async function withTimeout<R>(limit: TimeLimit, call: (limited: AbortSignal) => Promise<R>): Promise<R> {
  const { clock, ms, signal, timeoutError } = limit;
  const deadline = new Deadline(clock, signal).set(ms, timeoutError);
  try {
    return await call(deadline.signal);
  } catch (thrown) {
    if (deadline.hasPassed && !signal?.aborted) throw deadline.signal.reason;
    throw thrown;
  } finally {
    deadline.clear();
  }
}

/** The environment of long-lived objects: time, randomness and telemetry. */
export interface Env {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly meter: Meter;
  readonly tracer: Tracer;
}

/** Defaults to the system clock, system randomness and no telemetry. */
export function resolveEnv(partial: Partial<Env> = {}): Env {
  return {
    clock: partial.clock ?? systemClock,
    random: partial.random ?? systemRandom,
    log: partial.log ?? noopLog,
    meter: partial.meter ?? noopMeter,
    tracer: partial.tracer ?? noopTracer,
  };
}
