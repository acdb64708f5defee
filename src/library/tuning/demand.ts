// Estimates how much work a controller is asked to do, which a full queue hides.
//
// Suppose that 1,000 objects each requeue after 10 s, and a reconcile takes 1 s. That needs about 90 workers. With two,
// the metrics only show that both are busy, because a key that's already waiting can't be added again. So we rebuild
// the demand from what comes back at an interval (requeues and resyncs), plus the rest (changes and retries).
import type { Measurement, Values } from "./inputs.ts";
import { isOf, sumOf } from "./ledger.ts";
import type { Pressure } from "./limit.ts";
import { demandAt, withMargin } from "./model.ts";
import { isTooShort } from "./period.ts";
import type { Situation } from "./situation.ts";

/** Objects that are reconciled again and again. */
export interface Periodic {
  readonly cause: "requeues" | "resyncs";
  /** Null for resyncs, and for the only RequeueAfter that is known. */
  readonly name: string | null;
  readonly seconds: number;
  /** `seconds` is only derived from the queue, and must not be shown. */
  readonly isDerived?: boolean;
  readonly isOverridden?: boolean;
  readonly objects: number;
  readonly reconcileSeconds: number;
}

export interface Demand {
  readonly periodic: readonly Periodic[];
  /** The workers that changes and retries keep busy. */
  readonly otherWorkers: number;
}

export function workersFor({ cause, objects, reconcileSeconds, seconds }: Periodic): number {
  // A requeue's delay only starts when its reconcile has ended.
  return (objects * reconcileSeconds) / (cause === "requeues" ? seconds + reconcileSeconds : seconds);
}

export function busyWorkersOf({ periodic, otherWorkers }: Demand): number {
  return otherWorkers + sumOf(periodic, workersFor);
}

/** Returns the pressure if we can rely on it. Averages from just after a start only count while keys are waiting. */
function usablePressure({ pressure }: Measurement): Pressure | undefined {
  return pressure?.isSettled || pressure?.now?.isBehind ? pressure : undefined;
}

/**
 * Returns the demand, or undefined unless we know how many objects requeue, or resyncs are the largest cause. An
 * interval from a flag overrides exported ones, which override an inferred one.
 */
export function estimateDemand(situation: Situation, periodSeconds: number | undefined): Demand | undefined {
  const { measurement, values, inputs, period } = situation;
  const pressure = usablePressure(measurement);
  const requeues = findRequeues(situation, pressure);
  const resyncs = findResyncs(situation, periodSeconds);
  if (requeues.length === 0 && (period || resyncs.length === 0 || !resyncsDominate(situation))) return undefined;
  const isPlanned = inputs.changesPerSecond?.origin === "flag";
  return {
    periodic: [...requeues, ...resyncs],
    otherWorkers:
      pressure && !isPlanned
        ? otherWorkersOf(measurement, pressure, sumOf(resyncs, workersFor))
        : (values.changesPerSecond ?? 0) * (values.changeSeconds ?? 0),
  };
}

/** The requeues and resyncs that are known, however little they cost. */
export function periodicWork(situation: Situation, periodSeconds: number | undefined): readonly Periodic[] {
  return [...findRequeues(situation, usablePressure(situation.measurement)), ...findResyncs(situation, periodSeconds)];
}

/** With fewer reconciles, one slow object sets the mean duration for all. */
const MIN_RESYNCS = 10;

function resyncsDominate({ largest, ledger }: Situation): boolean {
  return isOf(largest, "resyncs") && (largest?.reconcilesPerSecond ?? 0) * ledger.seconds >= MIN_RESYNCS;
}

