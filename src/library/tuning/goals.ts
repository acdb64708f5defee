// Reports each goal as met, missed or not checked, so that no flag is ever silently ignored.
//
// A goal is only met if the measurements could have shown a miss. With `--repair-within 10m` and a 5m sync period that
// we merely inferred from bursts, for example, the result is "not checked", and the reason says which flag would settle
// it.
import { pluralize, roundedDuration } from "../base/index.ts";
import type { Goal, State, ReportedWait } from "./report.ts";
import { type CallRate, findCallRate, findOverspending, requeuesInStep } from "./calls.ts";
import { periodicWork } from "./demand.ts";
import { amount } from "./limit.ts";
import { LONGEST_SHARE } from "./period.ts";
import type { Situation } from "./situation.ts";
import { findMissedWait, findUnclearWait, isRateBound, maxWaitOf } from "./wait.ts";

type Judgement = Pick<Goal, "result" | "reason">;

const met = (reason = ""): Judgement => ({ result: "met", reason });
const missed = (reason = ""): Judgement => ({ result: "missed", reason });
const notChecked = (reason: string): Judgement => ({ result: "not-checked", reason });

/** The wait has a default goal, which applies whenever Prometheus measures the controller. */
export function judgeGoals(situation: Situation, state: State | null): readonly Goal[] {
  const { maxWaitSeconds, callBudgetPerSecond: budget, repairWithinSeconds: repair } = situation.values;
  const goals: Goal[] = [];
  if (maxWaitSeconds !== undefined || situation.measurement.load)
    goals.push({ name: "max-wait", target: maxWaitOf(situation), ...judgeWait(situation, state) });
  if (budget !== undefined) goals.push({ name: "call-budget", target: budget, ...judgeCalls(situation) });
  if (repair !== undefined) goals.push({ name: "repair-within", target: repair, ...judgeRepair(situation, repair) });
  const isWorking = state !== "not-working" && !situation.measurement.faults?.stall;
  return isWorking ? goals : goals.map((goal) => ({ ...goal, ...notChecked("The controller has to work first.") }));
}

export function reportWait({ measurement: { wait, faults }, values }: Situation): ReportedWait | null {
  if (!wait) return null;
  // The histogram only has waits that have ended, and none ends during a stall.
  const stalled = faults?.stall && { waitSeconds: faults.stall.seconds, secondsAgo: 0 };
  const worst = stalled && stalled.waitSeconds > (wait.worst?.waitSeconds ?? 0) ? stalled : wait.worst;
  return {
    basis: wait.isCounted ? "changes" : "keys",
    isHidden: values.workersLimitRate === true,
    seconds: wait.seconds,
    nowSeconds: rounded(stalled?.waitSeconds ?? wait.nowSeconds),
    worstSeconds: rounded(worst?.waitSeconds),
    worstSecondsAgo: worst?.secondsAgo ?? null,
  };
}

/**
 * Judges --max-wait. A measured miss counts even if a rate limiter hides part of the wait, but a short wait doesn't.
 */
function judgeWait(situation: Situation, state: State | null): Judgement {
  const { measurement, values } = situation;
  const { wait, load } = measurement;
  if (!load) return notChecked("It takes two scrapes from --prometheus to measure the wait.");
  if (state === null) return notChecked("The controller is no longer scraped.");
  if (state === "starting") return notChecked("The controller has only just started.");
  if (findMissedWait(situation)) return missed();
  if (isRateBound(situation)) return notChecked("The limiter is holding objects back, so it's probably missed.");
  if (!wait) return notChecked("Prometheus doesn't have workqueue_queue_duration_seconds.");
  const unclear = findUnclearWait(situation);
  if (unclear)
    return notChecked(
      `Keys waited up to ${roundedDuration(unclear.waitSeconds)} in a burst that may have been a resync.`,
    );
  if (values.workersLimitRate) return notChecked("The limiter isn't saturated now, but it can still delay a burst.");
  // An overload that began with the first list has no wait that began after it.
  if (state === "overloaded" && (wait.nowSeconds ?? 0) > maxWaitOf(situation)) return missed();
  return wait.worst ? met() : notChecked("No change has reached a worker.");
}

const COUNT_CALLS =
  "Set --calls-query to a counter of the calls that the budget is for, or --calls to their number per reconcile.";

