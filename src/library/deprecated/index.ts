// The deprecated exports of `stalewatch`, which have to keep working. Start here: the other files translate the exports
// whose shape has changed.
export * from "./lag-guard.ts";
export * from "./next-look.ts";
export * from "./run-lease.ts";
export { /** @deprecated Use `InformerOptions<T>["backoff"]`. */ type BackoffOptions } from "../base/backoff.ts";
export { /** @deprecated Use `Env["random"]`. */ type Random } from "../base/env.ts";
export {
  /** @deprecated Use `InformerEvent<T>["cause"]`. */ type Cause,
  /** @deprecated Use `(event: InformerEvent<T>) => void`. */ type InformerHandler,
  /** @deprecated Use `InformerStatus["state"]`. */ type InformerState,
  /** @deprecated Use `Informer`. */ type VersionedStore,
} from "../cache/api.ts";
export { /** @deprecated Use `(storeVersion: string) => void`. */ type VersionListener } from "../cache/deprecated.ts";
export {
  /** @deprecated Use `ReconcileContext["requeue"]`. */ type Requeues,
  /** @deprecated Use `ReconcileContext`. */ type ReconcileContext as Pass,
  /** @deprecated Use `ReconcileWriter`. */ type ReconcileWriter as PassWriter,
  /** @deprecated Use `SweepContext`. */ type SweepContext as Sweep,
} from "../controller/api.ts";
export {
  /** @deprecated Use the fields of `ConsistencyError`. */ type UnreadyCache,
} from "../controller/consistency/own-writes.ts";
export {
  /** @deprecated Use `ManagerStatus["state"]`. */ type ControllerGroupState as ManagerState,
} from "../controller/controller-group.ts";
export {
  /** @deprecated Use `keyof ControllerStatus["reconciles"]`. */ type PassOutcome,
} from "../controller/deprecated.ts";
export {
  /** @deprecated Use `QueueEntry["requeue"]`. */ type DelayedAdd,
  /** @deprecated Use `ControllerStatus["queue"]`. */ type QueueStatus,
  /** @deprecated Use `ControllerStatus["waiting"]`. */ type WaitingEntry,
  /** @deprecated Use `Trigger["type"]`. */ type TriggerType as TriggerKind,
} from "../controller/queue/triggers.ts";
export {
  /** @deprecated Use `Interval["source"]`. */ type IntervalSource,
  /** @deprecated Use `Interval["type"]`. */ type IntervalType as IntervalSort,
} from "../controller/requeue/intervals.ts";
export {
  /** @deprecated Use `ControllerStatus["intervals"][number]`. */ type IntervalAccount,
} from "../controller/requeue/tracker.ts";
export {
  /** @deprecated Use `Pick<LiveReader, "list" | "watch">`. */ type ListerWatcher,
  /** @deprecated Use the type of an `UNDECODABLE` `WatchEvent`. */ type UndecodableObject as OpaqueObject,
} from "../kube/api.ts";
export {
  /** @deprecated Use `string`. */ type Time,
  /** @deprecated Use the return type of `compareVersions`. */ type VersionOrder,
  /** @deprecated Use `Informer.whenAtVersion`, or compare the versions as `BigInt`. */ compareVersions,
  /** @deprecated Use `key` of `ReconcileContext`, or pass the `ObjectRef` itself. */ keyOf,
  /** @deprecated Use `object.metadata`, which is an `ObjectRef`. */ refOf,
} from "../kube/objects.ts";
export { /** @deprecated Use `Shape<T>["fields"][number]`. */ type Field } from "../kube/shape.ts";
export {
  /** @deprecated Import it from `stalewatch/patterns`. */ ActiveJobRequeue,
  /** @deprecated Import it from `stalewatch/patterns`. */ ConvergingMembershipRefresh,
  /** @deprecated Import it from `stalewatch/patterns`. */ DriftCheck,
  /** @deprecated Import it from `stalewatch/patterns`. */ Expectations,
  /** @deprecated Import it from `stalewatch/patterns`. */ GateRequeue,
  /** @deprecated Import it from `stalewatch/patterns`. */ HealthCheck,
  /** @deprecated Import it from `stalewatch/patterns`. */ IdentityReRead,
  /** @deprecated Import it from `stalewatch/patterns`. */ isFinishedJob,
  /** @deprecated Import it from `stalewatch/patterns`. */ isFinishedPod,
  /** @deprecated Import it from `stalewatch/patterns`. */ type LagConventions,
  /** @deprecated Import it from `stalewatch/patterns`. */ LagRequeue,
  /** @deprecated Import it from `stalewatch/patterns`. */ LeaseGrace,
  /** @deprecated Import it from `stalewatch/patterns`. */ MembershipRefresh,
  /** @deprecated Import it from `stalewatch/patterns`. */ type OpBackoff,
  /** @deprecated Import it from `stalewatch/patterns`. */ overrideInterval,
  /** @deprecated Import it from `stalewatch/patterns`. */ type PastRun,
  /** @deprecated Import it from `stalewatch/patterns`. */ PendingHealthRefresh,
  /** @deprecated Import it from `stalewatch/patterns`. */ RefreshAfterApply,
  /** @deprecated Import it from `stalewatch/patterns`. */ RetryBase,
  /** @deprecated Import it from `stalewatch/patterns`. */ RetryMax,
  /** @deprecated Import it from `stalewatch/patterns`. */ RetryPolicy,
  /** @deprecated Import it from `stalewatch/patterns`. */ type RunLeaseRules,
  /** @deprecated Import it from `stalewatch/patterns`. */ standardIntervals,
  /** @deprecated Import it from `stalewatch/patterns`. */ standardSchedules,
  /** @deprecated Import it from `stalewatch/patterns`. */ StateRequeue,
  /** @deprecated Import it from `stalewatch/patterns`. */ StuckJobAge,
  /** @deprecated Use `DueRun` of `stalewatch/patterns`. */ type DueRun as Due,
  /** @deprecated Use `RunSchedule` of `stalewatch/patterns`. */ RunSchedule as Schedule,
  /** @deprecated Import it from `stalewatch/patterns`. */ type ExpectationsOptions,
  /** @deprecated Import it from `stalewatch/patterns`. */ type RetryPolicyOptions,
  /** @deprecated Import it from `stalewatch/patterns`. */ type ConfirmRunLeaseOptions,
  /** @deprecated Use `RunScheduleInput` of `stalewatch/patterns`. */ type RunScheduleInput as ScheduleInput,
  /** @deprecated Use `RunScheduleOptions` of `stalewatch/patterns`. */ type RunScheduleOptions as ScheduleOptions,
  /** @deprecated Import it from `stalewatch/patterns`. */ type StandardSchedules,
} from "../../patterns.ts";
export {
  /** @deprecated Use the type of `source` in `LagCheckResult`. */ type LagSource as LagCheck,
} from "../patterns/metrics.ts";
export { /** @deprecated Use `PastRun["outcome"]`. */ type RunOutcome } from "../patterns/retry-policy.ts";
