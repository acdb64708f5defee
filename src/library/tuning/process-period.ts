// Chooses one sync period for all controllers in a process, because they share that setting. If one needs an hour and
// another would be fine with ten minutes, both get an hour, unless that exceeds the other's upper limit.
// go/stalewatch/internal/syncperiod/advice.go and the Sync period dashboard follow the same rule.
import { exactDuration, roundedDuration } from "../base/index.ts";
import type { Recommendation } from "./report.ts";
import { LONGEST_SHARE, type RatedPeriod, repairLimitSeconds } from "./period.ts";
import { USUAL_PERIODS } from "./periods.ts";
import { choosePlan } from "./plan.ts";
import type { Plan } from "./remedy.ts";
import { describePlan } from "./recommendation.ts";
import type { Situation } from "./situation.ts";

export interface ProcessRecommendation extends Recommendation {
  /** Another controller of the process, if the period follows its need or its limit. */
  readonly periodDecidedBy?: string;
}

interface SharedPeriod {
  readonly seconds: number;
  readonly decidedBy: string;
  readonly longest: number;
  /** A sentence. */
  readonly reason: string;
}

/** Returns the recommendation for `member`, with the period that suits all controllers of its `process`, which includes it. */
export function withProcessPeriod(member: Situation, process: readonly Situation[]): ProcessRecommendation {
  const plan = choosePlan(member);
  const own = plan.periodSeconds;
  const today = member.values.syncPeriodSeconds;
  if (own === undefined || today === undefined) return describePlan(member, plan);
  const sharing = process.filter((other) => other === member || maySharePeriod(member, other));
  const shared = chooseSharedPeriod(sharing, today);
  if (shared.seconds === own) return describePlan(member, plan);
  const following = { ...member, period: member.period && periodFor(shared, member.period) };
  const advice =
    plan.remedy === "lengthen-interval"
      ? describePlan(member, amongIntervals(plan, shared.seconds))
      : describePlan(following, choosePlan(following));
  const reason = `The controllers of this process share one period, and ${shared.reason} On its own, this one would ${own === today ? "keep" : "get"} ${exactDuration(own)}.`;
  return {
    ...advice,
    reasons: [reason, ...advice.reasons],
    ...(shared.decidedBy !== member.controller && { periodDecidedBy: shared.decidedBy }),
  };
}

/** Informers choose from 90 % to 110 % of the period. */
const JITTER = LONGEST_SHARE / 0.9;

/**
 * Whether two controllers may share one setting. They don't if their periods differ, or if the program has no such setting.
 */
function maySharePeriod(one: Situation, other: Situation): boolean {
  const periods = [one, other].flatMap(({ inputs }) => inputs.syncPeriodSeconds ?? []);
  if (!one.settings.period || !other.settings.period) return false;
  const tolerance = periods.some(({ origin }) => origin === "inferred") ? JITTER : 1;
  const seconds = periods.map(({ value }) => value);
  return Math.max(...seconds) <= tolerance * Math.min(...seconds);
}

/**
 * Returns the longest period that a controller allows. The user's requirements apply even if its own period couldn't be
 * rated.
 */
function upperLimit({ period, values }: Situation, today: number): number {
  const modeled = period?.range && Math.max(period.longest, period.seconds);
  if (values.repairWithinSeconds !== undefined) return modeled ?? repairLimitSeconds(values);
  if (!values.externalDrift || today === 0) return modeled ?? Infinity;
  return values.recoveredTriggers ? (modeled ?? today) : today;
}

function chooseSharedPeriod(sharing: readonly Situation[], today: number): SharedPeriod {
  const demands = sharing
    .map((member) => {
      const own = member.values.syncPeriodSeconds;
      const wanted = own === undefined ? 0 : (choosePlan(member).periodSeconds ?? 0);
      // Inferred periods differ a little. A controller that wants to keep its period is asking for today's setting, and
      // not for its own estimate of it.
      return { member, wanted: wanted === own && own > 0 ? today : wanted, limit: upperLimit(member, today) };
    })
    .toSorted((a, b) => a.member.controller.localeCompare(b.member.controller));
  const neediest = demands.reduce((most, one) => (one.wanted > most.wanted ? one : most));
  const strictest = demands.reduce((least, one) => (one.limit < least.limit ? one : least));
  const longest = strictest.limit;
  if (neediest.wanted <= longest) {
    const decidedBy = neediest.member.controller;
    const reason = `${decidedBy} needs ${exactDuration(neediest.wanted)}.`;
    return { seconds: neediest.wanted, decidedBy, longest, reason };
  }
  const allowed = [...USUAL_PERIODS, today, ...demands.map(({ wanted }) => wanted)].filter((one) => one <= longest);
  const decidedBy = strictest.member.controller;
  const reason = `${decidedBy} allows at most ${roundedDuration(longest)}, ${whyLimited(strictest.member)}.`;
  return { seconds: Math.max(0, ...allowed) || longest, decidedBy, longest, reason };
}

function whyLimited({ inputs }: Situation): string {
  return inputs.externalDrift?.value && !inputs.repairWithinSeconds
    ? "because its resyncs find drift in an external system. If it is acceptable for drift to last longer, set --repair-within"
    : "so that its missed changes are repaired in time";
}

/** A shared period that is too short for this controller has no range, and so asks for more capacity. */
function periodFor({ seconds, longest }: SharedPeriod, own: RatedPeriod): RatedPeriod {
  const isUnsafe = seconds < own.safe || (seconds <= (own.today ?? 0) && !own.behavior.drains);
  if (!own.range || (seconds < own.seconds && isUnsafe)) return { ...own, seconds, range: undefined };
  return { ...own, seconds, range: [seconds > own.seconds ? seconds : Math.min(own.range[0], seconds), longest] };
}

/** Replaces the period in a plan to reconcile less often. */
function amongIntervals(plan: Plan, seconds: number): Plan {
  const changes = plan.intervals?.changes.map((one) => (one.today.cause === "resyncs" ? { ...one, seconds } : one));
  return plan.intervals && changes ? { ...plan, intervals: { ...plan.intervals, changes } } : plan;
}
