// Writes the reasons that `tune --details` lists: the evidence for a plan, its forecast and its trade-off.
//
// For a plan to add workers, for example, they say how busy those workers would be, how long the queue has been backed
// up, and that more workers make more concurrent calls. This file only explains what plan.ts has decided.
import { pluralize, roundedDuration } from "../base/index.ts";
import { callsOf } from "./calls.ts";
import { estimateDemand, type Periodic, workersFor } from "./demand.ts";
import type { IntervalPlan } from "./interval-plan.ts";
import { amount, percent, type Pressure } from "./limit.ts";
import { periodReasons } from "./period-reasons.ts";
import type { Plan } from "./remedy.ts";
import type { Situation } from "./situation.ts";
import { describeIncrease, describeRemedy } from "./remedy-text.ts";
import { maxWaitOf } from "./wait.ts";

/** Whether the plan comes from the rating of the sync period. Any other fault distorts that rating, so it's left out. */
export function followsPeriod({ period }: Situation, plan: Plan): boolean {
  const { remedy, sizing, periodSeconds } = plan;
  if (!period || remedy === "lengthen-interval") return false;
  return isAboutWorkers(plan) ? sizing?.basis === "period" : periodSeconds !== undefined;
}

/** Whether the controller needs more workers, even if it can't get them. */
export function isAboutWorkers({ remedy, sizing }: Plan): boolean {
  return sizing !== undefined && (remedy === "add-workers" || remedy === "reduce-work");
}

/**
 * The order matters: for a `raise-limit` plan without an obstacle, recommendation.ts reuses the last reason as
 * `missing`.
 */
export function reasonsOf(situation: Situation, plan: Plan): readonly string[] {
  const { period, measurement } = situation;
  const { obstacle, intervals, limit } = plan;
  const backlog = describeBacklog(measurement.pressure);
  const aboutWorkers = isAboutWorkers(plan) ? workerReasons(situation, plan) : [];
  if (period && followsPeriod(situation, plan))
    return [...periodReasons(situation, period, plan), ...(obstacle ? describeRemedy(situation, plan) : aboutWorkers)];
  if (plan.undo) return [...backlog, ...describeRemedy(situation, plan)];
  if (isAboutWorkers(plan)) return [...needReasons(situation, plan), ...backlog, ...aboutWorkers];
  if (intervals) return [describeForecast(situation, intervals), ...backlog, describeLimitEvidence(situation, plan)];
  if (limit === "external" || limit === "call-budget") {
    const within = situation.values.repairWithinSeconds === undefined ? "" : " within --repair-within";
    const none = `No known setting would help: no interval${within} removes enough work. Raise that limit, or make fewer calls.`;
    return [...backlog, describeLimitEvidence(situation, plan), ruleForUnknownInterval(situation) || none];
  }
  return limit === null || !(measurement.pressure ?? obstacle) ? [] : [...backlog, ...describeRemedy(situation, plan)];
}

function describeBacklog(pressure: Pressure | undefined): readonly string[] {
  if (!pressure?.isOverloaded) return [];
  const { backlogSeconds, seconds, depth } = pressure;
  const state =
    backlogSeconds < seconds ? "is hardly ever empty" : `has not been empty for ${roundedDuration(backlogSeconds)}`;
  return [`The queue ${state}. On average, it holds ${pluralize(Math.round(depth), "key")}.`];
}

function needReasons(situation: Situation, { sizing }: Plan): readonly string[] {
  if (!sizing) return [];
  const { basis, busyWorkers, needed } = sizing;
  if (basis === "hidden")
    return [`A full queue hides how much work arrives, so ${needed} workers is only an estimate.`];
  if (basis === "wait")
    return [
      `With ${needed} workers, the worst burst of the last hour would have drained within ${roundedDuration(maxWaitOf(situation))}.`,
    ];
  if (basis === "rate") return [`The limiter hides how much work arrives, so a rate of ${needed} is only an estimate.`];
  if (basis === "slow") return [`With ${needed} workers, one is usually free while the slow reconciles run.`];
  const periodic =
    basis === "counted" ? estimateDemand(situation, situation.values.syncPeriodSeconds)?.periodic : undefined;
  return [
    `${pluralize(needed, "worker")} would be busy ${percent(busyWorkers / needed)} of the time, and the queue would drain.`,
    ...(periodic ?? []).filter((one) => workersFor(one) >= busyWorkers / 10).map(describePeriodic),
  ];
}

