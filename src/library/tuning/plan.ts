// Decides what to do about a controller's load. The result is only numbers and names, which recommendation.ts puts into
// words.
//
// Suppose that a controller's queue never drains. More workers are the obvious remedy, but they make things worse if
// it's deadlocked, if it's in a write loop, or if its reconciles fail. So `chooseRemedy` rules out such faults
// first, then useless work, and only then sizes the capacity (capacity.ts). Even then, something else may be the real
// limit, such as the CPU (limit.ts).
import { cacheObstacle } from "./cache-limit.ts";
import { callsOf, findOverspending } from "./calls.ts";
import { type ChangedSetting, compare } from "./comparison.ts";
import { planCapacity, planPeriod } from "./capacity.ts";
import { busyWorkersOf, estimateDemand, workersFor } from "./demand.ts";
import { RESTFUL_SECONDS, writesWithoutBacklog } from "./checks.ts";
import { findFault } from "./faults.ts";
import { planIntervals } from "./interval-plan.ts";
import { isOf, sumOf } from "./ledger.ts";
import { type Obstacle, findObstacle, percent, type Pressure } from "./limit.ts";
import { MAX_ERROR_SHARE } from "./load.ts";
import { MAX_LOAD } from "./model.ts";
import type { Plan } from "./remedy.ts";
import type { Situation } from "./situation.ts";
import {
  findMissedWait,
  flagsToRuleOutResyncs,
  isRateBound,
  LATE_SECONDS,
  sizeForSlowReconciles,
  sizeForWait,
} from "./wait.ts";

export function choosePlan(situation: Situation): Plan {
  const { faults } = situation.measurement;
  const fault = faults && findFault(faults);
  if (fault) return { remedy: "repair", limit: fault.limit, obstacle: fault };
  // It's too early to tell a deadlock from a slow reconcile.
  if (faults?.stall) return { remedy: null, limit: null };
  const plan = withSharedSetting(chooseRemedy(situation), situation);
  const undo = findUndo(situation, plan);
  if (undo.length > 0) return { remedy: "go-back", limit: plan.limit, undo };
  const { sizing, qps, remedy } = plan;
  // The bounds may leave no worker to add, for example if there's already one per object.
  if (remedy === "add-workers" && qps === undefined && sizing?.workers === situation.workers)
    return { ...plan, remedy: "reduce-work" };
  const overspending = remedy === null ? findOverspending(situation) : undefined;
  // If flags alone exceed the budget on average, they contradict each other, and `missing` says how.
  return overspending === "peak" || (overspending && situation.measurement.load)
    ? { ...plan, remedy: "limit-calls" }
    : plan;
}

/** If one setting holds both the workers and the client's rate limit, it must be high enough for both. */
function withSharedSetting(plan: Plan, { settings: { callsPerWorker }, workers: today }: Situation): Plan {
  if (!plan.qps || !callsPerWorker) return plan;
  const workers = Math.max(today + 1, plan.sizing?.workers ?? 0, Math.ceil(plan.qps / callsPerWorker));
  const need = plan.sizing ?? ({ basis: "rate", busyWorkers: today } as const);
  return { ...plan, sizing: { ...need, needed: workers, workers, bound: undefined } };
}

/** Faults come first, because they distort every measurement of the load. */
function chooseRemedy(situation: Situation): Plan {
  const { measurement, ledger } = situation;
  const { load, cacheWaits, loopingObjects } = measurement;
  if (typeof load?.endedSecondsAgo === "number") return planCapacity(situation);
  const stale = cacheWaits && cacheObstacle(cacheWaits);
  if (stale) return blockedBy(stale);
  const waste = ledger.entries.find((entry) => isOf(entry, "own writes"));
  if (loopingObjects) return { remedy: "skip-own-writes", limit: "own-writes", waste };
  const isStart = isStarting(situation);
  const plan =
    planErrors(situation) ?? (isStart ? planStart(situation) : (planSpinning(situation) ?? planLoad(situation)));
  if (plan.limit !== null) return plan;
  if (load?.hangingWorkers) return { remedy: "set-timeout", limit: null };
  return (isStart ? undefined : planWait(situation)) ?? plan;
}

/** These have causes of their own, which an earlier setting wouldn't remove. */
const FAULT_LIMITS: ReadonlySet<Plan["limit"]> = new Set(["cache", "errors", "own-writes"]);

/**
 * Returns the settings to take back, if the last rollout made things worse and they still are. A change that the user's
 * goals call for stays, such as a shorter period for --repair-within.
 */
