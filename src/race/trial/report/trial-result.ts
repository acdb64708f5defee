import type { RaceResult, SceneName } from "../result.ts";
import { titlesToAccept } from "../judge/accepted.ts";
import { firstBaselineRuns, assess, type TrialRules } from "../judge/next-run.ts";
import { countExercised, endlessTimerIn, listNotTried, unstableTitles } from "./coverage.ts";
import type { DelayResult } from "../judge/suspects.ts";
import { describeAttempt, describeRace } from "./race.ts";
import { differenceOf } from "./differences.ts";
import { nothingToDelayError } from "../judge/inconclusive.ts";
import { describeReach } from "./reach.ts";
import { hasCreated, pauseToOutlast, type RunRecord } from "../play/run-record.ts";
import type { TrialSetup } from "../setup.ts";

type ResultRules = TrialRules & Pick<TrialSetup, "goLibrary">;

/**
 * Turns the recorded runs of a trial into its result. `failure` is what has ended the trial early, if the runs do not show that.
 * After a failure, it returns the confirmed races, and throws the failure if there are none. It also throws if nothing was delayed.
 */
export function trialResult(runs: readonly RunRecord[], rules: ResultRules, failure?: unknown): RaceResult {
  const { scenes, error } = assess(runs, rules);
  const stop = failure ?? error;
  const result = resultSoFar(runs, rules, stop);
  if (stop !== undefined && result.races.length === 0) throw stop;
  if (result.delayed.length === 0) throw nothingToDelayError(scenes[0].types);
  return result;
}

/** Returns what the runs show, however few they are. `stop` is why no further run follows, unless the trial is complete. */
export function resultSoFar(runs: readonly RunRecord[], rules: ResultRules, stop: unknown): RaceResult {
  const { scenes } = assess(runs, rules);
  const [main] = scenes;
  const all = scenes.flatMap(({ evaluations, undelayed, baseline }) =>
    evaluations
      .filter((evaluation) => evaluation.state === "race")
      .map((race) => {
        const usual = undelayed.filter((run) => !race.deviations.some((deviation) => baseline.shows(run, deviation)));
        return describeRace(race, usual, rules.goLibrary);
      }),
  );
  // An accepted race can show up again in each further attempt.
  const same = Map.groupBy(all, (race) => JSON.stringify([race.delayed, titlesToAccept(race.differences)]));
  const races = [...same.values()].flatMap((found) => found.slice(0, 1));
  const tried = scenes.flatMap(({ scene, evaluations }) =>
    evaluations.filter(({ state }) => state !== "open").map(({ delay }) => ({ delay, scene: scene.name })),
  );
  const baseline = firstBaselineRuns(runs);
  const reach = describeReach(baseline);
  const advice = baseline.some(hasCreated) ? undefined : baseline.at(-1)?.namespaceAdvice;
  const pauseMs = pauseToOutlast(runs);
  const delayed = [...new Set(tried.map(({ delay }) => delay.resource))];
  return {
    races,
    delaySeconds: rules.delayMs / 1_000,
    delayed,
    alsoTried: tried
      .filter(({ delay, scene }) => delay.lateness !== "late" || scene !== "samples")
      .map(({ delay, scene }) => describeAttempt(delay, scene)),
    unchanged: main.types.unchanged,
    unstable: unstableTitles([main], races),
    unconfirmed: scenes.flatMap(({ scene, evaluations }) =>
      evaluations.flatMap((evaluation) => unconfirmedIn(evaluation, scene.name)),
    ),
    runs: runs.length,
    exercised: countExercised(main),
    ...reach,
    provesNothing: reach.provesNothing && races.length === 0,
    ...(advice !== undefined && { advice }),
    ...(pauseMs !== undefined && { pauseSeconds: pauseMs / 1_000 }),
    notTried: [...listNotTried(scenes, rules, { races, delayed }, stop), ...endlessTimerIn(runs)],
  };
}

function unconfirmedIn(evaluation: DelayResult, scene: SceneName): readonly string[] {
  const seen = evaluation.state === "cleared" ? evaluation.deviations : [];
  return seen.map(
    (deviation) => `with ${describeAttempt(evaluation.delay, scene)}, ${differenceOf(deviation).message}`,
  );
}