function findRequeues(
  { measurement, inputs, values, settings }: Situation,
  pressure: Pressure | undefined,
): readonly Periodic[] {
  const isGiven = inputs.requeueAfterSeconds?.origin === "flag";
  const givenSeconds = inputs.reconcileSeconds?.origin === "flag" ? values.reconcileSeconds : undefined;
  const exported = pressure && !isGiven ? exportedRequeues(measurement, pressure, givenSeconds) : [];
  // Shorter delays come from a limiter or a backoff, and the flag for the interval must never be set from one of those.
  if (exported.length > 0)
    return settings.hasOneInterval ? exported.toSorted((a, b) => b.seconds - a.seconds).slice(0, 1) : exported;
  const common = commonRequeue(values, pressure, isGiven);
  return common.length === 0 && pressure ? steadyRequeue(measurement, values, pressure) : common;
}

/**
 * Estimates the requeues of a controller that keeps up, in order to price their calls. Its requeue rate and interval
 * give the number of objects.
 */
function steadyRequeue({ calls }: Measurement, values: Partial<Values>, pressure: Pressure): readonly Periodic[] {
  const { objects, requeueAfterSeconds: seconds, callsPerReconcile } = values;
  const isPriced = calls?.cloud !== undefined || callsPerReconcile !== undefined;
  if (!isPriced || !seconds || pressure.isOverloaded || pressure.requeueShare < MIN_REQUEUE_SHARE) return [];
  return inferRequeue({ ...pressure, firstList: pressure.mostObjects }, objects, seconds);
}

function findResyncs({ values, measurement, ledger }: Situation, seconds: number | undefined): readonly Periodic[] {
  const measured = measurement.counted?.work.find(({ cause }) => cause === "resyncs");
  const listed = ledger.entries.find((entry) => isOf(entry, "resyncs"));
  const usualSeconds = measured?.reconcileSeconds ?? (listed && listed.busyWorkers / listed.reconcilesPerSecond);
  const { objects = measurement.exportedObjects, reconcileSeconds = usualSeconds } = values;
  return seconds && objects && reconcileSeconds && !measurement.dropsResyncs
    ? [{ cause: "resyncs", name: null, seconds, objects, reconcileSeconds }]
    : [];
}

function otherWorkersOf({ counted }: Measurement, { busyWorkers, requeueShare }: Pressure, resyncing: number): number {
  const work = counted?.work ?? [];
  if (work.every((one) => one.busyWorkers === null)) return Math.max(0, busyWorkers * (1 - requeueShare) - resyncing);
  const others = work.filter(({ cause }) => cause === "changes" || cause === "retries");
  return sumOf(others, (one) => one.busyWorkers ?? 0);
}

/**
 * Estimates how many keys never get their turn, for example because of a low priority. A wait is only measured when it
 * ends, so such keys don't show in the wait time. The keys that do get their turn account for rate × wait places in the
 * queue, and the rest are starved. Returns undefined if the measured waits explain at least half of the queue.
 */
export function countStarvedKeys({ pressure, counted }: Measurement): number | undefined {
  const queueWaitSeconds = counted?.queueWaitSeconds;
  if (!pressure || queueWaitSeconds === undefined) return undefined;
  const { depth, leastDepth, reconcilesPerSecond, addsPerSecond } = pressure;
  const isStanding = pressure.isOverloaded || (!pressure.isSettled && addsPerSecond >= 0.9 * reconcilesPerSecond);
  const starved = Math.round(Math.min(leastDepth, depth - reconcilesPerSecond * queueWaitSeconds));
  // Until the queue has turned over a few times, the waits that have ended are shorter than those that go on.
  const share = pressure.backlogSeconds * reconcilesPerSecond < 5 * depth ? 0.75 : 0.5;
  return isStanding && starved >= Math.max(MIN_STARVED, share * depth) ? starved : undefined;
}

/** Fewer keys can be in the queue at each scrape by chance. */
const MIN_STARVED = 10;

