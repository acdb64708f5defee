import { exactDuration, pluralize, roundedDuration } from "../base/index.ts";
import type { Recommendation } from "./answer.ts";
import { type Inputs, inputsFrom, type Measurement, type Values, valuesOf } from "./inputs.ts";
import {
  allowedWorkers,
  limitReasons,
  perObject,
  type Settings,
  settingsOf,
  withClientLimit,
} from "./known-controllers.ts";
import { workerTimeOf } from "./limit.ts";
import { MAX_ERROR_SHARE, withHeadroom } from "./load.ts";
import {
  baseLoad,
  type Behavior,
  capacityFor,
  mostObjects,
  predict,
  resyncWorkSeconds,
  shortestSafeRequeueSeconds,
  shortestSafeSeconds,
} from "./model.ts";
import { USUAL_PERIODS } from "./periods.ts";
import { withRemedy } from "./remedy.ts";

const HOUR = 3_600;
const DAY = 24 * HOUR;
export const WEEK_SECONDS: number = 7 * DAY;
/** controller-runtime's default. */
const DEFAULT_PERIOD = 10 * HOUR;

/** Decides about the sync period of a controller, and about what limits it. `behaviorOf` can replace the formulas with a simulation. */
export function recommend(
  controller: string,
  measurement: Measurement,
  behaviorOf: typeof predict = predict,
): Recommendation {
  const settings = settingsOf(controller, measurement);
  const modeled = byModel(controller, measurement, settings, behaviorOf);
  return withRemedy(measurement.isEstimate ? asEstimate(modeled, settings) : modeled, measurement, settings);
}

function byModel(
  controller: string,
  measurement: Measurement,
  settings: Settings,
  behaviorOf: typeof predict,
): Recommendation {
  const { load, pressure, notes = [] } = measurement;
  const known = perObject(measurement.inputs, settings);
  const inputs = { ...known, ...assumptions(known, settings), ...known };
  const missing = measurement.missing.length > 0 ? measurement.missing : missingValues(valuesOf(inputs));
  const unknown: Recommendation = {
    controller,
    decision: "not-enough-data",
    isEstimate: false,
    limit: null,
    staleCaches: [],
    notRuledOut: [],
    workerTime: pressure ? workerTimeOf(pressure) : null,
    syncPeriodSeconds: inputs.syncPeriodSeconds?.value ?? null,
    recommendedSeconds: null,
    rangeSeconds: null,
    shortestSafeSeconds: null,
    drains: null,
    utilization: null,
    drainSeconds: null,
    measuredDrainSeconds: rounded(measurement.drainSeconds),
    workers: null,
    requeueAfterSeconds: null,
    workersNeeded: null,
    mostObjects: null,
    reasons: [],
    apply: null,
    inputs,
    missing,
    waitSeconds: rounded(measurement.waitSeconds),
    load: withHeadroom(load, inputs.workersLimitRate?.value),
    notes,
  };
  if (missing.length > 0) return unknown;

  const values = withClientLimit(valuesOf(inputs) as Values, settings);
  const conflict = conflictIn(values);
  if (conflict !== undefined) return { ...unknown, missing: [conflict] };
  const today = values.syncPeriodSeconds || undefined;
  const predicted = behaviorOf(values, today ?? DEFAULT_PERIOD);
  // A measurement counts more than the model. A resync is not over before its first reconcile.
  const behavior = {
    ...predicted,
    drainSeconds: Math.max(predicted.drainSeconds, values.reconcileSeconds),
    drains: predicted.drains && measurement.drainSeconds !== Infinity,
  };
  const [safe, longest] = [Math.max(shortestSafeSeconds(values), values.reconcileSeconds), longestSeconds(values)];
  const situation = { values, settings, today, safe, longest, behavior };
  const { reasons, ...advice } = safe > longest ? moreCapacity(situation) : bestPeriod(situation);
  return {
    ...unknown,
    load: withHeadroom(
      load,
      values.workersLimitRate,
      baseLoad(values) + resyncWorkSeconds(values) / (today ?? Infinity),
    ),
    shortestSafeSeconds: rounded(safe),
    drainSeconds: rounded(behavior.drainSeconds),
    ...(today && {
      drains: behavior.drains,
      utilization: rounded(behavior.utilization),
      workersNeeded: capacityFor(values, today).workers,
    }),
    limit: periodLimit(situation, advice),
    ...advice,
    reasons: [drainReason(situation, measurement.drainSeconds), ...reasons, ...limitReasons(values)],
  };
}

