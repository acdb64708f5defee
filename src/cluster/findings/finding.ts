import { compareText } from "../../library/base/index.ts";
import type { DeepReadonly, Pod } from "../../library/kube/index.ts";
import type { CheckId } from "./check-ids.ts";
import type { ContainerLog, NoLog } from "./log.ts";
import type { Since } from "./since.ts";
import type { AgeThresholds, Severity } from "./thresholds.ts";

/** One thing to do about a finding. */
export interface NextStep {
  /** The instruction, such as "Read the pull error." Also says what a change risks, and what it means if the command prints nothing. */
  readonly text: string;
  /** The command for this step. The values in it are quoted for a POSIX shell. */
  readonly command?: string;
}

/** The result of a check, before its age decides how severe it is. */
export interface RawFinding
  extends
    Since,
    Pick<
      Finding,
      | "terminationMessage"
      | "terminationMessageMayBeLog"
      | "log"
      | "noLog"
      | "detail"
      | "node"
      | "suspect"
      | "sharedText"
      | "activeJobs"
      | "failedInARow"
      | "keepsFailing"
      | "endsSoon"
      | "mayBeHealthy"
      | "undecidedFrom"
      | "laterSuccess"
      | "hitDeadline"
    > {
  /** A key of the check's `reasons`; a label of metrics. */
  readonly reason: string;
  /** The cause, with names and values. One sentence without a full stop. Contains no ages: it must not change while the objects do not. */
  readonly message: string;
  /** Replaces the usual headline, "KIND NAME is stuck: …", where that would be wrong. */
  readonly headline?: string;
  /** Replaces the check's words for `reason` in the usual headline. */
  readonly problem?: string;
  /** The observed facts, one line per object. */
  readonly evidence: readonly string[];
  readonly next: readonly NextStep[];
  /** Defaults to `stuck`. */
  readonly state?: "queued" | "failed";
  /** When the finding is no longer urgent, wall time in milliseconds. */
  readonly infoFromMs?: number;
  /** Frequent work raises no alert before then, unless the user has set a threshold. Wall time in milliseconds. */
  readonly alertsFromMs?: number;
  /** Replaces the check's thresholds if they follow from the object, such as from its schedule. */
  readonly thresholds?: AgeThresholds;
  /** Thresholds that an annotation of the object sets. The user's rules do not change them. */
  readonly annotatedThresholds?: AgeThresholds;
  /** Set if the object is about to fail. The finding is then a warning at any age, with these words, unless the user sets a threshold. */
  readonly earlyWarning?: Pick<RawFinding, "reason" | "message" | "endsSoon">;
  /** Healthy objects pass through this state too, so nothing is reported before the threshold, not even a pending finding. */
  readonly isNormalAtFirst?: true;
  /** Something proves progress until then, so the finding is pending at any age. Wall time in milliseconds. */
  readonly pendingUntilMs?: number;
  /** The pods whose state the finding explains. */
  readonly pods?: readonly DeepReadonly<Pod>[];
  /** Other pods of the Job were admitted, so a problem of those pods may be why the rest is rejected. */
  readonly mayFollowFromPods?: true;
  /** When the finding ends or changes although no object changes, wall time in milliseconds. */
  readonly untilMs?: number;
  /** Identifies a root cause that several objects may share: `webhook deny.example.com`, `node worker-3`. */
  readonly cause?: string;
  /** The pod's node is lost, and reports nothing. A problem that was a warning before the loss comes first, and no later one counts. */
  readonly isNodeLost?: true;
  /** Replaces the object's controller as its owner. */
  readonly owner?: Finding["owner"];
}

/**
 * stuck: makes no progress without help. pending: the same, but younger than the check's thresholds. queued: waits by design, and is
 * never counted as stuck. failed: the Job has finished without success.
 */
export type FindingState = "stuck" | "pending" | "queued" | "failed";