function exportedRequeues(
  measurement: Measurement,
  pressure: Pressure,
  givenSeconds: number | undefined,
): readonly Periodic[] {
  const { exportedObjects, inputs } = measurement;
  const work = measurement.counted?.work ?? [];
  const { isOverloaded, busyWorkers, reconcilesPerSecond, depth, requeueShare } = pressure;
  const counted = sumOf(work, ({ interval }) => interval?.objects ?? 0);
  // An object that waits for its interval is counted, but is not in the queue.
  const resting = sumOf(work, (one) => one.reconcilesPerSecond * (one.interval?.seconds ?? 0));
  const starved = Math.min(countStarvedKeys(measurement) ?? 0, depth - counted + resting);
  // Objects of the first list that have never had their turn will requeue too.
  const unreached = isOverloaded ? requeueShare * Math.max(0, depth - counted, starved) : 0;
  const planned = exportedObjects && inputs.objects?.origin === "flag" ? inputs.objects.value / exportedObjects : 1;
  const scale = planned * (1 + unreached / Math.max(1, counted + requeueShare * busyWorkers));
  return work.flatMap(({ interval, ...one }) => {
    if (!interval) return [];
    const measuredSeconds = one.reconcileSeconds ?? busyWorkers / reconcilesPerSecond;
    const running = one.reconcilesPerSecond * measuredSeconds;
    // A reconcile that writes its object supersedes its own requeue, and the next one fires.
    const most = (interval.objects + running) * Math.min(1, 2 * interval.firedShare);
    const seen = running + one.reconcilesPerSecond * (interval.seconds + (one.waitSeconds ?? 0));
    const objects = scale * (isOverloaded ? most : Math.min(most, seen));
    const { name, seconds, isOverridden } = interval;
    return {
      cause: "requeues",
      name,
      seconds,
      isOverridden,
      objects,
      reconcileSeconds: givenSeconds ?? measuredSeconds,
    };
  });
}

/** If a smaller share of reconciles requests a requeue, requeues aren't what overloads the controller. */
const MIN_REQUEUE_SHARE = 0.1;

const UNNAMED = { cause: "requeues", name: null } as const;

function commonRequeue(values: Partial<Values>, pressure: Pressure | undefined, isGiven: boolean): readonly Periodic[] {
  const { requeueAfterSeconds: seconds, objects, reconcileSeconds } = values;
  const modeled = seconds && objects && reconcileSeconds ? [{ ...UNNAMED, seconds, objects, reconcileSeconds }] : [];
  if (!pressure?.isOverloaded || pressure.requeueShare < MIN_REQUEUE_SHARE) return modeled;
  // An inferred interval counts only if it explains the overload.
  if (modeled.some((one) => isGiven || workersFor(one) >= pressure.busyWorkers)) return modeled;
  return inferRequeue(pressure, objects, isGiven ? seconds : undefined);
}

/**
 * Infers requeues from the queue. Every object that requeues is either queued, running or waiting for its interval. So
 * the number of objects gives the interval, and vice versa.
 */
