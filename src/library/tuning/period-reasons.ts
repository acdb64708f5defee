// Explains the rating of a sync period, which period.ts has worked out.
//
// If some period is safe, the reasons say how long a resync takes, how busy the workers would be, and how soon a lost
// event would be noticed. If none is (there's no `range`), they say how many workers or what rate limit it would take.
import { exactDuration, pluralize, roundedDuration } from "../base/index.ts";
import { findWorkerLimit } from "./capacity.ts";
import type { Values } from "./inputs.ts";
import { limitReasons } from "./known-controllers.ts";
import { percent } from "./limit.ts";
import { baseLoad, demandAt, predict, shortestSafeRequeueSeconds, shortestSafeSeconds, withMargin } from "./model.ts";
import { budgetSeconds, mustNotLengthen, type RatedPeriod } from "./period.ts";
import type { Plan } from "./remedy.ts";
import type { Situation } from "./situation.ts";

export function periodReasons(situation: Situation, period: RatedPeriod, plan: Plan): readonly string[] {
  const { measurement, settings } = situation;
  const { values, range, seconds, today, isLeftAlone } = period;
  const { isEstimate } = measurement;
  if (!settings.period) return [...fixedPeriodReasons(period, plan), ...limitReasons(values)];
  return [
    isEstimate === true &&
      `This is an estimate from ${pluralize(values.objects, "object")} and ${roundedDuration(values.reconcileSeconds)} per reconcile, because no resync has been measured.`,
    drainReason(period, measurement.drainSeconds),
    ...(range ? [loadReason(situation, period), benefitReason(values, seconds)] : capacityReasons(period, plan)),
    range !== undefined &&
      isLeftAlone &&
      "Keep the current period unless it is below the range. Set --sync-period to have it checked.",
    ...limitReasons(values),
    // At the default period, the program has no such line yet.
    ...(isEstimate && range && seconds === today
      ? ["The period can stay as it is. This line sets it:", settings.period(exactDuration(today))]
      : []),
  ].filter((text) => text !== false);
}

/** The user can't set the period, so these only speak of the load. */
function fixedPeriodReasons({ values, range, behavior, seconds }: RatedPeriod, plan: Plan): readonly string[] {
  const busy = `With ${pluralize(values.workers, "worker")}, it is busy ${percent(behavior.utilization)} of the time.`;
  if (!range) return [`${busy} It needs ${describeCapacity(values, plan)}.`];
  return values.requeueAfterSeconds ? [busy, describeShortestRequeue(values, seconds)] : [busy];
}

function describeCapacity({ workers }: Values, { sizing, qps }: Plan): string {
  const needed = sizing?.needed ?? workers;
  const remedies = [needed > workers && `${needed} workers`, qps && `a client rate limit of ${qps} calls per second`];
  return remedies.filter(Boolean).join(" and ");
}

function capacityReasons(period: RatedPeriod, plan: Plan): readonly string[] {
  const { sizing, qps } = plan;
  const { values, seconds } = period;
  const requeue = longerRequeueSeconds(period);
  const alternative =
    requeue && qps ? ` Or requeue less often, with an interval of more than ${roundedDuration(requeue)}.` : "";
  const isCapped = sizing?.bound === "setting" || sizing?.bound === "objects";
  const enough = `With ${describeCapacity(values, plan)}, ${exactDuration(seconds)} is safe.${alternative}`;
  return [
    ...(period.safe > period.longest ? [noPeriodReason(period)] : []),
    // More workers than objects would make nothing safe.
    ...(sizing?.bound === "objects" && !qps ? [] : [enough]),
    ...(isCapped ? [shortageReason({ ...values, workers: sizing.workers, kubeApiQps: 0 })] : []),
  ];
}

/** The requeue interval that helps instead of more capacity, if there is one. */
export function longerRequeueSeconds({ values, seconds }: RatedPeriod): number | undefined {
  const { requeueAfterSeconds = Infinity, repairWithinSeconds = Infinity } = values;
  const requeue = shortestSafeRequeueSeconds(values);
  return requeue > requeueAfterSeconds && requeue < Math.min(seconds, repairWithinSeconds) ? requeue : undefined;
}

/** Says what the most workers that can be set achieve. */
function shortageReason(values: Values): string {
  const safe = shortestSafeSeconds(values);
  const result =
    safe === Infinity
      ? "no period is safe, so the controller's load must be reduced"
      : `the period must be at least ${roundedDuration(safe)}`;
  return `With ${pluralize(values.workers, "worker")}, ${result}.`;
}

function noPeriodReason({ values, safe, longest }: RatedPeriod): string {
  if (safe === Infinity) {
    const work = values.requeueAfterSeconds === undefined ? "Changes" : "Requeues and changes";
    return `${work} alone use ${percent(baseLoad(values))} of the controller's capacity. Up to 70% is safe.`;
  }
  const start = `The period would have to be at least ${roundedDuration(safe)}`;
  return mustNotLengthen(values)
    ? `${start}, but drift in the external system would then last longer. If that is acceptable, set --repair-within.`
    : `${start}, but with a period above ${roundedDuration(longest)}, missed changes would take too long to repair.`;
}

