// The work that a controller is asked to do, which a full queue hides: what comes back at an interval, and the rest.
import type { Recommendation } from "./answer.ts";
import { type Measurement, type Values, valuesOf } from "./inputs.ts";
import type { Pressure } from "./limit.ts";
import { USUAL_PERIODS } from "./periods.ts";

/** Objects that are reconciled again and again. */
export interface Periodic {
  readonly cause: "requeues" | "resyncs";
  /** Null for resyncs, and for the only RequeueAfter that is known. */
  readonly name: string | null;
  readonly seconds: number;
  /** `seconds` is only derived from the queue, and must not be shown. */
  readonly isDerived?: boolean;
  readonly objects: number;
  readonly reconcileSeconds: number;
}

export interface Demand {
  readonly periodic: readonly Periodic[];
  /** The workers that changes and retries keep busy. */
  readonly otherWorkers: number;
}

export function workersFor({ cause, objects, reconcileSeconds, seconds }: Periodic): number {
  // A requeue begins when its reconcile has ended.
  return (objects * reconcileSeconds) / (cause === "requeues" ? seconds + reconcileSeconds : seconds);
}

export function rateOf({ objects, seconds }: Periodic): number {
  return objects / seconds;
}

export function sumOf<T>(items: readonly T[], valueOf: (item: T) => number): number {
  return items.reduce((sum, item) => sum + valueOf(item), 0);
}

export function busyWorkersOf({ periodic, otherWorkers }: Demand): number {
  return otherWorkers + sumOf(periodic, workersFor);
}

/** Undefined unless it is known how many objects requeue. A given interval beats exported ones, and those beat an inferred one. */
export function demandOf(
  { inputs }: Recommendation,
  measurement: Measurement,
  periodSeconds: number | null,
): Demand | undefined {
  const values = valuesOf(inputs);
  const pressure = measurement.pressure?.isSettled ? measurement.pressure : undefined;
  const isGiven = inputs.requeueAfterSeconds?.source === "flag";
  const givenSeconds = inputs.reconcileSeconds?.source === "flag" ? values.reconcileSeconds : undefined;
  const exported = pressure && !isGiven ? exportedRequeues(measurement, pressure, givenSeconds) : [];
  const requeues = exported.length > 0 ? exported : commonRequeue(values, pressure, isGiven);
  if (requeues.length === 0) return undefined;
  const resyncs = resyncsOf(values, periodSeconds);
  const isPlanned = inputs.changesPerSecond?.source === "flag";
  return {
    periodic: [...requeues, ...resyncs],
    otherWorkers:
      pressure && !isPlanned
        ? otherWorkersOf(measurement, pressure, sumOf(resyncs, workersFor))
        : (values.changesPerSecond ?? 0) * (values.changeSeconds ?? 0),
  };
}

function resyncsOf({ objects, reconcileSeconds }: Partial<Values>, seconds: number | null): readonly Periodic[] {
  return seconds && objects && reconcileSeconds
    ? [{ cause: "resyncs", name: null, seconds, objects, reconcileSeconds }]
    : [];
}

function otherWorkersOf(
  { work = [] }: Measurement,
  { busyWorkers, requeueShare }: Pressure,
  ofResyncs: number,
): number {
  if (work.every((one) => one.busyWorkers === null)) return Math.max(0, busyWorkers * (1 - requeueShare) - ofResyncs);
  const others = work.filter(({ cause }) => cause === "changes" || cause === "retries");
  return sumOf(others, (one) => one.busyWorkers ?? 0);
}

/**
 * The keys that stay queued, as at a low priority. A wait is measured only when it ends, and the keys that get their turn fill
 * rate × wait places of the queue. Undefined if they explain at least half of it.
 */
export function starvedKeysOf({ pressure, queueWaitSeconds }: Measurement): number | undefined {
  if (!pressure || queueWaitSeconds === undefined) return undefined;
  const { depth, leastDepth, reconcilesPerSecond, addsPerSecond } = pressure;
  const isStanding = pressure.isOverloaded || (!pressure.isSettled && addsPerSecond >= 0.9 * reconcilesPerSecond);
  const starved = Math.round(Math.min(leastDepth, depth - reconcilesPerSecond * queueWaitSeconds));
  return isStanding && starved >= Math.max(MIN_STARVED, depth / 2) ? starved : undefined;
}

/** Fewer keys can be in the queue at each scrape by chance. */
const MIN_STARVED = 10;

