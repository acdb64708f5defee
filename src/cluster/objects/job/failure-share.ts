// Notices work that fails often, although it succeeds in between.
//
// Suppose that four out of five runs of a five-minute CronJob fail. It never goes long without a success, but most of
// its work isn't done. So a spell of failures begins when half of the recent runs have failed, and a single success
// doesn't end it. The spell begins and ends at different shares, because otherwise its alert would come and go.
import { type FinishedRun, STOPPED_AFTER_MS } from "./finished-run.ts";

const WINDOW = 20;
const FAILURES_TO_BEGIN = 10;
const FAILURES_TO_END = 4;

/** After an outage of this many runs, the first success may be luck. If the next run fails again, the spell goes on. */
const STREAK_TO_BEGIN = 6;

/** How many successes in a row end a spell: an outage is over sooner than a time in which successes meant little. */
const SUCCESSES_TO_END = { outage: 2, mixed: 12 } as const;

/** What a workload's runs have shown up to some time. Times are wall time in milliseconds. */
export interface FailureShare {
  /** When the last counted run was created. */
  readonly untilMs: number;
  /** For each recent run since the first recent failure: when it failed, or `SUCCESS`. */
  readonly results: readonly number[];
  readonly spell?: { readonly sinceMs: number; readonly kind: keyof typeof SUCCESSES_TO_END } | undefined;
}

const SUCCESS = 0;

export const NO_RUNS: FailureShare = { untilMs: 0, results: [] };

/**
 * Counts more runs, which must be sorted by their start: a Job keeps the template that it started with, so an old run that fails after
 * a repaired one has succeeded is no relapse. Skips those that `share` has counted already.
 */
export function withRuns(share: FailureShare, runs: readonly FinishedRun[]): FailureShare {
  return runs.filter(({ createdMs }) => createdMs > share.untilMs).reduce(withRun, share);
}

export function countFailures({ results }: Pick<FailureShare, "results">): number {
  return results.filter(isFailure).length;
}

function withRun(share: FailureShare, { createdMs, endMs, hasFailed }: FinishedRun): FailureShare {
  // After a long gap, the work has either stopped in between, or the Jobs of its successes are gone.
  const before = createdMs - share.untilMs > STOPPED_AFTER_MS ? NO_RUNS : share;
  const all = [...before.results, hasFailed ? endMs : SUCCESS].slice(-WINDOW);
  const results = all.some(isFailure) ? all.slice(all.findIndex(isFailure)) : [];
  if (hasFailed) return { untilMs: createdMs, results, spell: spellAfterFailure(before.spell, results) };
  const { spell } = before;
  const isRare = spell?.kind === "mixed" && countFailures({ results }) <= FAILURES_TO_END;
  const isOver = spell !== undefined && (isRare || streakOf(results) >= SUCCESSES_TO_END[spell.kind]);
  // The failures of a spell that is over must not start the next one.
  return isOver ? { untilMs: createdMs, results: [] } : { untilMs: createdMs, results, spell };
}

function spellAfterFailure(spell: FailureShare["spell"], results: readonly number[]): FailureShare["spell"] {
  const streak = streakOf(results);
  if (spell) return streak === 1 ? { ...spell, kind: "mixed" } : spell;
  if (streak >= STREAK_TO_BEGIN) return { sinceMs: results.at(-streak) as number, kind: "outage" };
  return countFailures({ results }) >= FAILURES_TO_BEGIN ? { sinceMs: results[0] as number, kind: "mixed" } : undefined;
}

/** Returns how many runs in a row have ended as the last one did. */
function streakOf(results: readonly number[]): number {
  const hasFailed = isFailure(results.at(-1) ?? SUCCESS);
  return results.length - 1 - results.findLastIndex((result) => isFailure(result) !== hasFailed);
}

function isFailure(result: number): boolean {
  return result !== SUCCESS;
}
