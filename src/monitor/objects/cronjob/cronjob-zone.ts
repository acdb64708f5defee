import { BoundedMap, getOrCreate } from "../../../runtime/base/index.ts";
import type { Schedule } from "./cron-schedule.ts";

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

/** Comparing all zones takes milliseconds, and many CronJobs have the same schedule and the same last runs. */
const results: WeakMap<Schedule, BoundedMap<string, ZoneGuess>> = new WeakMap();
const MAX_RESULTS = 20;

/** What the runs of a CronJob without a time zone say about the zone of kube-controller-manager. */
export interface ZoneGuess {
  /** In UTC if that fits the runs as well as any zone. Otherwise, in the fitting zone in which the next run is due last. */
  readonly schedule: Schedule;
  /** When the next run is due in UTC and in every zone that fits, wall time in milliseconds. */
  readonly dueEverywhereMs: number;
}

/**
 * Finds the zones in which a schedule has these start times, the newest first, and compares their next run after `fromMs`. A time that no
 * zone explains ends the search, because the schedule has changed since. UTC stays possible for the same reason.
 */
export function guessZone(inUtc: Schedule, startTimes: readonly number[], fromMs: number): ZoneGuess {
  const known = getOrCreate(results, inUtc, () => new BoundedMap(MAX_RESULTS));
  return getOrCreate(known, `${fromMs} ${startTimes.join(" ")}`, () => compareZones(inUtc, startTimes, fromMs));
}

function compareZones(inUtc: Schedule, startTimes: readonly number[], fromMs: number): ZoneGuess {
  if (inUtc.next(fromMs) === undefined) return { schedule: inUtc, dueEverywhereMs: 0 };
  let fitting = [inUtc, ...ZONES.flatMap((zone) => inUtc.inZone(zone) ?? [])];
  for (const ms of startTimes) {
    const rest = fitting.filter((schedule) => schedule.startsAt(ms));
    if (rest.length === 0) break;
    fitting = rest;
  }
  const dueMs = (schedule: Schedule): number => schedule.next(fromMs) ?? 0;
  const latest = fitting.reduce((a, b) => (dueMs(b) > dueMs(a) ? b : a));
  return { schedule: fitting.includes(inUtc) ? inUtc : latest, dueEverywhereMs: Math.max(dueMs(latest), dueMs(inUtc)) };
}