/** What every finding has, whether it is about an object, a controller or a cache. */
export interface FindingCore {
  /** `lag` is the finding of a cache. */
  readonly check: CheckId | "lag";
  readonly reason: string;
  readonly severity: Severity;
  /** An object of the cluster, or one of the kind `Controller` or `APIServer`, which has no namespace. */
  readonly object: { readonly kind: string; readonly namespace: string; readonly name: string };
  /** The object's controller, such as a CronJob or a custom resource, or the object itself. For a controller, its `Program`. */
  readonly owner: { readonly kind: string; readonly name: string };
  /** RFC 3339. Null if unknown: a dump shows some states, but not since when. */
  readonly since: string | null;
  /** The cause, with names and values. */
  readonly message: string;
  readonly next: readonly NextStep[];
  /** The finding that this one follows from. This one is listed, but raises no alert. */
  readonly causedBy?: FindingCore["object"] & Pick<FindingCore, "check">;
  /** Only while its object can't be read: when the problem was last seen (RFC 3339). */
  readonly lastSeenAt?: string;
  /** An annotation silences the finding until then (RFC 3339). It is listed, but raises no alert. */
  readonly silencedUntil?: string;
}

/** A problem of one object: an entry of `/api/v1/jobs` and `stalewatch jobs -o json`. Its times have whole seconds. */
export interface Finding extends FindingCore {
  readonly check: CheckId;
  readonly state: FindingState;
  /** Names the object and the problem: "Job nightly-export-1 is stuck: its image cannot be pulled". */
  readonly headline: string;
  readonly object: FindingCore["object"] & { readonly apiVersion: string; readonly uid: string };
  /** The API field that `since` comes from, "observed" or "unknown". */
  readonly sinceSource: string;
  /** Null if unknown. */
  readonly ageSeconds: number | null;
  /** The steps that the object has reached, oldest first. `pods` is the creation of the oldest pod that still exists. */
  readonly timeline: readonly { readonly step: "created" | "started" | "pods" | "finished"; readonly at: string }[];
  readonly evidence: readonly string[];
  /** Findings with the same cause form a group. */
  readonly cause?: string;
  /** The node on which a pod makes no progress, if nothing about the pod explains that. It is the cause only if other pods agree. */
  readonly node?: string;
  /** A scheduler or webhook that rejected the pod. It becomes the `cause` only if the messages about it agree: see `SharedCauses`. */
  readonly suspect?: string;
  /**
   * The part of `message` that objects with the same problem share, such as the kubelet's error or how a container has
   * ended. Findings are compared by it. Missing if there is no such part.
   */
  readonly sharedText?: string;
  /** Of a failed Job, if the runs before it have failed too. `since` is then the time of the first failure. */
  readonly failedInARow?: number;
  /** Of a failed Job, if its work fails again and again although runs succeed in between. `since` is then the time of the first failure. */
  readonly keepsFailing?: true;
  /** The Job failed because of its `activeDeadlineSeconds`, even if `reason` says how its pod ended. */
  readonly hitDeadline?: true;
  /** Kubernetes will soon end these retries, so they raise no alert. The Job then succeeds, or its failure raises one. */
  readonly endsSoon?: true;
  /** The Job only runs for a long time, and there is no earlier run to compare it with. So it explains no other finding. */
  readonly mayBeHealthy?: true;
  /** If it's still pending after this time (RFC 3339), that is only because we can't tell whether it's a problem. */
  readonly undecidedFrom?: string;
  /** Of a blocked CronJob: the names in `status.active`. */
  readonly activeJobs?: readonly string[];
  /** Set if `message` begins with that of `causedBy`: the rest of it. */
  readonly ownMessage?: string;
  /** Why entries of the object's annotation silence nothing. `evidence` has these lines too. */
  readonly silenceMistakes?: readonly string[];
  /** The failed Job no longer exists, so only a process that has seen it before has this finding. */
  readonly deleted?: true;
  /** What has deleted it: its TTL, or a program right after the failure, such as Helm or a history limit. Missing if that is unknown. */
  readonly deletedBy?: "ttl" | "program";
  /** The name of the workload, such as `backup-*`, if `owner` has another one. */
  readonly workload?: string;
  /** Identifies the workload, if its owner and its name don't: `NAMESPACE/KIND/NAME`, and `/WORK` if several workloads share that. */
  readonly workloadKey?: string;
  /** The labels that tell the workload from others of the same owner or name, such as `tenant=acme`. */
  readonly workLabels?: readonly string[];
  /** One sentence about what has changed in the pod template since the work last succeeded, or that nothing has. */
  readonly change?: string;
  /** The work usually runs again soon, so this failure raises no alert before then (RFC 3339). */
  readonly alertsFrom?: string;
  /** A later Job that seems to do the same work, and has succeeded. The failure is still listed, but raises no alert. Empty if its name is unknown. */
  readonly laterSuccess?: string;
  /** The last message of a failed container. May contain secrets: never put it into metrics, alerts or logs. */
  readonly terminationMessage?: string;
  /** The kubelet may have taken that message from the log, so it's only shown where logs are. */
  readonly terminationMessageMayBeLog?: true;
  /** The log that matters. Its text is read only on request. */
  readonly log?: ContainerLog;
  readonly noLog?: NoLog;
  /** Narrows `reason` down to a case that no retry can end. */
  readonly detail?: "NotFound" | "WrongPlatform" | "Unauthorized" | "Invalid" | "NeverFits";
}

