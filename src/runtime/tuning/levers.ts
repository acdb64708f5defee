// The two levers for a controller with too much work, each with its price: more workers, and longer intervals.
import { pluralize, roundedDuration } from "../base/index.ts";
import type { Recommendation } from "./answer.ts";
import { busyWorkersOf, type Demand, demandOf, type Periodic, sumOf, workersFor } from "./demand.ts";
import { type Measurement, valuesOf } from "./inputs.ts";
import { callsOf, type Levers, planOf } from "./interval-plan.ts";
import { allowedWorkers, type Settings } from "./known-controllers.ts";
import { amount, type Limit, notRuledOut, percent, type Pressure } from "./limit.ts";
import { withHeadroom } from "./load.ts";
import { MAX_LOAD } from "./model.ts";
import { backlogOf, NO_PERIOD } from "./remedy.ts";
import { toleratedLoad } from "./tolerance.ts";

/** Any other limit distorts the durations, and has its own remedy. */
const LIMITS_OF_LOAD: ReadonlySet<Limit | null> = new Set([null, "workers", "period"]);

/** Allows no more workers than today's if the last ones have not helped. */
export function withinThroughput(settings: Settings, { workerIncrease }: Measurement): Settings {
  if (workerIncrease?.hasHelped !== false) return settings;
  const [before, after] = [workerIncrease.before, workerIncrease.after].map(
    ({ busyWorkers, reconcilesPerSecond }) =>
      `${pluralize(Math.round(busyWorkers), "worker")} finished ${amount(reconcilesPerSecond)} reconciles per second, of ${roundedDuration(busyWorkers / reconcilesPerSecond)} each`,
  );
  const reason = `More workers do not help: ${before}, and ${after}. The limit is elsewhere, such as the rate limit of an external API, or a lock.`;
  return { ...settings, mostWorkers: { count: 0, reason } };
}

/** Completes the advice for a controller that has too much work, or makes too many calls. */
export function withLevers(answer: Recommendation, measurement: Measurement, settings: Settings): Recommendation {
  const { load, limit, syncPeriodSeconds, recommendedSeconds } = answer;
  if (typeof load?.endedSecondsAgo === "number") return answer;
  const values = valuesOf(answer.inputs);
  const { workers = 1, callBudgetPerSecond = Infinity } = values;
  const levers = { measurement, settings, values, workers, demand: demandOf(answer, measurement, syncPeriodSeconds) };
  const advised = demandOf(answer, measurement, recommendedSeconds ?? syncPeriodSeconds);
  const isOfLoad = LIMITS_OF_LOAD.has(limit);
  // A higher rate limit would only exceed the budget further.
  if (advised && (isOfLoad || limit === "rate-limiter") && callsOf(advised.periodic, values) > callBudgetPerSecond) {
    const calls = amount(callsOf((levers.demand ?? advised).periodic, values));
    const evidence = `Requeues and resyncs ask for ${calls} calls per second, and --call-budget allows ${callBudgetPerSecond}.`;
    return withinBudget({ ...answer, limit: "call-budget" }, levers, evidence);
  }
  return isOfLoad ? withCapacity(answer, advised, levers) : answer;
}

/** Longer intervals, and also more workers if changes alone need them. */
function withinBudget(answer: Recommendation, levers: Levers, evidence: string): Recommendation {
  const alone = lessWork(answer, levers, evidence);
  const { workers } = asStep(answer, levers);
  if (alone.apply !== null || workers === null || workers <= levers.workers) return alone;
  const both = lessWork(answer, { ...levers, workers }, evidence);
  return both.apply === null
    ? alone
    : { ...both, workers, apply: `${both.apply}\n${levers.settings.workers(workers)}` };
}

/** `advised` is the demand at the recommended period. */
function withCapacity(answer: Recommendation, advised: Demand | undefined, levers: Levers): Recommendation {
  const { measurement, settings } = levers;
  const sized =
    advised && exceedsWorkers(advised, answer, levers) ? sizedByDemand(answer, levers) : sizedByUse(answer, levers);
  if (sized.limit !== "workers") return withMostObjects(sized, advised, levers);
  if (measurement.workerIncrease?.hasHelped === false)
    return lessWork({ ...sized, limit: "external" }, levers, settings.mostWorkers?.reason ?? "");
  return withAlternative(asStep(sized, levers), levers);
}

