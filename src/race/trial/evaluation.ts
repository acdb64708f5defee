// Decides what the runs with one delay prove. One run proves nothing: rules about a single run accuse correct programs.
import { type Baseline, type Deviation, isState } from "./compare.ts";
import { FIRST_PATIENCE_MS, LAST_PATIENCE_MS } from "./limits.ts";
import type { Delay } from "./perturbations.ts";
import { longestDurations, type RunPlan, type RunRecord } from "./run-record.ts";

/** What one delay has shown in `run`. */
interface Finding {
  readonly delay: Delay;
  readonly deviations: readonly Deviation[];
  readonly run: RunRecord;
}

export type Evaluation =
  | { readonly state: "open"; readonly delay: Delay; readonly next: Omit<RunPlan, "scene"> }
  /** `shownIn` has each delayed run with one of the deviations. */
  | ({ readonly state: "race"; readonly shownIn: readonly RunRecord[] } & Finding)
  /** The deviations were seen, but not confirmed. */
  | ({ readonly state: "cleared" } & Finding);

/** How many runs a deviation needs with the delay, and without it. */
const PROOF = { delayed: 2, controls: 1 };
/** For a deviation that may be chance: a run without a delay has it too, or it has come and gone with another delay. */
const STRICT_PROOF = { delayed: 4, controls: 3 };
/** Ends a state that comes and goes, so that no run can wait for it. */
const MAX_DELAYED_RUNS = 5;
/** A timer that has fired at the very end of a delayed run must fire in the control too. */
const MARGIN_MS = 1_000;
const MARGIN_SHARE = 0.1;

/** `runs` are the delayed runs and the controls of this delay, in their order. `earlier` are the evaluations of other delays. */
export function evaluateDelay(
  delay: Delay,
  runs: readonly RunRecord[],
  baseline: Baseline,
  earlier: readonly Evaluation[],
): Evaluation {
  const open = (next: Omit<RunPlan, "delay" | "scene">): Evaluation => ({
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
  const repeat = (isPatient: boolean): Evaluation =>
    open({ purpose: "delayed", suspects: suspects.map(({ key }) => key), isPatient });
  const cleared: Evaluation = { state: "cleared", delay, deviations: unexplained(seen, repetitions), run: first };
  if (suspects.length === 0) return cleared;

  const shownIn = delayed.filter((run) => suspects.some((suspect) => shows(run, suspect)));
  const witness = shownIn.at(-1) ?? first;
  const repeated = suspects.filter((suspect) => shows(witness, suspect));
  const mayEndByItself = repeated.every(isState) && !shownIn.some(({ waitedMs }) => waitedMs >= LAST_PATIENCE_MS);
  // Waiting cannot undo a write too many, so it is worth a minute only if nothing but states is left.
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

/** Some races show in only every second run. A state is explained once a run has caught up. */
function allowedMisses(deviation: Deviation): number {
  return isState(deviation) || deviation.isDisputed ? 0 : 1;
}

/** States only follow from the writes, if there are any too many. */
function isClearCut(deviations: readonly Deviation[], unconfirmed: readonly Deviation[]): boolean {
  const deeds = deviations.filter((deviation) => !isState(deviation));
  return (deeds.length > 0 ? deeds : deviations).some(
    ({ key, isDisputed }) => !isDisputed && unconfirmed.every((other) => other.key !== key),
  );
}

function lastsAsLong({ plan }: RunRecord, durations: readonly number[]): boolean {
  return durations.every((ms, step) => (plan.leastDurations?.[step] ?? 0) >= ms);
}

/** Leaves out what runs without a delay have too, and the states that follow from a write or that a longer wait has corrected. */
function unexplained(seen: readonly Deviation[], repetitions: readonly RunRecord[]): readonly Deviation[] {
  const wasOnlyLate = repetitions.some(({ waitedMs }) => waitedMs > FIRST_PATIENCE_MS && waitedMs < LAST_PATIENCE_MS);
  const undisputed = seen.filter(({ isDisputed }) => !isDisputed);
  const deeds = undisputed.filter((deviation) => !isState(deviation));
  return deeds.length > 0 || wasOnlyLate ? deeds : undisputed;
}

/** Returns how long a step continues without the delay: after a conflict, a correct program may try again only much later. */
export function patienceFor(plan: RunPlan, deviations: readonly Deviation[]): number {
  const suspects = deviations.filter(({ key }) => plan.suspects?.includes(key) ?? true);
  // A write too many cannot be undone by waiting.
  if (deviations.length === 0 || !suspects.every(isState)) return 0;
  return plan.isPatient && suspects.length > 0 ? LAST_PATIENCE_MS : FIRST_PATIENCE_MS;
}
