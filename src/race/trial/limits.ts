// When a run is given up. A slow machine multiplies the times.
import { formatDuration } from "../../runtime/base/index.ts";
import type { Started } from "./setup.ts";

export const NO_REQUEST_MS = 30_000;
/** Until the first watch. */
export const START_MS = 60_000;
/** Until the writes of a step stop, from the end of its delay. */
export const STEP_MS = 60_000;
export const SCENARIO_MS = 600_000;
/** In one run. */
export const MAX_CREATES = 500;
/** For a state that differs, after the delay has ended. */
export const FIRST_PATIENCE_MS = 5_000;
/** Many programs try again after a minute, and many timers fire by then. */
export const LAST_PATIENCE_MS = 65_000;

/** A program that needs longer until its first watch is taken to be slower at everything. */
const USUAL_START_MS = 5_000;
const MAX_SLOWNESS = 4;

/** Returns the factor for the limits and the quiet time. */
export function slownessAfter(startMs: number): number {
  return Math.min(Math.max(1, startMs / USUAL_START_MS), MAX_SLOWNESS);
}

export type Problem =
  | { readonly kind: "prolific" }
  | { readonly kind: "idle" }
  | { readonly kind: "silent" | "unwatched" | "restless"; readonly limitMs: number }
  | { readonly kind: "webhook"; readonly limitMs: number; readonly text: string }
  | { readonly kind: "ended"; readonly text: string }
  | { readonly kind: "scenario"; readonly text: string; readonly log: readonly string[] };

/** Ends a run. Without a delay, the trial then proves nothing. */
export class ProgramProblem extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(problem.kind);
    this.problem = problem;
  }
}

export function scenarioFailed(scenario: Started): Problem {
  const text = scenario.end?.text ?? `has not ended after ${formatDuration(SCENARIO_MS)}`;
  return { kind: "scenario", text, log: scenario.log() };
}
