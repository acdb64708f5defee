import type { Finding, FindingGroup, JobCounts } from "../findings/index.ts";
import type { AnswerBase, Query } from "../sources/index.ts";

/** `/api/v1/jobs` and `stalewatch jobs -o json`. */
export interface JobsAnswer extends AnswerBase, JobCounts {
  /** Number of evaluated objects by resource. */
  readonly objects: Readonly<Record<string, number>>;
  /** By severity, then by age. Includes pending findings with `?all`. */
  readonly findings: readonly Finding[];
  /** Causes that several findings share, the most frequent first. */
  readonly groups: readonly FindingGroup[];
  /** The Jobs with the name in the request, if it had one. */
  readonly jobs?: readonly JobView[];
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
  /** Include pending findings. */
  readonly all?: boolean;
  /** UIDs of Jobs that cannot be called healthy, although the source has read them. */
  readonly doubtful?: ReadonlySet<string>;
}