/** Whether measured requeues show that the workers are too few. Without a measurement, the model has said all. */
function exceedsWorkers(demand: Demand, answer: Recommendation, { measurement, workers }: Levers): boolean {
  const requeues = demand.periodic.filter(({ cause, isDerived }) => cause === "requeues" && !isDerived);
  return (
    measurement.pressure?.isSettled === true &&
    !answer.load?.hangingWorkers &&
    busyWorkersOf(demand) > toleratedLoad(answer) * workers &&
    sumOf(requeues, workersFor) > busyWorkersOf(demand) / 3
  );
}

function sizedByDemand(answer: Recommendation, levers: Levers): Recommendation {
  const { measurement, settings, workers, demand } = levers;
  const { pressure } = measurement;
  if (!demand || !pressure) return answer;
  const busy = busyWorkersOf(demand);
  const needed = Math.ceil(busy / MAX_LOAD);
  // The model also knows the user's requirements and a limit on reconciles, and a queue may stay full for a reason that is not counted.
  const hasOtherNeeds = answer.workersNeeded !== null || (pressure.isOverloaded && busy < workers);
  if (hasOtherNeeds && (answer.workers ?? 0) > needed) return answer;
  const allowed = allowedWorkers(needed, workers, settings);
  const needs = demand.periodic
    .filter((one) => workersFor(one) >= busy / 10)
    .map(
      (one) =>
        `${nameOf(one)} needs ${pluralize(amount(workersFor(one)), "worker")}: ${pluralize(Math.round(one.objects), "object")} every ${roundedDuration(one.seconds)}, at ${roundedDuration(one.reconcileSeconds)} each.`,
    );
  const forecast = `${pluralize(needed, "worker")} would be busy ${percent(busy / needed)} of the time, and the queue would drain.`;
  return {
    ...answer,
    ...NO_PERIOD,
    decision: "add-workers",
    limit: "workers",
    workers: allowed,
    workersNeeded: needed,
    load: withHeadroom(measurement.load, levers.values.workersLimitRate, busy / workers),
    requeueAfterSeconds: answer.requeueAfterSeconds,
    apply: allowed > workers ? settings.workers(allowed) : null,
    reasons: [
      forecast,
      ...backlogOf(pressure),
      ...needs,
      ...(settings.mostWorkers && allowed < needed ? [settings.mostWorkers.reason] : []),
    ],
    notRuledOut: notRuledOut(pressure),
  };
}

/** While the queue drains, the busy workers are the whole demand. That needs neither the objects nor their intervals. */
function sizedByUse(answer: Recommendation, { measurement: { pressure }, settings, workers }: Levers): Recommendation {
  if (answer.decision !== "not-enough-data" || !answer.load?.workers || !pollsSteadily(pressure)) return answer;
  const needed = allowedWorkers(Math.ceil(pressure.busyWorkers / MAX_LOAD), workers, settings);
  if (needed <= workers || pressure.busyWorkers <= toleratedLoad(answer) * workers) return answer;
  const reason = `The work keeps ${amount(pressure.busyWorkers)} workers busy, which leaves too little room. ${needed} would be busy ${percent(pressure.busyWorkers / needed)} of the time.`;
  const advice = {
    workers: needed,
    apply: settings.workers(needed),
    reasons: [reason],
    notRuledOut: notRuledOut(pressure),
  };
  return { ...answer, ...NO_PERIOD, ...advice, decision: "add-workers", limit: "workers" };
}

function pollsSteadily(pressure: Pressure | undefined): pressure is Pressure {
  if (!pressure?.isSettled || pressure.isOverloaded) return false;
  return pressure.requeueShare >= 0.5 && pressure.addsPerSecond >= 0.9 * pressure.reconcilesPerSecond;
}

