import { exactDuration, pluralize, roundedDuration } from "../base/index.ts";
import type { Recommendation } from "./answer.ts";
import { starvedKeysOf } from "./demand.ts";
import { type Inputs, inputsFrom, type Measurement, type Values, valuesOf } from "./inputs.ts";
import {
  allowedWorkers,
  limitReasons,
  perObject,
  type Settings,
  settingsOf,
  withClientLimit,
} from "./known-controllers.ts";
import { withinThroughput, withLevers } from "./levers.ts";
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
import {
  budgetSeconds,
  DAY,
  longestSeconds,
  repairLimitSeconds,
  WEEK_SECONDS,
  worthwhileSeconds,
} from "./period-bounds.ts";
import { benefitReason, drainReason, loadReason, noPeriodReason, percent, shortageReason } from "./period-reasons.ts";
import { USUAL_PERIODS } from "./periods.ts";
import { withRemedy } from "./remedy.ts";
import { toleratedLoad } from "./tolerance.ts";

const HOUR = 3_600;
/** controller-runtime's default. */
const DEFAULT_PERIOD = 10 * HOUR;

/** Decides about the sync period of a controller, and about what limits it. `behaviorOf` can replace the formulas with a simulation. */
export function recommend(
  controller: string,
  measurement: Measurement,
  behaviorOf: typeof predict = predict,
): Recommendation {
  const settings = withinThroughput(settingsOf(controller, measurement), measurement);
  const modeled = byModel(withoutAdvice(controller, measurement, settings), measurement, settings, behaviorOf);
  const marked = measurement.isEstimate ? asEstimate(modeled, settings) : modeled;
  return withLevers(withRemedy(marked, measurement, settings), measurement, settings);
}

/** Only in a standing queue without priorities does a change wait like any key. */
function changeWaitOf({ work = [], inputs, pressure, queueWaitSeconds }: Measurement): number | undefined {
  const ofAnyKey = inputs.priorityQueue?.value === false && pressure?.isOverloaded ? queueWaitSeconds : undefined;
  return work.find(({ cause }) => cause === "changes")?.waitSeconds ?? ofAnyKey;
}

function withoutAdvice(controller: string, measurement: Measurement, settings: Settings): Recommendation {
  const { load, pressure, notes = [] } = measurement;
  const known = perObject(measurement.inputs, settings);
  const inputs = { ...known, ...assumptions(known, settings), ...known };
  const missing = measurement.missing.length > 0 ? measurement.missing : missingValues(valuesOf(inputs));
  return {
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
    intervals: [],
    workersNeeded: null,
    mostObjects: null,
    reasons: [],
    apply: null,
    inputs,
    missing,
    waitSeconds: rounded(measurement.waitSeconds),
    load: withHeadroom(load, inputs.workersLimitRate?.value),
    work: measurement.work ?? [],
    changeWaitSeconds: rounded(changeWaitOf(measurement)),
    queueWaitSeconds: rounded(measurement.queueWaitSeconds),
    starvedKeys: starvedKeysOf(measurement) ?? null,
    notes,
  };
}

function byModel(
  unknown: Recommendation,
  measurement: Measurement,
  settings: Settings,
  behaviorOf: typeof predict,
): Recommendation {
  const { load } = measurement;
  const { inputs, missing } = unknown;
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
  const longest = longestSeconds(values);
  const tolerated = toleratedMinimum(unknown, values);
  const safe = Math.max(tolerated ?? shortestSafeSeconds(values), values.reconcileSeconds);
  const mayShorten = load !== undefined && values.syncPeriodSeconds === undefined && longest >= DAY;
  const situation = { values, settings, today, safe, longest, behavior, mayShorten };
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
    reasons: [drainReason(values, today, behavior, measurement.drainSeconds), ...reasons, ...limitReasons(values)],
    // Both aim at the usual margin, and would contradict the advice.
    ...(tolerated !== undefined && { workersNeeded: values.workers, mostObjects: null }),
  };
}

/** The shortest safe period at the tolerated load. Undefined unless the tolerance spares further workers. */
function toleratedMinimum(answer: Recommendation, values: Values): number | undefined {
  const period = Math.min(values.syncPeriodSeconds || DEFAULT_PERIOD, longestSeconds(values));
  const minimum = shortestSafeSeconds(values, toleratedLoad(answer));
  return minimum <= period && shortestSafeSeconds(values) > longestSeconds(values) ? minimum : undefined;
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
  /** The controller runs with an unknown period, and nothing requires a shorter one. */
  readonly mayShorten: boolean;
}

type Advice = Partial<Recommendation> & Pick<Recommendation, "decision" | "reasons">;

function bestPeriod({ values, settings, today, safe, longest, behavior, mayShorten }: Situation): Advice {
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
    apply: period === today || mayShorten ? null : settings.period(exactDuration(period)),
    reasons: [
      loadReason(values, settings, period, today),
      benefitReason(values, period),
      ...(mayShorten
        ? ["Keep today's period unless it is below the range. Set --sync-period to have it checked."]
        : []),
    ],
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
function moreCapacity({ values, settings, today, safe, longest, mayShorten }: Situation): Advice {
  const period = today !== undefined && today <= longest ? today : wholeUnits(Math.min(longest, DEFAULT_PERIOD), 0);
  const capacity = capacityFor(values, period);
  const allowed = allowedWorkers(capacity.workers, values.workers, settings);
  const isEnough = allowed >= capacity.workers;
  const requeue = longerRequeueSeconds(values, period);
  const remedies = [
    capacity.workers > values.workers && `${capacity.workers} workers`,
    capacity.qps && `a client rate limit of ${capacity.qps} calls per second`,
  ];
  const lines = [
    allowed > values.workers && settings.workers(allowed),
    capacity.qps && settings.qps(capacity.qps),
    isEnough && !mayShorten && period !== today && settings.period(exactDuration(period)),
  ];
  const alternative =
    requeue && capacity.qps ? ` Or requeue less often: after more than ${roundedDuration(requeue)}.` : "";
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

/** More digits would claim a precision that the inputs do not have. */
function rounded(value: number | undefined): number | null {
  if (value === undefined || !Number.isFinite(value)) return null;
  return value >= 10 ? Math.round(value) : Number(value.toPrecision(2));
}
