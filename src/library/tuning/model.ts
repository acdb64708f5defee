// Models the cost of a resync. A resync enqueues every cached object, and the workers reconcile them in the time that
// changes leave over.
//
// For example, 6,000 objects at 100 ms each are 600 s of work. Two workers need five minutes for that, or about ten if
// changes already take half of their time. The same calculation applies to the client's rate limit, and the tightest
// limit decides. `npm run tune:check` compares these formulas with a simulation of the real queue.

/** A controller and its work, whatever its sync period is. Changes arrive independently of each other, for all objects alike. */
export interface Workload {
  /** Keys that one resync enqueues. */
  readonly objects: number;
  readonly workers: number;
  /** Mean duration of a reconcile that finds nothing to do. */
  readonly reconcileSeconds: number;
  /** Mean duration of a reconcile after a change. */
  readonly changeSeconds: number;
  readonly changesPerSecond: number;
  /** Share of the reconciles that fail and are retried. */
  readonly errorShare: number;
  /** Delay that every successful reconcile requests. */
  readonly requeueAfterSeconds?: number;
  /** batch: all objects together, as in client-go. spread: evenly over the period, as in this library. */
  readonly resync: "batch" | "spread";
  /** Changes go before resyncs, and a resync cancels the pending requeue. */
  readonly priorityQueue: boolean;
  /** Matters only with a rate limit or a budget. */
  readonly callsPerReconcile?: number;
  /** The client's rate limit. Defaults to none. */
  readonly kubeApiQps?: number;
  readonly kubeApiBurst?: number;
  /** The number of workers is also the most reconciles per second, as with Crossplane's `--max-reconcile-rate`. */
  readonly workersLimitRate?: boolean;
}

/** What happens at one sync period. */
export interface Behavior {
  /** Every resync ends before the next can begin. */
  readonly drains: boolean;
  /** Share of the time in which workers are busy, or wait for the rate limit. */
  readonly utilization: number;
  /** From a resync until the queue is empty. For a spread resync, as if it were a batch. Infinity if changes leave no time. */
  readonly drainSeconds: number;
}

/** Informers choose 90 to 110 % of the configured period. */
export const SHORTEST_SHARE = 0.9;
/** With these margins, 99 % of the recommended periods still drain if each input is wrong by a fifth. */
export const MAX_LOAD = 0.7;
const MAX_DRAIN_SHARE = 0.5;
/** Above this load, chance alone fills the queue. */
const SATURATED = 0.95;

/** Something that reconciles use up: seconds of workers, calls of the client, or permits of a rate limit. Costs include retries. */
interface Limit {
  readonly perSecond: number;
  /** Available immediately at the start of a resync. */
  readonly burst: number;
  readonly resyncCost: number;
  readonly changeCost: number;
}

function workerLimit({ workers, reconcileSeconds, changeSeconds, errorShare }: Workload): Limit {
  const resyncCost = reconcileSeconds / (1 - errorShare);
  // Idle workers take their first keys immediately.
  return {
    perSecond: workers,
    burst: workers * reconcileSeconds,
    resyncCost,
    changeCost: changeSeconds + resyncCost * errorShare,
  };
}

function clientLimit({
  kubeApiQps,
  kubeApiBurst = 0,
  callsPerReconcile,
  errorShare,
  workers,
}: Workload): Limit | undefined {
  if (!kubeApiQps || !callsPerReconcile) return undefined;
  const cost = callsPerReconcile / (1 - errorShare);
  return {
    perSecond: kubeApiQps,
    burst: kubeApiBurst + workers * callsPerReconcile,
    resyncCost: cost,
    changeCost: cost,
  };
}

/** Crossplane saves up the permits of this many seconds. */
const RATE_BURST_SECONDS = 10;

function rateLimit({ workersLimitRate, workers, errorShare }: Workload): Limit | undefined {
  if (!workersLimitRate) return undefined;
  const cost = 1 / (1 - errorShare);
  return { perSecond: workers, burst: workers * RATE_BURST_SECONDS, resyncCost: cost, changeCost: cost };
}

/** Returns the highest value over all limits, because the tightest one decides. */
function worst(workload: Workload, value: (limit: Limit) => number): number {
  const limits = [workerLimit(workload), clientLimit(workload), rateLimit(workload)];
  return Math.max(...limits.map((limit) => (limit ? value(limit) : 0)));
}

