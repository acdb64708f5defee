// Names the state of a controller, once its plan is known.
import type { Remedy, State } from "./report.ts";
import { findOverspending } from "./calls.ts";
import type { Present } from "./limit.ts";
import { type Load, withHeadroom } from "./load.ts";
import { isStarting } from "./plan.ts";
import type { Plan } from "./remedy.ts";
import type { Situation } from "./situation.ts";
import { findMissedWait, isRateBound } from "./wait.ts";

const FAULTS: ReadonlySet<Remedy | null> = new Set(["skip-own-writes", "filter-watch", "fix-errors", "set-timeout"]);

/** Null unless the controller is scraped now, or is down between two crashes. */
export function decideState(situation: Situation, plan: Plan): State | null {
  const { load, faults } = situation.measurement;
  if (plan.remedy === "repair") return "not-working";
  if (load?.endedSecondsAgo !== null) return null;
  return faults?.stall ? "catching-up" : classifyWorking(situation, plan);
}

function classifyWorking(situation: Situation, { remedy, limit, sizing, mayLoop }: Plan): State {
  const { pressure } = situation.measurement;
  const isImpaired = FAULTS.has(remedy) || limit === "cache" || limit === "requeues" || sizing?.basis === "slow";
  if (!isImpaired && isStarting(situation)) return "starting";
  if (pressure?.isOverloaded && !mayLoop) return "overloaded";
  const missesGoal = findMissedWait(situation) || isRateBound(situation) || findOverspending(situation);
  return isImpaired || missesGoal ? "impaired" : classifyLoad(situation);
}

function classifyLoad({ measurement, values, toleratedLoad }: Situation): State {
  const { pressure, isReconciling } = measurement;
  const load = withHeadroom(measurement.load, values.workersLimitRate);
  if (!load) return "idle";
  if (load.reconcilesPerSecond === 0) return load.isBacklogged || isReconciling ? "catching-up" : "idle";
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
