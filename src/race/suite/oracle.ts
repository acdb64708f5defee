// Decides which failed test shows a race. Most new failures are only timeouts. One with a current cache is a result that has stayed wrong.
import { basename, dirname } from "node:path";
import type { TimedFailure } from "./failures.ts";
import type { SuiteEvent } from "./late-proxy.ts";
import type { SuiteRun } from "./suite-run.ts";

/** For this long before a failure, or for the delay if that is longer, no event may be waiting or arriving. */
const MIN_QUIET_MS = 500;

/** The state of the watches at a failure. */
export interface WatchesAtFailure {
  /** How long ago the last event was delivered. Negative if one was still waiting. */
  readonly currentMs: number;
  readonly lastLateEvent: SuiteEvent | undefined;
}

/** Returns the failures of tests that succeed in all runs without a delay, in their order. */
export function newFailures(run: SuiteRun, undelayed: readonly SuiteRun[]): readonly TimedFailure[] {
  const known = new Set(undelayed.flatMap(({ failures }) => failures.map(({ test }) => test)));
  return run.failures.filter(({ test }) => !known.has(test)).toSorted((a, b) => (a.at ?? 0) - (b.at ?? 0));
}

/** Returns why a failure in a delayed run is no sign of a race, or undefined if it is one. */
export function excuseFor(failure: TimedFailure, run: SuiteRun, delayMs: number): string | undefined {
  if (failure.at === undefined) return "the time of the failure is unknown without go test -json";
  const { currentMs, lastLateEvent } = watchesAt(failure, run);
  if (!lastLateEvent) return "no event had been late before the failure";
  return currentMs < Math.max(MIN_QUIET_MS, delayMs)
    ? "events were still late at the failure, so a timeout may be too short"
    : undefined;
}

/**
 * Returns the objects that were late while a test timed out before one of the `suspects`. Such a test may skip its cleanup, and so break a
 * later one. A repetition in which these objects are on time shows whether the suspect fails by itself.
 */
export function objectsOfEarlierTimeouts(
  failures: readonly TimedFailure[],
  suspects: readonly TimedFailure[],
  { events }: SuiteRun,
): readonly string[] {
  const until = suspects.at(-1)?.at ?? 0;
  const earlier = failures.filter((failure) => !suspects.includes(failure) && (failure.at ?? Infinity) < until);
  const isDuringOne = ({ arrivedAt, deliveredAt }: SuiteEvent): boolean =>
    deliveredAt > arrivedAt &&
    earlier.some(({ at = 0, durationMs }) => arrivedAt >= at - durationMs && arrivedAt <= at);
  return events.filter(isDuringOne).map(({ name }) => name);
}

export function watchesAt({ at = 0, location }: TimedFailure, run: SuiteRun): WatchesAtFailure {
  // Packages run in parallel, each in its own folder and with its own API server.
  const ofPackage = run.events.filter(({ folder }) => basename(location) !== location && folder === dirname(location));
  const events = (ofPackage.length > 0 ? ofPackage : run.events).filter(({ arrivedAt }) => arrivedAt <= at);
  const lastDelivery = events.reduce((last, { deliveredAt }) => Math.max(last, deliveredAt), 0);
  return {
    currentMs: at - lastDelivery,
    lastLateEvent: events.findLast(({ arrivedAt, deliveredAt }) => deliveredAt > arrivedAt),
  };
}
