import { builtInIntervals, defineInterval, type Interval } from "../controller/index.ts";
import { RunSchedule } from "./schedule.ts";

/** Compares the infrastructure with what was applied. */
export const DriftCheck: Interval<"DriftCheck"> = defineInterval({
  name: "DriftCheck",
  type: "schedule",
  duration: "30m",
});

/** Reads the health of a machine. */
export const HealthCheck: Interval<"HealthCheck"> = defineInterval({
  name: "HealthCheck",
  type: "schedule",
  duration: "300s",
});

/** Reads the members of a pool. */
export const MembershipRefresh: Interval<"MembershipRefresh"> = defineInterval({
  name: "MembershipRefresh",
  type: "schedule",
  duration: "60s",
});

/** Repeats a reading that was still pending. */
export const PendingHealthRefresh: Interval<"PendingHealthRefresh"> = defineInterval({
  name: "PendingHealthRefresh",
  type: "schedule",
  duration: "30s",
});

/** Reads the members of a pool while new ones are joining. */
export const ConvergingMembershipRefresh: Interval<"ConvergingMembershipRefresh"> = defineInterval({
  name: "ConvergingMembershipRefresh",
  type: "schedule",
  duration: "30s",
});

/** Reads the state immediately after an apply that did not report it. */
export const RefreshAfterApply: Interval<"RefreshAfterApply"> = defineInterval({
  name: "RefreshAfterApply",
  type: "schedule",
  duration: 0,
});

/** Reads credentials again, because no event reports their changes. */
export const IdentityReRead: Interval<"IdentityReRead"> = defineInterval({
  name: "IdentityReRead",
  type: "wait",
  duration: "5m",
});

/** Age from which a Job may be stuck. */
export const StuckJobAge: Interval<"StuckJobAge"> = defineInterval({
  name: "StuckJobAge",
  type: "wait",
  duration: "1m",
});

/** Time for which a run lease is held although its Job does not exist yet. */
export const LeaseGrace: Interval<"LeaseGrace"> = defineInterval({ name: "LeaseGrace", type: "wait", duration: "1m" });

/**
 * All intervals of a controller that manages infrastructure with Jobs. List those that you use in the controller's `intervals`; the
 * built-in ones are always available.
 */
export const standardIntervals: readonly Interval[] = [
  DriftCheck,
  HealthCheck,
  MembershipRefresh,
  PendingHealthRefresh,
  ConvergingMembershipRefresh,
  RefreshAfterApply,
  ...builtInIntervals,
  IdentityReRead,
  StuckJobAge,
  LeaseGrace,
];

/** The schedules of a controller that manages infrastructure with Jobs. */
export interface StandardSchedules {
  /** An interval of 0 turns it off. */
  readonly drift: RunSchedule<"DriftCheck">;
  /** For pools. It cannot be turned off, because only this check finds missing members. */
  readonly poolDrift: RunSchedule<"DriftCheck">;
  /** For machines whose health is acted on. The drift check covers the others. */
  readonly health: RunSchedule<"HealthCheck">;
  /** For pools. */
  readonly membership: RunSchedule<"MembershipRefresh">;
  /** While the last reading was pending. Set `readings` to the number of consecutive pending readings. */
  readonly pendingHealth: RunSchedule<"PendingHealthRefresh">;
  /** While members are joining. Replaces `pendingHealth`. */
  readonly convergingMembership: RunSchedule<"ConvergingMembershipRefresh">;
  /** Set `since` to the end of the last apply, unless that apply reported a definite state. Set `last` to the last reading. */
  readonly refreshAfterApply: RunSchedule<"RefreshAfterApply">;
}

/** Returns the standard schedules. To change the default drift interval, pass `overrideInterval(DriftCheck, ...)`. */
export function standardSchedules(drift: Interval<"DriftCheck"> = DriftCheck): StandardSchedules {
  const driftOptions = { interval: drift, op: "drift", field: "spec.drift.intervalSeconds" };
  return {
    drift: new RunSchedule(driftOptions),
    poolDrift: new RunSchedule({ ...driftOptions, neverOff: DriftCheck.ms }),
    health: new RunSchedule({
      interval: HealthCheck,
      op: "refresh",
      field: "remediation.healthCheckIntervalSeconds",
    }),
    membership: new RunSchedule({
      interval: MembershipRefresh,
      op: "refresh",
      field: "membershipRefreshIntervalSeconds",
    }),
    pendingHealth: new RunSchedule({ interval: PendingHealthRefresh, op: "refresh", doublesTo: "5m" }),
    convergingMembership: new RunSchedule({ interval: ConvergingMembershipRefresh, op: "refresh" }),
    refreshAfterApply: new RunSchedule({ interval: RefreshAfterApply, op: "refresh", once: true }),
  };
}