/** The model takes most intervals for changes, but they grow with the objects. */
function withMostObjects(
  answer: Recommendation,
  demand: Demand | undefined,
  { measurement, values, workers }: Levers,
): Recommendation {
  const { mostObjects, notes } = answer;
  if (mostObjects === null || values.requeueAfterSeconds !== undefined) return answer;
  if (demand) {
    const growth = (MAX_LOAD * workers - demand.otherWorkers) / sumOf(demand.periodic, workersFor);
    return { ...answer, mostObjects: Math.min(mostObjects, Math.floor(Math.max(1, growth) * (values.objects ?? 1))) };
  }
  const note =
    "Most reconciles requeue. Set --requeue-after, or the forecast takes them for changes, which do not grow with the objects.";
  return (measurement.pressure?.requeueShare ?? 0) >= 0.5 && answer.inputs.objects?.source === "flag"
    ? { ...answer, notes: [...notes, note] }
    : answer;
}

function nameOf({ cause, name }: Periodic): string {
  return cause === "resyncs" ? "The sync period" : name === null ? "RequeueAfter" : `The interval ${name}`;
}

/** Until more workers are known to help, a step multiplies them by this, or adds this many, whichever is more. */
const STEP_FACTOR = 5;
const STEP_WORKERS = 15;

/** Bounds the workers to add, and says what they cost and what to check. */
function asStep(answer: Recommendation, { measurement, settings, workers }: Levers): Recommendation {
  const { pressure, workerIncrease } = measurement;
  const needed = answer.workers ?? workers;
  if (needed <= workers) return answer;
  const price = "The price of workers: more calls at once, to the API server and to each system that reconciles use.";
  if (!pressure?.isOverloaded) return { ...answer, reasons: [...answer.reasons, price] };
  const step = workerIncrease ? needed : Math.min(needed, Math.max(STEP_FACTOR * workers, workers + STEP_WORKERS));
  const first = step < needed ? `Begin with ${step}, because nothing shows yet that more workers help. ` : "";
  const check = `${first}Afterwards, more than ${amount(pressure.reconcilesPerSecond)} reconciles must finish per second. If they only take longer, the limit is elsewhere. Run this command again after 20 scrapes: it reports if the workers have not helped.`;
  return {
    ...answer,
    workers: step,
    // A shorter period is safe only with all the workers.
    apply: step < needed ? settings.workers(step) : answer.apply,
    reasons: [...answer.reasons, price, check],
  };
}

function withAlternative(answer: Recommendation, levers: Levers): Recommendation {
  const plan = planOf(levers);
  if (!plan) return { ...answer, reasons: [...answer.reasons, ...ruleForUnknownInterval(levers)] };
  return {
    ...answer,
    intervals: plan.intervals,
    requeueAfterSeconds: answer.requeueAfterSeconds ?? plan.requeueAfterSeconds,
    reasons: [...answer.reasons, `Or reconcile less often. ${plan.forecast}`],
  };
}

/** The answer if more workers do not help. */
function lessWork(answer: Recommendation, levers: Levers, evidence: string): Recommendation {
  const plan = planOf(levers);
  const reasons = [...backlogOf(levers.measurement.pressure), evidence];
  const limited = { ...answer, ...NO_PERIOD, workers: null };
  if (plan) {
    const { intervals, requeueAfterSeconds, forecast } = plan;
    const apply = intervals.map((one) => one.apply).join("\n");
    const decision = "lengthen-interval";
    return { ...limited, decision, intervals, requeueAfterSeconds, apply, reasons: [forecast, ...reasons] };
  }
  const within = levers.values.repairWithinSeconds === undefined ? "" : " within --repair-within";
  const [
    remedy = `No setting is known to help: no interval${within} removes enough work. Raise that limit, or make fewer calls.`,
  ] = ruleForUnknownInterval(levers);
  return { ...limited, decision: "not-enough-data", apply: null, missing: [remedy], reasons: [...reasons, remedy] };
}

/** Today, an object has its turn once per interval and wait. The workers are safe if that takes half as long again. */
function ruleForUnknownInterval({ demand, measurement: { pressure } }: Levers): readonly string[] {
  if (demand || !pressure?.isOverloaded || pressure.requeueShare < 0.5) return [];
  return [
    `Most reconciles return RequeueAfter. If that causes the load, lengthen it: add ${roundedDuration(turnSeconds(pressure))}, and multiply by 1.5. The price: what only a requeue finds is found that much later. Set --requeue-after to today's value for a forecast.`,
  ];
}

function turnSeconds({ depth, busyWorkers, reconcilesPerSecond }: Pressure): number {
  return (depth + busyWorkers) / reconcilesPerSecond;
}
