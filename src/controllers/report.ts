import type { ContainerLog, FindingCore, NextStep, NoLog, Severity } from "../cluster/findings/index.ts";
import type { ObjectName } from "../cluster/findings/page/index.ts";
import type { Wait } from "../cluster/profiles/index.ts";
import type { ReportBase, Unchecked } from "../cluster/sources/index.ts";

/** The JSON of `/api/v1/controllers` and `stalewatch controllers -o json`. Times are RFC 3339 in UTC, and unknown values are null. */
export interface ControllersReport extends ReportBase {
  /** Worst first. */
  readonly controllers: readonly ControllerView[];
  /** The objects and schedules that aren't succeeding, the most urgent and then the oldest first. `?limit=` limits the list. */
  readonly failingObjects: readonly FailingObjectView[];
  /** Counts all of those by type, reason and state, in the same order. */
  readonly failingGroups: readonly FailingGroupView[];
  /** The types that were checked, such as `deployments.apps`, including those without objects. Sorted. */
  readonly checked: readonly string[];
  /** The other types, except those in `unread`. Sorted. */
  readonly unchecked: readonly Unchecked[];
}

/**
 * Worst first. A severity: there is a finding. `unknown`: its objects, or the ages of their waits, cannot be read. `pending`: objects wait
 * for less than the threshold. `ok`: it has reconciled within the last hour. `idle`: it had nothing to reconcile, so nothing is known.
 */
export const CONTROLLER_STATUSES = ["critical", "warning", "unknown", "info", "pending", "ok", "idle"] as const;

type WaitReason = Wait["reason"];

export const CONTROLLER_CAUSES = [
  "no-leader",
  "not-running",
  "stale-cache",
  "hung-worker",
  "deep-queue",
  "empty-queue",
  "scaled-to-zero",
  "not-installed",
  "forbidden",
  "webhook-failed",
  "type-not-served",
  "watch-failed",
  "lease-failed",
  "api-errors",
  "reconcile-errors",
  "frozen-watch",
  "unauthorized",
  "panic",
  "throttled",
  "other-namespace",
  "write-rejected",
] as const;

export type ControllerCause = (typeof CONTROLLER_CAUSES)[number];

export interface ControllerView {
  readonly name: string;
  /** The process that runs it. */
  readonly program: string;
  /** Other names that `stalewatch controllers NAME` accepts: its workload, and the field managers or groups of its types. */
  readonly aliases: readonly string[];
  /** The Deployment, StatefulSet or DaemonSet that runs it. Null if that is not known. */
  readonly workload: (ObjectName & { readonly isGuess: boolean }) | null;
  readonly status: (typeof CONTROLLER_STATUSES)[number];
  /**
   * Without a full stop and without ages. Empty if it is `ok` and nothing stands out. If the program has crashed and
   * its log was read, it ends with a line of that log, which may hold secrets. The `message` of the finding never does.
   */
  readonly why: string;
  /** What stands out about its objects. If it is `ok` or `idle`, the first is its `why`. They may quote a status or an Event. */
  readonly observations?: readonly string[];
  /** Whether its profile was tested against the real program. */
  readonly tested: boolean;
  /** The types that it reconciles, such as `deployments.apps`. */
  readonly resources: readonly string[];
  /** Only if its process is checked, but none of its objects: its types, which `unchecked` explains. */
  readonly uncheckedTypes?: readonly string[];
  /** Its objects. Paused ones never wait. */
  readonly objects: { readonly total: number; readonly failing: number; readonly paused: number };
  readonly waiting: number;
  /** The oldest first. `?limit=` limits the list. */
  readonly waitingObjects: readonly WaitingObjectView[];
  /** The oldest first. `?limit=` limits the list. */
  readonly loops: readonly LoopView[];
  /** When it last reconciled or ran. */
  readonly lastAnswerAt: string | null;
  /** The time from a change until the controller reacts. Null until a watch has delivered one. */
  readonly response: (DurationsView & { readonly usuallySeconds: number }) | null;
  /** The time from when a periodic run was due until it happened. */
  readonly lateness: readonly (DurationsView & { readonly interval: string })[];
  /** How long its objects take to become ready, slowest type first. Missing until one has been measured. */
  readonly readiness?: readonly ReadinessView[];
  readonly finding: ControllerFinding | null;
  /** Set only without a finding: when the controller gets one, unless it reconciles before. */
  readonly findingAt?: string;
  /** Only if the command has read the log of its program. It has a `line` only if that says why. */
  readonly log?: ContainerLog;
  /** Why its log could not be read. */
  readonly noLog?: NoLog;
  /** What is known about its process, and how each of its types shows a reconcile. One line per fact, without ages. */
  readonly evidence: readonly string[];
}