/** Marks advice for which no resync has been measured. */
function asEstimate(answer: Recommendation, settings: Settings): Recommendation {
  const { decision, syncPeriodSeconds: today } = answer;
  if (decision === "not-enough-data") return answer;
  const { objects, reconcileSeconds } = valuesOf(answer.inputs) as Values;
  const reasons = [
    `This is an estimate from ${pluralize(objects, "object")} and ${roundedDuration(reconcileSeconds)} per reconcile, because no resync has been measured.`,
    ...answer.reasons,
  ];
  // At the default period, the program has no such line yet.
  if (decision === "keep" && today)
    reasons.push("Nothing needs to change. This line sets the period:", settings.period(exactDuration(today)));
  return { ...answer, isEstimate: true, reasons };
}

function assumptions({ reconcileSeconds, kubeApiQps, callBudgetPerSecond }: Inputs, { defaults }: Settings): Inputs {
  return inputsFrom("assumed", {
    workers: 1,
    changeSeconds: reconcileSeconds?.value,
    changesPerSecond: 0,
    errorShare: 0,
    resync: "batch",
    priorityQueue: true,
    callsPerReconcile: (kubeApiQps ?? callBudgetPerSecond) && 1,
    historySeconds: WEEK_SECONDS,
    externalDrift: false,
    ...defaults,
    ...(kubeApiQps && { kubeApiBurst: Math.ceil(kubeApiQps.value) }),
  });
}

function missingValues(values: Partial<Values>): readonly string[] {
  const { objects, reconcileSeconds, errorShare = 0, externalDrift, repairWithinSeconds, syncPeriodSeconds } = values;
  if (objects === 0)
    return ["Objects. Without any, every period works. To plan ahead, set --objects to the number that you expect."];
  return [
    objects === undefined && "The number of objects. Set --objects, or measure it with --prometheus.",
    reconcileSeconds === undefined &&
      "The duration of a reconcile. Set --reconcile-time, or measure it with --prometheus.",
    errorShare > MAX_ERROR_SHARE &&
      `Normal reconciles: ${percent(errorShare)} fail overall. Fix the errors first. If they are fixed, set --history to the time since then.`,
    externalDrift === true &&
      !repairWithinSeconds &&
      !syncPeriodSeconds &&
      "How long drift in the external system may last. Set --repair-within.",
  ].filter((text) => text !== false);
}

/** Returns why no number of workers meets the requirements. */
function conflictIn(values: Values): string | undefined {
  const longest = longestSeconds(values);
  const limit = `the period must not exceed ${roundedDuration(longest)} (see --repair-within)`;
  if (values.reconcileSeconds > longest)
    return `Faster reconciles. One takes ${roundedDuration(values.reconcileSeconds)}, but ${limit}.`;
  const budget = budgetSeconds(values);
  return budget > longest
    ? `A larger --call-budget. This one needs a period of ${roundedDuration(budget)}, but ${limit}.`
    : undefined;
}

interface Situation {
  readonly values: Values;
  readonly settings: Settings;
  /** Undefined if it is unknown, or if resyncs are off. All periods are seconds. */
  readonly today: number | undefined;
  readonly safe: number;
  readonly longest: number;
  readonly behavior: Behavior;
}

type Advice = Partial<Recommendation> & Pick<Recommendation, "decision" | "reasons">;

/** Informers choose up to 110 % of the period. */
const LONGEST_SHARE = 1.1;

function longestSeconds(values: Values): number {
  const { recoveredTriggers = 0, historySeconds, syncPeriodSeconds = DAY } = values;
  // On average, at most one missed change waits for a resync.
  const byMissedChanges = (2 * historySeconds) / recoveredTriggers;
  return Math.min(DAY, repairLimitSeconds(values), byMissedChanges, mustNotLengthen(values) ? syncPeriodSeconds : DAY);
}

/** The longest period that repairs in time. Requeues may already do that. */
function repairLimitSeconds({ repairWithinSeconds = Infinity, requeueAfterSeconds = Infinity }: Values): number {
  return requeueAfterSeconds <= repairWithinSeconds ? Infinity : repairWithinSeconds / LONGEST_SHARE;
}

function mustNotLengthen({ externalDrift, repairWithinSeconds }: Values): boolean {
  return externalDrift && repairWithinSeconds === undefined;
}

