// Turns a plan into the recommendation that people and programs read. plan.ts has already chosen the remedy. This file
// derives the fields from it, including the coarser `decision`.
import { roundedDuration } from "../base/index.ts";
import type { IntervalAdvice, Recommendation, State } from "./report.ts";
import { reportCalls } from "./calls.ts";
import { listChecks } from "./checks.ts";
import { compare, type Comparison } from "./comparison.ts";
import { estimateDemand, type Periodic, countStarvedKeys, workersFor } from "./demand.ts";
import { judgeGoals, reportWait } from "./goals.ts";
import type { Measurement } from "./inputs.ts";
import { sumOf } from "./ledger.ts";
import { notRuledOut, workerTimeOf } from "./limit.ts";
import { withHeadroom } from "./load.ts";
import { describeMissing, DROPPED_RESYNCS, flagsFor, type Missing } from "./missing.ts";
import { baseLoad, demandAt, MAX_LOAD, mostObjects, resyncWorkSeconds, withMargin } from "./model.ts";
import { longerRequeueSeconds, periodGaps } from "./period-reasons.ts";
import type { RatedPeriod } from "./period.ts";
import { choosePlan } from "./plan.ts";
import type { Plan } from "./remedy.ts";
import { followsPeriod, isAboutWorkers, reasonsOf } from "./reasons.ts";
import { adviseSettings, jitterFor } from "./settings.ts";
import { assess, type Situation } from "./situation.ts";
import { decideState } from "./state.ts";
import { askAgainSecondsOf, describeOwnLoad, verdictOf } from "./verdict.ts";

/** Says why a controller is busy and what helps, and rates its sync period. */
export function recommend(controller: string, measurement: Measurement): Recommendation {
  const situation = assess(controller, measurement);
  return describePlan(situation, choosePlan(situation));
}

export function describePlan(situation: Situation, plan: Plan): Recommendation {
  const { controller, measurement, inputs, ledger, period } = situation;
  const { pressure } = measurement;
  const state = decideState(situation, plan);
  const decision = deriveDecision(situation, plan);
  const reasons = reasonsOf(situation, plan);
  const { intervals, ...advice } = adviseSettings(situation, plan);
  const isRated = period !== undefined && followsPeriod(situation, plan);
  const isPeriodFixed = situation.settings.period === undefined;
  const requeue = period && plan.sizing && decision === "add-workers" ? longerRequeueSeconds(period) : undefined;
  const askAgainSeconds = askAgainSecondsOf(situation, plan, state);
  return {
    controller,
    decision,
    state,
    verdict: state ? verdictOf(situation, plan, state) : describeOwnLoad(situation, plan),
    remedy: plan.remedy,
    comparison: reportComparison(measurement, state),
    wait: reportWait(situation),
    calls: reportCalls(situation, (work) => advisedSeconds(plan, work)),
    goals: judgeGoals(situation, state),
    ledger,
    checkFirst: listChecks(situation, plan),
    askAgainSeconds: rounded(askAgainSeconds),
    notKnown: isRated ? periodGaps(situation) : [],
    isEstimate: isRated && measurement.isEstimate === true,
    limit: plan.limit,
    notRuledOut: listCaveats(situation, plan),
    workerTime: pressure ? workerTimeOf(pressure) : null,
    syncPeriodSeconds: inputs.syncPeriodSeconds?.value ?? null,
    ...todaysPeriod(period),
    ...(isRated ? ratedPeriod(situation, period) : unratedPeriod(plan)),
    ...(isPeriodFixed && { recommendedSeconds: null, rangeSeconds: null }),
    workers: recommendWorkers(situation, plan, decision),
    requeueAfterSeconds: rounded(requeue) ?? requeueOf(intervals),
    intervals,
    reasons,
    ...advice,
    isCode: situation.settings.isCode === true,
    isPeriodFixed,
    dropsResyncs: measurement.dropsResyncs === true,
    inputs,
    ...listMissing(situation, plan, decision, reasons),
    ...measuredOf(situation, plan),
    notes: [...(measurement.notes ?? []), ...noteIgnored(situation), ...notesOn(situation)],
  };
}

/** A controller that finishes nothing would look idle, and so better than before. */
function reportComparison({ rollout, faults }: Measurement, state: State | null): Comparison | null {
  return rollout && state && state !== "not-working" && !faults?.stall ? compare(rollout) : null;
}

