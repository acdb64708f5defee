// Decides what to do. The result is numbers and names only: recommendation.ts puts it into words.
import type { Remedy, State } from "./answer.ts";
import { cacheObstacle } from "./cache-limit.ts";
import { busyWorkersOf, type Demand, demandOf, LATE_SECONDS, type Need, needOf, workersFor } from "./demand.ts";
import { callsOf, type IntervalPlan, planIntervals } from "./interval-plan.ts";
import { isOf, type LedgerEntry } from "./ledger.ts";
import { type Limit, type Obstacle, obstacleOf, percent, type Present } from "./limit.ts";
import { type Load, MAX_ERROR_SHARE, withHeadroom } from "./load.ts";
import { demandAt, withMargin } from "./model.ts";
import { isTooShort } from "./period.ts";
import type { Situation } from "./situation.ts";

export interface Plan {
  readonly remedy: Remedy | null;
  readonly limit: Limit | null;
  /** The work that the controller shouldn't do at all. */
  readonly waste?: LedgerEntry | undefined;
  readonly obstacle?: Obstacle | undefined;
  /** With `waste`, these are the workers that it would take to do that work anyway. */
  readonly sizing?: Sizing | undefined;
  readonly qps?: number | undefined;
  /** The sync period to run with, if the plan has an opinion about it. */
  readonly periodSeconds?: number | undefined;
  /** For `add-workers`, they are the alternative. */
  readonly intervals?: IntervalPlan | undefined;
}

interface Sizing extends Need {
  readonly needed: number;
  /** What to set now, and why that is less than `needed`. */
  readonly workers: number;
  readonly bound: "objects" | "setting" | "step" | undefined;
}

/** Faults come first, because they distort every measurement of the load. */
export function planOf(situation: Situation): Plan {
  const { measurement, ledger } = situation;
  const { load, cacheWaits, loopingObjects } = measurement;
  if (typeof load?.endedSecondsAgo === "number") return planCapacity(situation);
  const stale = cacheWaits && cacheObstacle(cacheWaits);
  if (stale) return blockedBy(stale);
  const waste = ledger.entries.find((entry) => isOf(entry, "own writes"));
  if (loopingObjects) return { remedy: "skip-own-writes", limit: "own-writes", waste };
  const plan =
    planErrors(situation) ??
    (isStarting(situation) ? planStart(situation) : (planSpinning(situation) ?? planLoad(situation)));
  return plan.limit === null && load?.hangingWorkers ? { ...plan, remedy: "set-timeout" } : plan;
}

function blockedBy(obstacle: Obstacle): Plan {
  const { limit, qps } = obstacle;
  return { remedy: limit === "errors" ? "fix-errors" : "raise-limit", limit, obstacle, qps };
}

function obstacleFor({ measurement: { pressure }, values, settings }: Situation): Obstacle | undefined {
  return pressure && obstacleOf(pressure, values.kubeApiQps, settings.clientFactors?.qps ?? 1);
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
  const obstacle = obstacleFor(situation);
  // These two explain why reconciles fail.
  if (obstacle?.limit === "api-server" || obstacle?.limit === "errors") return blockedBy(obstacle);
  return blockedBy({
    limit: "errors",
    evidence: isFailing ? `${percent(share)} of the reconciles fail.` : "Retries take most of the workers' time.",
    remedy: "Fix the errors in the controller's log, or back off for longer. More workers wouldn't stop the failures.",
  });
}

/** Whether the backlog is the first list, and nothing else is known to be too much for the workers. */
function isStarting(situation: Situation): boolean {
  const { measurement, ledger, largest, values, workers, toleratedLoad } = situation;
  const { now, isOverloaded } = measurement.pressure ?? {};
  if (!now?.isBehind || !ledger.entries.some((entry) => isOf(entry, "first list"))) return false;
  if (!isOverloaded || !ledger.isCounted) return true;
  const demand = demandOf(situation, values.syncPeriodSeconds);
  return isOf(largest, "first list") && (!demand || busyWorkersOf(demand) <= toleratedLoad * workers);
}

/** A shorter wait isn't worth a change. */
const LONG_WAIT_SECONDS = 120;