/** The shortest period at which resyncs are worth their cost. */
function worthwhileSeconds(values: Values): number {
  const { recoveredTriggers, repairWithinSeconds, historySeconds, externalDrift } = values;
  const isUseful = Boolean(recoveredTriggers) || repairWithinSeconds !== undefined || externalDrift;
  const shareOfTime = recoveredTriggers === 0 && historySeconds >= WEEK_SECONDS ? 0.01 : 0.2;
  return Math.max(isUseful ? 0 : resyncWorkSeconds(values) / shareOfTime, budgetSeconds(values));
}

function budgetSeconds({ objects, callsPerReconcile = 0, callBudgetPerSecond = Infinity }: Values): number {
  return (objects * callsPerReconcile) / callBudgetPerSecond;
}

function bestPeriod({ values, settings, today, safe, longest, behavior }: Situation): Advice {
  const { historySeconds } = values;
  const shortest = Math.max(safe, Math.min(worthwhileSeconds(values), longest));
  // A short history is a weak reason for a change. It weakens neither the minimum nor what the user requires.
  const doubt = historySeconds < DAY ? 1.5 : historySeconds < WEEK_SECONDS ? 1.2 : 1.1;
  const isKept =
    today !== undefined &&
    behavior.drains &&
    today >= Math.max(shortest / doubt, safe, budgetSeconds(values)) &&
    today <= Math.min(longest * doubt, repairLimitSeconds(values));
  const distance = (period: number): number => Math.abs(Math.log(period / (today ?? DEFAULT_PERIOD)));
  const fitting = USUAL_PERIODS.filter(
    (usual) => usual >= shortest && usual <= longest && (behavior.drains || usual > (today ?? 0)),
  );
  const period = isKept
    ? today
    : (fitting.toSorted((a, b) => distance(a) - distance(b))[0] ??
      wholeUnits(longest, Math.max(safe, budgetSeconds(values))));
  return {
    decision: period === today ? "keep" : "change",
    recommendedSeconds: period,
    rangeSeconds: [rounded(shortest) ?? 0, rounded(longest) ?? 0],
    mostObjects: mostObjects(values, period),
    apply: period === today ? null : settings.period(exactDuration(period)),
    reasons: [loadReason(values, settings, period, today), benefitReason(values, period)],
  };
}

/** Rounds down to minutes, or else to seconds, as long as that is not below `least`. */
function wholeUnits(seconds: number, least: number): number {
  return (
    [60, 1].map((unit) => Math.floor(seconds / unit) * unit).find((whole) => whole > 0 && whole >= least) ?? seconds
  );
}

function periodLimit({ today, safe, behavior }: Situation, { recommendedSeconds }: Partial<Advice>): "period" | null {
  const isLonger = today !== undefined && (recommendedSeconds ?? 0) > today;
  return isLonger && (today < safe || !behavior.drains) ? "period" : null;
}

/** No period is both safe and short enough. */
function moreCapacity({ values, settings, today, safe, longest }: Situation): Advice {
  const period = today !== undefined && today <= longest ? today : wholeUnits(Math.min(longest, DEFAULT_PERIOD), 0);
  const capacity = capacityFor(values, period);
  const workers = capacity.workers > values.workers ? capacity.workers : undefined;
  const allowed = allowedWorkers(capacity.workers, values.workers, settings);
  const isEnough = allowed >= capacity.workers;
  const requeue = longerRequeueSeconds(values, period);
  const remedies = [
    workers && `${workers} workers`,
    capacity.qps && `a client rate limit of ${capacity.qps} calls per second`,
  ];
  const lines = [
    allowed > values.workers && settings.workers(allowed),
    capacity.qps && settings.qps(capacity.qps),
    isEnough && period !== today && settings.period(exactDuration(period)),
  ];
  const alternative = requeue ? ` Or requeue less often: after more than ${roundedDuration(requeue)}.` : "";
  return {
    decision: "add-workers",
    limit: capacity.qps ? "rate-limiter" : "workers",
    workers: allowed,
    requeueAfterSeconds: rounded(requeue),
    apply: lines.filter(Boolean).join("\n") || null,
    reasons: [
      noPeriodReason(values, safe, longest),
      `With ${remedies.filter(Boolean).join(" and ")}, ${exactDuration(period)} is safe.${alternative}`,
      ...(isEnough ? [] : [shortageReason({ ...values, workers: allowed, kubeApiQps: 0 }, settings)]),
    ],
  };
}

/** The requeue interval that helps instead of more capacity, if there is one. */
function longerRequeueSeconds(values: Values, period: number): number | undefined {
  const { requeueAfterSeconds = Infinity, repairWithinSeconds = Infinity } = values;
  const requeue = shortestSafeRequeueSeconds(values);
  return requeue > requeueAfterSeconds && requeue < Math.min(period, repairWithinSeconds) ? requeue : undefined;
}

