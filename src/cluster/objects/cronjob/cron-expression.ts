// Parses a schedule as the CronJob controller does. croner and cron-parser each give other times than Kubernetes for
// about one in twenty of the schedules that we test, and reject others that it accepts, such as `@every 1h`.
import { parseGoDuration } from "../../../library/base/index.ts";

/** A schedule without its time zone. */
export type CronExpression = { readonly everyMs: number } | CronFields;

/** What each of the five fields matches, in ascending order. */
export interface CronFields {
  readonly minutes: readonly number[];
  readonly hours: readonly number[];
  readonly days: readonly number[];
  readonly months: readonly number[];
  readonly weekdays: readonly number[];
  /** One of the two day fields is `*`, so a day must match both. Otherwise it may match either. */
  readonly needsBothDays: boolean;
}

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS: number = 24 * HOUR_MS;

/** Whether the fields match a local time, which is given in milliseconds as if it were UTC. */
export function matchesTime(fields: CronFields, localMs: number): boolean {
  const at = new Date(localMs);
  return (
    fields.minutes.includes(at.getUTCMinutes()) && fields.hours.includes(at.getUTCHours()) && matchesDay(fields, at)
  );
}

/** Returns the first match after a local time, on a day that begins no later than `untilMs`. All times are given as if they were UTC. */
export function nextMatch(fields: CronFields, afterMs: number, untilMs: number): number | undefined {
  for (let dayMs = Math.floor(afterMs / DAY_MS) * DAY_MS; dayMs <= untilMs; dayMs += DAY_MS) {
    const sinceMidnightMs = matchesDay(fields, new Date(dayMs)) ? nextTimeOfDay(fields, afterMs - dayMs) : undefined;
    if (sinceMidnightMs !== undefined) return dayMs + sinceMidnightMs;
  }
  return undefined;
}

/**
 * Whether the controller's library reaches this local time by stepping from midnight to midnight, because only the day before it does
 * not match. Takes the time as if it were UTC.
 */
export function isReachedByDays(fields: CronFields, midnightMs: number): boolean {
  const dayBefore = new Date(midnightMs - DAY_MS);
  const isSameSearch = fields.months.includes(dayBefore.getUTCMonth() + 1);
  return midnightMs % DAY_MS === 0 && isSameSearch && !matchesDay(fields, dayBefore);
}

function matchesDay({ days, months, weekdays, needsBothDays }: CronFields, at: Date): boolean {
  if (!months.includes(at.getUTCMonth() + 1)) return false;
  const hasDay = days.includes(at.getUTCDate());
  const hasWeekday = weekdays.includes(at.getUTCDay());
  return needsBothDays ? hasDay && hasWeekday : hasDay || hasWeekday;
}

function nextTimeOfDay({ hours, minutes }: CronFields, afterMs: number): number | undefined {
  for (const hour of hours) {
    if ((hour + 1) * HOUR_MS <= afterMs) continue;
    const minute = minutes.find((candidate) => hour * HOUR_MS + candidate * MINUTE_MS > afterMs);
    if (minute !== undefined) return hour * HOUR_MS + minute * MINUTE_MS;
  }
  return undefined;
}

const SHORTHANDS: Readonly<Record<string, string>> = {
  "@yearly": "0 0 1 1 *",
  "@annually": "0 0 1 1 *",
  "@monthly": "0 0 1 * *",
  "@weekly": "0 0 * * 0",
  "@daily": "0 0 * * *",
  "@midnight": "0 0 * * *",
  "@hourly": "0 * * * *",
};

export const EVERY = "@every ";

/** Go stores durations as 63 bits of nanoseconds. */
const MAX_DURATION_MS = 2 ** 63 / 1e6;

/**
 * Parses what kube-controller-manager accepts: five standard fields or a shorthand
 * (https://pkg.go.dev/github.com/robfig/cron/v3, ParseStandard). Throws an Error that names the field and the value.
 */
export function parseExpression(text: string): CronExpression {
  if (text.startsWith(EVERY)) {
    const ms = parseGoDuration(text.slice(EVERY.length));
    if (ms > MAX_DURATION_MS) throw new Error(`duration ${text.slice(EVERY.length)} is too long`);
    return { everyMs: Math.max(1_000, Math.floor(ms / 1_000) * 1_000) };
  }
  if (text.startsWith("@") && SHORTHANDS[text] === undefined) throw new Error(`unknown shorthand ${text}`);
  const parts = (SHORTHANDS[text] ?? text).split(/\s+/).filter((part) => part !== "");
  if (parts.length !== FIELDS.length) throw new Error(`expected 5 fields, found ${parts.length}`);
  const fields = FIELDS.map((field, index) => parseField(field, parts[index] ?? ""));
  const [minutes = [], hours = [], days = [], months = [], weekdays = []] = fields.map(({ values }) =>
    [...values].sort((a, b) => a - b),
  );
  const [, , dayField, , weekdayField] = fields;
  const needsBothDays = dayField?.isStar === true || weekdayField?.isStar === true;
  return { minutes, hours, days, months, weekdays, needsBothDays };
}

interface FieldDef {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly names?: readonly string[];
}

const MONTHS = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];

const FIELDS: readonly FieldDef[] = [
  { name: "minute", min: 0, max: 59 },
  { name: "hour", min: 0, max: 23 },
  { name: "day of month", min: 1, max: 31 },
  { name: "month", min: 1, max: 12, names: MONTHS },
  { name: "day of week", min: 0, max: 6, names: ["sun", "mon", "tue", "wed", "thu", "fri", "sat"] },
];

function parseField(field: FieldDef, text: string): { values: ReadonlySet<number>; isStar: boolean } {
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

function parseRange(field: FieldDef, text: string, hasStep: boolean): { first: number; last: number; isAll: boolean } {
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

function parseValue(field: FieldDef, text: string): number {
  const index = field.names?.indexOf(text.toLowerCase()) ?? -1;
  return index < 0 ? parseNumber(field, text) : index + field.min;
}

function parseNumber(field: FieldDef, text: string): number {
  if (!/^\+?\d{1,9}$/.test(text)) throw new Error(`${field.name} "${text}" is not a number`);
  return Number(text);
}
