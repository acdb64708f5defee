import { Cron } from "croner";
import { messageOf, parseGoDuration } from "../../../runtime/base/index.ts";

export type ParsedSchedule =
  | { readonly schedule: Schedule }
  | { readonly reason: "UnparseableSchedule" | "UnknownTimeZone"; readonly why: string };

/** Start times in an interval. */
export interface Missed {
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

/** Clusters have many CronJobs but few different schedules, and parsing takes longer than an evaluation. */
const parsedSchedules: Map<string, ParsedSchedule> = new Map();
const MAX_PARSED = 1_000;
/** The API server does not limit the length of a schedule, so this bounds the memory of the map. */
const MAX_PARSED_LENGTH = 1_000;

/**
 * Computes the start times of a CronJob as kube-controller-manager does. When clocks are set forward, start times in the gap are skipped.
 * When clocks are set back, start times in the repeated hour happen twice. The cron library runs them once in both cases, so it computes
 * in UTC, separately for each period with a constant offset.
 */
export class Schedule {
  readonly #expression: CronExpression;
  readonly #cron: Cron | undefined;
  readonly #zone: TimeZone;
  /** The last call of `next`. An evaluation repeats the same call, and CronJobs with the same schedule have the same last run. */
  #lastAfter: number | undefined;
  #lastResult: number | undefined;
  /** The last result of `missed`. The next call mostly asks for the same start times. */
  #lastTimes: readonly number[] = [];

  private constructor(expression: CronExpression, zone: TimeZone, cron: Cron | undefined) {
    this.#expression = expression;
    this.#zone = zone;
    this.#cron = cron;
  }

  /**
   * Never throws. Without a time zone, computes in UTC. The API server rejects a zone in the
   * schedule itself (`TZ=`) for new CronJobs, but the controller still supports it for old ones.
   */
  static parse(text: string, timeZone: string | undefined): ParsedSchedule {
    const key = JSON.stringify([text, timeZone]);
    const known = parsedSchedules.get(key);
    if (known) return known;
    const parsed = Schedule.#parse(text, timeZone);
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
      const expression = parseExpression(rest ?? text);
      return { schedule: new Schedule(expression, zone, cronOf(expression)) };
    } catch (error) {
      return { reason: "UnparseableSchedule", why: messageOf(error) };
    }
  }

  /** Name of the time zone. */
  get zone(): string {
    return this.#zone.name;
  }

  /** No two start times are closer than this, in milliseconds. */
  get minIntervalMs(): number {
    return "everyMs" in this.#expression ? this.#expression.everyMs : 60_000;
  }