const CODE_CHANGES: ReadonlySet<Plan["remedy"]> = new Set([
  "skip-own-writes",
  "filter-watch",
  "use-priority-queue",
  "reduce-work",
]);

function deriveDecision(situation: Situation, plan: Plan): Recommendation["decision"] {
  const { remedy, qps } = plan;
  if (remedy === "go-back" || remedy === "lengthen-interval") return remedy;
  if (isAboutWorkers(plan)) return "add-workers";
  if (CODE_CHANGES.has(remedy) || jitterFor(situation, plan)) return "change-code";
  if (situation.period && followsPeriod(situation, plan))
    return situation.period.seconds === situation.period.today || !situation.settings.period ? "keep" : "change";
  return qps === undefined ? "not-enough-data" : "add-workers";
}

function recommendWorkers(
  { workers }: Situation,
  { sizing, undo }: Plan,
  decision: Recommendation["decision"],
): number | null {
  if (undo) return undo.find(({ setting }) => setting === "workers")?.from ?? null;
  if (decision === "add-workers") return sizing?.workers ?? workers;
  return decision === "lengthen-interval" ? (sizing?.workers ?? null) : null;
}

function todaysPeriod(
  period: RatedPeriod | undefined,
): Pick<Recommendation, "shortestSafeSeconds" | "drainSeconds" | "drains" | "utilization"> {
  const today = period?.today ? period.behavior : undefined;
  return {
    shortestSafeSeconds: rounded(period?.safe),
    drainSeconds: rounded(period?.behavior.drainSeconds),
    drains: today?.drains ?? null,
    utilization: rounded(today?.utilization),
  };
}

type PeriodFields = Pick<Recommendation, "recommendedSeconds" | "rangeSeconds" | "workersNeeded" | "mostObjects">;

function unratedPeriod(plan: Plan): PeriodFields {
  const { sizing } = plan;
  const workersNeeded = isAboutWorkers(plan) && sizing?.basis === "counted" ? sizing.needed : null;
  return { recommendedSeconds: null, rangeSeconds: null, workersNeeded, mostObjects: null };
}

function ratedPeriod(situation: Situation, period: RatedPeriod): PeriodFields {
  const { values, today, seconds, range, isTolerated } = period;
  const needed = today ? withMargin(demandAt(values, today).busyWorkers) : null;
  return {
    recommendedSeconds: range ? seconds : null,
    rangeSeconds: range ? [rounded(range[0]) ?? 0, rounded(range[1]) ?? 0] : null,
    // These two assume the usual margin, so they would contradict a load that we've decided to tolerate.
    workersNeeded: isTolerated ? values.workers : needed,
    mostObjects: range && !isTolerated ? estimateMostObjects(situation, period) : null,
  };
}

/**
 * Returns how many objects the period allows. The model treats most requeues as changes, which don't grow with the
 * number of objects, so this corrects for that.
 */
function estimateMostObjects(situation: Situation, { values, seconds }: RatedPeriod): number {
  const modeled = mostObjects(values, seconds);
  const demand = values.requeueAfterSeconds === undefined ? estimateDemand(situation, seconds) : undefined;
  if (!demand) return modeled;
  const growth = (MAX_LOAD * values.workers - demand.otherWorkers) / sumOf(demand.periodic, workersFor);
  return Math.min(modeled, Math.floor(Math.max(1, growth) * values.objects));
}

function advisedSeconds({ intervals, periodSeconds }: Plan, { cause, name }: Periodic): number | undefined {
  const change = intervals?.changes.find(({ today }) => today.cause === cause && today.name === name);
  return change?.seconds ?? (cause === "resyncs" ? periodSeconds : undefined);
}

function requeueOf(intervals: readonly IntervalAdvice[]): number | null {
  return intervals.find(({ cause }) => cause === "requeues")?.recommendedSeconds ?? null;
}

function listCaveats({ measurement, settings, values }: Situation, { limit, sizing }: Plan): readonly string[] {
  const { load, wait } = measurement;
  const pressure = sizing?.basis === "wait" ? wait?.worst?.pressure : measurement.pressure;
  if (!pressure || sizing?.basis === "rate" || limit !== "workers") return [];
  const mayBeResyncs = sizing?.basis === "hidden" && settings.period && mayMostlyResync(load);
  const periodCaveat = mayBeResyncs
    ? ["A sync period that is too short. To check it, set --sync-period and --objects."]
    : [];
  return [...notRuledOut(pressure, !settings.isUnlimited && !values.kubeApiQps), ...periodCaveat];
}