function findUndo(
  { measurement: { rollout, load }, values, period }: Situation,
  plan: Plan,
): readonly ChangedSetting[] {
  if (FAULT_LIMITS.has(plan.limit) || plan.remedy === "set-timeout") return [];
  if (!rollout || load?.endedSecondsAgo !== null) return [];
  if ([rollout, { ...rollout, after: rollout.latest }].some((one) => compare(one).result !== "worse")) return [];
  const { repairWithinSeconds = Infinity, callBudgetPerSecond } = values;
  return rollout.settings.filter(({ setting, from, to, isGuess }) => {
    if (setting === "workers") return from < to || callBudgetPerSecond === undefined;
    const longest = setting === "sync-period" && period ? period.longest : repairWithinSeconds;
    return !isGuess && (from || Infinity) <= longest;
  });
}

/** Plans for a controller that has enough workers on average, but whose changes have waited too long. */
function planWait(situation: Situation): Plan | undefined {
  const { values, settings, workers } = situation;
  // The limiter hides how much work arrives, so this doubles the rate.
  if (isRateBound(situation)) return planCapacity(situation, { basis: "rate", busyWorkers: 2 * MAX_LOAD * workers });
  // If resyncs turn out to cause an overload, it needs a longer period, rather than enough workers to drain each one.
  if (flagsToRuleOutResyncs(situation).length > 0) return undefined;
  const backlog = findMissedWait(situation);
  if (!backlog) {
    const need = sizeForSlowReconciles(situation);
    const isShort = need !== undefined && need.busyWorkers > situation.toleratedLoad * workers;
    return isShort ? withObstacle(planCapacity(situation, need), situation) : undefined;
  }
  if (!backlog.lackedWorkers) return { remedy: "reduce-work", limit: "slow-reconciles" };
  if (backlog.isBehindResync && !values.priorityQueue && settings.priorityQueue)
    return { remedy: "use-priority-queue", limit: "resyncs" };
  const plan = planCapacity(situation, sizeForWait(situation, backlog));
  // If no reconcile ended during the backlog, nothing shows where its time went.
  return backlog.pressure.busyWorkers > 0 && backlog.pressure.reconcilesPerSecond > 0
    ? withObstacle(plan, situation, backlog.pressure)
    : plan;
}

function blockedBy(obstacle: Obstacle): Plan {
  const { limit, qps } = obstacle;
  return { remedy: limit === "errors" ? "fix-errors" : "raise-limit", limit, obstacle, qps };
}

function findObstacleIn(
  { measurement, values, settings }: Situation,
  pressure: Pressure | undefined = measurement.pressure,
): Obstacle | undefined {
  const client = {
    kubeApiQps: values.kubeApiQps,
    qpsFactor: settings.clientFactors?.qps ?? 1,
    isUnlimited: settings.isUnlimited === true,
    isSettable: (settings.qps ?? settings.callsPerWorker) !== undefined,
    hasFlag: settings.isCode !== true,
  };
  return pressure && findObstacle(pressure, client);
}

function errorShareOf({ measurement: { pressure, load }, values }: Situation): number {
  return pressure?.now?.errorShare ?? load?.errorShare ?? values.errorShare ?? 0;
}

function planErrors(situation: Situation): Plan | undefined {
  const { pressure } = situation.measurement;
  const share = errorShareOf(situation);
  const isFailing = share > MAX_ERROR_SHARE;
  // A few failures can take most of the time, as timeouts do.
  if (!isFailing && !(pressure?.isOverloaded && isOf(situation.largest, "retries"))) return undefined;
  if (!pressure) return { remedy: "fix-errors", limit: "errors" };
  const obstacle = findObstacleIn(situation);
  // These two explain why reconciles fail.
  if (obstacle?.limit === "api-server" || obstacle?.limit === "errors") return blockedBy(obstacle);
  return blockedBy({
    limit: "errors",
    evidence: isFailing ? `${percent(share)} of the reconciles fail.` : "Retries take most of the workers' time.",
    remedy: "Fix the errors in the controller's log, or back off for longer. More workers wouldn't stop the failures.",
  });
}

/** Whether the backlog is the first list, and nothing else is known to be too much for the workers. */
export function isStarting(situation: Situation): boolean {
  const { measurement, ledger, largest, values, workers, toleratedLoad } = situation;
  const { now, isOverloaded } = measurement.pressure ?? {};
  if (!now?.isBehind || !ledger.entries.some((entry) => isOf(entry, "first list"))) return false;
  if (!isOverloaded || !ledger.isCounted) return true;
  const demand = estimateDemand(situation, values.syncPeriodSeconds);
  return isOf(largest, "first list") && (!demand || busyWorkersOf(demand) <= toleratedLoad * workers);
}

/** A shorter wait isn't worth a change. */
const LONG_WAIT_SECONDS = 120;

/** A backlog that drains needs no change, unless it takes long and only the client's rate limit holds it up. */
function planThrottled(situation: Situation): Plan | undefined {
  const { now, process } = situation.measurement.pressure ?? {};
  // Require the limiter's own metric. A call rate that merely matches a default limit isn't enough to blame a healthy
  // controller.
  if (process?.inLimiter === undefined) return undefined;
  const { isBehind, drainSeconds = 0 } = now ?? {};
  const obstacle = isBehind && drainSeconds > LONG_WAIT_SECONDS ? findObstacleIn(situation) : undefined;
  return obstacle?.qps === undefined ? undefined : blockedBy(obstacle);
}

