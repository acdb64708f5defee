import { parseDuration, parseGoDuration } from "../../library/base/index.ts";
import { parsePath, type Path } from "./paths.ts";
import type { OnWarning } from "./patterns.ts";
import { scalarText } from "./steps.ts";

/** Returns the intervals of an object: numbers of seconds, or durations of Go. It has `steps` if it is a path. */
export type IntervalReader = Path | ((json: unknown) => readonly number[]);

type ValueReader = (json: unknown) => readonly unknown[];

/** Wall times in milliseconds. */
export interface NextRun {
  readonly dueAt: number;
  readonly lastAt: number;
}

/** Controllers extend an interval by up to this share, so that not all objects are due at the same time. */
export const JITTER = 0.1;

/** Parses a duration, a number of seconds, or the path of either. Throws `BAD_DURATION` or `BAD_PROFILE`. */
export function parseInterval(text: string, onWarning: OnWarning = () => {}): IntervalReader {
  if (!/^\d/.test(text)) return parsePath(text, onWarning);
  const seconds = /^\d+$/.test(text) ? Number(text) : parseDuration(text) / 1_000;
  if (seconds === 0) onWarning("use an interval above 0");
  return () => [seconds];
}

/** Returns when an object's periodic work is due: its latest `last` time plus `every`. Undefined without a run or an interval above 0. */
export function nextRun(json: unknown, every: IntervalReader, last: ValueReader): NextRun | "invalid" | undefined {
  const [value = 0] = every(json);
  const ms = millisecondsOf(value);
  if (Number.isNaN(ms)) return "invalid";
  const lastAt = latestTimeAt(last, json);
  if (ms <= 0 || lastAt === undefined) return undefined;
  // A run after the last possible date is never due.
  return Number.isNaN(new Date(lastAt + ms).getTime()) ? undefined : { dueAt: lastAt + ms, lastAt };
}

/** Returns the message for an interval for which `nextRun` has returned "invalid". */
export function invalidInterval(every: string): string {
  return `${every} is not a duration such as 1h30m`;
}

export function latestTimeAt(path: ValueReader, json: unknown): number | undefined {
  return timesAt(path, json).toSorted((a, b) => b - a)[0];
}

export function timesAt(path: ValueReader, json: unknown): readonly number[] {
  return path(json).flatMap((value) => timestampMs(value) ?? []);
}

export function timestampMs(value: unknown): number | undefined {
  const ms = typeof value === "string" ? Date.parse(value) : Number.NaN;
  return Number.isNaN(ms) ? undefined : ms;
}

/** Converts a number of seconds or a Go duration to milliseconds. Returns NaN for anything else. */
export function millisecondsOf(value: unknown): number {
  try {
    return typeof value === "number" ? value * 1_000 : parseGoDuration(scalarText(value) ?? "");
  } catch {
    return Number.NaN;
  }
}
