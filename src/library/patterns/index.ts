// Building blocks for controllers that run Jobs, published as `stalewatch/patterns`.
// Start with lag-guard.ts.
export { Expectations, type ExpectationsOptions } from "./expectations.ts";
export { GuardedCleanup } from "./guarded-cleanup.ts";
export { type LagCheckResult, type LagConventions, LagGuard, type LagGuardContext } from "./lag-guard.ts";
export { patternsMetrics } from "./metrics.ts";
export { nextAction, type NextAction, type NextActionOptions } from "./next-action.ts";
export { type OpBackoff, type PastRun, RetryPolicy, type RetryPolicyOptions, type RunOutcome } from "./retry-policy.ts";
export {
  confirmRunLease,
  type ConfirmRunLeaseOptions,
  type RunLeaseRules,
  runLeaseState,
  type RunLeaseState,
} from "./run-lease.ts";
export { type DueRun, RunSchedule, type RunScheduleInput, type RunScheduleOptions } from "./schedule.ts";
export {
  ConvergingMembershipRefresh,
  DriftCheck,
  HealthCheck,
  IdentityReRead,
  LeaseGrace,
  MembershipRefresh,
  PendingHealthRefresh,
  RefreshAfterApply,
  standardIntervals,
  standardSchedules,
  type StandardSchedules,
  StuckJobAge,
} from "./standard-intervals.ts";