function planStart(situation: Situation): Plan {
  const throttled = planThrottled(situation);
  if (throttled) return throttled;
  if (changesWaitBehindList(situation)) return { remedy: "use-priority-queue", limit: "first-list" };
  return situation.period?.range ? planPeriod(situation) : { remedy: null, limit: null };
}

function changesWaitBehindList({ measurement: { pressure, latest }, values, settings }: Situation): boolean {
  if (!pressure?.now || values.priorityQueue || !settings.priorityQueue) return false;
  // The priority queue of controller-runtime 0.20 shows only in the short wait of changes.
  const measured = latest?.work.find(({ cause }) => cause === "changes")?.waitSeconds ?? undefined;
  const areBehind = measured === undefined ? pressure.addsPerSecond > 0 : measured > LATE_SECONDS;
  return areBehind && pressure.now.depth / pressure.reconcilesPerSecond > LONG_WAIT_SECONDS;
}

/** An interval below a second is a busy loop, often a number without its unit. More workers would only spin faster. */
function planSpinning(situation: Situation): Plan | undefined {
  const { largest, values, workers, settings } = situation;
  // The short delays of such a program come from its limiter or its backoff, and no flag sets them.
  if (settings.hasOneInterval) return undefined;
  if (!largest?.intervalSeconds || largest.intervalSeconds >= 1 || largest.reconcilesPerSecond < 1) return undefined;
  const { name, intervalSeconds: seconds, busyWorkers, reconcilesPerSecond } = largest;
  const reconcileSeconds = busyWorkers / reconcilesPerSecond;
  const objects = busyWorkers + reconcilesPerSecond * (seconds + (largest.waitSeconds ?? 0));
  const today = { cause: "requeues", name, seconds, objects, reconcileSeconds } as const;
  const restful = { ...today, seconds: RESTFUL_SECONDS };
  const intervals = planIntervals(situation, estimateDemand(situation, values.syncPeriodSeconds), workers) ?? {
    changes: [{ today, seconds: RESTFUL_SECONDS }],
    workers,
    busyWorkers: workersFor(restful),
    callsPerSecond: callsOf([restful], values),
  };
  return { remedy: "lengthen-interval", limit: "requeues", intervals };
}

/** Plans for ordinary load. It removes useless work first, because more capacity would only do more of that work. */
function planLoad(situation: Situation): Plan {
  const { measurement, largest, workers } = situation;
  const { pressure } = measurement;
  const plan = planCapacity(situation);
  const isShort = plan.limit !== null || pressure?.isOverloaded === true;
  const dominates = (largest?.busyWorkers ?? 0) > workers / 2;
  // Totals leave out the other causes, so there the largest one must also take most of the time.
  if (pressure?.now ? isShort || (pressure.now.isBusy && dominates) : isShort && dominates) {
    const waste = planWaste(situation);
    if (waste) return { ...waste, waste: largest, sizing: plan.sizing };
  }
  if (!isShort) return planThrottled(situation) ?? plan;
  const sized = withObstacle(plan, situation);
  return writesWithoutBacklog(situation, sized) ? { remedy: null, limit: null, mayLoop: true } : sized;
}

function planWaste(situation: Situation): Plan | undefined {
  if (isOf(situation.largest, "events")) return { remedy: "filter-watch", limit: "events" };
  const isOwn = isOf(situation.largest, "own writes") && !carriesRequeues(situation);
  return isOwn ? { remedy: "skip-own-writes", limit: "own-writes" } : undefined;
}

/**
 * Whether the reconciles that look like waste are really doing the periodic work. A key that a status write enqueued
 * may wait longer than its requeue interval, and that reconcile then replaces the requeue.
 */
function carriesRequeues({ measurement, largest }: Situation): boolean {
  const work = (measurement.counted?.work ?? []).filter(
    ({ interval }) => interval && interval.seconds <= (largest?.waitSeconds ?? 0),
  );
  return sumOf(work, (one) => one.reconcilesPerSecond) >= 0.8 * (largest?.reconcilesPerSecond ?? Infinity);
}

function withObstacle(plan: Plan, situation: Situation, pressure?: Pressure): Plan {
  const obstacle = findObstacleIn(situation, pressure);
  // A higher rate limit would only exceed the budget further.
  if (!obstacle || (plan.limit === "call-budget" && obstacle.qps !== undefined)) return plan;
  if (plan.limit !== "period" || situation.measurement.pressure?.isOverloaded) return blockedBy(obstacle);
  // The longer period also spares the API server and the CPU.
  return obstacle.qps === undefined ? plan : { ...plan, limit: obstacle.limit, obstacle, qps: obstacle.qps };
}
