// The deprecated exports of `stalewatch`. The other files of this folder translate those whose shape has changed.
export * from "./lag-guard.ts";
export * from "./next-look.ts";
export * from "./run-lease.ts";
export { /** @deprecated Use `InformerOptions<T>["backoff"]`. */ type BackoffOptions } from "../base/backoff.ts";
export {
  /** @deprecated Use `Env["random"]`. */ type Random,
  /** @deprecated Use `ReturnType<Clock["setTimer"]>`. */ type Timer,
} from "../base/env.ts";
export {
  /** @deprecated Use `Parameters<Span["set"]>[0]`. */ type Attributes,
  /** @deprecated Use `Parameters<Span["set"]>[0][string]`. */ type AttributeValue,
  /** @deprecated Use the return type of `meter.counter(...).labels`. */ type Counter,
  /** @deprecated Use the return types of the methods of `Meter`. */ type Family,
  /** @deprecated Use the return type of `meter.gauge(...).labels`. */ type Gauge,
  /** @deprecated Use the return type of `meter.histogram(...).labels`. */ type Histogram,
  /** @deprecated Use `Record<L, string>`. */ type LabelValues,
  /** @deprecated Use `Span["context"]`. */ type SpanContext,
  /** @deprecated Use `Parameters<Tracer["startSpan"]>[1]`. */ type SpanOptions,
} from "../base/telemetry.ts";
export {
  /** @deprecated Use `Parameters<Transport["exchange"]>[0]`. */ type ExchangeRequest,
  /** @deprecated Use `Awaited<ReturnType<Transport["exchange"]>>`. */ type ExchangeResponse,
} from "../base/transport.ts";
export {
  /** @deprecated Use `InformerEvent<T>["cause"]`. */ type Cause,
  /** @deprecated Use `(event: InformerEvent<T>) => void`. */ type InformerHandler,
  /** @deprecated Use `InformerStatus["state"]`. */ type InformerState,
  /** @deprecated Use `Parameters<Informer["relist"]>[0]`. */ type RelistRequest,
  /** @deprecated Use `Informer`. */ type VersionedStore,
} from "../cache/api.ts";
export { /** @deprecated Use `(storeVersion: string) => void`. */ type VersionListener } from "../cache/deprecated.ts";
export {
  /** @deprecated Use `Parameters<ReconcileWriter<T>["patchStatus"]>[1]`. */ type MergePatch,
  /** @deprecated Use `ReconcileContext["requeue"]`. */ type Requeues,
  /** @deprecated Use `Parameters<ReconcileWriter<T>["patchStatus"]>[1]`. */ type StatusPatch,
  /** @deprecated Use `ReconcileContext`. */ type ReconcileContext as Pass,
  /** @deprecated Use `ReconcileWriter`. */ type ReconcileWriter as PassWriter,
  /** @deprecated Use `SweepContext`. */ type SweepContext as Sweep,
} from "../controller/api.ts";
export {
  /** @deprecated Use `ConstructorParameters<typeof ConsistencyStore>[0]`. */ type ConsistencyStoreOptions,
  /** @deprecated Use the fields of `ConsistencyError`. */ type UnreadyCache,
} from "../controller/consistency/own-writes.ts";
export {
  /** @deprecated Use `ManagerStatus["state"]`. */ type ControllerGroupState as ManagerState,
} from "../controller/controller-group.ts";
export {
  /** @deprecated Use `keyof ControllerStatus["reconciles"]`. */ type PassOutcome,
} from "../controller/deprecated.ts";
export {
  /** @deprecated Use `Parameters<LeaderElector["run"]>[0]["lead"]`. */ type Lead,
} from "../controller/election/leader-elector.ts";
export {
  /** @deprecated Use `Parameters<ReconcileContext["event"]>[0]`. */ type EventType,
} from "../controller/event-correlator.ts";
export {
  /** @deprecated Use `Parameters<typeof resolveController>[1]`. */ type ControllerCache,
} from "../controller/metadata.ts";
export {
  /** @deprecated Use `Parameters<PriorityQueue["add"]>[1]`. */ type AddOptions,
  /** @deprecated Use `ConstructorParameters<typeof PriorityQueue>[0]`. */ type PriorityQueueOptions,
} from "../controller/queue/priority-queue.ts";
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
  /** @deprecated Use the return type of `LiveReader.list`. */ type ListPage,
  /** @deprecated Use `Parameters<LiveReader["watch"]>[1]`. */ type WatchOptions,
  /** @deprecated Use the type of an `UNDECODABLE` `WatchEvent`. */ type UndecodableObject as OpaqueObject,
} from "../kube/api.ts";
export {
  /** @deprecated Use `Awaited<ReturnType<KubeClient["serverVersion"]>>`. */ type ServerVersion,
} from "../kube/client.ts";
export {
  /** @deprecated Use the return type of `KubeClient.discover`. */ type DiscoveredResource,
} from "../kube/served-types.ts";
export {
  /** @deprecated Use `ConstructorParameters<typeof ApiError>[0]`. */ type ApiErrorOptions,
} from "../kube/errors.ts";
export {
  /** @deprecated Use `string`. */ type Time,
  /** @deprecated Use the return type of `compareVersions`. */ type VersionOrder,
  /** @deprecated Use `Informer.whenAtVersion`, or compare the versions as `BigInt`. */ compareVersions,
  /** @deprecated Use `key` of `ReconcileContext`, or pass the `ObjectRef` itself. */ keyOf,
  /** @deprecated Use `object.metadata`, which is an `ObjectRef`. */ refOf,
} from "../kube/objects.ts";
export { /** @deprecated Use `Parameters<KubeClient["review"]>[0]`. */ type Access } from "../kube/permissions.ts";
export {
  /** @deprecated Use `CronJob["spec"]`. */ type CronJobSpec,
  /** @deprecated Use `CronJob["status"]`. */ type CronJobStatus,
  /** @deprecated Use `CronJob["status"]["active"]`. */ type ObjectReference,
} from "../kube/built-in/cronjob.ts";
export {
  /** @deprecated Use the object type of `resources.events`. */ type Event,
  /** @deprecated Use the object type of `resources.events`. */ type EventSeries,
} from "../kube/built-in/event.ts";
export {
  /** @deprecated Use `Job["spec"]`. */ type JobSpec,
  /** @deprecated Use `Job["status"]`. */ type JobStatus,
} from "../kube/built-in/job.ts";
export { /** @deprecated Use `Lease["spec"]`. */ type LeaseSpec } from "../kube/built-in/lease.ts";
export {
  /** @deprecated Use the types of the fields of `Pod["status"]`. */ type ContainerState,
  /** @deprecated Use `Pod["status"]["containerStatuses"]`. */ type ContainerStatus,
  /** @deprecated Use `Pod["spec"]["containers"]`. */ type PodContainer,
  /** @deprecated Use `Pod["spec"]`. */ type PodSpec,
  /** @deprecated Use `Pod["status"]`. */ type PodStatus,
} from "../kube/built-in/pod.ts";
export {
  /** @deprecated Use `Shape<T>["fields"][number]`. */ type Field,
  /** @deprecated Use `ReturnType<typeof fields.string>`. */ type FieldSpec,
} from "../kube/shape.ts";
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
} from "../../patterns.ts";
export {
  /** @deprecated Use `ConstructorParameters<typeof Expectations>[0]`. */ type ExpectationsOptions,
} from "../patterns/expectations.ts";
export {
  /** @deprecated Use the type of `source` in `LagCheckResult`. */ type LagSource as LagCheck,
} from "../patterns/metrics.ts";
export {
  /** @deprecated Use `ConstructorParameters<typeof RetryPolicy>[0]`. */ type RetryPolicyOptions,
  /** @deprecated Use `PastRun["outcome"]`. */ type RunOutcome,
} from "../patterns/retry-policy.ts";
export {
  /** @deprecated Use `Parameters<typeof confirmRunLease>[2]`. */ type ConfirmRunLeaseOptions,
} from "../patterns/run-lease.ts";
export {
  /** @deprecated Use `Parameters<RunSchedule["due"]>[0]`. */ type RunScheduleInput as ScheduleInput,
  /** @deprecated Use `ConstructorParameters<typeof RunSchedule>[0]`. */ type RunScheduleOptions as ScheduleOptions,
} from "../patterns/schedule.ts";
export {
  /** @deprecated Use `ReturnType<typeof standardSchedules>`. */ type StandardSchedules,
} from "../patterns/standard-intervals.ts";