export type StatusAndWhy = Pick<ControllerView, "status" | "why">;

export interface ReadinessView {
  readonly kind: string;
  readonly resource: string;
  readonly count: number;
  /** The median of the last 1,000 measurements. */
  readonly usuallySeconds: number;
}

export interface WaitingObjectView extends ObjectName {
  readonly reason: WaitReason;
  /** What it waits in or for, such as a finalizer or a condition. */
  readonly detail?: string;
  /** The latest time at which the wait can have begun. */
  readonly since: string | null;
  /** The field that `since` comes from, `watch` if Stalewatch saw the change, or `first seen` if the object waited before. */
  readonly sinceSource: string;
  /** The true age is between these bounds. */
  readonly ageSeconds: number | null;
  readonly ageUpperBoundSeconds: number | null;
}

export interface FailingObjectView extends ObjectName {
  /** Its type, such as `kustomizations.kustomize.toolkit.fluxcd.io`. */
  readonly resource: string;
  readonly controller: string;
  /** One word from its status, such as `ArtifactFailed`, or what it waits for, such as `DeletionWaiting`. */
  readonly reason: string;
  /** From its status, masked and shortened. May be empty. */
  readonly message: string;
  /**
   * A severity: it has reached a threshold. `pending`: it hasn't yet. `finished`: it's a run that has ended, and needs no attention.
   * `unknown`: its conditions or the time of its failure can't be read.
   */
  readonly state: Severity | "pending" | "finished" | "unknown";
  /** The latest time at which the failure can have begun. */
  readonly since: string | null;
  readonly ageSeconds: number | null;
  /** Only while its type can't be read: when it was last seen failing. */
  readonly lastSeenAt?: string;
  readonly silencedUntil?: string;
  /** There is evidence against its controller, so the controller's finding alerts for it. */
  readonly isOperatorProblem?: boolean;
  /** Only for a schedule, which has the kind and the type of its runs: the name of the last one that failed. */
  readonly lastRun?: string;
  readonly next: readonly NextStep[];
}

export interface FailingGroupView extends Pick<
  FailingObjectView,
  "kind" | "resource" | "reason" | "state" | "silencedUntil" | "isOperatorProblem"
> {
  readonly count: number;
}

/** Whether failing objects count as a problem. */
export function needsRepair({ state, silencedUntil }: Pick<FailingGroupView, "state" | "silencedUntil">): boolean {
  return (state === "critical" || state === "warning") && silencedUntil === undefined;
}

/** Returns the same text for a group and for each of its objects. */
export function groupKeyOf(one: Omit<FailingGroupView, "count" | "kind">): string {
  return [one.resource, one.reason, one.state, one.silencedUntil !== undefined, one.isOperatorProblem].join(" ");
}

export interface LoopView extends ObjectName {
  readonly reason: "WriteLoop" | "WriterFight";
  readonly since: string;
  readonly ageSeconds: number;
  readonly writesPerSecond: number;
  readonly managers: readonly string[];
}

/** The percentiles cover the last 1,000 measurements. */
export interface DurationsView {
  readonly count: number;
  readonly percentiles: Readonly<
    Record<"p50" | "p90" | "p99", { readonly lowerBoundSeconds: number; readonly upperBoundSeconds: number }>
  >;
}

/** The finding of a controller. Its check is `no-answer` or `write-loop`. */
export interface ControllerFinding extends FindingCore {
  readonly reason:
    | WaitReason
    | LoopView["reason"]
    | "NoLeader"
    | "NotRunning"
    | "RequestRefused"
    | "ObjectsFail"
    | "CrashLoop"
    | "ErrorInLog"
    | "WorkerHangs"
    | "TypeNotServed";
  /** Null if it is not known. */
  readonly cause: ControllerCause | null;
  /** Only if `message` has names from a log, such as that of a permission: the message of metrics and alerts, which lacks them. */
  readonly messageWithoutLog?: string;
  /** If its watch has probably stopped: the other causes that do not fit, and the sources that were not read. */
  readonly ruledOut?: readonly string[];
  readonly notChecked?: readonly string[];
}

/** Whether the controller has a finding that should raise an alert, by itself or through its cause. */
export function hasProblem({ status, finding }: Pick<ControllerView, "status" | "finding">): boolean {
  return (status === "critical" || status === "warning") && finding?.silencedUntil === undefined;
}
