// Builds the parts of the result that say how much a trial proves: what the program wrote, and what we didn't try.
//
// "No race found" means little if, say, every attempt to create a Certificate was rejected, and the controller never
// got any further. So whenever another file skips a type, a scene or a comparison, this file should list it with a
// reason.
import { formatDuration, messageOf, messageWithoutRemedy } from "../../../library/base/index.ts";
import type { Exercised, NotTried, Race, RaceResult } from "../result.ts";
import {
  type SceneStatus,
  isTooSlowForMore,
  needsBaselineRun,
  racyTypes,
  type TrialAssessment,
  type TrialRules,
} from "../judge/next-run.ts";
import { typeAndField, valuesKey } from "../judge/baseline.ts";
import { factTitle } from "../judge/accepted.ts";
import { RESUMING_MS } from "../play/limits.ts";
import { DEFAULT_LATENESSES } from "../delays.ts";
import type { RunWrite } from "../play/recorder.ts";
import type { FailedRequest } from "../play/refusals.ts";
import { type RunRecord, programWrites } from "../play/run-record.ts";
import { SCENE_TITLES } from "../judge/attempts.ts";

const SKIPPED_FOR_TIMER: NotTried = {
  what: "other kinds of delay, and additional scenarios",
  reason: "each run has to wait for a timer; use --resource TYPE to try them",
};

/** Returns how many objects of each type the program has created, changed and deleted: the highest count of any baseline run. */
export function countExercised(scene: SceneStatus): readonly Exercised[] {
  const runs = baselineRuns(scene).map(programWrites);
  const types = new Set(runs.flat().map(({ resource }) => resource));
  return [...types].toSorted().map((resource) => {
    const count = (verb: RunWrite["verb"]): number => {
      const matching = runs.map((writes) => writes.filter((one) => one.resource === resource && one.verb === verb));
      return Math.max(...matching.map((writes) => new Set(writes.map(({ uid }) => uid)).size));
    };
    return { resource, created: count("created"), changed: count("changed"), deleted: count("deleted") };
  });
}

/** Returns the titles of what differs between runs without a delay, unless it is part of a race. */
export function unstableTitles(scenes: readonly SceneStatus[], races: readonly Race[]): readonly string[] {
  const racedTitles = new Set(races.flatMap(({ differences }) => differences.map(({ title }) => title)));
  const titles = new Set(scenes.flatMap(({ baseline }) => baseline.unstable.map(factTitle)));
  return [...titles].filter((title) => !racedTitles.has(title));
}

/**
 * Returns everything that the trial skipped or didn't compare, with reasons. `stop` is the error that ended it early,
 * if any.
 */
export function listNotTried(
  scenes: TrialAssessment["scenes"],
  rules: TrialRules,
  { races, delayed }: Pick<RaceResult, "races" | "delayed">,
  stop: unknown,
): readonly NotTried[] {
  const [main] = scenes;
  const { latenesses = DEFAULT_LATENESSES } = rules;
  const played = scenes.filter((scene) => scene === main || !scene.error);
  const randomFields = new Set(played.flatMap(({ baseline }) => [...baseline.randomFields]));
  const racy = latenesses.some((lateness) => lateness !== "late")
    ? scenes.flatMap((scene) => racyTypes(scene, rules))
    : [];
  const unchosen = DEFAULT_LATENESSES.filter((lateness) => !latenesses.includes(lateness));
  const unchanged = main.types.unchanged.filter((type) => !delayed.includes(type));
  const all = [
    ...scenes.flatMap((scene) => attemptsNotTried(scene, scene === main, stop)),
    ...(isTooSlowForMore(main, rules) ? [SKIPPED_FOR_TIMER] : []),
    ...notTriedIfAny(
      "comparing the status of",
      [...main.baseline.retriedTypes],
      "it changes with each retry of a persistent error",
    ),
    ...played.flatMap((scene) => stepsNotTried(baselineRuns(scene))),
    ...notTriedIfAny(
      "comparing",
      unstableTitles(played, races),
      "this varies even between runs without a delay, which may also be a race",
    ),
    ...notTriedIfAny("comparing", [...randomFields], "the values vary even between runs without a delay"),
    ...notTriedIfAny("more runs for", racy, "its race would show up in all of them"),
    ...notTriedIfAny("the delay kinds", unchosen, "another kind was chosen"),
    ...notTriedIfAny("delaying", unchanged, "they are watched, but had no events"),
    ...notTriedIfAny("delaying", main.types.unwanted, "another type was chosen"),
    ...notTriedIfAny(
      "checking for early finalizer removal with",
      [...new Set(played.flatMap(({ baseline }) => [...baseline.leftChildren]))],
      "they outlive their owner even without a delay",
    ),
    ...notTriedIfAny(
      "comparing",
      [...new Set(played.flatMap(skippedFields))],
      "they differ, but look like timestamps, versions, messages or attempt counts",
    ),
  ];
  return [...new Map(all.map((entry) => [entry.what, entry])).values()];
}

