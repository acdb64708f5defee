// When a run is given up, and what that means for the trial.
import { formatDuration, StalewatchError } from "../../runtime/base/index.ts";
import type { Started } from "./setup.ts";

export const NO_REQUEST_MS = 30_000;
/** Until the first watch. */
export const START_MS = 60_000;
/** Until the writes of a step stop, from the end of its delay. */
export const STEP_MS = 60_000;
/** In one run. */
export const MAX_CREATES = 500;

export type Problem =
  | { readonly kind: "silent" | "unwatched" | "restless" | "prolific" | "idle" }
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
  return {
    kind: "scenario",
    text: scenario.end?.text ?? `has not ended after ${formatDuration(10 * STEP_MS)}`,
    log: scenario.log(),
  };
}

/** The trial shows neither a race nor that there is none. */
export class InconclusiveError extends StalewatchError {
  override readonly name: string = "InconclusiveError";
  /** The last lines of the program, or of the scenario if that has failed. */
  readonly log: readonly string[];

  constructor(message: string, remedy: string, log: readonly string[]) {
    super("RACE_INCONCLUSIVE", message, remedy);
    this.log = log;
  }
}

const USE_KUBECONFIG = "let it read the variable KUBECONFIG, or pass {kubeconfig} in an argument";

export function inconclusive(problem: Problem, hasConnected: boolean, log: readonly string[]): InconclusiveError {
  const error = (message: string, remedy: string): InconclusiveError => new InconclusiveError(message, remedy, log);
  switch (problem.kind) {
    case "scenario":
      return new InconclusiveError(`the scenario ${problem.text}`, "correct it, so that it exits with 0", problem.log);
    case "ended":
      return hasConnected
        ? error(
            `the program ${problem.text} in a run without a delay`,
            "read its log. It may need --crd, or its webhooks turned off",
          )
        : error(
            `the program ${problem.text} before its first request, so it does not start or ignores KUBECONFIG`,
            `read its log, and ${USE_KUBECONFIG}`,
          );
    case "silent":
      return error(
        `the program has sent no request in ${formatDuration(NO_REQUEST_MS)}, so it seems to ignore KUBECONFIG`,
        USE_KUBECONFIG,
      );
    case "unwatched":
      return error(`the program watches nothing after ${formatDuration(START_MS)}`, "read its log. It may need --crd");
    case "idle":
      return error("the program has written nothing", "read its log, and apply a sample that it acts on");
    case "prolific":
      return error(
        `the program was stopped at the limit of ${MAX_CREATES} created objects, in a run without a delay`,
        "use a smaller sample, or find out why it does not stop",
      );
    default:
      return error(
        `the program never settles: it still writes after more than ${formatDuration(STEP_MS)}, in a run without a delay`,
        "find out what it keeps changing. Times alone do not count",
      );
  }
}
