import type { Finding } from "../../cluster/findings/index.ts";
import type { RaisedAlert } from "../evaluation/workloads.ts";

/** One alert of one workload. */
export interface WorkloadAlert extends Pick<RaisedAlert, "name" | "check" | "sinceMs"> {
  /** The workload's key. */
  readonly workload: string;
  readonly severity: "warning" | "critical";
  /** A cause that several workloads share, or "". */
  readonly cause: string;
  /** The name of the alert that reports an earlier phase of the same problem, or "". */
  readonly coveredBy: string;
  /** Such as "is failing". */
  readonly state: string;
  readonly message: string;
  /** What the alert said before the problem reached its current phase. Otherwise "". */
  readonly firstMessage: string;
  /** The latest cause. Undefined while a replacement Job has no finding yet. */
  readonly finding: Finding | undefined;
  /** It's one alert together with those of the other subjects that have the same problem. See shared-problems.ts. */
  readonly isShared?: boolean;
  /** The name of the Job that is retrying the failed work, if there is one. */
  readonly retriedBy?: string | undefined;
}
