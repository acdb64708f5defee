// Decides whether one delay causes a race, or which run we need next to find out.
//
// Suppose that a run with delayed Job events creates a second Job. That alone proves nothing, because correct programs
// vary too. So we repeat the delayed run, and then play a control without a delay that lasts a little longer, in case a
// timer creates that Job anyway. It's a race if the repetition shows the extra Job and the control doesn't.
//
// A state, such as a missing Ready condition, needs more evidence than an action. It must survive a long wait with the
// delay lifted, and it mustn't be explained by the slow control, in which everything is equally late.
//
// Nothing is remembered here. Controls become part of the baseline, so a control that shows a deviation refutes it or
// makes it disputed at the next evaluation.
import { type Baseline, type Deviation, isState } from "./baseline.ts";
import { FIRST_PATIENCE_MS, LAST_PATIENCE_MS } from "../play/limits.ts";
import { isStaleWrite } from "../play/late-events.ts";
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

/** How many delayed runs must show a deviation. That doubles if there's a sign of chance (see `isUncertain`). */
const HITS = { action: 2, state: 4, factorIfUncertain: 2 };
/** A state is cleared after more than this many delayed runs, unless it survived the full wait in one of them. */
const MAX_TRIES = 4;
/** How many repetitions may fail to show a state that survived the first wait, before we clear it. */
const MAX_MISSES = 6;
/** Each such miss makes chance more likely, so it adds this many controls. */
const CONTROLS_PER_MISS = 2;
/**
 * A control's steps last longer than the delayed runs' by this time plus the share below, so that a timer that fired at
 * the very end of a delayed run also fires in the control.
 */
const MARGIN_MS = 1_000;
const MARGIN_SHARE = 0.1;

/** A deviation of the first delayed run, and the delayed runs with and without it. */
interface Suspect {
  readonly deviation: Deviation;
  readonly hits: readonly RunRecord[];
  readonly misses: readonly RunRecord[];
}

type PlanOfDelay = Omit<RunPlan, "delay" | "scene">;

/**
 * Evaluates one delay. `runs` has its runs in order, plus the scene's slow controls. `earlier` has the results of the
 * other delays.
 */
export function evaluateDelay(
  delay: Delay,
  runs: readonly RunRecord[],
  baseline: Baseline,
  earlier: readonly DelayResult[],
): DelayResult {
  const open = (next: PlanOfDelay): DelayResult => ({ state: "open", delay, next: { ...next, delay } });
  const slow = runs.filter(({ plan }) => plan.isSlow);
  const delayed = runs.filter(({ plan }) => plan.purpose === "delayed" && !plan.isSlow);
  const [first, ...repetitions] = delayed;
  if (!first) return open({ purpose: "delayed" });

  const found = new Map([...delayed, ...slow].map((run) => [run, baseline.deviationsOf(run)]));
  const deviationsIn = (run: RunRecord): readonly Deviation[] => found.get(run) ?? [];
  const suspects = deviationsIn(first)
    .filter((one) => !slow.some((run) => comesFromSlowness(one, run, deviationsIn(run))))
    .map((deviation): Suspect => {
      const hits = delayed.filter((run) => includes(deviationsIn(run), deviation));
      return { deviation, hits, misses: delayed.filter((run) => !hits.includes(run)) };
    })
    .filter((suspect) => !isRefuted(suspect, delayed));
  const neededHits = ({ deviation }: Suspect): number =>
    (isState(deviation) ? HITS.state : HITS.action) * (isUncertain(deviation, earlier) ? HITS.factorIfUncertain : 1);
  const lackingHits = (suspect: Suspect): number => neededHits(suspect) - suspect.hits.length;
  // Actions take precedence, because states follow from them. We pursue the suspect that's closest to being proven.
  const actions = suspects.filter(({ deviation }) => !isState(deviation));
  const [lead] = (actions.length > 0 ? actions : suspects).toSorted((a, b) => lackingHits(a) - lackingHits(b));
  const deviations = suspects.map(({ deviation }) => deviation);
  if (!lead || lacksStaleWrite(deviations, first, delay))
    return { state: "cleared", delay, deviations: unexplained(deviationsIn(first), repetitions), run: first };

  const next = planNextProof(lead, neededHits(lead), deviations, runs);
  if (next) return open(next);

  const witness = lead.hits.findLast(hasWaitedInFull) ?? lead.hits.at(-1) ?? first;
  const confirmed = deviations.filter(({ isDisputed }) => !isDisputed || isUncertain(lead.deviation, earlier));
  const shown = baseline.deviationsOf(witness, lead.hits).filter((one) => includes(confirmed, one));
  return { state: "race", delay, deviations: shown, run: witness, shownIn: lead.hits };
}

/**
 * Returns the next run that's needed to prove a suspect, or undefined if it's proven. That run looks for all
 * `deviations`.
 */
