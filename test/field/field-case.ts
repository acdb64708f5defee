import type { ThresholdRules } from "../../src/cluster/findings/index.ts";
import type { OwnerRules } from "../../src/cluster/objects/index.ts";
import type { RecordingBuilder } from "./recording-builder.ts";

/** A public report, and a recording of the watch events that show it. Times are in seconds from the start of the recording. */
export interface FieldCase {
  /** A short name, which is also the name of its file. */
  readonly id: string;
  readonly url: string;
  /** The problem in one or two sentences. */
  readonly problem: string;
  /** How a similar recording differs that is healthy. */
  readonly healthyCase: string;
  /** A Job that fails in the healthy recording, too. Reporting that is not a false alarm. */
  readonly failsInBoth?: string;
  /** How the recording differs from the report. */
  readonly difference?: string;
  /** Rules for the owners in the recording. */
  readonly ownerRules?: readonly OwnerRules[];
  readonly thresholds?: ThresholdRules;
  record(recording: RecordingBuilder, healthy: boolean): void;
  readonly end: number;
  /** The end of the healthy recording. Defaults to `end`. */
  readonly healthyEnd?: number;
  /** A recording that starts here must give the same findings. */
  readonly restartAt: number;
  readonly expected: readonly Expectation[];
}

/** All findings at a time. */
export interface Expectation {
  readonly at: number;
  readonly findings: readonly ExpectedFinding[];
}

export interface ExpectedFinding {
  readonly check: string;
  /** `Job/export-1`. */
  readonly object: string;
  /** `CronJob/export`. Defaults to the object itself. */
  readonly owner?: string;
  readonly since: number;
  /** The age counts from the first evaluation. */
  readonly observed?: true;
  readonly severity: "info" | "warning" | "critical";
  readonly reason?: string;
}