function describePeriodic(one: Periodic): string {
  const name = one.cause === "resyncs" ? "The sync period" : one.name ? `The ${one.name} interval` : "RequeueAfter";
  return `${name} needs ${pluralize(amount(workersFor(one)), "worker")}: ${pluralize(Math.round(one.objects), "object")} every ${roundedDuration(one.seconds)}, at ${roundedDuration(one.reconcileSeconds)} each.`;
}

/** Says why the workers are fewer than needed, what they cost, what to check afterwards, and what the alternative is. */
function workerReasons(situation: Situation, { sizing, intervals, limit }: Plan): readonly string[] {
  const { measurement, settings, workers } = situation;
  if (!sizing) return [];
  const bounds = {
    objects: `Only one worker can reconcile an object at a time, so any workers beyond ${sizing.workers} would sit idle.`,
    setting: settings.mostWorkers?.reason ?? "",
    budget: `Any workers beyond ${sizing.workers} could exceed --call-budget.`,
    step: `Start with ${sizing.workers}, because there is no evidence yet that so many workers help.`,
  };
  const bound = sizing.bound !== undefined && bounds[sizing.bound];
  if (limit !== "workers") return bound ? [bound] : [];
  const grows = sizing.workers > workers;
  return [
    bound,
    grows &&
      "The trade-off is that more workers make more concurrent calls to the API server and to any other system that reconciles use.",
    grows &&
      measurement.pressure?.isOverloaded === true &&
      "Afterwards, the queue should drain. Run this command again a few minutes after the restart: it will tell you if the extra workers haven't helped.",
    intervals
      ? `Or reconcile less often. ${describeForecast(situation, intervals)}`
      : ruleForUnknownInterval(situation),
  ].filter((text) => text !== false);
}

function describeForecast({ measurement, values }: Situation, plan: IntervalPlan): string {
  const { changes, workers, busyWorkers, callsPerSecond } = plan;
  // Reconciles that no longer wait for a limit become shorter.
  const busy = `${measurement.workerIncrease?.hasHelped === false ? "at most " : ""}${percent(busyWorkers / workers)}`;
  const calls = values.callBudgetPerSecond === undefined ? "" : `, and make ${amount(callsPerSecond)} calls per second`;
  const longest = Math.max(...changes.map(({ seconds }) => seconds));
  const caveat = changes.some(({ today }) => today.isDerived)
    ? " This assumes that the load comes from requeues at a single interval. If your interval is already longer, keep it. Set --requeue-after to the current value to check it."
    : "";
  return `${pluralize(workers, "worker")} would then be busy ${busy} of the time${calls}. The trade-off is that a change that doesn't trigger an event can go unnoticed for up to ${roundedDuration(longest)}.${caveat}`;
}

function describeLimitEvidence(situation: Situation, plan: Plan): string {
  const { limit } = plan;
  const { measurement, values } = situation;
  const increase = measurement.workerIncrease;
  if (limit === "external" && increase)
    return `More workers do not help: ${describeIncrease(increase)}. The limit is elsewhere, such as the rate limit of an external API, or a lock.`;
  const needed = callsOf(estimateDemand(situation, values.syncPeriodSeconds)?.periodic ?? [], values);
  const { callBudgetPerSecond: budget = Infinity } = values;
  return limit === "call-budget" && needed > budget
    ? `Requeues and resyncs need ${amount(needed)} calls per second, but --call-budget only allows ${amount(budget)}.`
    : describeRemedy(situation, plan).join(" ");
}

/**
 * Gives a rule of thumb for an overloaded controller whose requeue interval we don't know. Each object currently gets a
 * turn once per interval plus its time in the queue, and 1.5 times that leaves the workers some headroom.
 */
function ruleForUnknownInterval(situation: Situation): string | false {
  const { pressure } = situation.measurement;
  if (!pressure?.isOverloaded || pressure.requeueShare < 0.5 || estimateDemand(situation, undefined)) return false;
  const turnSeconds = (pressure.depth + pressure.busyWorkers) / pressure.reconcilesPerSecond;
  return `Most reconciles return RequeueAfter. If that is what causes the load, lengthen the interval: add ${roundedDuration(turnSeconds)}, and multiply by 1.5. The trade-off is that it takes that much longer to notice changes that don't trigger an event. Set --requeue-after to the current value for a forecast.`;
}
