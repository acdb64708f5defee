import type { ProgramMetrics } from "./program-metrics.ts";

/** What only a command adds to an answer. */
export class Inspection {
  /** The rows that the user has named. */
  named: ReadonlySet<string> = new Set();
  /** A text says why they were not read. */
  metrics: ProgramMetrics | string | undefined;
}
