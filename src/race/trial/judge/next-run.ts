// Works out what a trial has shown so far, and which run comes next. It keeps no state: after each run, everything is
// derived again from the records.
//
// For an operator that watches its own type and Jobs, a trial starts with two baseline runs. Then it delays the events
// of each type in turn, with extra runs whenever suspects.ts wants to confirm a deviation. The other kinds of lateness
// and the additional scenes come last, and skip any type that already has a race, unless the user accepts that race.
import { factTitle, isAccepted } from "./accepted.ts";
import { Baseline } from "./baseline.ts";
import { InconclusiveError, noProofError } from "./inconclusive.ts";
import { type DelayResult, evaluateDelay } from "./suspects.ts";
import { DEFAULT_LATENESSES, type Lateness } from "../delays.ts";
import {
  hasResumed,
  isFailedStart,
  longestDurations,
  type RunPlan,
  type RunRecord,
  type Scene,
} from "../play/run-record.ts";
import {
  type Attempt,
  chooseChild,
  hasStalled,
  isSameScene,
  isTypeOfSample,
  MAX_FURTHER_ATTEMPTS,
  rankAttempts,
} from "./attempts.ts";
import type { TrialSetup } from "../setup.ts";
import { selectTypes, type TypeSelection } from "./type-selection.ts";
import { retriedTypesIn } from "./lasting-errors.ts";

/** The choices of the user that decide which runs a trial has. */
export type TrialRules = Pick<TrialSetup, "delayMs" | "resource" | "latenesses" | "startScenario" | "accept"> &
  Partial<Pick<TrialSetup, "samples">>;

/** What the runs of one scene show. */
export interface SceneStatus {
  readonly scene: Scene;
  /** The completed runs without a delay, including the controls. */
  readonly undelayed: readonly RunRecord[];
  readonly baseline: Baseline;
  readonly types: TypeSelection;
  /** The result of each delay. Empty until the baseline is complete. */
  readonly evaluations: readonly DelayResult[];
  /** What the scene leaves out to keep the trial short. */
  readonly leftOut: readonly Attempt[];
  /** How many delays it will probably try, while its baseline is not complete. */
  readonly attemptsAhead?: number;
  /** Why the scene cannot continue. */
  readonly error: InconclusiveError | undefined;
}

export interface TrialAssessment {
  /** The scene `samples` comes first. */
  readonly scenes: readonly [SceneStatus, ...SceneStatus[]];
  /** Why the whole trial cannot continue. */
  readonly error: InconclusiveError | undefined;
}

/**
 * How many failed starts in a row end the trial. A program that has never started gets fewer, because it's more likely
 * broken than slow.
 */
const STARTS = { first: 2, later: 3 };

export function assess(runs: readonly RunRecord[], rules: TrialRules): TrialAssessment {
  const first = assessBaseline({ name: "samples" }, runs, rules);
  if (needsBaselineRun(first.undelayed)) return { scenes: [first], error: first.error };
  const triesLate = (rules.latenesses ?? DEFAULT_LATENESSES).includes("late");
  const evaluations: DelayResult[] = [];
  for (const type of triesLate ? first.types.changed : [])
    evaluations.push(evaluateAttempt(["late", type], { ...first, evaluations }, runs, rules));
  const scenes = withFurtherAttempts({ ...first, evaluations }, runs, rules);
  // An additional scene may fail without ending the trial, unless the program no longer starts at all.
  const last = runs.at(-1);
  const lastScene = scenes.find(({ scene }) => last && isFailedStart(last) && isSameScene(scene, last.plan.scene));
  return { scenes, error: first.error ?? lastScene?.error };
}

/**
 * Whether to skip the additional scenes and kinds of lateness, because every run has to wait for one of the program's
 * timers. They're still tried if the user narrowed the trial down.
 */
export function isTooSlowForMore(
  { undelayed }: SceneStatus,
  { resource, latenesses = DEFAULT_LATENESSES }: TrialRules,
): boolean {
  const isNarrowed = resource !== undefined || DEFAULT_LATENESSES.some((kind) => !latenesses.includes(kind));
  return !isNarrowed && undelayed.slice(0, 2).some(({ hasWaitedForTimer }) => hasWaitedForTimer);
}

