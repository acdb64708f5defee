import { compareText } from "../../library/base/index.ts";
import type { DeepReadonly, Event, Pod, Time } from "../../library/kube/index.ts";

/** When a state began, and what that time comes from: an API field, or "observed" if the API has no time for it. */
export interface Since {
  /** Wall time in milliseconds. */
  readonly sinceMs: number;
  readonly sinceSource: string;
}

/** Parses an API timestamp. Returns undefined if it is missing or invalid. Only files from users contain invalid times. */
export function sinceOf(time: Time | undefined, sinceSource: string): Since | undefined {
  const sinceMs = Date.parse(time ?? "");
  return Number.isNaN(sinceMs) ? undefined : { sinceMs, sinceSource };
}

/** The source of ages that the API has no timestamp for. */
export const OBSERVED = "observed";

export function observedAt(sinceMs: number): Since {
  return { sinceMs, sinceSource: OBSERVED };
}

/** Copies only the two fields of `Since`, for a finding that is as old as one of its pods, Jobs or events. */
export function pickSince({ sinceMs, sinceSource }: Since): Since {
  return { sinceMs, sinceSource };
}

/** Returns the first of these wall times that is still to come. */
export function nextAfter(now: number, times: readonly (number | undefined)[]): number | undefined {
  const ahead = times.filter((at) => at !== undefined && at > now && Number.isFinite(at)) as number[];
  return ahead.length > 0 ? Math.min(...ahead) : undefined;
}

/** Adds a duration, which `plus` names. Returns undefined if the result is not a valid date. */
export function afterSince(since: Since | undefined, ms: number, plus: string): Since | undefined {
  if (!since) return undefined;
  const sinceMs = new Date(since.sinceMs + ms).getTime();
  return Number.isNaN(sinceMs) ? undefined : { sinceMs, sinceSource: `${since.sinceSource} + ${plus}` };
}

/** Returns the latest of the known times. */
export function latestOf(...times: readonly (Since | undefined)[]): Since | undefined {
  return times.reduce((a, b) => (a && b ? (bySince(a, b) >= 0 ? a : b) : (a ?? b)), undefined);
}

/** Sorts the oldest first. Equal times are sorted by source, so that the result does not depend on the order of the input. */
export function bySince(a: Since, b: Since): number {
  return a.sinceMs - b.sinceMs || compareText(b.sinceSource, a.sinceSource);
}

/** Sorts states of pods: the oldest first, then by name. */
export function bySinceAndPod<T extends Since & { readonly pod: DeepReadonly<Pod> }>(a: T, b: T): number {
  return bySince(a, b) || compareText(a.pod.metadata.name, b.pod.metadata.name);
}

/** When an event was first seen. The two event APIs use different fields. */
export function firstSeen({ reason, firstTimestamp, eventTime }: DeepReadonly<Event>): Since | undefined {
  return sinceOf(firstTimestamp, `event ${reason} firstTimestamp`) ?? sinceOf(eventTime, `event ${reason} eventTime`);
}

export function lastSeen(event: DeepReadonly<Event>): Since | undefined {
  const { reason, lastTimestamp, series } = event;
  return (
    sinceOf(series?.lastObservedTime, `event ${reason} series`) ??
    sinceOf(lastTimestamp, `event ${reason} lastTimestamp`) ??
    firstSeen(event)
  );
}

/** RFC 3339 requires years with four digits. A duration in an object's spec may lead to any other year. */
const FIRST_MS = Date.parse("0000-01-01T00:00:00Z");
const LAST_MS = Date.parse("9999-12-31T23:59:59Z");

/** Formats a time as the API does: UTC, whole seconds. Clamps times that RFC 3339 cannot express. */
export function rfc3339(ms: number): string {
  return `${new Date(Math.min(Math.max(ms, FIRST_MS), LAST_MS)).toISOString().slice(0, 19)}Z`;
}

/** When a state without an API timestamp was first seen. */
export interface ObservedState {
  /** Changes when the state ends, so that a later one has its own age. */
  readonly token: string;
  /** Wall time in milliseconds. */
  readonly sinceMs: number;
}