/** Says what the most workers that can be set achieve. */
function shortageReason(values: Values, { mostWorkers }: Settings): string {
  const safe = shortestSafeSeconds(values);
  const result =
    safe === Infinity
      ? "no period is safe, so the controller needs less work"
      : `the period must be at least ${roundedDuration(safe)}`;
  return `${mostWorkers?.reason} With ${pluralize(values.workers, "worker")}, ${result}.`;
}

function noPeriodReason(values: Values, safe: number, longest: number): string {
  if (safe === Infinity) {
    const work = values.requeueAfterSeconds === undefined ? "Changes" : "Requeues and changes";
    return `${work} alone need ${percent(baseLoad(values))} of what the controller can do. Up to 70% is safe.`;
  }
  const start = `The period would have to be at least ${roundedDuration(safe)}`;
  return mustNotLengthen(values)
    ? `${start}, but drift in the external system would then last longer. If it may, set --repair-within.`
    : `${start}, but above ${roundedDuration(longest)} missed changes wait too long.`;
}

function drainReason({ values, today, behavior }: Situation, measured: number | undefined): string {
  const { drainSeconds, drains } = behavior;
  if (drainSeconds === Infinity) return "The queue never becomes empty, even without resyncs.";
  const seen =
    measured === undefined ? "" : `; measured: ${measured === Infinity ? "it never ends" : roundedDuration(measured)}`;
  const takes = `A resync takes ${roundedDuration(drainSeconds)}${values.resync === "spread" ? " of work" : ""} by the model${seen}.`;
  if (today === undefined) return takes;
  if (drains) return `${takes} That is ${percent(drainSeconds / today)} of today's period.`;
  return `${takes} At ${exactDuration(today)}, the next one ${drainSeconds >= today ? "begins" : "can begin"} before it has ended.`;
}

function loadReason(values: Values, settings: Settings, period: number, today: number | undefined): string {
  const { utilization, drainSeconds } = predict(values, period);
  const needs = today === undefined || today === period ? undefined : capacityFor(values, today);
  const isThrottled = capacityFor(values, shortestSafeSeconds(values) * 0.99).qps !== undefined;
  const blocksChanges = values.resync === "batch" && !values.priorityQueue;
  return [
    `At ${exactDuration(period)}, the ${values.workers === 1 ? "worker is" : "workers are"} busy ${percent(utilization)} of the time.`,
    needs &&
      needs.workers > values.workers &&
      needs.workers === allowedWorkers(needs.workers, values.workers, settings) &&
      !needs.qps &&
      `With ${needs.workers} workers, ${exactDuration(today ?? 0)} would be safe.`,
    blocksChanges && `At any period, a change during a resync waits up to ${roundedDuration(drainSeconds)}.`,
    isThrottled
      ? "The client's rate limit sets the pace, so more workers do not help."
      : blocksChanges && "More workers shorten that.",
    values.callBudgetPerSecond !== undefined &&
      `The call budget needs at least ${roundedDuration(budgetSeconds(values))}.`,
  ]
    .filter(Boolean)
    .join(" ");
}

function benefitReason(values: Values, period: number): string {
  const { syncPeriodSeconds: today, recoveredTriggers, historySeconds, requeueAfterSeconds = Infinity } = values;
  if (requeueAfterSeconds < period) {
    const shortest = Math.min(requeueAfterSeconds, Math.max(1, Math.ceil(shortestSafeRequeueSeconds(values))));
    return `Requeues find a change whose event was lost within ${roundedDuration(requeueAfterSeconds)}, so resyncs hardly matter. With rare resyncs, the shortest safe requeue interval is ${roundedDuration(shortest)}.`;
  }
  const before = today && today !== period ? ` instead of ${roundedDuration(today / 2)}` : "";
  const found =
    recoveredTriggers === undefined
      ? ""
      : ` Resyncs found ${pluralize(recoveredTriggers, "such change")} in ${roundedDuration(historySeconds)}.`;
  const off = today === 0 ? " Today it waits forever, because resyncs are off." : "";
  return `A change whose event was lost is found after ${roundedDuration(period / 2)} on average${before}.${off || found}`;
}

function percent(share: number): string {
  return share < 0.01 ? "less than 1%" : `${Math.round(share * 100)}%`;
}

/** More digits would claim a precision that the inputs do not have. */
function rounded(value: number | undefined): number | null {
  if (value === undefined || !Number.isFinite(value)) return null;
  return value >= 10 ? Math.round(value) : Number(value.toPrecision(2));
}