function drainReason({ values, today, behavior }: RatedPeriod, measured: number | undefined): string {
  const { drainSeconds, drains } = behavior;
  if (drainSeconds === Infinity) return "The queue never drains, even without resyncs.";
  const seen =
    measured === undefined ? "" : `; measured: ${measured === Infinity ? "it never ends" : roundedDuration(measured)}`;
  const takes = `A resync takes ${roundedDuration(drainSeconds)}${values.resync === "spread" ? " of work" : ""} according to the model${seen}.`;
  if (today === undefined) return takes;
  if (drains) return `${takes} That is ${percent(drainSeconds / today)} of today's period.`;
  return `${takes} At ${exactDuration(today)}, the next one ${drainSeconds >= today ? "begins" : "can begin"} before it has finished.`;
}

function loadReason(situation: Situation, { values, seconds: period, today }: RatedPeriod): string {
  const most = findWorkerLimit(situation).count;
  const { utilization, drainSeconds } = predict(values, period);
  // Just below the shortest safe period, the demand shows whether the client's rate limit is what runs out.
  const isThrottled = demandAt(values, shortestSafeSeconds(values) * 0.99).qps !== undefined;
  const blocksChanges = values.resync === "batch" && !values.priorityQueue;
  return [
    `At ${exactDuration(period)}, the ${values.workers === 1 ? "worker is" : "workers are"} busy ${percent(utilization)} of the time.`,
    today !== undefined && today !== period && workersInstead(values, most, today),
    blocksChanges && `At any period, a change during a resync waits up to ${roundedDuration(drainSeconds)}.`,
    isThrottled
      ? "The client's rate limit sets the pace, so more workers do not help."
      : blocksChanges && most > values.workers && "Adding workers would shorten that wait.",
    values.callBudgetPerSecond !== undefined &&
      `The call budget requires a period of at least ${roundedDuration(budgetSeconds(values))}.`,
  ]
    .filter(Boolean)
    .join(" ");
}

function workersInstead(values: Values, most: number, today: number): string | false {
  const { busyWorkers, qps } = demandAt(values, today);
  const workers = withMargin(busyWorkers);
  const canBeSet = workers > values.workers && workers <= most;
  return canBeSet && !qps && `With ${workers} workers, ${exactDuration(today)} would be safe.`;
}

function describeShortestRequeue(values: Values, period: number): string {
  // The budget treats both alike, so they can change places.
  const byBudget = budgetSeconds({ ...values, requeueAfterSeconds: period });
  const safe = Math.ceil(Math.max(1, byBudget, shortestSafeRequeueSeconds(values)));
  const shortest = Math.min(values.requeueAfterSeconds ?? Infinity, safe);
  return `With infrequent resyncs, the shortest safe requeue interval is ${roundedDuration(shortest)}.`;
}

function benefitReason(values: Values, period: number): string {
  const { syncPeriodSeconds: today, recoveredTriggers, historySeconds, requeueAfterSeconds = Infinity } = values;
  if (requeueAfterSeconds < period)
    return `If an event is lost, a requeue picks up the change within ${roundedDuration(requeueAfterSeconds)}, so resyncs hardly matter. ${describeShortestRequeue(values, period)}`;
  const before = today && today !== period ? ` instead of ${roundedDuration(today / 2)}` : "";
  const found =
    recoveredTriggers === undefined
      ? ""
      : ` Resyncs found ${pluralize(recoveredTriggers, "such change")} in ${roundedDuration(historySeconds)}.`;
  const off = today === 0 ? " Currently it is never picked up, because resyncs are off." : "";
  return `If an event is lost, the change is picked up after ${roundedDuration(period / 2)} on average${before}.${off || found}`;
}

/** What could change the rating of the period, and is not known. */
export function periodGaps({ inputs, measurement, settings }: Situation): readonly string[] {
  const isMeasured = Object.values(inputs).some(({ origin }) => origin !== "flag" && origin !== "assumed");
  return [
    !isMeasured &&
      !inputs.requeueAfterSeconds &&
      "Whether the controller polls with RequeueAfter. If so, this answer leaves out that load: set --requeue-after.",
    measurement.isEstimate === true &&
      "The number of objects that a real resync enqueues (--objects). A predicate such as GenerationChangedPredicate may drop some or all of them.",
    inputs.objects?.origin === "requeue-round" &&
      "The number of objects (--objects). An object is counted twice here if reconciling it causes a write, because that triggers another reconcile.",
    !inputs.recoveredTriggers && settings.period !== undefined && "How often events are lost (--recovered-triggers).",
    !inputs.kubeApiQps &&
      !settings.isUnlimited &&
      inputs.resync?.value === "batch" &&
      "Whether the client has a rate limit (--kube-api-qps).",
  ].filter((gap) => gap !== false);
}
