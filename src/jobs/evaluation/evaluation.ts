import type { DeepReadonly, Job, KubeObject } from "../../library/kube/index.ts";
import type { UnreadParts } from "../../cluster/sources/index.ts";
import type { Findings } from "./open-findings.ts";

/** The results of the checks on a source. `LiveEvaluation` implements it for watches, `OfflineEvaluation` for lists and files. */
export interface JobsEvaluation {
  readonly findings: Pick<Findings, "list" | "filter" | "annotationWarnings">;
  /** Returns the last states of failed Jobs whose findings may outlast their deletion. */
  keptJobs(): readonly DeepReadonly<Job>[];
  /** Whether some objects still wait for their first evaluation. */
  readonly isStarting?: boolean;
  /** Adds what the checks needed, and could not read. */
  addUnread?(unread: UnreadParts): void;
  /** Returns the Jobs that have no finding, and whose evaluation waits for a lookup. */
  heldBack?(): readonly DeepReadonly<KubeObject>[];
  notes?(): readonly string[];
}