function planNextProof(
  { deviation, hits, misses }: Suspect,
  neededHits: number,
  deviations: readonly Deviation[],
  runs: readonly RunRecord[],
): PlanOfDelay | undefined {
  // A correct program may miss a short-lived Job, or clean up one that just ended. To rule that out, the
  // repetition keeps them running until the program has caught up.
  const holdsTasks = deviations.every((one) => isState(one) || one.fact.kind === "deleted");
  const repetition: PlanOfDelay = { purpose: "delayed", suspects: deviations.map(({ key }) => key), holdsTasks };
  if (isState(deviation)) {
    if (!hits.some(hasWaitedInFull)) return { ...repetition, isPatient: true };
    if (!runs.some(({ plan }) => plan.isSlow && plan.suspects?.includes(deviation.key)))
      return { ...repetition, isPatient: true, isSlow: true };
  }
  if (hits.length < 2) return repetition;

  const controls = runs.filter(({ plan }) => plan.purpose === "control");
  const durations = longestDurations(hits);
  const longControl: PlanOfDelay = {
    purpose: "control",
    leastDurations: durations.map((ms) => ms * (1 + MARGIN_SHARE) + MARGIN_MS),
    awaited: durations.map((_, position) => keysAt(position, deviations)),
  };
  // If a control already showed the state, it may come from a timer, and only a long control would show it again.
  const isShortEnough = isState(deviation) && !deviation.isDisputed;
  // For a state, alternate between delayed runs and controls, so that a change in machine load affects both.
  const neededControls = isState(deviation) ? hits.length + CONTROLS_PER_MISS * misses.length : neededHits - 1;
  if (!controls.some((control) => lastsAsLong(control, durations))) return longControl;
  if (controls.length < neededControls) return isShortEnough ? { purpose: "control" } : longControl;
  return hits.length < neededHits ? repetition : undefined;
}

/**
 * Whether plain slowness explains a state, because the `slow` control waited for it to be corrected and still has it.
 * `shown` has that control's deviations.
 */
function comesFromSlowness(deviation: Deviation, slow: RunRecord, shown: readonly Deviation[]): boolean {
  const { key, fact } = deviation;
  if (!slow.plan.suspects?.includes(key) || !includes(shown, deviation)) return false;
  if (fact.value !== undefined) return true;
  // A conflict means that the program acted on stale data in the slow control too, so that run clears nothing.
  if (slow.conflicts.some(({ refusal }) => refusal === "Conflict")) return false;
  // Slowness can explain a different status or object, but not a missing one with nothing in its place.
  const alike = shown.filter((other) => other.fact.kind === fact.kind && other.fact.resource === fact.resource);
  return fact.field !== undefined || alike.some(({ actual, expected }) => actual > expected);
}

/**
 * Whether only values, labels or annotations differ, although the program never wrote while an event was held back. A
 * stale cache can't have caused that.
 */
function lacksStaleWrite(deviations: readonly Deviation[], run: RunRecord, { lateness }: Delay): boolean {
  if (lateness === "answers" || !deviations.every(({ fact }) => fact.kind === "value" || fact.kind === "key"))
    return false;
  return ![...run.writes, ...run.conflicts].some((write) => isStaleWrite(write, run));
}

/**
 * Returns the keys with which a control may end a step early: those of the actions, and of that step's states. It must
 * not end at its first extra create, because a timer would go on to create as many objects as in the delayed runs.
 */
function keysAt(position: number, deviations: readonly Deviation[]): readonly string[] {
  if (deviations.some(({ fact }) => fact.kind === "created")) return [];
  return deviations.filter(({ fact }) => (fact.step?.position ?? position) === position).map(({ key }) => key);
}

function includes(deviations: readonly Deviation[], { key }: Deviation): boolean {
  return deviations.some((deviation) => deviation.key === key);
}

/**
 * Whether the `delayed` runs clear a suspect. An undisputed action may be missing once, because some races only show in
 * every other run. A state that survived the first wait may be rarer still, but one late correction clears it.
 */
function isRefuted({ deviation, hits, misses }: Suspect, delayed: readonly RunRecord[]): boolean {
  if (!isState(deviation)) return misses.length > (deviation.isDisputed ? 0 : 1);
  if (delayed.length > MAX_TRIES && !hits.some(hasWaitedInFull)) return true;
  const mayBeRare =
    !deviation.isDisputed && (hits[0]?.waitedMs ?? 0) >= FIRST_PATIENCE_MS && !misses.some(hasCorrectedLate);
  return misses.length > (mayBeRare ? MAX_MISSES : 0);
}

/**
 * Whether the deviation may be chance: a baseline run has it too, or it's an action that appeared under another delay
 * and didn't repeat.
 */
function isUncertain(deviation: Deviation, earlier: readonly DelayResult[]): boolean {
  const unconfirmed = earlier.flatMap((other) => (other.state === "cleared" ? other.deviations : []));
  return deviation.isDisputed || (!isState(deviation) && includes(unconfirmed, deviation));
}

function lastsAsLong({ plan }: RunRecord, durations: readonly number[]): boolean {
  return durations.every((ms, step) => (plan.leastDurations?.[step] ?? 0) >= ms);
}

/**
 * Returns the deviations to report as unconfirmed. Leaves out those that the baseline has too, and states that follow
 * from an action or were corrected late.
 */
function unexplained(seen: readonly Deviation[], repetitions: readonly RunRecord[]): readonly Deviation[] {
  const wasOnlyLate = repetitions.some(hasCorrectedLate);
  const undisputed = seen.filter(({ isDisputed }) => !isDisputed);
  const actions = undisputed.filter((deviation) => !isState(deviation));
  return actions.length > 0 || wasOnlyLate ? actions : undisputed;
}

function hasWaitedInFull({ waitedMs }: RunRecord): boolean {
  return waitedMs >= LAST_PATIENCE_MS;
}

function hasCorrectedLate({ waitedMs }: RunRecord): boolean {
  return waitedMs > FIRST_PATIENCE_MS && waitedMs < LAST_PATIENCE_MS;
}

/**
 * Returns how long a step should wait, with the delay lifted, for the program to correct a state. After a conflict, its
 * retry may come much later.
 */
export function patienceFor(plan: RunPlan, deviations: readonly Deviation[]): number {
  const suspects = deviations.filter(({ key }) => plan.suspects?.includes(key) ?? true);
  // Waiting can't undo an extra write.
  if (deviations.length === 0 || !suspects.every(isState)) return 0;
  return plan.isPatient && suspects.length > 0 ? LAST_PATIENCE_MS : FIRST_PATIENCE_MS;
}
