// Infers the time zone in which the CronJob controller reads a schedule.
//
// Without `spec.timeZone`, a schedule is in kube-controller-manager's local time, which the API doesn't expose. If `0 2
// * * *` last ran at 07:00 UTC, the controller may be in New York, and we mustn't report the run as overdue at 02:05
// UTC. So we keep the zones that explain the past runs, and wait until the next run is due in all of them.
import { BoundedMap } from "../../../library/base/index.ts";
import type { CronSchedule } from "./cron-schedule.ts";
import { UTC } from "./time-zone.ts";

/** A zone for each offset from UTC and each rule for daylight saving time that a server is likely to have. */
const ZONES: readonly string[] = Object.entries({
  Europe: "Berlin London Helsinki Moscow",
  America:
    "New_York Chicago Denver Los_Angeles Anchorage Halifax St_Johns Phoenix Mexico_City Bogota Caracas Santiago Sao_Paulo Noronha",
  Asia: "Shanghai Tokyo Kolkata Bangkok Dubai Karachi Dhaka Tehran Kabul Kathmandu Yangon Jerusalem",
  Africa: "Lagos Johannesburg Cairo",
  Australia: "Sydney Brisbane Adelaide Darwin",
  Pacific: "Auckland Honolulu Noumea Fiji Tongatapu Pago_Pago",
  Atlantic: "Azores",
}).flatMap(([area, cities]) => cities.split(" ").map((city) => `${area}/${city}`));

/**
 * Caches the guesses, because comparing all zones takes milliseconds, and many CronJobs share a schedule and their last
 * start times. Each schedule keeps up to `MAX_RESULTS` guesses, which are garbage collected with it.
 */
const results: WeakMap<CronSchedule, BoundedMap<string, ZoneGuess>> = new WeakMap();
const MAX_RESULTS = 20;

/** What the runs of a CronJob without a time zone say about the zone of kube-controller-manager. */
export interface ZoneGuess {
  /** The schedule in UTC if that fits the runs. Otherwise, in the fitting zone where the next run is due last. */
  readonly schedule: CronSchedule;
  /** When the next run is due in UTC and in every zone that fits, wall time in milliseconds. */
  readonly dueEverywhereMs: number;
}

/**
 * Narrows down the zones by past start times (newest first), and compares their next run after `fromMs`. We stop at a
 * start time that no zone explains, because the schedule must have changed since. An edit could also be why UTC doesn't
 * fit, so `dueEverywhereMs` always includes UTC.
 */
export function guessZone(inUtc: CronSchedule, startTimes: readonly number[], fromMs: number): ZoneGuess {
  const known = results.getOrInsertComputed(inUtc, () => new BoundedMap(MAX_RESULTS));
  return known.getOrInsertComputed(`${fromMs} ${startTimes.join(" ")}`, () => compareZones(inUtc, startTimes, fromMs));
}

function compareZones(inUtc: CronSchedule, startTimes: readonly number[], fromMs: number): ZoneGuess {
  if (inUtc.next(fromMs) === undefined) return { schedule: inUtc, dueEverywhereMs: 0 };
  let fitting = [inUtc, ...ZONES.flatMap((zone) => inUtc.inZone(zone) ?? [])];
  for (const ms of startTimes) {
    const rest = fitting.filter((schedule) => schedule.startsAt(ms));
    if (rest.length === 0) break;
    fitting = rest;
  }
  const dueMs = (schedule: CronSchedule): number => schedule.next(fromMs) ?? 0;
  const latest = fitting.reduce((a, b) => (dueMs(b) > dueMs(a) ? b : a));
  return { schedule: fitting.includes(inUtc) ? inUtc : latest, dueEverywhereMs: Math.max(dueMs(latest), dueMs(inUtc)) };
}

/** The offsets to try when two versions of the time zone database disagree, as they may about daylight saving time. */
const SHIFTS_MS: readonly number[] = [-3_600_000, 3_600_000];

/** A schedule as a controller with other rules for its zone runs it. */
export interface ShiftedSchedule {
  readonly schedule: CronSchedule;
  /**
   * Returns when the next run is due under both the controller's rules and ours, since they may agree again by then.
   */
  readonly dueEverywhere: (fromMs: number) => number;
}

/** Returns the schedule shifted by an hour, if only that fits the last start. The controller's zone data may differ from Node.js's. */
export function shiftedSchedule(given: CronSchedule, lastMs: number): ShiftedSchedule | undefined {
  if (given.zone === UTC || Number.isNaN(lastMs) || given.startsAt(lastMs)) return undefined;
  const dueMs = (shiftMs: number): number => given.shiftedBy(shiftMs).next(lastMs) ?? 0;
  const fitting = SHIFTS_MS.filter((ms) => given.shiftedBy(ms).startsAt(lastMs));
  const [shiftMs] = fitting.toSorted((a, b) => dueMs(b) - dueMs(a));
  if (shiftMs === undefined) return undefined;
  const schedule = given.shiftedBy(shiftMs);
  return {
    schedule,
    dueEverywhere: (fromMs) => Math.max(schedule.next(fromMs) ?? 0, given.next(fromMs + Math.max(0, shiftMs)) ?? 0),
  };
}
