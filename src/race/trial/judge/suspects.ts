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
const PROOF = { delayed: 2, controls: 1 };
/** The same for a deviation that may be chance: a run without a delay has it too, or it has come and gone with another delay. */
const STRICT_PROOF = { delayed: 4, controls: 3 };
/** Limits the repetitions for a state that comes and goes, which no run could wait out. */
const MAX_DELAYED_RUNS = 5;
/** A timer that has fired at the very end of a delayed run must fire in the control too. */
const MARGIN_MS = 1_000;
const MARGIN_SHARE = 0.1;

/** Evaluates a delay from its `runs`, the delayed ones and the controls in their order. `earlier` has the results of other delays. */
export function evaluateDelay(
  delay: Delay,
  runs: readonly RunRecord[],
  baseline: Baseline,
  earlier: readonly DelayResult[],
): DelayResult {
  const open = (next: Omit<RunPlan, "delay" | "scene">): DelayResult => ({
    state: "open",
    delay,
    next: { ...next, delay },
  });
  const delayed = runs.filter(({ plan }) => plan.purpose === "delayed");
  const controls = runs.filter(({ plan }) => plan.purpose === "control");
  const [first, ...repetitions] = delayed;
  if (!first) return open({ purpose: "delayed" });

  const deviations = new Map(delayed.map((run) => [run, baseline.deviationsOf(run)]));
  const shows = (run: RunRecord, { key }: Deviation): boolean =>
    deviations.get(run)?.some((deviation) => deviation.key === key) === true;
  const seen = deviations.get(first) ?? [];
  const suspects = seen.filter((one) => repetitions.filter((run) => !shows(run, one)).length <= allowedMisses(one));
  const repeat = (isPatient: boolean): DelayResult =>
    open({ purpose: "delayed", suspects: suspects.map(({ key }) => key), isPatient });
  const cleared: DelayResult = { state: "cleared", delay, deviations: unexplained(seen, repetitions), run: first };
  if (suspects.length === 0) return cleared;

  const shownIn = delayed.filter((run) => suspects.some((suspect) => shows(run, suspect)));
  const witness = shownIn.at(-1) ?? first;
  const repeated = suspects.filter((suspect) => shows(witness, suspect));
  const mayEndByItself = repeated.every(isState) && !shownIn.some(({ waitedMs }) => waitedMs >= LAST_PATIENCE_MS);
  // The repetition waits a minute for a correction only if all deviations are states: waiting cannot undo an action.
  if (witness === first || mayEndByItself)
    return delayed.length < MAX_DELAYED_RUNS ? repeat(repeated.every(isState)) : cleared;

  const unconfirmed = earlier.flatMap((other) => (other.state === "cleared" ? other.deviations : []));
  const needed = isClearCut(repeated, unconfirmed) ? PROOF : STRICT_PROOF;
  const durations = longestDurations(shownIn);
  if (controls.length < needed.controls || !controls.some((control) => lastsAsLong(control, durations)))
    return open({ purpose: "control", leastDurations: durations.map((ms) => ms * (1 + MARGIN_SHARE) + MARGIN_MS) });
  if (shownIn.length < needed.delayed) return repeat(false);

  const confirmed = (deviations.get(witness) ?? []).filter(
    (deviation) => shows(first, deviation) && (needed === STRICT_PROOF || !deviation.isDisputed),
  );
  return { state: "race", delay, deviations: confirmed, run: witness, shownIn };
}

/** Returns how many repetitions may lack a deviation. Some races show in only every second run, but one correction clears a state. */
function allowedMisses(deviation: Deviation): number {
  return isState(deviation) || deviation.isDisputed ? 0 : 1;
}

/** Whether a deviation is in no baseline run, and was not `unconfirmed` with another delay. States count only if no action deviates. */
function isClearCut(deviations: readonly Deviation[], unconfirmed: readonly Deviation[]): boolean {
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
  const wasOnlyLate = repetitions.some(({ waitedMs }) => waitedMs > FIRST_PATIENCE_MS && waitedMs < LAST_PATIENCE_MS);
  const undisputed = seen.filter(({ isDisputed }) => !isDisputed);
  const actions = undisputed.filter((deviation) => !isState(deviation));
  return actions.length > 0 || wasOnlyLate ? actions : undisputed;
}

/** Returns how long a step waits, with the delay lifted, for a state to be corrected: after a conflict, a program may retry much later. */
export function patienceFor(plan: RunPlan, deviations: readonly Deviation[]): number {
  const suspects = deviations.filter(({ key }) => plan.suspects?.includes(key) ?? true);
  // A write too many cannot be undone by waiting.
  if (deviations.length === 0 || !suspects.every(isState)) return 0;
  return plan.isPatient && suspects.length > 0 ? LAST_PATIENCE_MS : FIRST_PATIENCE_MS;
}