  /** Returns the same schedule in another zone, or undefined if there is no such zone. */
  inZone(name: string): Schedule | undefined {
    const zone = TimeZone.of(name);
    return zone && new Schedule(this.#expression, zone, this.#cron);
  }

  /** Whether this is a start time. Much faster than `next`. With `@every`, any time can be one. */
  startsAt(ms: number): boolean {
    if ("everyMs" in this.#expression) return true;
    const { values, needsBothDays } = this.#expression;
    const at = new Date(ms + this.#zone.offsetAt(ms));
    const local = [at.getUTCMinutes(), at.getUTCHours(), at.getUTCDate(), at.getUTCMonth() + 1, at.getUTCDay()];
    const [minute, hour, day, month, weekday] = local.map((value, field) => values[field]?.has(value));
    return Boolean(minute && hour && month && (needsBothDays ? day && weekday : day || weekday));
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
    while (this.#cron && periodStart - after <= HORIZON_MS) {
      const offset = this.#zone.offsetAt(periodStart);
      const local = this.#cron.nextRun(new Date(searchedUntil + offset))?.getTime();
      const found = local === undefined ? Number.POSITIVE_INFINITY : local - offset;
      const change = this.#zone.changeBetween(periodStart, Math.min(found, after + HORIZON_MS));
      if (change === undefined) return found - after <= HORIZON_MS ? found : undefined;
      periodStart = change;
      searchedUntil = change - 1_000;
    }
    return undefined;
  }

  /** Returns the start times after `from` and until `to`. */
  missed(from: number, to: number): Missed {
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

function cronOf(expression: CronExpression): Cron | undefined {
  if ("everyMs" in expression || expression.pattern === undefined) return undefined;
  return new Cron(expression.pattern, { utcOffset: 0, mode: "5-part", domAndDow: expression.needsBothDays });
}

const UTC = "UTC";

/** kube-apiserver validates each part of spec.timeZone with this pattern. */
const ZONE_PART = /^(?!-)[A-Za-z._\-0-9+]{1,14}$/;

/** No time zone changes its offset back and forth within a week. */
const STEP_MS = 7 * 24 * 3_600_000;

const formats: Map<string, Intl.DateTimeFormat> = new Map();

/** A time zone of the IANA database. */
class TimeZone {
  readonly name: string;
  /** Undefined for UTC: most schedules use it, and the first format costs 5 MB. */
  readonly #format: Intl.DateTimeFormat | undefined;

  private constructor(name: string, format: Intl.DateTimeFormat | undefined) {
    this.name = name;
    this.#format = format;
  }

  /** Returns undefined if there is no such zone. Names are case-sensitive, as in Kubernetes. */
  static of(name: string): TimeZone | undefined {
    const known = formats.get(name);
    if (known || name === UTC) return new TimeZone(name, known);
    // JavaScript also accepts offsets ("+01:00") and any case, but Kubernetes does not.
    const isValid = /^[A-Z]/.test(name) && name.split("/").every((part) => ZONE_PART.test(part)) && name !== "Local";
    if (!isValid) return undefined;
    try {
      const format = new Intl.DateTimeFormat("en-US", { timeZone: name, timeZoneName: "longOffset" });
      const canonical = format.resolvedOptions().timeZone;
      if (canonical !== name && canonical.toLowerCase() === name.toLowerCase()) return undefined;
      formats.set(name, format);
      return new TimeZone(name, format);
    } catch {
      // It throws only for unknown zones.
      return undefined;
    }
  }

  /** Returns the offset from UTC in milliseconds. */
  offsetAt(ms: number): number {
    if (!this.#format) return 0;
    const text = this.#format.format(ms);
    const [, sign, hours = "0", minutes = "0", seconds = "0"] = /GMT([+-])(\d+):(\d+)(?::(\d+))?$/.exec(text) ?? [];
    const size = (Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds)) * 1_000;
    return sign === "-" ? -size : size;
  }

  /** Returns the first change of the offset after `from` and until `to`, in whole seconds. */
  changeBetween(from: number, to: number): number | undefined {
    if (!this.#format) return undefined;
    const before = this.offsetAt(from);
    let low = from;
    while (low < to) {
      let high = Math.min(low + STEP_MS, to);
      if (this.offsetAt(high) === before) {
        low = high;
        continue;
      }
      while (high - low > 1_000) {
        const middle = Math.floor((low + high) / 2);
        if (this.offsetAt(middle) === before) low = middle;
        else high = middle;
      }
      return Math.floor(high / 1_000) * 1_000;
    }
    return undefined;
  }
}

/** A schedule in a form that every cron library reads in the same way. */
type CronExpression =
  | { readonly everyMs: number }
  | {
      /** Five fields, each `*` or a list of numbers. Undefined if no date matches, so that the schedule never runs. */
      readonly pattern: string | undefined;
      /** What each of the five fields matches. */
      readonly values: readonly ReadonlySet<number>[];
      /** One of the two day fields is `*`, so a day must match both. Otherwise it may match either. */
      readonly needsBothDays: boolean;
    };

const SHORTHANDS: Readonly<Record<string, string>> = {
  "@yearly": "0 0 1 1 *",
  "@annually": "0 0 1 1 *",
  "@monthly": "0 0 1 * *",
  "@weekly": "0 0 * * 0",
  "@daily": "0 0 * * *",
  "@midnight": "0 0 * * *",
  "@hourly": "0 * * * *",
};

const EVERY = "@every ";

/** Go stores durations as 63 bits of nanoseconds. */
const MAX_DURATION_MS = 2 ** 63 / 1e6;

/**
 * Parses what kube-controller-manager accepts: five standard fields or a shorthand
 * (https://pkg.go.dev/github.com/robfig/cron/v3, ParseStandard). Throws an Error that names the field and the value.
 */
function parseExpression(text: string): CronExpression {
  if (text.startsWith(EVERY)) {
    const ms = parseGoDuration(text.slice(EVERY.length));
    if (ms > MAX_DURATION_MS) throw new Error(`duration ${text.slice(EVERY.length)} is too long`);
    return { everyMs: Math.max(1_000, Math.floor(ms / 1_000) * 1_000) };
  }
  if (text.startsWith("@") && SHORTHANDS[text] === undefined) throw new Error(`unknown shorthand ${text}`);
  const parts = (SHORTHANDS[text] ?? text).split(/\s+/).filter((part) => part !== "");
  if (parts.length !== FIELDS.length) throw new Error(`expected 5 fields, found ${parts.length}`);
  const fields = FIELDS.map((field, index) => parseField(field, parts[index] ?? ""));
  const [, , days, months, weekdays] = fields;
  const needsBothDays = days?.isStar === true || weekdays?.isStar === true;
  // The cron library takes milliseconds to give up on February 30.
  const firstDay = Math.min(...(days?.values ?? []));
  const hasDate = DAYS_IN_MONTH.some((length, index) => firstDay <= length && months?.values.has(index + 1));
  return {
    pattern:
      fields.every(({ values }) => values.size > 0) && (!needsBothDays || hasDate)
        ? fields.map(({ values, isStar }) => (isStar ? "*" : [...values].sort((a, b) => a - b).join(","))).join(" ")
        : undefined,
    values: fields.map(({ values }) => values),
    needsBothDays,
  };
}

interface Field {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly names?: readonly string[];
}

const DAYS_IN_MONTH = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];
const MONTHS = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];

const FIELDS: readonly Field[] = [
  { name: "minute", min: 0, max: 59 },
  { name: "hour", min: 0, max: 23 },
  { name: "day of month", min: 1, max: 31 },
  { name: "month", min: 1, max: 12, names: MONTHS },
  { name: "day of week", min: 0, max: 6, names: ["sun", "mon", "tue", "wed", "thu", "fri", "sat"] },
];

function parseField(field: Field, text: string): { values: ReadonlySet<number>; isStar: boolean } {
  const values = new Set<number>();
  let isStar = false;
  for (const part of text.split(",").filter((one) => one !== "")) {
    const [range = "", step, ...rest] = part.split("/");
    if (rest.length > 0) throw new Error(`${field.name} "${part}" has more than one step`);
    const every = step === undefined ? 1 : parseNumber(field, step);
    if (every === 0) throw new Error(`${field.name} "${part}" has a step of 0`);
    const { first, last, isAll } = parseRange(field, range, step !== undefined);
    for (let value = first; value <= last; value += every) values.add(value);
    isStar ||= isAll && every === 1;
  }
  return { values, isStar };
}

interface Range {
  readonly first: number;
  readonly last: number;
  readonly isAll: boolean;
}

function parseRange(field: Field, text: string, hasStep: boolean): Range {
  const { name, min, max } = field;
  const [from = "", to, ...rest] = text.split("-");
  if (from === "*" || from === "?") return { first: min, last: max, isAll: true };
  if (rest.length > 0) throw new Error(`${name} "${text}" has more than one range`);
  const first = parseValue(field, from);
  // "5/15" means "5-59/15".
  const last = to === undefined ? (hasStep ? max : first) : parseValue(field, to);
  if (first < min || last > max || first > last)
    throw new Error(`${name} "${text}" is not a range within ${min}-${max}`);
  return { first, last, isAll: false };
}

function parseValue(field: Field, text: string): number {
  const index = field.names?.indexOf(text.toLowerCase()) ?? -1;
  return index < 0 ? parseNumber(field, text) : index + field.min;
}

function parseNumber(field: Field, text: string): number {
  if (!/^\+?\d{1,9}$/.test(text)) throw new Error(`${field.name} "${text}" is not a number`);
  return Number(text);
}