function inferRequeue(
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

/** How many workers the work would keep busy if none of it had to wait, and where that number comes from. */
export interface Need {
  readonly busyWorkers: number;
  /**
   * `period`: what the sync period requires. `hidden`: estimated from a full queue. `wait`: what would have drained the worst burst in
   * time. `slow`: a few reconciles block the others. `rate`: the number of workers also limits the reconciles per second.
   */
  readonly basis: "period" | "counted" | "hidden" | "measured" | "wait" | "slow" | "rate";
}

/** The largest demand that the evidence supports. Undefined if today's workers suffice. */
export function estimateNeed(situation: Situation): Need | undefined {
  const { period, measurement, workers, toleratedLoad } = situation;
  const counted = countedDemand(situation);
  const busyAtPeriod = period && !period.range ? demandAt(period.values, period.seconds).busyWorkers : undefined;
  const measured: readonly Need[] = [
    { basis: "counted", busyWorkers: counted },
    measurement.pressure?.isOverloaded
      ? { basis: "hidden", busyWorkers: unexplainedDemand(situation, measurement.pressure, counted) }
      : { basis: "measured", busyWorkers: counted > 0 || period ? 0 : steadyDemand(situation) },
  ];
  const needs = measured.filter(({ busyWorkers }) => busyWorkers > toleratedLoad * workers);
  const all = busyAtPeriod === undefined ? needs : [...needs, { basis: "period" as const, busyWorkers: busyAtPeriod }];
  // If two needs lead to the same number of workers, prefer the measured one, which is easier to explain.
  return all.reduce<Need | undefined>(
    (most, one) => (most && withMargin(most.busyWorkers) >= withMargin(one.busyWorkers) ? most : one),
    undefined,
  );
}

/** The demand at the recommended period, or 0 unless known intervals make up much of it. */
function countedDemand(situation: Situation): number {
  const { measurement, period, values } = situation;
  const demand = estimateDemand(situation, period?.range ? period.seconds : values.syncPeriodSeconds);
  if (!demand || !usablePressure(measurement) || measurement.load?.hangingWorkers) return 0;
  // Once the period is rated, its model accounts for the resyncs.
  const known = demand.periodic.filter(({ cause, isDerived }) => (cause === "requeues" ? !isDerived : !period));
  return sumOf(known, workersFor) > busyWorkersOf(demand) / 3 ? busyWorkersOf(demand) : 0;
}

/** The estimate from a full queue is rough, so it must be this many times the counted demand to overrule it. */
const CLEARLY_MORE = 2;

/**
 * Returns the demand behind a full queue, or 0 if the known intervals explain it. Plain metrics can't tell changes from
 * requeues, so an interval may only seem to: if 120 objects requeue after five minutes, but most of them are always in
 * the queue, something brings them back much sooner.
 */
function unexplainedDemand(situation: Situation, pressure: Pressure, counted: number): number {
  const { ledger, period, values, largest, workers } = situation;
  const hidden = hiddenDemand(situation, pressure);
  const polls = values.requeueAfterSeconds !== undefined;
  const isModeled = isOf(largest, "resyncs") || polls || values.workersLimitRate;
  const isExplained = counted >= workers || (period && isModeled && (!period.range || isTooShort(period)));
  if (!isExplained) return hidden;
  if (ledger.isCounted || !polls || values.objects === undefined) return 0;
  const modeled = period ? demandAt(period.values, period.today ?? period.seconds).busyWorkers : 0;
  return hidden > CLEARLY_MORE * Math.max(counted, modeled) ? hidden : 0;
}

/** Without the number of objects, the work that arrives is taken to be this multiple of the adds. */
const UNSEEN_DEMAND = 3;
/** The estimate for a full queue never exceeds this multiple of today's workers. */
const MAX_DEMAND = 10;

/**
 * Estimates the demand behind a full queue. The add rate understates it, because only an object that isn't already
 * queued can be added.
 */
function hiddenDemand({ values, workers }: Situation, pressure: Pressure): number {
  const { depth, addsPerSecond, reconcilesPerSecond, firstList = 0 } = pressure;
  // Workers that hang, or that something else holds back, are not too few.
  if (pressure.awaitsResyncs || pressure.busyWorkers < 0.8 * workers) return 0;
  const { objects = firstList } = values;
  const unseen = objects >= depth ? objects / Math.max(1, objects - depth - workers) : UNSEEN_DEMAND;
  return workers * Math.min(MAX_DEMAND, unseen * Math.max(1, addsPerSecond / reconcilesPerSecond));
}

/** While the queue drains, the busy workers are the whole demand. That needs neither the objects nor their intervals. */
function steadyDemand({ measurement: { pressure, load }, largest }: Situation): number {
  if (!pressure?.isSettled || !load?.workers || load.isBacklogged || isOf(largest, "resyncs")) return 0;
  const goesOn =
    pressure.requeueShare >= 0.5 || (pressure.now?.isBusy && pressure.depth > 0 && !pressure.awaitsResyncs);
  return goesOn && pressure.addsPerSecond >= 0.9 * pressure.reconcilesPerSecond ? pressure.busyWorkers : 0;
}

export function rateOf({ objects, seconds }: Periodic): number {
  return objects / seconds;
}
