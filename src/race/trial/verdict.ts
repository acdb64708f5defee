// Turns the recorded runs of a trial into its result.
import { messageOf } from "../../runtime/base/index.ts";
import type { RaceResult } from "./answer.ts";
import { assess, type TrialRules } from "./assessment.ts";
import { exercisedIn, notTriedIfAny, stepsNotTried, typesNotTried } from "./coverage.ts";
import { describeDelay, differenceOf, raceOf, titleOf } from "./explain.ts";
import type { RunRecord } from "./run-record.ts";
import type { TrialSetup } from "./setup.ts";

/**
 * Judges each delay against all runs without one. `failure` is what has ended the trial early, if the runs do not show that. A confirmed race
 * survives either kind of failure: without one, this throws it.
 */
export function verdict(
  runs: readonly RunRecord[],
  rules: TrialRules & Pick<TrialSetup, "goLibrary">,
  failure?: unknown,
): RaceResult {
  const { undelayed, baseline, types, judgements, error } = assess(runs, rules);
  const confirmed = judgements.filter((judgement) => judgement.state === "race");
  const cleared = judgements.filter((judgement) => judgement.state === "cleared");
  const open = judgements.filter((judgement) => judgement.state === "open");
  const stop = failure ?? error;
  if (stop !== undefined && confirmed.length === 0) throw stop;

  const ofRaces = new Set(confirmed.flatMap(({ deviations }) => deviations.map(({ fact }) => titleOf(fact))));
  const unstable = [...new Set(baseline.unstable.map(titleOf))].filter((title) => !ofRaces.has(title));
  const baselineRuns = undelayed.filter(({ plan }) => plan.purpose === "baseline");
  const remaining = open.map(({ delay }) => delay.resource);
  return {
    races: confirmed.map((race) => {
      const usual = undelayed.filter((run) => !race.deviations.some((deviation) => baseline.shows(run, deviation)));
      return raceOf(race, usual, rules.goLibrary);
    }),
    delaySeconds: rules.delayMs / 1_000,
    delayed: types.changed.filter((type) => !remaining.includes(type)),
    unchanged: types.unchanged,
    unstable,
    unconfirmed: cleared.flatMap(({ delay, deviations, run }) =>
      deviations.map((deviation) => `with ${describeDelay(delay)}, ${differenceOf(deviation, run).message}`),
    ),
    runs: runs.length,
    exercised: exercisedIn(baselineRuns),
    notTried: [
      ...notTriedIfAny("delaying", remaining, `the trial has ended early: ${messageOf(stop)}`),
      ...stepsNotTried(baselineRuns),
      ...notTriedIfAny("comparing", unstable, "runs without a delay differ in that, which can be a race too"),
      ...typesNotTried(types),
    ],
  };
}