/** Adds the other kinds of lateness and the further scenes. */
function withFurtherAttempts(
  main: SceneStatus,
  runs: readonly RunRecord[],
  rules: TrialRules,
): TrialAssessment["scenes"] {
  const { latenesses = DEFAULT_LATENESSES } = rules;
  const others = latenesses.filter((lateness) => lateness !== "late");
  const [example] = main.undelayed;
  if (!example || others.length === 0 || isTooSlowForMore(main, rules)) return [main];
  const child = chooseChild(example);
  const racy = new Set(racyTypes(main, rules));
  const extend = (scene: SceneStatus, kinds: readonly Lateness[]): SceneStatus => {
    // Until a scene has its own baseline, that of the first scene says how many attempts to expect.
    const known = needsBaselineRun(scene.undelayed) ? main : scene;
    const ranked = rankAttempts(known.undelayed.slice(0, 2), known.types, kinds, child);
    const mayTell = ([, type]: Attempt): boolean =>
      scene.scene.name !== "second-life" ||
      rules.resource !== undefined ||
      type === child ||
      isTypeOfSample(main.undelayed, type);
    const attempts = ranked.filter(mayTell).slice(0, MAX_FURTHER_ATTEMPTS);
    if (known !== scene) return { ...scene, attemptsAhead: attempts.filter(([, type]) => !racy.has(type)).length };
    const evaluations = [...scene.evaluations];
    for (const attempt of attempts) {
      const [, type] = attempt;
      // Once a type has a race, it would show up again in every other attempt for that type.
      if (racy.has(type)) continue;
      const evaluation = evaluateAttempt(attempt, { ...scene, evaluations }, runs, rules);
      if (endsSearch(evaluation, rules)) racy.add(type);
      evaluations.push(evaluation);
    }
    return {
      ...scene,
      evaluations,
      leftOut: ranked.filter((attempt) => !attempts.includes(attempt) && !racy.has(attempt[1])),
    };
  };
  // A scene that hasn't started yet is only worth playing if one of its types has no race so far.
  const isNeeded = (scene: SceneStatus): boolean =>
    scene.undelayed.length > 0 || main.types.changed.some((type) => !racy.has(type));

  const competitions = rules.startScenario ? [] : assessCompetitions(child, runs, rules);
  // The competition scene applies the samples too, so the first scene can leave the other kinds of lateness to it.
  const competes = competitions.some(({ error }) => !error);
  const scenes: [SceneStatus, ...SceneStatus[]] = [extend(main, competes ? [] : others)];
  for (const scene of competitions) if (isNeeded(scene)) scenes.push(extend(scene, latenesses));
  const raisesGeneration = competitions.length === 1;
  const secondLife = assessBaseline(
    { name: "second-life", ...(raisesGeneration && { raisesGeneration }) },
    runs,
    rules,
  );
  if (!rules.startScenario && latenesses.includes("late") && isNeeded(secondLife))
    scenes.push(extend(secondLife, ["late"]));
  return scenes;
}

/** Returns the plan of the next run, or undefined when the trial is finished. */
export function nextRun(runs: readonly RunRecord[], rules: TrialRules): RunPlan | undefined {
  const { scenes, error } = assess(runs, rules);
  for (const { scene, undelayed, evaluations } of error ? [] : scenes.filter((each) => !each.error)) {
    if (needsBaselineRun(undelayed)) return { scene, purpose: "baseline", leastDurations: longestDurations(undelayed) };
    const open = evaluations.find((evaluation) => evaluation.state === "open");
    if (open) return { scene, ...open.next };
  }
  return undefined;
}

/**
 * Estimates the remaining runs, assuming that nothing has to be repeated. Returns zero until the first baseline shows
 * which types to delay.
 */
export function runsLeft({ scenes }: TrialAssessment): number {
  if (needsBaselineRun(scenes[0].undelayed)) return 0;
  const counts = scenes.map(({ undelayed, evaluations, attemptsAhead = 0, error }) => {
    const baselineRuns = needsBaselineRun(undelayed) ? Math.max(1, 2 - undelayed.length) : 0;
    return error ? 0 : baselineRuns + attemptsAhead + evaluations.filter(({ state }) => state === "open").length;
  });
  return counts.reduce((sum, count) => sum + count, 0);
}