/** Judges --call-budget. The calls to the API server can miss it, but never meet it, because it may be for another API. */
function judgeCalls(situation: Situation): Judgement {
  const { measurement, values } = situation;
  const { callBudgetPerSecond: budget = Infinity } = values;
  const rate = findCallRate(situation);
  if (!measurement.load && !rate)
    return notChecked(
      "Set --objects, --reconcile-time, and --sync-period or --requeue-after, or measure the calls with --prometheus.",
    );
  if (!rate)
    return notChecked(
      measurement.calls
        ? `Its calls to an external API aren't measured. ${COUNT_CALLS}`
        : "The calls are measured from three minutes after the first list.",
    );
  const isApiServer = rate.basis === "api-server";
  const scope = isApiServer ? " If the budget is for another API, set --calls-query or --calls." : "";
  const overspending = findOverspending(situation);
  if (overspending === "average")
    return missed(`It makes ${amount(rate.perSecond / budget)} times as many calls.${scope}`);
  if (overspending === undefined) {
    if (isApiServer) return notChecked(`Its calls to the API server fit, but no others are measured. ${COUNT_CALLS}`);
    return measurement.calls?.awaitsRequeues
      ? notChecked("The objects haven't been requeued yet since the start.")
      : met();
  }
  return missed(`${describePeak(situation, rate)}${scope}`);
}

function describePeak(situation: Situation, rate: CallRate): string {
  const { workers, values } = situation;
  const { callBudgetPerSecond: budget = Infinity, callBudgetWindowSeconds: window = 1 } = values;
  const excess = `The average fits, but the peak is ${amount(rate.windowPerSecond / budget)} times the budget.`;
  const most = Math.floor((workers * budget) / rate.peakPerSecond);
  const fewer = most >= 1 ? `, or run at most ${pluralize(most, "worker")} and accept a longer wait` : "";
  const unit = window === 1 ? " If the quota is per minute or per hour, give it that way, as in 1200/h." : "";
  const remedy = requeuesInStep(situation) ? "" : ` Put a rate limiter in front of those calls${fewer}.`;
  return `${excess}${remedy}${unit}`;
}

/** Whether some periodic work is frequent enough, or most reconciles requeue at an interval that we don't know. */
function mayPollWithin(situation: Situation, limit: number): boolean {
  const { measurement, values } = situation;
  if (periodicWork(situation, undefined).some(({ seconds }) => seconds <= limit)) return true;
  return values.requeueAfterSeconds === undefined && (measurement.pressure?.requeueShare ?? 0) >= 0.5;
}

/** Judges --repair-within. Either requeues or resyncs can meet it, as long as the queue drains. */
function judgeRepair(situation: Situation, limit: number): Judgement {
  const { measurement, values } = situation;
  const { syncPeriodSeconds: period, requeueAfterSeconds: interval = Infinity } = values;
  if (measurement.pressure?.isOverloaded)
    return notChecked("The queue doesn't drain, so every repair is late by an unknown time.");
  if (interval <= limit) return met(`Every object is requeued after ${roundedDuration(interval)}.`);
  if (period && !measurement.dropsResyncs && period * LONGEST_SHARE <= limit) return judgeTimelyPeriod(situation);
  if (mayPollWithin(situation, limit))
    return notChecked("Requeues may repair in time. If every reconcile requeues, set --requeue-after.");
  if (period === undefined) return notChecked("The sync period isn't known. Set --sync-period.");
  return period === 0 || measurement.dropsResyncs
    ? missed("No resyncs arrive.")
    : missed(`A resync can take up to ${roundedDuration(period * LONGEST_SHARE)} to arrive.`);
}

/** A period that is short enough only helps if it's the real one, and if its resyncs arrive. */
function judgeTimelyPeriod({ measurement, values, inputs }: Situation): Judgement {
  if (inputs.syncPeriodSeconds?.origin === "inferred")
    return notChecked("The sync period is only inferred. Set --sync-period.");
  // Without the number of objects, a predicate that drops the resyncs would go unnoticed.
  const isUnverified = measurement.load !== undefined && !values.objects;
  return isUnverified ? notChecked("No resync has been measured. Set --objects to check that they arrive.") : met();
}

function rounded(seconds: number | undefined): number | null {
  return seconds === undefined ? null : amount(seconds);
}