function exportedRequeues(
  measurement: Measurement,
  pressure: Pressure,
  givenSeconds: number | undefined,
): readonly Periodic[] {
  const { work = [], exportedObjects, inputs } = measurement;
  const { isOverloaded, busyWorkers, reconcilesPerSecond, depth, requeueShare } = pressure;
  const counted = sumOf(work, ({ interval }) => interval?.objects ?? 0);
  // An object that waits for its interval is counted, but is not in the queue.
  const resting = sumOf(work, (one) => one.reconcilesPerSecond * (one.interval?.seconds ?? 0));
  const starved = Math.min(starvedKeysOf(measurement) ?? 0, depth - counted + resting);
  // Objects of the first list that have never had their turn will requeue too.
  const unreached = isOverloaded ? requeueShare * Math.max(0, depth - counted, starved) : 0;
  const planned = exportedObjects && inputs.objects?.source === "flag" ? inputs.objects.value / exportedObjects : 1;
  const scale = planned * (1 + unreached / Math.max(1, counted + requeueShare * busyWorkers));
  return work.flatMap(({ interval, ...one }) => {
    if (!interval) return [];
    const measuredSeconds = one.reconcileSeconds ?? busyWorkers / reconcilesPerSecond;
    const running = one.reconcilesPerSecond * measuredSeconds;
    // A reconcile that writes its object supersedes its own requeue, and the next one fires.
    const most = (interval.objects + running) * Math.min(1, 2 * interval.firedShare);
    const seen = running + one.reconcilesPerSecond * (interval.seconds + (one.waitSeconds ?? 0));
    const objects = scale * (isOverloaded ? most : Math.min(most, seen));
    const { name, seconds } = interval;
    return { cause: "requeues", name, seconds, objects, reconcileSeconds: givenSeconds ?? measuredSeconds };
  });
}

/** With fewer requests, requeues are not what overloads a controller. */
const MIN_REQUEUE_SHARE = 0.1;

const UNNAMED = { cause: "requeues", name: null } as const;

function commonRequeue(values: Partial<Values>, pressure: Pressure | undefined, isGiven: boolean): readonly Periodic[] {
  const { requeueAfterSeconds: seconds, objects, reconcileSeconds } = values;
  const modeled = seconds && objects && reconcileSeconds ? [{ ...UNNAMED, seconds, objects, reconcileSeconds }] : [];
  if (!pressure?.isOverloaded || pressure.requeueShare < MIN_REQUEUE_SHARE) return modeled;
  // An inferred interval counts only if it explains the overload.
  if (modeled.some((one) => isGiven || workersFor(one) >= pressure.busyWorkers)) return modeled;
  return requeueOfQueue(pressure, objects, isGiven ? seconds : undefined);
}

/** Each object that requeues is queued, running or waits for its interval. So the objects give the interval, and the reverse. */
function requeueOfQueue(
  pressure: Pressure,
  objects: number | undefined,
  seconds: number | undefined,
): readonly Periodic[] {
  const { depth, busyWorkers, reconcilesPerSecond, requeueShare, firstList = 0 } = pressure;
  const timed = { ...UNNAMED, reconcileSeconds: busyWorkers / reconcilesPerSecond };
  const active = depth + busyWorkers;
  const all = objects ?? firstList;
  if (seconds) {
    // The given interval may be a plan, and then says nothing about the objects.
    const most = all > active ? all : Infinity;
    return [
      {
        ...timed,
        seconds,
        objects: objects ?? Math.min(most, requeueShare * (active + reconcilesPerSecond * seconds)),
      },
    ];
  }
  const derived = (all - active) / reconcilesPerSecond;
  return derived > 0 ? [{ ...timed, seconds: derived, isDerived: true, objects: requeueShare * all }] : [];
}

/**
 * Lengthens whatever costs most, one usual value at a time, until all together cost no more than `available`. Keeps the order.
 * Undefined if that is impossible within `longestOf`.
 */
export function lengthened(
  periodic: readonly Periodic[],
  costOf: (one: Periodic) => number,
  available: number,
  longestOf: (one: Periodic) => number,
): readonly Periodic[] | undefined {
  let plan = periodic;
  while (sumOf(plan, costOf) > available) {
    const [costliest] = plan.filter((one) => one.seconds < longestOf(one)).toSorted((a, b) => costOf(b) - costOf(a));
    if (!costliest) return undefined;
    const next = USUAL_PERIODS.find((usual) => usual > costliest.seconds) ?? Infinity;
    plan = plan.with(plan.indexOf(costliest), { ...costliest, seconds: Math.min(next, longestOf(costliest)) });
  }
  return plan;
}
