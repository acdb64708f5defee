// Finds out whether the delayed runs of a type have tried it.
import { formatDuration } from "../../runtime/base/index.ts";
import { newFailures } from "./oracle.ts";
import type { SuiteRun } from "./suite-run.ts";

/** Why runs that show no race prove nothing about a type. */
export interface Gap {
  readonly reason: string;
  /** False for a normal run in which no object of the type has happened to change. */
  readonly isBroken: boolean;
  readonly log: readonly string[];
}

/** Returns undefined if each run has reached its end, and one had a late event. */
export function firstGap(runs: readonly SuiteRun[], undelayed: readonly SuiteRun[]): Gap | undefined {
  for (const run of runs) {
    const reason = earlyEndOf(run);
    if (reason !== undefined) return { reason, isBroken: true, log: run.log };
  }
  const [first] = runs;
  if (!first || runs.some(hasLateEvent)) return undefined;
  return { reason: "no event was late", isBroken: newFailures(first, undelayed).length > 0, log: first.log };
}

function earlyEndOf({ end, failures, durationMs }: SuiteRun): string | undefined {
  if (!end) {
    const duration = formatDuration(Math.ceil(durationMs / 1_000) * 1_000);
    return `the run was stopped after ${duration}, so some tests may not have run`;
  }
  return end.isSuccess || failures.length > 0 ? undefined : `the run ${end.text}, but has named no failed test`;
}

function hasLateEvent({ events }: SuiteRun): boolean {
  return events.some(({ arrivedAt, deliveredAt }) => deliveredAt > arrivedAt);
}
