// Turns the recorded runs of a trial into its result.
import { messageOf, messageWithoutRemedy } from "../../runtime/base/index.ts";
import type { NotTried, RaceResult, SceneName } from "./answer.ts";
import { assess, type Assessment, isTooSlowForMore, needsBaselineRun, type TrialRules } from "./assessment.ts";
import { exercisedIn, notTriedIfAny, stepsNotTried, typesNotTried } from "./coverage.ts";
import { describeAttempt, differenceOf, raceOf, titleOf } from "./explain.ts";
import { nothingToDelayError } from "./inconclusive.ts";
import type { Evaluation } from "./evaluation.ts";
import { LATENESSES } from "./perturbations.ts";
import type { RunRecord } from "./run-record.ts";
import { SCENE_TITLES } from "./scenes.ts";
import type { TrialSetup } from "./setup.ts";

const SKIPPED_FOR_TIMER: NotTried = {
  what: "other kinds of lateness, and further scenarios",
  reason: "each run waits for a timer, and --resource TYPE tries them",
};

/**
 * Evaluates each delay against all runs of its scene without one. `failure` is what has ended the trial early, if the runs do not show that. A
 * confirmed race survives either kind of failure: without one, this throws it.
 */
export function verdict(
  runs: readonly RunRecord[],
  rules: TrialRules & Pick<TrialSetup, "goLibrary">,
  failure?: unknown,
): RaceResult {
  const { scenes, error } = assess(runs, rules);
  const [main] = scenes;
  const races = scenes.flatMap(({ evaluations, undelayed, baseline }) =>
    evaluations
      .filter((evaluation) => evaluation.state === "race")
      .map((race) => {
        const usual = undelayed.filter((run) => !race.deviations.some((deviation) => baseline.shows(run, deviation)));
        return raceOf(race, usual, rules.goLibrary);
      }),
  );
  const stop = failure ?? error;
  if (stop !== undefined && races.length === 0) throw stop;

  const ofRaces = new Set(races.flatMap(({ differences }) => differences.map(({ title }) => title)));
  const unstableIn = (some: readonly Assessment[]): readonly string[] =>
    [...new Set(some.flatMap(({ baseline }) => baseline.unstable.map(titleOf)))].filter((title) => !ofRaces.has(title));
  const played = scenes.filter((scene) => scene === main || !scene.error);
  const tried = scenes.flatMap(({ scene, evaluations }) =>
    evaluations.filter(({ state }) => state !== "open").map(({ delay }) => ({ delay, scene: scene.name })),
  );
  if (tried.length === 0) throw nothingToDelayError(main.types);
  const randomFields = [...new Set(played.flatMap(({ baseline }) => [...baseline.randomFields]))];
  const { latenesses = LATENESSES } = rules;
  const hasMore = latenesses.some((lateness) => lateness !== "late");
  const notTried = [
    ...scenes.flatMap((scene) => attemptsNotTried(scene, scene === main, stop)),
    ...(isTooSlowForMore(main, rules) ? [SKIPPED_FOR_TIMER] : []),
    ...played.flatMap(({ undelayed }) => stepsNotTried(undelayed.filter(isBaseline))),
    ...notTriedIfAny("comparing", unstableIn(played), "runs without a delay differ in that, which can be a race too"),
    ...notTriedIfAny("comparing", randomFields, "runs without a delay have different values there"),
    ...notTriedIfAny(
      "further runs for",
      hasMore ? races.map(({ delayed }) => delayed) : [],
      "its race would show in each",
    ),
    ...notTriedIfAny(
      "the lateness",
      LATENESSES.filter((lateness) => !latenesses.includes(lateness)),
      "another kind was chosen",
    ),
    ...typesNotTried({
      ...main.types,
      unchanged: main.types.unchanged.filter((type) => !tried.some(({ delay }) => delay.resource === type)),
    }),
  ];
  return {
    races,
    delaySeconds: rules.delayMs / 1_000,
    delayed: [...new Set(tried.map(({ delay }) => delay.resource))],
    alsoTried: tried
      .filter(({ delay, scene }) => delay.lateness !== "late" || scene !== "samples")
      .map(({ delay, scene }) => describeAttempt(delay, scene)),
    unchanged: main.types.unchanged,
    unstable: unstableIn([main]),
    unconfirmed: scenes.flatMap(({ scene, evaluations }) =>
      evaluations.flatMap((evaluation) => unconfirmedIn(evaluation, scene.name)),
    ),
    runs: runs.length,
    exercised: exercisedIn(main.undelayed.filter(isBaseline)),
    notTried: [...new Map(notTried.map((entry) => [entry.what, entry])).values()],
  };
}

function isBaseline({ plan }: RunRecord): boolean {
  return plan.purpose === "baseline";
}

function unconfirmedIn(evaluation: Evaluation, scene: SceneName): readonly string[] {
  const seen = evaluation.state === "cleared" ? evaluation.deviations : [];
  return seen.map(
    (deviation) => `with ${describeAttempt(evaluation.delay, scene)}, ${differenceOf(deviation).message}`,
  );
}

function attemptsNotTried(
  { scene, undelayed, evaluations, leftOut, error }: Assessment,
  isMain: boolean,
  stop: unknown,
): readonly NotTried[] {
  const title = SCENE_TITLES[scene.name];
  const ended = `the trial has ended early: ${messageOf(stop)}`;
  if (error && !isMain)
    return [
      {
        what: scene.raisesGeneration ? "raising the generation" : title,
        reason: `with that, ${messageWithoutRemedy(error)}`,
      },
    ];
  if (needsBaselineRun(undelayed)) return [{ what: title, reason: ended }];
  const open = evaluations.filter(({ state }) => state === "open").map(({ delay }) => delay.resource);
  const action = title ? `${title}, while delaying` : "delaying";
  return [
    ...notTriedIfAny(action, [...new Set(open)], ended),
    ...notTriedIfAny(
      action,
      [...new Set(leftOut.map(([, type]) => type))],
      "that keeps the trial short, and --resource TYPE tries it",
    ),
  ];
}
