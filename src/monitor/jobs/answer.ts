import type { Finding, FindingGroup, JobCounts } from "../findings/index.ts";
import type { AnswerBase, Query } from "../sources/index.ts";
import type { OwnerName } from "./named-owner.ts";

/** `/api/v1/jobs` and `stalewatch jobs -o json`. */
export interface JobsAnswer extends AnswerBase, JobCounts {
  /** Number of evaluated objects by resource. */
  readonly objects: Readonly<Record<string, number>>;
  /** By severity, then by age. Includes pending findings with `?all`. */
  readonly findings: readonly Finding[];
  /** Number of pending findings by check, with or without `?all`. Missing if there is none. */
  readonly young?: Readonly<Record<string, number>>;
  /** Causes that several findings share, the most frequent first. */
  readonly groups: readonly FindingGroup[];
  /** The Jobs with the name or the owner in the request, if it had one. */
  readonly jobs?: readonly JobView[];
  /** The objects that match the owner in the request, if it had one. */
  readonly owners?: readonly OwnerName[];
}

/** A Job that was selected by its name, whether or not it has a finding. */
export interface JobView {
  readonly namespace: string;
  readonly name: string;
  readonly owner: Finding["owner"] | null;
  /** Where it counts in `counts`. */
  readonly state: keyof JobCounts["counts"];
  /** The reason and message of its condition Failed. */
  readonly failure: string | null;
  /** The counts in its status. Null if it cannot be decoded. */
  readonly pods: Readonly<Record<"active" | "succeeded" | "failed", number>> | null;
  readonly timeline: Finding["timeline"];
}

export interface JobsQuery extends Query {
  /** The name of a Job. */
  readonly name?: string | undefined;
  /** `NAME` or `KIND/NAME` of a CronJob, of another owner of Jobs, or of any object with a finding. */
  readonly owner?: string | undefined;
  /** Include pending findings. */
  readonly all?: boolean;
  /** UIDs of Jobs that cannot be called healthy, although the source has read them. */
  readonly doubtful?: ReadonlySet<string>;
}
