import type { DeepReadonly, Job } from "../../../runtime/kube/index.ts";
import type { UnreadParts } from "../../sources/index.ts";
import type { Findings } from "./open-findings.ts";

/** Runs the checks on the objects of a source: with work queues on watches, or else by the clock of the caller. */
export interface JobsEvaluation {
  readonly findings: Pick<Findings, "list" | "filter">;
  /** The last states of failed Jobs, whose findings may outlast them. */
  keptJobs(): readonly DeepReadonly<Job>[];
  /** Some objects still wait for their first evaluation. */
  readonly isStarting?: boolean;
  /** Adds what the checks have asked for and not received. */
  addUnread?(unread: UnreadParts): void;
  notes?(): readonly string[];
}
