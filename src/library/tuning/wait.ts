// Judges how long changes waited for a worker, and how many workers would have met the goal. A controller can be idle
// on average and still be late: if 600 objects change at once and one worker needs a second for each, the last one
// waits ten minutes.
import type { Need } from "./demand.ts";
import { sumOf } from "./ledger.ts";
import { MAX_LOAD } from "./model.ts";
import type { Backlog } from "./outcomes.ts";
import type { Situation } from "./situation.ts";

/** People start to wonder whether a controller works after about half a minute. It's also the shortest wait that a usual scrape can show. */
export const DEFAULT_MAX_WAIT_SECONDS = 30;

export function maxWaitOf({ values }: Situation): number {
  return values.maxWaitSeconds ?? DEFAULT_MAX_WAIT_SECONDS;
}

/** The worst backlog of the last hour, if it missed the goal. */
export function findMissedWait(situation: Situation): Backlog | undefined {
  const worst = situation.measurement.wait?.worst;
  return worst && worst.waitSeconds > maxWaitOf(situation) ? worst : undefined;
}

/** A burst that missed the goal unless it was a resync. */
export function findUnclearWait(situation: Situation): Backlog | undefined {
  const unclear = situation.measurement.wait?.unclear;
  return unclear && unclear.waitSeconds > maxWaitOf(situation) ? unclear : undefined;
}

/** The flags that would show whether the bursts behind an overload are resyncs. Empty if that isn't in question. */
export function flagsToRuleOutResyncs({ measurement: { pressure }, values }: Situation): readonly string[] {
  if (!pressure?.isOverloaded || !pressure.awaitsResyncs) return [];
  return [
    ...(values.syncPeriodSeconds === undefined ? ["--sync-period"] : []),
    ...(values.objects === undefined ? ["--objects"] : []),
  ];
}

/** A reconcile that the limiter turns away counts too, so a process at its limit reports about twice the rate. */
const RATE_BOUND_FACTOR = 1.5;
const RATE_BOUND_SECONDS = 180;

/**
 * Whether Crossplane's limiter has been holding objects back. It doesn't block a worker, but returns a RequeueAfter, so the workers are
 * idle and the queue is empty while new objects wait.
 */
export function isRateBound({ measurement: { calls, load }, values }: Situation): boolean {
  if (!values.workersLimitRate || !calls || !load?.workers) return false;
  const steps = Math.ceil(RATE_BOUND_SECONDS / calls.stepSeconds);
  const counts = (calls.processReconciles.length > 0 ? calls.processReconciles : calls.reconciles).slice(-steps);
  return sumOf(counts, (count) => count) >= RATE_BOUND_FACTOR * load.workers * steps * calls.stepSeconds;
}

/** A reconcile that is shorter than this doesn't count as slow. */
const SLOW_SECONDS = 10;

/** The busy workers with which the backlog would have met the goal. */
export function sizeForWait(situation: Situation, { waitSeconds, depth, longestReconcileSeconds }: Backlog): Need {
  const { workers, measurement } = situation;
  // Scrapes only see part of a reconcile, so one that was seen to run for a third of the wait gets the blame.
  if (longestReconcileSeconds >= Math.max(SLOW_SECONDS, waitSeconds / 3)) {
    const free = Math.min(workers, Math.max(1, depth));
    return {
      basis: "slow",
      busyWorkers: Math.max(MAX_LOAD * (workers + free), (measurement.pressure?.busyWorkers ?? 0) + 1),
    };
  }
  // Twice the workers drain a burst in half the time, until every key has a worker of its own.
  return {
    basis: "wait",
    busyWorkers: Math.min((workers * waitSeconds) / maxWaitOf(situation), MAX_LOAD * (depth + workers)),
  };
}

/** Changes that wait this long on average are late. */
export const LATE_SECONDS = 5;

/**
 * Behind one reconcile of 45 s, some changes wait for all of it, although their mean stays below the default goal. One more worker must
 * then be free for them. Undefined if nothing holds changes up, or if the user has said which wait is acceptable.
 */
export function sizeForSlowReconciles({ measurement, values }: Situation): Need | undefined {
  const { pressure, counted, latest, slowestSeconds = 0 } = measurement;
  if (!pressure || pressure.isOverloaded || values.maxWaitSeconds !== undefined) return undefined;
  const waits = [counted, latest].map(
    (some) => some?.work.find(({ cause }) => cause === "changes")?.waitSeconds ?? some?.queueWaitSeconds ?? 0,
  );
  const isSlow = slowestSeconds >= Math.max(SLOW_SECONDS, (3 * pressure.busyWorkers) / pressure.reconcilesPerSecond);
  return isSlow && Math.max(...waits) >= LATE_SECONDS
    ? { basis: "slow", busyWorkers: pressure.busyWorkers + 1 }
    : undefined;
}
