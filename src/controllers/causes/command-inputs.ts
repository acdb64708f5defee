import type { ProgramMetrics } from "./program-metrics.ts";

/** The inputs that `stalewatch controllers` has and the sidecar lacks. */
export class CommandInputs {
  /** The controllers that the user has named. Their pods are read even if they look healthy. */
  named: ReadonlySet<string> = new Set();
  /** The metrics from `--prometheus`, or why they could not be read. */
  metrics: ProgramMetrics | string | undefined;
}
