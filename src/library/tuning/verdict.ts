// Writes the sentences that a person reads first: how the controller is doing, the remedy, and when to ask again.
//
// A controller that is still working through its first list has a backlog, for example, but that isn't an overload yet.
// The verdict says that it's starting, and suggests asking again once the queue should have drained.
import { pluralize, roundedDuration } from "../base/index.ts";
import type { State } from "./report.ts";
import { findOverspending } from "./calls.ts";
import { STALL_SECONDS } from "./faults.ts";
import { isOf } from "./ledger.ts";
import { percent, type Present } from "./limit.ts";
import { describeRemedy } from "./remedy-text.ts";
import type { Plan } from "./remedy.ts";
import type { Situation } from "./situation.ts";
import { findMissedWait, findUnclearWait, flagsToRuleOutResyncs, isRateBound, maxWaitOf } from "./wait.ts";

export function verdictOf(situation: Situation, plan: Plan, state: State): string {
  const mayBeStuck = situation.measurement.faults?.stall && state === "catching-up";
  const stuck = `${situation.controller} has work waiting and isn't finishing any reconciles, but it's too early to call it stuck.`;
  const sentences = [mayBeStuck ? stuck : describeState(situation, state), ...describeRemedy(situation, plan)];
  const flags = plan.limit === null ? flagsToRuleOutResyncs(situation) : [];
  if (flags.length > 0) sentences.push(`Its bursts may be resyncs. To find out now, set ${flags.join(" and ")}.`);
  const seconds = askAgainSecondsOf(situation, plan, state);
  if (seconds !== undefined) sentences.push(`Ask again in ${roundedDuration(seconds)}.`);
  return sentences.filter(Boolean).join(" ");
}

/**
 * Says that the controller has too much work, judging by its own measurements. Those are only totals, so they allow no
 * finer verdict. Null if the work fits, or if the controller is still starting.
 */
export function describeOwnLoad(situation: Situation, plan: Plan): string | null {
  const { controller, measurement, largest } = situation;
  const isShort = plan.limit === "period" || plan.limit === "workers";
  if (measurement.load || !isShort || !largest || isOf(largest, "first list")) return null;
  return [`${controller} has too much work.`, ...describeRemedy(situation, plan)].filter(Boolean).join(" ");
}

export function askAgainSecondsOf(
  { measurement }: Situation,
  { limit }: Plan,
  state: State | null,
): number | undefined {
  const { pressure, waitSeconds, faults } = measurement;
  if (faults?.stall && limit === null) return STALL_SECONDS - faults.stall.seconds;
  if (!pressure?.now || limit !== null) return undefined;
  const { drainSeconds, verdictSeconds, isBehind, missingSeconds } = pressure.now;
  if (state === "starting" && !isBehind) return missingSeconds;
  if (state === "overloaded") return pressure.awaitsResyncs ? waitSeconds : undefined;
  return state === "starting" || state === "catching-up" ? (drainSeconds ?? verdictSeconds) : undefined;
}

function describeState(situation: Situation, state: State): string {
  const { controller, measurement } = situation;
  const { load, pressure } = measurement;
  const now = pressure?.now;
  const backlog = describeDepth(now);
  const observed = roundedDuration(load?.seconds ?? 0);
  const busy = load?.workers ? `: ${describeUse(load.workers, load.busyWorkers, now)}` : "";
  const trend = now?.drainSeconds ? "the queue is shrinking" : "it's too early to call that an overload";
  const unclear = findUnclearWait(situation);
  if (unclear && state === "keeps-up")
    return `${controller} drains its queue, but keys waited up to ${roundedDuration(unclear.waitSeconds)} in a burst.`;
  return {
    "not-working": `${controller} isn't working properly, so there is nothing to tune yet.`,
    // Between two bursts, even an overloaded queue can be empty.
    overloaded: `${controller} can't keep up: ${now?.depth === 0 ? "the queue refills as soon as it's empty" : `${backlog}, and the queue isn't draining`}.`,
    impaired: `${controller} ${describeMiss(situation)}.`,
    starting: now?.isBehind
      ? `${controller} is starting: ${backlog} while it works through its first list.`
      : `${controller} has no backlog so far, but it's too early for a verdict.`,
    "catching-up": `${controller} has a backlog: ${backlog}, and ${trend}.`,
    busy: `${controller} has had little spare capacity in the last ${observed}${busy}.`,
    "keeps-up": `${controller} has kept up for ${observed}${busy}.`,
    idle: `${controller} has had nothing to do for ${observed}.`,
  }[state];
}

function describeDepth(now: Present | undefined): string {
  return now?.depth ? `${pluralize(now.depth, "object")} ${now.depth === 1 ? "is" : "are"} waiting` : "work is waiting";
}

function describeMiss(situation: Situation): string {
  const backlog = findMissedWait(situation);
  if (backlog) {
    const subject = situation.measurement.wait?.isCounted ? "changes" : "objects";
    return `is late: ${subject} waited up to ${roundedDuration(backlog.waitSeconds)}, and the goal is ${roundedDuration(maxWaitOf(situation))}`;
  }
  if (isRateBound(situation)) return "is held back by its rate limiter";
  return findOverspending(situation) ? "misses its call budget" : "needs attention";
}

function describeUse(workers: number, busyWorkers: number, now: Present | undefined): string {
  const shareOf = (busy: number): string => percent(Math.min(1, busy / workers));
  const differs = now && Math.abs(now.busyWorkers - busyWorkers) > 0.2 * workers;
  const lately = differs ? `, and ${shareOf(now.busyWorkers)} in the last ${roundedDuration(now.seconds)}` : "";
  return `${workers === 1 ? "its worker was" : "its workers were"} busy ${shareOf(busyWorkers)} of the time${lately}`;
}