function requeueCycleSeconds({ requeueAfterSeconds = Infinity, reconcileSeconds }: Workload): number {
  return requeueAfterSeconds + reconcileSeconds;
}

/** What changes and requeues use per second, without any resync. */
function baseUse(workload: Workload, { changeCost, resyncCost }: Limit): number {
  return workload.changesPerSecond * changeCost + (workload.objects / requeueCycleSeconds(workload)) * resyncCost;
}

/** Share of the capacity that changes and requeues need. May exceed 1. */
export function baseLoad(workload: Workload): number {
  return worst(workload, (limit) => baseUse(workload, limit) / limit.perSecond);
}

/** How long a resync keeps all workers busy if there is nothing else to do. */
export function resyncWorkSeconds(workload: Workload): number {
  return (workload.objects * workerLimit(workload).resyncCost) / workload.workers;
}

// Safe settings

/** Infinity if changes and requeues alone leave no margin. */
export function shortestSafeSeconds(workload: Workload, maxLoad: number = MAX_LOAD): number {
  return worst(workload, (limit) => {
    const used = baseUse(workload, limit);
    const byLoad = maxLoad * limit.perSecond - used;
    const byDrain = workload.resync === "batch" ? MAX_DRAIN_SHARE * (limit.perSecond - used) : Infinity;
    return byLoad > 0 ? (workload.objects * limit.resyncCost) / (SHORTEST_SHARE * Math.min(byLoad, byDrain)) : Infinity;
  });
}

/** The busy workers that this period amounts to, and the rate limit that it needs. `qps` is undefined if today's is enough. */
export function demandAt(
  workload: Workload,
  periodSeconds: number,
): { readonly busyWorkers: number; readonly qps: number | undefined } {
  const demandOn = (limit: Limit): number => {
    const used = baseUse(workload, limit);
    const resyncUse = (workload.objects * limit.resyncCost) / (SHORTEST_SHARE * periodSeconds);
    // A batch must also end in time.
    return Math.max(
      used + resyncUse,
      workload.resync === "batch" ? MAX_LOAD * (used + resyncUse / MAX_DRAIN_SHARE) : 0,
    );
  };
  const client = clientLimit(workload);
  const qps = client && withMargin(demandOn(client));
  return {
    busyWorkers: worst({ ...workload, kubeApiQps: 0 }, demandOn),
    qps: qps && qps > client.perSecond ? qps : undefined,
  };
}

/** The workers, or the calls per second, of which this demand uses at most `MAX_LOAD`. Every size in the advice comes from here. */
export function withMargin(demand: number): number {
  return Math.ceil(demand / MAX_LOAD - 1e-9);
}

/** The most objects for which this period is safe, at today's rate of changes. More objects also requeue more often. */
export function mostObjects(workload: Workload, periodSeconds: number): number {
  let objects = 0;
  for (let step = 2 ** 32; step >= 1; step /= 2) {
    if (shortestSafeSeconds({ ...workload, objects: objects + step }) <= periodSeconds) objects += step;
  }
  return objects;
}

/** The shortest requeue interval that is safe with rare resyncs. Infinity if changes alone leave no margin. */
export function shortestSafeRequeueSeconds(workload: Workload): number {
  return worst(workload, ({ perSecond, changeCost, resyncCost }) => {
    const free = MAX_LOAD * perSecond - workload.changesPerSecond * changeCost;
    return free > 0 ? (workload.objects * resyncCost) / free - workload.reconcileSeconds : Infinity;
  });
}

// Behavior at one period

export function predict(workload: Workload, periodSeconds: number): Behavior {
  const { objects, priorityQueue, resync } = workload;
  const drainSeconds = worst(workload, (limit) => predictDrain(workload, limit));
  const load = worst(
    workload,
    (limit) =>
      (baseUse(workload, limit) + (objects * limit.resyncCost) / (SHORTEST_SHARE * periodSeconds)) / limit.perSecond,
  );
  const isBatch = resync === "batch";
  const endsInTime = drainSeconds + 2 * deviationSeconds(workload, drainSeconds) < SHORTEST_SHARE * periodSeconds;
  const endsBeforeRequeues = !priorityQueue || drainSeconds < requeueCycleSeconds(workload);
  const utilization = predictUtilization(workload, periodSeconds, drainSeconds);
  const drains = load < 1 && utilization < SATURATED && (!isBatch || (endsInTime && endsBeforeRequeues));
  return { drains, utilization, drainSeconds };
}

