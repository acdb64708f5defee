// What the recorded runs of a trial show so far. The next run and the verdict are both read from this.
import { Baseline } from "./compare.ts";
import { type InconclusiveError, noProofError } from "./inconclusive.ts";
import { type Judgement, judgeDelay } from "./judge.ts";
import { isFailedStart, longestDurations, type RunPlan, type RunRecord } from "./run-record.ts";
import type { TrialSetup } from "./setup.ts";
import { selectTypes, type TypeSelection } from "./type-selection.ts";

/** The choices of the user that decide which runs a trial has. */
export type TrialRules = Pick<TrialSetup, "delayMs" | "resource">;

export interface Assessment {
  /** The complete runs without a delay, the controls too. */
  readonly undelayed: readonly RunRecord[];
  readonly baseline: Baseline;
  readonly types: TypeSelection;
  /** One for each delay, once the baseline is complete. */
  readonly judgements: readonly Judgement[];
  /** Why the trial cannot continue. */
  readonly error: InconclusiveError | undefined;
}

/** A program that has never connected is more likely broken than slow. */
const STARTS = { first: 2, later: 3 };

export function assess(all: readonly RunRecord[], { delayMs, resource }: TrialRules): Assessment {
  const runs = all.filter((run) => !isFailedStart(run));
  const undelayed = runs.filter(({ plan, problem }) => plan.purpose !== "delayed" && !problem);
  const baseline = new Baseline(undelayed);
  const types = selectTypes(undelayed.slice(0, 2), resource);
  const judged = [...undelayed, ...runs.filter(({ plan }) => plan.purpose === "delayed")];
  const judgements = (needsBaselineRun(undelayed) ? [] : types.changed).map((type) => {
    const own = judged.filter(({ plan }) => plan.delay?.resource === type);
    return judgeDelay({ resource: type, ms: delayMs }, own, baseline);
  });
  const maxStarts = runs.length > 0 ? STARTS.later : STARTS.first;
  const mayStartAgain = failedStartsInRow(all) < maxStarts;
  const error = noProofError({ runs: all, undelayed, types, mayStartAgain, isComplete: !needsBaselineRun(undelayed) });
  return { undelayed, baseline, types, judgements, error };
}

/** Returns undefined when the trial is over. */
export function nextRun(runs: readonly RunRecord[], rules: TrialRules): RunPlan | undefined {
  const { undelayed, judgements, error } = assess(runs, rules);
  if (error) return undefined;
  if (needsBaselineRun(undelayed)) return { purpose: "baseline", leastDurations: longestDurations(undelayed) };
  return judgements.find((judgement) => judgement.state === "open")?.next;
}

/** If two runs disagree, a third shows which is the usual result. */
function needsBaselineRun(undelayed: readonly RunRecord[]): boolean {
  return undelayed.length < 2 || (undelayed.length === 2 && new Baseline(undelayed).unstable.length > 0);
}

export function failedStartsInRow(runs: readonly RunRecord[]): number {
  return runs.length - 1 - runs.findLastIndex((run) => !isFailedStart(run));
}
