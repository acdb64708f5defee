import type { NoLog } from "../../cluster/findings/index.ts";
import type { ProgramLog } from "../../cluster/logs/index.ts";
import type { Wait } from "../../cluster/profiles/index.ts";
import type { ControllerProcess } from "../process/processes.ts";
import type { ControllerObjects } from "../row.ts";
import type { ProgramPods } from "./pods.ts";
import type { ProgramMetrics } from "./program-metrics.ts";

/** All that was read about the program of one controller. The files of this folder search it for evidence. */
export interface ProgramFacts {
  readonly process: ControllerProcess;
  readonly byType: readonly ControllerObjects[];
  readonly pods: ProgramPods;
  /** Its log, or why there is none. Undefined if logs are off, or if it was not read yet. */
  readonly log: ProgramLog | NoLog | undefined;
  /** Undefined without `--prometheus`, or if that has failed. */
  readonly metrics: ProgramMetrics | undefined;
  /** The waits of all its types that are at least ten seconds old, without remarks. Oldest first. */
  readonly waits: readonly Wait[];
  /** When it last reconciled a change. */
  readonly lastReconcileAt: number;
}