/**
 * Returns how long a resync takes to drain. A change to an object that's already waiting adds no key, so a deep queue
 * drains faster than the averages suggest.
 */
function predictDrain(workload: Workload, limit: Limit): number {
  const { objects, changesPerSecond: changes } = workload;
  const { perSecond, resyncCost, changeCost, burst } = limit;
  const used = baseUse(workload, limit);
  if (used >= perSecond) return Infinity;
  const waiting = Math.max(0, objects - (burst / resyncCost) * (1 - used / perSecond));
  if (workload.priorityQueue)
    return emptyAfter(waiting, (perSecond - changes * changeCost) / resyncCost, changes / objects);

  // First the keys of the resync, some of which change before their turn.
  let seconds = 0;
  let changed = 0;
  for (let round = 0; round < 20; round += 1) {
    seconds = (waiting * resyncCost + changed * (changeCost - resyncCost)) / perSecond;
    changed = waiting * hitShare((changes * seconds) / objects);
  }
  // Then the keys that were added behind them.
  const adds = changes + objects / requeueCycleSeconds(workload);
  const behind = changed + objects * hitShare(seconds / requeueCycleSeconds(workload));
  return used === 0 ? seconds : seconds + emptyAfter(behind, (adds * (perSecond - used)) / used, adds / objects);
}

/**
 * Returns the seconds until no key is left, if the workers take `keysPerSecond`, and each key also leaves by itself at
 * `ratePerKey`.
 */
function emptyAfter(keys: number, keysPerSecond: number, ratePerKey: number): number {
  return ratePerKey === 0 ? keys / keysPerSecond : Math.log1p((keys * ratePerKey) / keysPerSecond) / ratePerKey;
}

/** Share of the keys with an event before their turn, if each has this many events during the whole resync. */
function hitShare(eventsPerKey: number): number {
  return eventsPerKey === 0 ? 0 : 1 + Math.expm1(-eventsPerKey) / eventsPerKey;
}

/** Mean square of reconcile times over their squared mean, if one in twenty takes twice the mean. */
export const VARIABILITY = 1.3;

/** Standard deviation of the drain time. */
function deviationSeconds(workload: Workload, drainSeconds: number): number {
  const { objects, changesPerSecond } = workload;
  return worst(workload, (limit) => {
    const variance =
      changesPerSecond * drainSeconds * limit.changeCost ** 2 * VARIABILITY +
      objects * limit.resyncCost ** 2 * (VARIABILITY - 1);
    return Math.sqrt(variance) / (limit.perSecond - baseUse(workload, limit));
  });
}

function predictUtilization(workload: Workload, periodSeconds: number, drainSeconds: number): number {
  const { workers, objects, changesPerSecond, priorityQueue, resync } = workload;
  if (drainSeconds >= periodSeconds) return 1;
  const limit = workerLimit(workload);
  const resyncLoad = resyncWorkSeconds(workload) / periodSeconds;
  const base = (priorityQueue ? changesPerSecond * limit.changeCost : baseUse(workload, limit)) / workers;
  // Workers still finish their last keys when the queue is empty.
  const busySeconds = drainSeconds + workload.reconcileSeconds * Math.min(1, objects / workers);
  const withResyncs = base + (resync === "batch" ? ((1 - base) * busySeconds) / periodSeconds : resyncLoad);
  const requeues = priorityQueue
    ? requeuesPerPeriod(workload, periodSeconds, resync === "batch" ? drainSeconds : 0)
    : 0;
  return Math.min(1, withResyncs + requeues * resyncLoad);
}

/** With more requeues per period, it does not matter that a resync cancels one. */
const MANY_REQUEUES = 1_000;

/**
 * Returns how many requeues fire per object and period. In a priority queue, each change and each resync cancels the
 * pending one.
 */
function requeuesPerPeriod(workload: Workload, periodSeconds: number, drainSeconds: number): number {
  const cycle = requeueCycleSeconds(workload);
  const rate = workload.changesPerSecond / workload.objects;
  if (periodSeconds / cycle > MANY_REQUEUES)
    return periodSeconds * (rate === 0 ? 1 / cycle : rate / Math.expm1(rate * cycle));
  let requeues = 0;
  for (let after = cycle; after < periodSeconds; after += cycle) {
    const left = periodSeconds - after;
    requeues += Math.exp(-rate * after) * (rate * left + Math.min(1, left / drainSeconds));
  }
  return requeues;
}
