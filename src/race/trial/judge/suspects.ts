// Decides whether one delay causes a race, or which run is needed to know. One run proves nothing, because correct programs vary too:
// a deviation must repeat in further delayed runs, and hold against controls. Those without a delay rule out chance and timers.
// The slow control rules out a state that only shows how long something took.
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

/** How many delayed runs must have a deviation. It is uncertain if there is a sign that it is chance. */
const HITS = { action: 2, state: 4, factorIfUncertain: 2 };
/** How many repetitions may try to wait a state out. They fail if they lack it, or if it comes and goes. */
const MAX_TRIES = 4;
/** How many repetitions may lack a state in all. Each of them costs further controls. */
const MAX_MISSES = 6;
const CONTROLS_PER_MISS = 2;
/** A timer that has fired at the very end of a delayed run must fire in the control too. */
const MARGIN_MS = 1_000;
const MARGIN_SHARE = 0.1;

/** A deviation of the first delayed run, and the delayed runs with and without it. */
interface Suspect {
  readonly deviation: Deviation;
  readonly hits: readonly RunRecord[];
  readonly misses: readonly RunRecord[];
}

type PlanOfDelay = Omit<RunPlan, "delay" | "scene">;

/** Evaluates a delay from its `runs` in their order, with the slow controls of its scene. `earlier` has the results of other delays. */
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
  // Actions decide if there are any, because states follow from them. The suspect that is closest to its proof leads.
  const actions = suspects.filter(({ deviation }) => !isState(deviation));
  const [lead] = (actions.length > 0 ? actions : suspects).toSorted((a, b) => lackingHits(a) - lackingHits(b));
  const deviations = suspects.map(({ deviation }) => deviation);
  if (!lead || lacksStaleWrite(deviations, first, delay))
    return { state: "cleared", delay, deviations: unexplained(deviationsIn(first), repetitions), run: first };

  const next = runToProve(lead, neededHits(lead), deviations, runs);
  if (next) return open(next);

  const witness = lead.hits.findLast(hasWaitedInFull) ?? lead.hits.at(-1) ?? first;
  const confirmed = deviations.filter(({ isDisputed }) => !isDisputed || isUncertain(lead.deviation, earlier));
  const shown = deviationsIn(witness).filter((one) => includes(confirmed, one));
  return { state: "race", delay, deviations: shown, run: witness, shownIn: lead.hits };
}

/** Returns the run that the proof of a suspect still lacks, if any. That run looks for all of the `deviations`. */
function runToProve(
  { deviation, hits, misses }: Suspect,
  neededHits: number,
  deviations: readonly Deviation[],
  runs: readonly RunRecord[],
): PlanOfDelay | undefined {
  // A correct program may miss a short task, or clean up one that has just ended.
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
  // A state that a control has shown may come from a timer, and then only long controls show it again.
  const isShortEnough = isState(deviation) && !deviation.isDisputed;
  // Each run with a state gets its control before the next, so that a change of the load hits both sides.
  const neededControls = isState(deviation) ? hits.length + CONTROLS_PER_MISS * misses.length : neededHits - 1;
  if (!controls.some((control) => lastsAsLong(control, durations))) return longControl;
  if (controls.length < neededControls) return isShortEnough ? { purpose: "control" } : longControl;
  return hits.length < neededHits ? repetition : undefined;
}

/** Whether the `slow` control, whose deviations are `shown`, explains a state. It must have waited for the correction of that state. */
function comesFromSlowness(deviation: Deviation, slow: RunRecord, shown: readonly Deviation[]): boolean {
  const { key, fact } = deviation;
  if (!slow.plan.suspects?.includes(key) || !includes(shown, deviation)) return false;
  if (fact.value !== undefined) return true;
  // After a conflict, the program was stale there too: about the write of another actor.
  if (slow.conflicts.some(({ refusal }) => refusal === "Conflict")) return false;
  // Slowness may lead to another status or object, but it is no reason to have none.
  const alike = shown.filter((other) => other.fact.kind === fact.kind && other.fact.resource === fact.resource);
  return fact.field !== undefined || alike.some(({ actual, expected }) => actual > expected);
}

/** Whether only values, labels or annotations differ, and the program has written nothing while an event was held. */
function lacksStaleWrite(deviations: readonly Deviation[], run: RunRecord, { lateness }: Delay): boolean {
  if (lateness === "answers" || !deviations.every(({ fact }) => fact.kind === "value" || fact.kind === "key"))
    return false;
  return ![...run.writes, ...run.conflicts].some((write) => isStaleWrite(write, run));
}

/** Returns the keys of the actions, and of the states of one step. */
function keysAt(position: number, deviations: readonly Deviation[]): readonly string[] {
  return deviations.filter(({ fact }) => (fact.step?.position ?? position) === position).map(({ key }) => key);
}

function includes(deviations: readonly Deviation[], { key }: Deviation): boolean {
  return deviations.some((deviation) => deviation.key === key);
}

/**
 * Whether the `delayed` runs clear a suspect. Some races show in only every second run, and a state that has lasted through the wait may
 * be rarer still. One correction clears a state.
 */
function isRefuted({ deviation, hits, misses }: Suspect, delayed: readonly RunRecord[]): boolean {
  if (!isState(deviation)) return misses.length > (deviation.isDisputed ? 0 : 1);
  if (delayed.length > MAX_TRIES && !hits.some(hasWaitedInFull)) return true;
  const mayBeRare =
    !deviation.isDisputed && (hits[0]?.waitedMs ?? 0) >= FIRST_PATIENCE_MS && !misses.some(hasCorrectedLate);
  return misses.length > (mayBeRare ? MAX_MISSES : 0);
}

/** Whether a run without a delay has the deviation too, or it is an action that has come and gone with another delay. */
function isUncertain(deviation: Deviation, earlier: readonly DelayResult[]): boolean {
  const unconfirmed = earlier.flatMap((other) => (other.state === "cleared" ? other.deviations : []));
  return deviation.isDisputed || (!isState(deviation) && includes(unconfirmed, deviation));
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

function hasWaitedInFull({ waitedMs }: RunRecord): boolean {
  return waitedMs >= LAST_PATIENCE_MS;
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
