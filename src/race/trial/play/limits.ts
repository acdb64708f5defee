// The limits at which a run is aborted, and the problems that it then reports. The time limits of the program grow on a slow machine.
import { formatDuration } from "../../../library/base/index.ts";
import type { StartedProgram } from "../setup.ts";

export const NO_REQUEST_MS = 30_000;
/** How long the program may take until its first watch. */
export const START_MS = 60_000;
/** How long the program may keep writing in a step, once the delay is lifted. */
export const STEP_MS = 60_000;
export const SCENARIO_MS = 600_000;
/** How many objects the program may create in one run. */
export const MAX_CREATES = 500;
/** How long a step waits for the program to correct a state that differs from the baseline, once the delay is lifted. */
export const FIRST_PATIENCE_MS = 5_000;
/** The same wait in a run that repeats the difference. Many programs retry after a minute, and many timers fire by then. */
export const LAST_PATIENCE_MS = 65_000;

/** How long one run listens after the samples, for work that follows a pause, as after a `RequeueAfter`. */
export const LISTEN_MS = 15_000;
/** Work that continues after pauses for longer than this is treated as a timer that never ends. */
export const RESUMING_MS = 60_000;

/** A program that needs longer until its first watch is taken to be slower at everything. */
const USUAL_START_MS = 5_000;
const MAX_SLOWNESS = 4;

/** Returns the factor for the time limits and for the quiet time that ends a step, from how long the program took to start. */
export function slownessAfter(startMs: number): number {
  return Math.min(Math.max(1, startMs / USUAL_START_MS), MAX_SLOWNESS);
}

/** Why a run failed. `prolific`: too many creates, `idle`: no write, `silent`: no request, `unwatched`: no watch, `restless`: no end. */
export type RunProblem =
  | { readonly kind: "prolific" }
  | { readonly kind: "idle" }
  | { readonly kind: "silent" | "unwatched" | "restless"; readonly limitMs: number }
  | { readonly kind: "webhook"; readonly limitMs: number; readonly text: string }
  | { readonly kind: "ended"; readonly text: string }
  | { readonly kind: "scenario"; readonly text: string; readonly log: readonly string[] };

/** Thrown to end a run early. In a run without a delay, the trial then proves nothing. */
export class RunProblemError extends Error {
  readonly problem: RunProblem;

  constructor(problem: RunProblem) {
    super(problem.kind);
    this.problem = problem;
  }
}

export function scenarioFailed(scenario: StartedProgram): RunProblem {
  const text = scenario.end?.text ?? `did not finish within ${formatDuration(SCENARIO_MS)}`;
  return { kind: "scenario", text, log: scenario.log() };
}