function mayMostlyResync(load: Measurement["load"]): boolean {
  return load?.parts.some(({ causes, share }) => share >= 0.5 && causes.includes("resyncs")) === true;
}

function listMissing(
  { missing, measurement }: Situation,
  { obstacle, remedy }: Plan,
  decision: Recommendation["decision"],
  reasons: readonly string[],
): Pick<Recommendation, "missing" | "missingInputs" | "waitSeconds"> {
  const none = { missing: [], missingInputs: [], waitSeconds: null };
  if (decision !== "not-enough-data") return none;
  if (obstacle) return { ...none, missing: [`Normal reconciles. ${obstacle.evidence}`] };
  if (remedy === "raise-limit") return { ...none, missing: reasons.slice(-1) };
  const lacking: readonly Missing[] = missing.length > 0 ? missing : [{ reason: "normal-work" }];
  const missingInputs = lacking.map((one) => ({ ...one, flags: flagsFor(one) }));
  return { missing: lacking.map(describeMissing), missingInputs, waitSeconds: rounded(measurement.waitSeconds) };
}

type MeasuredFields = "staleCaches" | "measuredDrainSeconds" | "load" | "work" | "starvedKeys";

function measuredOf(
  situation: Situation,
  { limit, sizing }: Plan,
): Pick<Recommendation, MeasuredFields | "changeWaitSeconds" | "queueWaitSeconds"> {
  const { measurement, period, values, workers } = situation;
  const { work = [], queueWaitSeconds } = measurement.counted ?? {};
  const modeled = period && baseLoad(period.values) + resyncWorkSeconds(period.values) / (period.today ?? Infinity);
  const demand = sizing?.basis === "counted" ? sizing.busyWorkers / workers : modeled;
  return {
    staleCaches: limit === "cache" ? (measurement.cacheWaits?.caches ?? []) : [],
    measuredDrainSeconds: rounded(measurement.drainSeconds),
    load: withHeadroom(measurement.load, values.workersLimitRate, demand),
    work,
    changeWaitSeconds: rounded(changeWaitOf(measurement)),
    queueWaitSeconds: rounded(queueWaitSeconds),
    starvedKeys: countStarvedKeys(measurement) ?? null,
  };
}

/**
 * Returns how long a change waits. The wait of an average key is only a substitute in an overloaded queue without
 * priorities.
 */
function changeWaitOf({ counted, inputs, pressure }: Measurement): number | undefined {
  const isLikeAny = inputs.priorityQueue?.value === false && pressure?.isOverloaded;
  const anyKeyWait = isLikeAny ? counted?.queueWaitSeconds : undefined;
  return counted?.work.find(({ cause }) => cause === "changes")?.waitSeconds ?? anyKeyWait;
}

function noteIgnored({ measurement, inputs }: Situation): readonly string[] {
  return measurement.inputs.kubeApiQps && !inputs.kubeApiQps
    ? [
        "--kube-api-qps isn't used, because current versions of this program have no client rate limit that you can set.",
      ]
    : [];
}

function notesOn(situation: Situation): readonly string[] {
  const { measurement, inputs, period } = situation;
  const { pressure, load, slowestSeconds = 0 } = measurement;
  if (!pressure) return [];
  const isPlanned = inputs.objects?.origin === "flag" && period?.range !== undefined;
  const hangs = pressure.isOverloaded && Boolean(load?.hangingWorkers);
  return [
    isPlanned &&
      pressure.requeueShare >= 0.5 &&
      !estimateDemand(situation, period.seconds) &&
      "Most reconciles requeue. Set --requeue-after, or the forecast will treat the requeues as changes, which do not grow with the number of objects.",
    measurement.dropsResyncs === true && pressure.requeueShare < 0.5 && period !== undefined && DROPPED_RESYNCS,
    hangs && `A worker has been stuck in one reconcile for ${roundedDuration(slowestSeconds)}.`,
  ].filter((note) => note !== false);
}

/** More digits would claim a precision that the inputs do not have. */
function rounded(value: number | undefined): number | null {
  if (value === undefined || !Number.isFinite(value)) return null;
  return value >= 10 ? Math.round(value) : Number(value.toPrecision(2));
}
