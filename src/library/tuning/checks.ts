// Lists what to check before changing anything, because it could make the advice wrong. For example, plain
// controller-runtime metrics can't tell real changes from a write loop, and adding workers to a loop only makes it
// write faster.
import { pluralize, roundedDuration } from "../base/index.ts";
import { isOf, sumOf } from "./ledger.ts";
import { amount } from "./limit.ts";
import type { Plan } from "./remedy.ts";
import type { Situation } from "./situation.ts";
import { findMissedWait } from "./wait.ts";

/** The shortest interval that counts as polling rather than as a retry without backoff. */
export const RESTFUL_SECONDS = 10;
/** Below this many reconciles per second, the largest cause isn't worth questioning. */
const NOTABLE_RATE = 1;
/** Above this share of all reconciles, one watch triggers "nearly all" of the work. */
const DOMINANT_SHARE = 0.8;
/** From this many writes per reconcile, "nearly every reconcile writes", as it would in a loop. */
const LOOP_WRITES_PER_RECONCILE = 0.8;
/**
 * A loop is only suspected from this many reconciles per second. Leader election alone writes every two seconds, which
 * would look like a loop in a controller that rarely reconciles.
 */
const MIN_LOOP_RATE = 0.75;
/** Below this many writes per reconcile, a noisy watch is a likelier explanation than a loop. */
const FEW_WRITES_PER_RECONCILE = 0.5;

export function listChecks(situation: Situation, plan: Plan): readonly string[] {
  const { remedy, limit, waste, sizing } = plan;
  const { loopingObjects } = situation.measurement;
  const instead = sizing
    ? `it needs about ${pluralize(sizing.workers, "worker")} instead`
    : "add workers instead, but only if objects keep waiting";
  return [
    describeHiddenCause(situation, plan),
    describeUnclearChanges(situation, plan),
    sizing?.basis === "wait" &&
      isOf(situation.largest, "events") &&
      `Most of its work is triggered by events from ${situation.largest?.name}. If those don't matter, filter that watch instead.`,
    remedy === "filter-watch" && `If every event from ${waste?.name} really needs a reconcile, ${instead}.`,
    remedy === "skip-own-writes" &&
      !loopingObjects &&
      `No write loop has been detected yet. If the controller relies on its writes to move from step to step, don't filter them: ${instead}.`,
    (limit === null || limit === "workers") && describeNeedlessWork(situation),
  ].filter((text) => text !== false);
}

function addsCapacity({ remedy, qps }: Plan): boolean {
  return remedy === "add-workers" || qps !== undefined;
}

/**
 * Warns about changes to core types. Most of those have no generation, so even our library can't tell whether an update
 * matters.
 */
function describeUnclearChanges({ largest }: Situation, plan: Plan): string | false {
  return (
    isOf(largest, "changes") &&
    addsCapacity(plan) &&
    // A core type has no group, so no dot: "configmaps", but "jobs.batch". `=== false` also rules out an unknown type.
    largest?.name?.includes(".") === false &&
    `Most core types have no generation, so any update of ${largest?.name} counts as a change. If most of them don't matter, filter them instead.`
  );
}

/** Work that the workers can do, but that is often a mistake. */
function describeNeedlessWork({ largest, ledger }: Situation): string | false {
  if (!largest || largest.reconcilesPerSecond < NOTABLE_RATE) return false;
  const { intervalSeconds, reconcilesPerSecond, name } = largest;
  const rate = `${amount(reconcilesPerSecond)} reconciles per second`;
  if (intervalSeconds !== null && intervalSeconds < RESTFUL_SECONDS)
    return `The ${name} interval requeues every ${roundedDuration(intervalSeconds)}, which adds up to ${rate}. If it retries a failure or waits for something, back off instead.`;
  const isMost = reconcilesPerSecond > DOMINANT_SHARE * sumOf(ledger.entries, (entry) => entry.reconcilesPerSecond);
  return (
    isMost &&
    isOf(largest, "events") &&
    `Nearly all of its work is triggered by events from ${name}, at ${rate}. If most of them don't matter, filter that watch.`
  );
}