/** Returns the skipped fields whose values differ between runs that had no race. Skipping the others hides nothing. */
function skippedFields({ undelayed, evaluations }: SceneStatus): readonly string[] {
  const delayed = evaluations.flatMap((evaluation) => (evaluation.state === "cleared" ? evaluation.run : []));
  const runs = [...undelayed, ...delayed].map(({ facts }) =>
    Map.groupBy(
      facts.filter(({ isExcused, field }) => isExcused && field !== undefined),
      typeAndField,
    ),
  );
  const fields = new Set(runs.flatMap((run) => [...run.keys()]));
  return [...fields].filter((field) => new Set(runs.map((run) => valuesKey(run.get(field)))).size > 1);
}

export function endlessTimerIn(runs: readonly RunRecord[]): readonly NotTried[] {
  const reason = `it was still active after ${formatDuration(RESUMING_MS)}, as if on a repeating timer. Use --settle to set a longer quiet period`;
  const isEndless = runs.some(({ pauses }) => pauses?.haveEnded === false);
  return isEndless ? [{ what: "what the controller does after its pauses", reason }] : [];
}

export function notTriedIfAny(action: string, subjects: readonly string[], reason: string): readonly NotTried[] {
  return subjects.length > 0 ? [{ what: `${action} ${subjects.join(", ")}`, reason }] : [];
}

/**
 * Returns the steps that the runs couldn't play, and the work that may lie behind a request that failed in every run.
 */
function stepsNotTried(baseline: readonly RunRecord[]): readonly NotTried[] {
  const isInEach = ({ subject }: FailedRequest): boolean =>
    baseline.every(({ refusals }) => refusals.some((other) => other.subject === subject));
  const refused = (baseline[0]?.refusals ?? []).filter((refusal) => mayHideWork(refusal) && isInEach(refusal));
  const afterRefusals = refused.map(({ subject, isCreate, message }) => ({
    what: `anything after ${isCreate ? "an attempt to create" : "a request for"} ${subject}`,
    reason: `it was rejected: ${message}`,
  }));
  return [...baseline.flatMap(({ notTried }) => notTried), ...afterRefusals];
}

/** Whether a failed request may have kept the program from further work. A 404 for an object or an optional type is ordinary. */
function mayHideWork({ status, isCreate, isUnserved, isForType }: FailedRequest): boolean {
  return status !== 404 || isCreate || (isUnserved && !isForType);
}

function attemptsNotTried(
  { scene, undelayed, evaluations, leftOut, error }: SceneStatus,
  isMain: boolean,
  stop: unknown,
): readonly NotTried[] {
  const title = SCENE_TITLES[scene.name];
  const ended = `the trial ended early: ${messageOf(stop)}`;
  if (error && !isMain)
    return [
      {
        what: scene.name === "competition" && scene.raisesGeneration ? "incrementing the generation" : title,
        reason: `with that, ${messageWithoutRemedy(error)}`,
      },
    ];
  if (needsBaselineRun(undelayed)) return [{ what: title || "delaying any type", reason: ended }];
  const open = evaluations.filter(({ state }) => state === "open").map(({ delay }) => delay.resource);
  const action = title ? `${title}, while delaying` : "delaying";
  return [
    ...notTriedIfAny(action, [...new Set(open)], ended),
    ...notTriedIfAny(
      action,
      [...new Set(leftOut.map(([, type]) => type))],
      "skipped to keep the trial short; use --resource TYPE to try it",
    ),
  ];
}

function baselineRuns({ undelayed }: SceneStatus): readonly RunRecord[] {
  return undelayed.filter(({ plan }) => plan.purpose === "baseline");
}
