import { messageOf } from "../../../library/base/index.ts";
import {
  type CronExpression,
  DAY_MS,
  EVERY,
  isReachedByDays,
  matchesTime,
  nextMatch,
  parseExpression,
} from "./cron-expression.ts";
import { TimeZone, UTC } from "./time-zone.ts";

export type ParsedSchedule =
  | { readonly schedule: CronSchedule }
  | { readonly reason: "UnparseableSchedule" | "UnknownTimeZone"; readonly why: string };

/** Start times in an interval. */
export interface MissedStarts {
  /** The first 100, wall time in milliseconds. */
  readonly times: readonly number[];
  readonly more: boolean;
}

/** kube-controller-manager treats a schedule without a match within five years as one that never runs. */
const HORIZON_MS = 5 * 366 * 24 * 3_600_000;

/** The end of the year 9999, the last time that the API can express. */
const LAST_MS = 253_402_300_799_000;

/** kube-controller-manager reports more missed start times as "too many". */
const MAX_MISSED = 100;

/**
 * Caches parsed schedules, because many CronJobs share a few, and parsing takes longer than an evaluation. It's emptied
 * when it reaches `MAX_PARSED` entries.
 */
const parsedSchedules: Map<string, ParsedSchedule> = new Map();
const MAX_PARSED = 1_000;
/** Longer schedules aren't cached. The API server doesn't limit their length, so this bounds the cache's memory. */
const MAX_PARSED_LENGTH = 1_000;

/**
 * Computes a CronJob's start times the way kube-controller-manager does, including around daylight saving time.
 *
 * In Berlin, `30 2 * * *` doesn't run on the night the clocks go forward, because 02:30 doesn't exist. On the night
 * they go back, it runs twice. To get both right, we search each period with a constant UTC offset separately.
 */
export class CronSchedule {
  readonly #expression: CronExpression;
  readonly #zone: TimeZone;
  /** Added to each offset of the zone. */
  readonly #shiftMs: number;
  readonly #shifted: Map<number, CronSchedule> = new Map();
  /**
   * Memoizes the last call of `next`. An evaluation repeats the same call, and CronJobs that share a schedule usually
   * share their last run too.
   */
  #lastAfter: number | undefined;
  #lastResult: number | undefined;
  /** The start times from an earlier call of `missed`, because the next call usually needs most of them again. */
  #lastTimes: readonly number[] = [];

  private constructor(expression: CronExpression, zone: TimeZone, shiftMs = 0) {
    this.#expression = expression;
    this.#zone = zone;
    this.#shiftMs = shiftMs;
  }

  /**
   * Parses `spec.schedule`, and never throws. The time zone defaults to UTC. The API server rejects a zone in the
   * schedule itself (`TZ=`) for new CronJobs, but the controller still supports it for old ones.
   */
  static parse(text: string, timeZone: string | undefined): ParsedSchedule {
    const key = JSON.stringify([text, timeZone]);
    const known = parsedSchedules.get(key);
    if (known) return known;
    const parsed = CronSchedule.#parse(text, timeZone);
    if (parsedSchedules.size >= MAX_PARSED) parsedSchedules.clear();
    if (key.length <= MAX_PARSED_LENGTH) parsedSchedules.set(key, parsed);
    return parsed;
  }

  static #parse(text: string, timeZone: string | undefined): ParsedSchedule {
    const [, zoneInText, rest] = ZONE_IN_TEXT.exec(text) ?? [];
    const name = zoneInText ?? timeZone ?? UTC;
    const zone = TimeZone.of(name);
    if (!zone) return { reason: "UnknownTimeZone", why: `there is no time zone "${name}"` };
    try {
      return { schedule: new CronSchedule(parseExpression(rest ?? text), zone) };
    } catch (error) {
      return { reason: "UnparseableSchedule", why: messageOf(error) };
    }
  }

  get zone(): string {
    return this.#zone.name;
  }

  /** No two start times are closer than this, in milliseconds. */
  get minIntervalMs(): number {
    return "everyMs" in this.#expression ? this.#expression.everyMs : 60_000;
  }

  /** Returns the same schedule in another zone, or undefined if there is no such zone. */
  inZone(name: string): CronSchedule | undefined {
    const zone = TimeZone.of(name);
    return zone && new CronSchedule(this.#expression, zone);
  }

  /** Returns the same schedule for clocks that are ahead of its zone by this much. */
  shiftedBy(ms: number): CronSchedule {
    return this.#shifted.getOrInsertComputed(
      ms,
      () => new CronSchedule(this.#expression, this.#zone, this.#shiftMs + ms),
    );
  }

  #offsetAt(ms: number): number {
    return this.#zone.offsetAt(ms) + this.#shiftMs;
  }

  /** Whether this is a start time. With `@every`, any time can be one. */
  startsAt(ms: number): boolean {
    return "everyMs" in this.#expression || matchesTime(this.#expression, ms + this.#offsetAt(ms));
  }

  /** Returns the first start time after this one, or undefined if there is none within five years. Wall time in milliseconds. */
  next(after: number): number | undefined {
    if (after !== this.#lastAfter) {
      this.#lastResult = this.#findNext(after);
      this.#lastAfter = after;
    }
    return this.#lastResult;
  }

  #findNext(after: number): number | undefined {
    if (!(after >= 0 && after <= LAST_MS - HORIZON_MS)) return undefined;
    if ("everyMs" in this.#expression) return Math.floor(after / 1_000) * 1_000 + this.#expression.everyMs;
    // The start of the current period with a constant offset, and the last second before the search.
    let periodStart = after;
    let searchedUntil = after;
    while (periodStart - after <= HORIZON_MS) {
      const offset = this.#offsetAt(periodStart);
      const local = nextMatch(this.#expression, searchedUntil + offset, after + HORIZON_MS + offset);
      const found = local === undefined ? Number.POSITIVE_INFINITY : local - offset;
      const change = this.#zone.changeBetween(periodStart, Math.min(found, after + HORIZON_MS));
      if (change === undefined) return found - after <= HORIZON_MS ? found : undefined;
      periodStart = change;
      // East of Greenwich, robfig/cron steps over a day whose midnight is in the gap.
      const gapMs = this.#offsetAt(change) - offset;
      const skipsDay = offset > 0 && gapMs > 0 && isReachedByDays(this.#expression, change + offset);
      searchedUntil = (skipsDay ? change + DAY_MS - gapMs : change) - 1_000;
    }
    return undefined;
  }

  /** Returns the start times after `from`, up to and including `to`. */
  missed(from: number, to: number): MissedStarts {
    const times: number[] = [];
    let at = this.next(from);
    const known = this.#lastTimes;
    const start = known.indexOf(at ?? Number.NaN);
    while (at !== undefined && at <= to && times.length <= MAX_MISSED) {
      times.push(at);
      at = (start < 0 ? undefined : known[start + times.length]) ?? this.next(at);
    }
    if (at !== undefined && (start < 0 || start + times.length >= known.length)) this.#lastTimes = [...times, at];
    return { times: times.slice(0, MAX_MISSED), more: times.length > MAX_MISSED };
  }
}

const ZONE_IN_TEXT = /^(?:CRON_)?TZ=(\S*)\s+(.*)$/s;

/** Whether the start times of a schedule without `spec.timeZone` depend on the zone of kube-controller-manager. */
export function dependsOnZone(text: string): boolean {
  return !text.startsWith(EVERY) && !ZONE_IN_TEXT.test(text);
}

/** Whether Kubernetes knows a time zone with this name. */
export function isTimeZone(name: string): boolean {
  return TimeZone.of(name) !== undefined;
}
