import type { Process } from "../process/processes.ts";
import type { ProgramPods } from "./pods.ts";
import type { ProgramMetrics } from "./program-metrics.ts";
import type { QuotedRefusal } from "./refusals.ts";

/** All that is known about the program of one row. */
export interface Program {
  readonly process: Process;
  readonly pods: ProgramPods;
  readonly refusals: readonly QuotedRefusal[];
  /** Undefined without `--prometheus`, or if that has failed. */
  readonly metrics: ProgramMetrics | undefined;
}
