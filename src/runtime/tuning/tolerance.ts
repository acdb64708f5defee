// Advice aims at MAX_LOAD, from inputs that are never exact. A near miss is not worth another restart.
import type { Recommendation } from "./answer.ts";
import { MAX_LOAD } from "./model.ts";

const TOLERANCE = 0.05;
export const MAX_TOLERATED_LOAD: number = MAX_LOAD + TOLERANCE;

/** Whether today's workers are about as busy as advice aims at, and a key waits for less time than a reconcile takes. */
export function isNearTarget({ load, inputs, queueWaitSeconds }: Recommendation): boolean {
  if (!load || queueWaitSeconds === null || load.workers !== inputs.workers?.value) return false;
  const keysWait = queueWaitSeconds > load.busyWorkers / load.reconcilesPerSecond;
  return !keysWait && load.hangingWorkers === 0 && Math.abs(1 - load.headroom - MAX_LOAD) <= TOLERANCE;
}

/** The busy share above which today's workers are too few. */
export function toleratedLoad(answer: Recommendation): number {
  return isNearTarget(answer) ? MAX_TOLERATED_LOAD : MAX_LOAD;
}