/** A loop or a noisy watch is a steady load, unlike a burst that is over or a limiter that leaves the workers idle. */
function isSteady(situation: Situation, { sizing }: Plan): boolean {
  const { pressure } = situation.measurement;
  const isBusy = pressure?.isOverloaded === true || pressure?.now?.isBusy === true;
  return sizing?.basis !== "rate" && (isBusy || !findMissedWait(situation));
}

const WATCH = 'run "kubectl get TYPE -A --watch-only"';

/** Useless work and real changes look alike unless a library tells them apart, and more capacity makes useless work worse. */
export function findHiddenCause(situation: Situation, plan: Plan): "loop" | "noise" | undefined {
  const { measurement, largest } = situation;
  const { pressure } = measurement;
  if (plan.mayLoop) return "loop";
  // These reconciles stand in for overdue requeues, but only an empty queue would show whether they stop.
  if (isOf(largest, "own writes")) return addsCapacity(plan) ? "loop" : undefined;
  // An entry only has a `name` if a library has attributed the work, and then its cause isn't hidden.
  if (!pressure || !isSteady(situation, plan) || !largest?.causes.includes("changes") || largest.name !== null)
    return undefined;
  // NaN if writes aren't measured, which fails both comparisons below. We then don't suspect a loop on our own, but
  // can't rule one out before adding capacity.
  const writes = (pressure.process.writesPerSecond ?? Number.NaN) / pressure.reconcilesPerSecond;
  if (addsCapacity(plan)) return writes < FEW_WRITES_PER_RECONCILE ? "noise" : "loop";
  const isSuspect = writes >= LOOP_WRITES_PER_RECONCILE && pressure.reconcilesPerSecond >= MIN_LOOP_RATE;
  return plan.remedy === null && isSuspect ? "loop" : undefined;
}

/** Whether the plan adds capacity that a hot loop would use up. */
export function mayFeedLoop(situation: Situation, plan: Plan): boolean {
  return addsCapacity(plan) && findHiddenCause(situation, plan) === "loop";
}

/**
 * Whether the workers are busy writing although no key waits. Real changes arrive at random, so they'd queue up at such
 * a load, whereas a loop brings back one key per write.
 */
export function writesWithoutBacklog(situation: Situation, plan: Plan): boolean {
  const { depth = Infinity, reconcilesPerSecond = 0, process } = situation.measurement.pressure ?? {};
  const least = Math.max(MIN_LOOP_RATE, LOOP_WRITES_PER_RECONCILE * reconcilesPerSecond);
  return (
    plan.remedy === "add-workers" &&
    depth < 1 &&
    (process?.writesPerSecond ?? 0) >= least &&
    mayFeedLoop(situation, plan)
  );
}

function describeHiddenCause(situation: Situation, plan: Plan): string | false {
  const cause = findHiddenCause(situation, plan);
  if (!cause) return false;
  if (isOf(situation.largest, "own writes"))
    return `Its own writes trigger most reconciles, which may be a hot loop. If every reconcile writes ${situation.largest?.name}, skip unchanged writes instead, because more capacity would only write more.`;
  const lacking =
    situation.measurement.loopingObjects === undefined ? "a current Stalewatch library" : "the events behind them";
  const start = `Without ${lacking}, real changes look just like`;
  if (cause === "noise")
    return `${start} a noisy watch. To tell them apart, ${WATCH} for each watched type. If one changes far more often than it needs reconciling, filter that watch instead.`;
  const loop = `${start} a hot loop, in which the controller's own writes trigger it. To tell them apart, ${WATCH} for the type that it reconciles and for each type that it writes, such as its Secrets, and add "-o yaml --show-managed-fields" to see who writes. If it keeps updating objects that nobody edits, skip unchanged writes`;
  return addsCapacity(plan)
    ? `${loop} instead, because more capacity would only write more.`
    : `Nearly every reconcile writes. ${loop}.`;
}
