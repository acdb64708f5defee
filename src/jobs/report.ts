import type { ContainerLog, Finding, FindingGroup, JobCounts, NoLog } from "../cluster/findings/index.ts";
import type { PodStage } from "../cluster/objects/index.ts";
import type { ReportBase, ObjectFilter } from "../cluster/sources/index.ts";
import type { OwnerName } from "./named-owner.ts";

/** The report about Jobs: the JSON of `/api/v1/jobs` and of `stalewatch jobs -o json`. */
export interface JobsReport extends ReportBase, JobCounts {
  /** Number of evaluated objects by resource. */
  readonly objects: Readonly<Record<string, number>>;
  /** The findings, by severity and then by age. Includes pending ones with `?all`. */
  readonly findings: readonly Finding[];
  /** Number of pending findings by check, with or without `?all`. Missing if there is none. */
  readonly young?: Readonly<Record<string, number>>;
  /** The oldest 20 pending findings, with or without `?all`. Missing if there is none. */
  readonly youngProblems?: readonly PendingProblem[];
  /** The pending findings that have passed their threshold, but may have an innocent explanation. Missing if there is none. */
  readonly undecided?: readonly PendingProblem[];
  /** Only from a sidecar: the Jobs without a finding whose evaluation waits for a lookup. Missing if there is none. */
  readonly evaluating?: readonly Pick<Finding["object"], "namespace" | "name" | "uid">[];
  /** Causes that several findings share, the most frequent first. */
  readonly groups: readonly FindingGroup[];
  /** The Jobs with the name or the owner in the request, if it had one. */
  readonly jobs?: readonly JobView[];
  /** The objects that match the owner in the request, if it had one. */
  readonly owners?: readonly OwnerName[];
  /** Those of `owners` that are CronJobs and were read. Missing if there is none. */
  readonly cronJobs?: readonly CronJobView[];
  /** What Events say about the name in the request, the oldest first. Only if nothing has that name, and such Events were read. */
  readonly lastEvents?: readonly LastEvent[];
  /** The pods with the name in the request, if it had one. */
  readonly pods?: readonly PodView[];
  /**
   * Only from a command that reads logs: the Jobs that have no finding, but have run for 15 minutes and only repeat an
   * error in their log. Before the logs are read, it has the 20 that have run the longest.
   */
  readonly repeating?: readonly JobView[];
  /** Set if the request has asked a sidecar for logs, and the sidecar keeps them. */
  readonly keepsLogs?: true;
}

export type PendingProblem = Pick<Finding, "object" | "check" | "message">;

/** A CronJob that was selected by its name, whether or not it has a finding. Times are RFC 3339. */
export interface CronJobView {
  readonly namespace: string;
  readonly name: string;
  readonly schedule: string;
  readonly timeZone: string | null;
  readonly suspended: boolean;
  readonly lastScheduleAt: string | null;
  readonly lastSuccessAt: string | null;
}

/** An Event about an object that was not found, or about a pod of such a Job. */
export interface LastEvent {
  readonly object: OwnerName;
  readonly at: string | null;
  readonly reason: string;
  readonly message: string;
}

/** A pod that was selected by its name, whether or not it has a finding. */
export interface PodView {
  readonly namespace: string;
  readonly name: string;
  readonly owner: Finding["owner"] | null;
  /** Null if it cannot be decoded. */
  readonly phase: string | null;
  /** False if its events were not read. */
  readonly hasEvents: boolean;
  /** How its containers have failed, one line each. */
  readonly failures: readonly string[];
  /** What has happened to it, the oldest first. `step` is null for a warning whose reason is not known. */
  readonly story: readonly { readonly at: string | null; readonly step: PodStage | null; readonly text: string }[];
}

/** A Job that was selected by its name, whether or not it has a finding. */
export interface JobView {
  readonly namespace: string;
  readonly name: string;
  readonly owner: Finding["owner"] | null;
  /** The entry of the report's `counts` that includes this Job. */
  readonly state: keyof JobCounts["counts"];
  /** The reason and message of its condition Failed, or else of FailureTarget. */
  readonly failure: string | null;
  /** Set if the Job is suspended. It counts as running unless a queue holds it. */
  readonly suspended?: true;
  /** How many pods should run now. Only if the Job runs. */
  readonly wantedPods?: number;
  /** `status.failedIndexes`, if there are any. */
  readonly failedIndexes?: string;
  /** Set if index 0 has succeeded while all other indexes still run, and no `successPolicy` ends the Job. */
  readonly hasLostLeader?: true;
  /** How its containers have failed, one line each. Only if there are any. */
  readonly failures?: readonly string[];
  /** The log of its work, or of its last failure if it has failed. Only the command reads the text, on request. */
  readonly log?: ContainerLog;
  readonly noLog?: NoLog;
  /** The counts in its status. Null if it cannot be decoded. */
  readonly pods: Readonly<Record<"active" | "succeeded" | "failed", number>> | null;
  readonly timeline: Finding["timeline"];
}

export interface JobsQuery extends ObjectFilter {
  /** The name of a Job. */
  readonly name?: string | undefined;
  /** `NAME` or `KIND/NAME` of a CronJob, of another owner of Jobs, or of any object with a finding. */
  readonly owner?: string | undefined;
  /** The name of a pod. A source that was read once reports the pod and its Jobs. Other sources use `owner`. */
  readonly pod?: string | undefined;
  /** Include pending findings. */
  readonly all?: boolean;
  /** The caller reads logs, and needs the candidates for `repeating`. */
  readonly readsLogs?: boolean;
  /** UIDs of Jobs that cannot be called healthy, although the source has read them. */
  readonly uncertain?: ReadonlySet<string>;
}