/** The id of the check whose findings of severity `info` are only a reminder. */
export const CRONJOB_SUSPENDED = "cronjob-suspended";

/** Whether the object is stuck or has failed, and no annotation silences that. */
export function needsAttention({ check, severity, state, silencedUntil }: Finding): boolean {
  if (check === CRONJOB_SUSPENDED && severity === "info") return false;
  return (state === "stuck" || state === "failed") && silencedUntil === undefined;
}

/** Whether the finding raises an alert. Retries come and go with each run, so they do not take over the alert of `no-success`. */
export function raisesAlert(finding: Finding): boolean {
  const { check, severity, causedBy, endsSoon } = finding;
  const isCovered = causedBy !== undefined && !(check === "no-success" && causedBy.check === "crash-loop");
  return needsAttention(finding) && severity !== "info" && !isCovered && !endsSoon;
}

/** Whether the finding gives the exit code 10. One that may be healthy does so only if the user has made it critical. */
export function changesExitCode(finding: Finding): boolean {
  return needsAttention(finding) && (!finding.mayBeHealthy || finding.severity === "critical");
}

export interface OutputChoice {
  /** Shows what failed containers wrote at their end, which may contain secrets. Defaults to true. */
  readonly terminationMessages?: boolean;
  /** Whether the reader may see the text of logs. Defaults to false. */
  readonly showsLogs?: boolean;
}

/** Removes the termination message unless the reader may see it. */
export function withAllowedOutput(
  finding: Finding,
  { terminationMessages = true, showsLogs = false }: OutputChoice,
): Finding {
  if (finding.terminationMessage === undefined) return finding;
  const { terminationMessage: _, terminationMessageMayBeLog: mayBeLog, ...rest } = finding;
  return terminationMessages && (showsLogs || !mayBeLog) ? finding : rest;
}

/** Returns the finding with its age at another time. Its severity changes only with the next evaluation. */
export function aged(finding: Finding, now: number): Finding {
  return finding.since === null ? finding : { ...finding, ageSeconds: ageSeconds(Date.parse(finding.since), now) };
}

/** Sorts the oldest first, and unknown ages last. */
export function byAge(a: Pick<Finding, "since">, b: Pick<Finding, "since">): number {
  return compareText(a.since ?? "unknown", b.since ?? "unknown");
}

/** Returns the age in whole seconds, or 0 if the local clock is behind the API server's. */
export function ageSeconds(sinceMs: number, now: number): number {
  return Math.floor(Math.max(0, now - sinceMs) / 1_000);
}