/** A backlog that drains needs no change, unless it takes long and only the client's rate limit holds it up. */
function planThrottled(situation: Situation): Plan | undefined {
  const { now, process } = situation.measurement.pressure ?? {};
  // A rate of calls that matches a default limit is too little evidence against a healthy controller.
  if (process?.inLimiter === undefined) return undefined;
  const { isBehind, drainSeconds = 0 } = now ?? {};
  const obstacle = isBehind && drainSeconds > LONG_WAIT_SECONDS ? obstacleFor(situation) : undefined;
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

/** The shortest interval that counts as polling rather than as a retry without backoff. */
export const RESTFUL_SECONDS = 10;

/** An interval below a second is a busy loop, often a number without its unit. More workers would only spin faster. */
function planSpinning(situation: Situation): Plan | undefined {
  const { largest, values, workers } = situation;
  if (!largest?.intervalSeconds || largest.intervalSeconds >= 1 || largest.reconcilesPerSecond < 1) return undefined;
  const { name, intervalSeconds: seconds, busyWorkers, reconcilesPerSecond } = largest;
  const reconcileSeconds = busyWorkers / reconcilesPerSecond;
  const objects = busyWorkers + reconcilesPerSecond * (seconds + (largest.waitSeconds ?? 0));
  const today = { cause: "requeues", name, seconds, objects, reconcileSeconds } as const;
  const restful = { ...today, seconds: RESTFUL_SECONDS };
  const intervals = planIntervals(situation, demandOf(situation, values.syncPeriodSeconds), workers) ?? {
    changes: [{ today, seconds: RESTFUL_SECONDS }],
    workers,
    busyWorkers: workersFor(restful),
    callsPerSecond: callsOf([restful], values),
  };
  return { remedy: "lengthen-interval", limit: "requeues", intervals };
}

/** Removes useless work before anything that would let the controller do more of it. */
function planLoad(situation: Situation): Plan {
  const { measurement, largest, workers } = situation;
  const { pressure } = measurement;
  const plan = planCapacity(situation);
  const isShort = plan.limit !== null || pressure?.isOverloaded === true;
  const dominates = (largest?.busyWorkers ?? 0) > workers / 2;
  // Totals leave out the other causes, so there the largest one must also take most of the time.
  if (pressure?.now ? isShort || (pressure.now.isBusy && dominates) : isShort && dominates) {
    const wasteful = { waste: largest, sizing: plan.sizing };
    if (isOf(largest, "own writes")) return { remedy: "skip-own-writes", limit: "own-writes", ...wasteful };
    if (isOf(largest, "events")) return { remedy: "filter-watch", limit: "events", ...wasteful };
  }
  if (!isShort) return planThrottled(situation) ?? plan;
  return withObstacle(plan, situation);
}

function withObstacle(plan: Plan, situation: Situation): Plan {
  const obstacle = obstacleFor(situation);
  // A higher rate limit would only exceed the budget further.
  if (!obstacle || (plan.limit === "call-budget" && obstacle.qps !== undefined)) return plan;
  if (plan.limit !== "period" || situation.measurement.pressure?.isOverloaded) return blockedBy(obstacle);
  // The longer period also spares the API server and the CPU.
  return obstacle.qps === undefined ? plan : { ...plan, limit: obstacle.limit, obstacle, qps: obstacle.qps };
}

function planPeriod({ period }: Situation): Plan {
  if (!period) return { remedy: null, limit: null };
  const remedy = period.seconds === period.today || period.mayShorten ? null : "change-period";
  return { remedy, limit: isTooShort(period) ? "period" : null, periodSeconds: period.seconds };
}

/** Fits real work and the capacity to each other, with workers, intervals or the sync period. */
function planCapacity(situation: Situation): Plan {
  const { measurement, period, values, largest, workers } = situation;
  const need = needOf(situation);
  const qps = period && !period.range ? demandAt(period.values, period.seconds).qps : undefined;
  const sizing = need && sizeWorkers(situation, need, qps);
  const demand = demandOf(situation, values.syncPeriodSeconds);
  if (exceedsBudget(situation)) return lessWork("call-budget", situation, demand, sizing);
  if (!sizing) return planPeriod(situation);
  const periodSeconds = periodWith(sizing, situation);
  if (qps !== undefined) return { remedy: "add-workers", limit: "rate-limiter", sizing, qps, periodSeconds };
  if (measurement.workerIncrease?.hasHelped === false) return lessWork("external", situation, demand);
  const intervals = planIntervals(situation, demand, workers);
  if (intervals && !period && isOf(largest, "resyncs")) return lessWork("period", situation, demand);
  return { remedy: "add-workers", limit: "workers", sizing, periodSeconds, intervals };
}

function exceedsBudget(situation: Situation): boolean {
  const { period, values } = situation;
  const advised = demandOf(situation, period?.range ? period.seconds : values.syncPeriodSeconds);
  return advised !== undefined && callsOf(advised.periodic, values) > (values.callBudgetPerSecond ?? Infinity);
}

/** A shorter period is safe only with all the workers that it needs. */
function periodWith({ bound }: Sizing, { period }: Situation): number | undefined {
  const isNew = period && !period.range && !period.mayShorten && period.seconds !== period.today;
  return isNew && bound === undefined ? period.seconds : undefined;
}

/** Longer intervals, and also the workers of `sizing` if changes alone need them. */
function lessWork(limit: Limit, situation: Situation, demand: Demand | undefined, sizing?: Sizing): Plan {
  const alone = planIntervals(situation, demand, situation.workers);
  const intervals = alone ?? (sizing && planIntervals(situation, demand, sizing.workers));
  if (!intervals) return { remedy: "raise-limit", limit };
  const periodSeconds = intervals.changes.find(({ today }) => today.cause === "resyncs")?.seconds;
  return { remedy: "lengthen-interval", limit, intervals, periodSeconds, sizing: alone ? undefined : sizing };
}

/** Until more workers are known to help, a step multiplies them by this, or adds this many, whichever is more. */
const STEP_FACTOR = 5;
const STEP_WORKERS = 15;

function sizeWorkers(situation: Situation, need: Need, qps: number | undefined): Sizing {
  const { measurement, workers: today } = situation;
  const needed = Math.max(withMargin(need.busyWorkers), qps === undefined ? today + 1 : today);
  const isUntried = measurement.pressure?.isOverloaded && !measurement.workerIncrease;
  const step = isUntried ? Math.max(STEP_FACTOR * today, today + STEP_WORKERS) : Infinity;
  const most = mostWorkersOf(situation);
  const workers = Math.max(today, Math.min(needed, most.count, step));
  return { ...need, needed, workers, bound: workers === needed ? undefined : step < most.count ? "step" : most.bound };
}

/** An object is reconciled by one worker at a time, so workers beyond the number of objects would stay idle. */
export function mostWorkersOf(situation: Situation): { count: number; bound: "objects" | "setting" } {
  const { measurement, values, settings, workers } = situation;
  const { pressure, exportedObjects, workerIncrease } = measurement;
  const known = values.objects ?? exportedObjects;
  // With a worker for each object that is queued or running, nothing would wait.
  const queued = pressure?.isOverloaded ? Math.round(pressure.depth) + (known ? 0 : workers) : 0;
  // In Crossplane, the same number also limits the reconciles per second.
  const objects = values.workersLimitRate ? Infinity : Math.max(known ?? 0, queued) || Infinity;
  const settable = workerIncrease?.hasHelped === false ? 0 : (settings.mostWorkers?.count ?? Infinity);
  return objects < settable ? { count: objects, bound: "objects" } : { count: settable, bound: "setting" };
}

const FAULTS: ReadonlySet<Remedy | null> = new Set(["skip-own-writes", "filter-watch", "fix-errors", "set-timeout"]);

/** Null unless the controller is scraped now. */
export function stateOf(situation: Situation, { remedy, limit, sizing }: Plan): State | null {
  const { load, pressure } = situation.measurement;
  if (load?.endedSecondsAgo !== null) return null;
  const isImpaired = FAULTS.has(remedy) || limit === "cache" || limit === "requeues" || sizing?.basis === "slow";
  if (!isImpaired && isStarting(situation)) return "starting";
  if (pressure?.isOverloaded) return "overloaded";
  return isImpaired ? "impaired" : stateOfLoad(situation);
}

function stateOfLoad({ measurement, values, toleratedLoad }: Situation): State {
  const { pressure, slowestSeconds } = measurement;
  const load = withHeadroom(measurement.load, values.workersLimitRate);
  if (!load) return "idle";
  if (load.reconcilesPerSecond === 0) return load.isBacklogged || slowestSeconds ? "catching-up" : "idle";
  const now = pressure?.now;
  if (now?.isBehind) return "catching-up";
  if (now?.missingSeconds) return "starting";
  return hasLittleHeadroom(load, now, toleratedLoad) ? "busy" : "keeps-up";
}

function hasLittleHeadroom(
  { headroom, workers, isBacklogged }: Load,
  now: Present | undefined,
  tolerated: number,
): boolean {
  if (workers === null) return isBacklogged;
  return 1 - headroom > tolerated || (now?.busyWorkers ?? 0) > 0.9 * workers;
}
