// Decides whether one delay causes a race, or which run is needed to know. One run proves nothing, because correct programs vary too:
// a deviation must repeat in further delayed runs, and hold against a control that lasts longer than these.
import { type Baseline, type Deviation, isState } from "./baseline.ts";
import { FIRST_PATIENCE_MS, LAST_PATIENCE_MS } from "../play/limits.ts";
import type { Delay } from "../delays.ts";
import { longestDurations, type RunPlan, type RunRecord } from "../play/run-record.ts";

/** What one delay has shown in `run`. */
interface DelayEffect {
  readonly delay: Delay;
  readonly deviations: readonly Deviation[];
  readonly run: RunRecord;
}

export type DelayResult =
  | { readonly state: "open"; readonly delay: Delay; readonly next: Omit<RunPlan, "scene"> }
  /** `shownIn` has each delayed run with one of the deviations. */
  | ({ readonly state: "race"; readonly shownIn: readonly RunRecord[] } & DelayEffect)
  /** No race. `deviations` has what was seen but not confirmed. */
  | ({ readonly state: "cleared" } & DelayEffect);

/** How many runs a deviation needs with the delay, and without it. */
interface NeededRuns {
  readonly delayed: number;
  readonly controls: number;
}

const PROOF: NeededRuns = { delayed: 2, controls: 1 };
/** The same for a deviation that may be chance: a run without a delay has it too, or it has come and gone with another delay. */
const STRICT_PROOF: NeededRuns = { delayed: 4, controls: 3 };
/** Limits the repetitions for a state that only some runs have, or that comes and goes, so that no run could wait it out. */
const MAX_DELAYED_RUNS = 5;
const CONTROLS_PER_MISS = 2;
/** A timer that has fired at the very end of a delayed run must fire in the control too. */
const MARGIN_MS = 1_000;
const MARGIN_SHARE = 0.1;

/** The runs of one delay, and how they deviate from the baseline. */
interface DelayRuns {
  readonly delayed: readonly RunRecord[];
  readonly controls: readonly RunRecord[];
  readonly deviationsIn: (run: RunRecord) => readonly Deviation[];
}

/** The deviations of the first delayed run that the repetitions have not refuted. */
interface Suspicion {
  readonly suspects: readonly Deviation[];
  /** The delayed runs with one of them. */
  readonly shownIn: readonly RunRecord[];
  /** The last of these runs. */
  readonly witness: RunRecord;
  /** The suspects that the witness has. */
  readonly repeated: readonly Deviation[];
}

type PlanOfDelay = Omit<RunPlan, "delay" | "scene">;

/**
 * Evaluates a delay from its `runs`, the delayed ones and the controls in their order. `earlier` has the results of other delays.
 * A suspect goes through three stages on its way to a race: it is seen, it is repeated, and it is controlled.
 */
export function evaluateDelay(
  delay: Delay,
  runs: readonly RunRecord[],
  baseline: Baseline,
  earlier: readonly DelayResult[],
): DelayResult {
  const open = (next: PlanOfDelay): DelayResult => ({ state: "open", delay, next: { ...next, delay } });
  const own = sortRuns(runs, baseline);
  const [first, ...repetitions] = own.delayed;
  if (!first) return open({ purpose: "delayed" });

  const seen = own.deviationsIn(first);
  const cleared: DelayResult = { state: "cleared", delay, deviations: unexplained(seen, repetitions), run: first };
  const suspicion = suspicionAfter(first, own);
  if (!suspicion) return cleared;

  // The repetition waits a minute for a correction only if all deviations are states: waiting cannot undo an action.
  if (!isRepeated(suspicion))
    return own.delayed.length < MAX_DELAYED_RUNS
      ? open(repetitionOf(suspicion, suspicion.repeated.every(isState)))
      : cleared;

  const isStrict = !isClearCut(suspicion.repeated, earlier);
  const next = runToControl(suspicion, own, isStrict ? STRICT_PROOF : PROOF);
  if (next) return open(next);

  const { witness, shownIn } = suspicion;
  const confirmed = own.deviationsIn(witness).filter((one) => includes(seen, one) && (isStrict || !one.isDisputed));
  return { state: "race", delay, deviations: confirmed, run: witness, shownIn };
}

function sortRuns(runs: readonly RunRecord[], baseline: Baseline): DelayRuns {
  const delayed = runs.filter(({ plan }) => plan.purpose === "delayed");
  const deviations = new Map(delayed.map((run) => [run, baseline.deviationsOf(run)]));
  return {
    delayed,
    controls: runs.filter(({ plan }) => plan.purpose === "control"),
    deviationsIn: (run) => deviations.get(run) ?? [],
  };
}

/** Returns undefined if nothing was seen, or if the repetitions have refuted all of it. */
function suspicionAfter(first: RunRecord, { delayed, deviationsIn }: DelayRuns): Suspicion | undefined {
  const missesOf = (deviation: Deviation): readonly RunRecord[] =>
    delayed.filter((run) => !includes(deviationsIn(run), deviation));
  const suspects = deviationsIn(first).filter((deviation) => !isRefuted(deviation, first, missesOf(deviation)));
  const shownIn = delayed.filter((run) => suspects.some((suspect) => includes(deviationsIn(run), suspect)));
  const witness = shownIn.at(-1);
  if (!witness) return undefined;
  const repeated = suspects.filter((suspect) => includes(deviationsIn(witness), suspect));
  return { suspects, shownIn, witness, repeated };
}