/**
 * Assesses the competition scene, which increments the samples' generation by adding a field. If the program can't cope
 * with that field, this also returns a variant of the scene without it.
 */
function assessCompetitions(
  child: string | undefined,
  runs: readonly RunRecord[],
  rules: TrialRules,
): readonly SceneStatus[] {
  const raising = assessBaseline({ name: "competition", child, raisesGeneration: true }, runs, rules);
  const plain = assessBaseline({ name: "competition", child }, runs, rules);
  const stalled = new InconclusiveError(
    "the controller did nothing further, so it may not be able to read the added field",
    "",
    [],
  );
  const stalls = ({ undelayed }: SceneStatus): boolean => undelayed.slice(0, 1).some(hasStalled);
  // A program that never replaces a deleted child also stalls without the field.
  const error = raising.error ?? (stalls(raising) && !stalls(plain) ? stalled : undefined);
  return error ? [{ ...raising, error }, plain] : [raising];
}

function assessBaseline(scene: Scene, all: readonly RunRecord[], { resource, samples }: TrialRules): SceneStatus {
  const runs = all.filter(({ plan }) => isSameScene(plan.scene, scene));
  const undelayed = runs.filter((run) => run.plan.purpose !== "delayed" && !run.problem && !hasResumed(run));
  const types = selectTypes(undelayed.slice(0, 2), resource);
  const error = noProofError({
    last: runs.at(-1),
    hasConnected: all.some(({ headers }) => headers !== undefined),
    undelayed,
    mayStartAgain: failedStartsInRow(runs) < (all.every(isFailedStart) ? STARTS.first : STARTS.later),
    isComplete: !needsBaselineRun(undelayed),
  });
  // Only this scene increments the generation before the program has acted on the first.
  const skippingSteps = scene.name === "second-life" && scene.raisesGeneration ? samples?.length : 0;
  const baseline = new Baseline(undelayed, retriedTypesIn(firstBaselineRuns(all)), skippingSteps);
  return { scene, undelayed, baseline, types, evaluations: [], leftOut: [], error };
}

/**
 * Returns the first scene's completed baseline runs, which show how far the program gets. Unlike `undelayed`, this
 * includes a run that was set aside because the program resumed after a pause.
 */
export function firstBaselineRuns(runs: readonly RunRecord[]): readonly RunRecord[] {
  return runs.filter(({ plan, problem }) => plan.scene.name === "samples" && plan.purpose === "baseline" && !problem);
}

function evaluateAttempt(
  [lateness, resource]: Attempt,
  scene: SceneStatus,
  runs: readonly RunRecord[],
  rules: TrialRules,
): DelayResult {
  const delayed = runs.filter(
    (run) => run.plan.purpose === "delayed" && isSameScene(run.plan.scene, scene.scene) && !isFailedStart(run),
  );
  const own = [...scene.undelayed, ...delayed].filter(
    ({ plan }) => plan.isSlow === true || (plan.delay?.lateness === lateness && plan.delay.resource === resource),
  );
  return evaluateDelay({ lateness, resource, ms: rules.delayMs }, own, scene.baseline, scene.evaluations);
}

/** Returns the types with a race that the user hasn't accepted. */
export function racyTypes({ evaluations }: SceneStatus, rules: TrialRules): readonly string[] {
  return evaluations.filter((evaluation) => endsSearch(evaluation, rules)).map(({ delay }) => delay.resource);
}

/** An accepted race doesn't fail the trial, so it must not keep us from finding one that does. */
function endsSearch(evaluation: DelayResult, { accept = [] }: TrialRules): boolean {
  if (evaluation.state !== "race") return false;
  const differences = evaluation.deviations.map(({ fact }) => ({ kind: fact.kind, title: factTitle(fact) }));
  return !isAccepted(differences, accept);
}

/** A baseline needs two runs, and a third to break the tie if they disagree. */
export function needsBaselineRun(undelayed: readonly RunRecord[]): boolean {
  return undelayed.length < 2 || (undelayed.length === 2 && new Baseline(undelayed).unstable.length > 0);
}

export function failedStartsInRow(runs: readonly RunRecord[]): number {
  return runs.length - 1 - runs.findLastIndex((run) => !isFailedStart(run));
}
