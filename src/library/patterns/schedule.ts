// Computes when a periodic operation is next due, from times that the caller stores in the object.
//
// Suppose that 500 objects are created together, and each checks for drift every 30 minutes. Each gets up to three
// extra minutes, derived from its UID. That spreads the checks out, and a restarted controller computes the same times,
// which it wouldn't with random jitter.
import { parseDuration, StalewatchError } from "../base/index.ts";
import type { Interval } from "../controller/index.ts";

export interface RunScheduleOptions<N extends string> {
  /** Default time between runs, and the name of the requeues. Must have the type "schedule". */
  interval: Interval<N>;
  /** Operation to start. Several schedules can start the same one. Defaults to the interval's name. */
  op?: string;
  /** Field that overrides the interval, for error messages: "spec.drift.intervalSeconds". */
  field?: string;
  /** Doubles the interval with each consecutive reading, up to this duration ("5m" or milliseconds). */
  doublesTo?: string | number;
  /** Runs once after each change of `since`. */
  once?: true;
  /** The schedule cannot be turned off: an interval of 0 means the default, or this duration if the default is 0, too. */
  neverOff?: string | number;
  /** Set this to false if the operation does not read the object's inputs. It then continues while an input change is pending. */
  readsInputs?: boolean;
}

/** The last run and the settings of one object. Times are wall time in milliseconds. */
export interface RunScheduleInput {
  /** Determines the jitter. */
  readonly uid: string | undefined;
  /** End of the last run. */
  readonly last?: number | undefined;
  /** Start of the first interval, such as the object's creation or the last apply. Without it, the first run is due immediately. */
  readonly since?: number | undefined;
  /** The object's own interval in milliseconds. */
  readonly everyMs?: number | undefined;
  /** Number of consecutive pending readings. */
  readonly readings?: number | undefined;
}

/** An operation and when to start it. */
export interface DueRun {
  /** Interval of the requeue that waits for it. */
  readonly interval: Interval;
  /** Wall time in milliseconds. In the past if it is overdue. */
  readonly at: number;
  /** Undefined to reconcile without starting anything. */
  readonly op: string | undefined;
  readonly readsInputs: boolean;
}

/**
 * Computes when an operation is due: one interval after its last run, plus a jitter of up to 10 % that depends on the object's UID. It
 * has no state, so a restart changes nothing. A last run in the future, after a clock was set back, makes the next run due immediately.
 *
 * Pass the results to `nextAction`.
 */
export class RunSchedule<N extends string = string> {
  readonly interval: Interval<N>;
  readonly op: string;
  readonly readsInputs: boolean;
  readonly #field: string;
  readonly #longestMs: number | undefined;
  readonly #once: boolean;
  readonly #neverOffMs: number | undefined;

  /** Throws `BAD_SCHEDULE` or `BAD_DURATION` for invalid options. */
  constructor(options: RunScheduleOptions<N>) {
    const { interval, doublesTo, neverOff } = options;
    this.interval = interval;
    this.op = options.op ?? interval.name;
    this.readsInputs = options.readsInputs ?? true;
    this.#field = options.field ?? `the interval of ${interval.name}`;
    this.#longestMs = typeof doublesTo === "string" ? parseDuration(doublesTo) : doublesTo;
    this.#neverOffMs = typeof neverOff === "string" ? parseDuration(neverOff) : neverOff;
    this.#once = options.once ?? false;
    if (interval.type !== "schedule") {
      throw badSchedule(`${interval.name} has the type ${interval.type}`, 'define it with the type "schedule"');
    }
    requireNotNegative(`the interval of ${interval.name}`, interval.ms);
    if (this.#neverOffMs !== undefined && !(this.#neverOffMs > 0)) {
      throw badSchedule(`${interval.name} has neverOff ${this.#neverOffMs} ms`, 'set it to a duration, such as "30m"');
    }
    if (this.#longestMs !== undefined && !(this.#longestMs >= interval.ms)) {
      throw badSchedule(
        `${interval.name} doubles from ${interval.ms} ms to ${this.#longestMs} ms`,
        "set doublesTo to at least the interval",
      );
    }
  }

  /**
   * Returns the next run, or undefined if the schedule is off or has nothing left to do. Throws `BAD_SCHEDULE` or `BAD_TIME` for invalid
   * input.
   */
  due(input: RunScheduleInput, now: number): DueRun | undefined {
    const intervalMs = this.#intervalMs(input);
    const start = this.#startOfInterval(input, now);
    if (intervalMs === undefined || start === "done") return undefined;
    const { interval, op, readsInputs } = this;
    const isKnown = start !== undefined && !isInFuture(start, now);
    return { interval, op, readsInputs, at: isKnown ? start + intervalMs + uidJitterMs(input.uid, intervalMs) : now };
  }

  /** Undefined if the schedule is off. */
  #intervalMs({ everyMs = this.interval.ms, readings = 0 }: RunScheduleInput): number | undefined {
    requireNotNegative(this.#field, everyMs);
    requireNotNegative(`the number of readings for ${this.interval.name}`, readings);
    const ms = this.#neverOffMs === undefined ? everyMs : everyMs || this.interval.ms || this.#neverOffMs;
    if (ms === 0 && !this.#once) return undefined;
    return this.#longestMs === undefined ? ms : doubledMs(ms, readings, this.#longestMs);
  }

  #startOfInterval({ last, since }: RunScheduleInput, now: number): number | undefined | "done" {
    if (last !== undefined) requireTime(`the last run of ${this.interval.name}`, last);
    if (since !== undefined) requireTime(`the start of ${this.interval.name}`, since);
    if (!this.#once) return last ?? since;
    if (since === undefined) return "done";
    return last !== undefined && last >= since && !isInFuture(last, now) ? "done" : since;
  }
}

function requireNotNegative(what: string, value: number): void {
  if (Number.isFinite(value) && value >= 0) return;
  throw badSchedule(`${what} is ${value}`, "set it to 0 or more");
}

function badSchedule(message: string, remedy: string): StalewatchError {
  return new StalewatchError("BAD_SCHEDULE", message, remedy);
}

/** The `nth` of the delays `baseMs`, twice that, four times that and so on, but at most `longestMs`. */
export function doubledMs(baseMs: number, nth: number, longestMs: number): number {
  return Math.min(baseMs * 2 ** Math.max(nth - 1, 0), longestMs);
}

/** A recorded time may be this far in the future, because the clocks of two machines can differ. */
const MAX_SKEW_MS = 60_000;

/**
 * Whether a recorded time is in the future, as happens after a clock is set back. Counting from it would delay
 * everything.
 */
export function isInFuture(at: number, now: number): boolean {
  return at - now > MAX_SKEW_MS;
}

/** Throws `BAD_TIME` for NaN, which `Date.parse` returns for an invalid timestamp. */
export function requireTime(what: string, at: number): void {
  if (Number.isFinite(at)) return;
  throw new StalewatchError("BAD_TIME", `${what} is ${at}`, "use milliseconds since the epoch, or omit it");
}

/**
 * Returns a jitter in [0, `intervalMs` / 10) that depends only on the UID. So objects that were created together do not run together, and
 * every process computes the same time.
 */
function uidJitterMs(uid: string | undefined, intervalMs: number): number {
  if (!uid) return 0;
  return Math.floor((hash32(uid) / 2 ** 32) * (intervalMs / 10));
}

/**
 * 32-bit FNV-1a (http://www.isthe.com/chongo/tech/comp/fnv/) over UTF-16 units. Similar texts give similar upper bits,
 * so we mix them with MurmurHash3's finalizer (https://github.com/aappleby/smhasher, public domain).
 */
function hash32(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