/** A state must also have lasted through the long wait, because the program may still correct it. */
function isRepeated({ shownIn, repeated }: Suspicion): boolean {
  const hasLasted = shownIn.some(({ waitedMs }) => waitedMs >= LAST_PATIENCE_MS);
  return shownIn.length > 1 && (hasLasted || !repeated.every(isState));
}

function repetitionOf({ suspects }: Suspicion, isPatient: boolean): PlanOfDelay {
  // A correct program may miss a short task, or clean up one that has just ended.
  const holdsTasks = suspects.every((suspect) => isState(suspect) || suspect.fact.kind === "deleted");
  return { purpose: "delayed", suspects: suspects.map(({ key }) => key), isPatient, holdsTasks };
}

/** Returns the run that the proof still lacks, if any. */
function runToControl(
  suspicion: Suspicion,
  { delayed, controls }: DelayRuns,
  needed: NeededRuns,
): PlanOfDelay | undefined {
  const { shownIn, repeated } = suspicion;
  const durations = longestDurations(shownIn);
  if (controls.length < needed.controls || !controls.some((control) => lastsAsLong(control, durations))) {
    return {
      purpose: "control",
      leastDurations: durations.map((ms) => ms * (1 + MARGIN_SHARE) + MARGIN_MS),
      awaited: durations.map((_, position) => keysAt(position, repeated)),
    };
  }
  // A state that only some delayed runs have is as likely to be chance, unless more runs without a delay lack it.
  const misses = repeated.every(isState) ? delayed.length - shownIn.length : 0;
  if (misses > 0 && controls.length < CONTROLS_PER_MISS * (misses + 1)) return { purpose: "control" };
  return shownIn.length < needed.delayed ? repetitionOf(suspicion, false) : undefined;
}

/** Returns the keys of the actions, and of the states of one step. */
function keysAt(position: number, deviations: readonly Deviation[]): readonly string[] {
  return deviations.filter(({ fact }) => (fact.step?.position ?? position) === position).map(({ key }) => key);
}

function includes(deviations: readonly Deviation[], { key }: Deviation): boolean {
  return deviations.some((deviation) => deviation.key === key);
}

/**
 * Whether the repetitions that lack a deviation of the `first` run, its `misses`, clear it. Some races show in only every second run, and
 * a state that has lasted through the wait may be rarer still. One correction clears a state.
 */
function isRefuted(deviation: Deviation, first: RunRecord, misses: readonly RunRecord[]): boolean {
  if (deviation.isDisputed) return misses.length > 0;
  if (!isState(deviation)) return misses.length > 1;
  const mayBeRare = first.waitedMs >= FIRST_PATIENCE_MS && !misses.some(hasCorrectedLate);
  return misses.length > (mayBeRare ? MAX_DELAYED_RUNS - PROOF.delayed : 0);
}

/** Whether a deviation is in no baseline run, and was not unconfirmed with another delay. States count only if no action deviates. */
function isClearCut(deviations: readonly Deviation[], earlier: readonly DelayResult[]): boolean {
  const unconfirmed = earlier.flatMap((other) => (other.state === "cleared" ? other.deviations : []));
  const actions = deviations.filter((deviation) => !isState(deviation));
  return (actions.length > 0 ? actions : deviations).some(
    ({ key, isDisputed }) => !isDisputed && unconfirmed.every((other) => other.key !== key),
  );
}

function lastsAsLong({ plan }: RunRecord, durations: readonly number[]): boolean {
  return durations.every((ms, step) => (plan.leastDurations?.[step] ?? 0) >= ms);
}

/** Returns what to report as unconfirmed: not what the baseline has too, nor states that follow from an action or were only late. */
function unexplained(seen: readonly Deviation[], repetitions: readonly RunRecord[]): readonly Deviation[] {
  const wasOnlyLate = repetitions.some(hasCorrectedLate);
  const undisputed = seen.filter(({ isDisputed }) => !isDisputed);
  const actions = undisputed.filter((deviation) => !isState(deviation));
  return actions.length > 0 || wasOnlyLate ? actions : undisputed;
}

function hasCorrectedLate({ waitedMs }: RunRecord): boolean {
  return waitedMs > FIRST_PATIENCE_MS && waitedMs < LAST_PATIENCE_MS;
}

/** Returns how long a step waits, with the delay lifted, for a state to be corrected: after a conflict, a program may retry much later. */
export function patienceFor(plan: RunPlan, deviations: readonly Deviation[]): number {
  const suspects = deviations.filter(({ key }) => plan.suspects?.includes(key) ?? true);
  // A write too many cannot be undone by waiting.
  if (deviations.length === 0 || !suspects.every(isState)) return 0;
  return plan.isPatient && suspects.length > 0 ? LAST_PATIENCE_MS : FIRST_PATIENCE_MS;
}
