import type { Evidence } from "./evidence.ts";
import type { Program } from "./program.ts";

/** A new run that has the same fault logs it within this time. */
const NEW_RUN_MS = 3 * 60_000;

/** Keeps the line that has explained the problem of each row, because a restart loses the log, and a client may stop repeating its error. */
export class KeptCauses {
  /** By the name of the row. */
  readonly #causes: Map<string, Evidence> = new Map();

  /** Adds the kept cause, unless an answer, a new run or the current lines of the log contradict it. */
  add(row: string, current: readonly Evidence[], program: Program, now: number): readonly Evidence[] {
    const kept = this.#causes.get(row);
    if (!kept) return current;
    const { startedAt = 0, failure, log } = program.pods;
    // While the pod is down, only the log of its last run counts, as soon as that was read.
    const isDownOtherwise = failure !== undefined && (log === undefined || program.log !== undefined);
    const hasAnswered = typeof kept.about === "string" && program.lastAnswerAt > kept.lastAt;
    const isOfOldRun = startedAt > kept.lastAt;
    const hasOtherCause = isOfOldRun && (now - startedAt > NEW_RUN_MS || current.some(({ line }) => line));
    if (!hasAnswered && !hasOtherCause && !isDownOtherwise) return [...current, kept];
    this.#causes.delete(row);
    return current;
  }

  /** A state is read again each time, so only a line is kept. It no longer raises a finding. */
  keep(row: string, cause: Evidence | undefined): void {
    if (cause?.line && cause.kind !== "frozen-watch") this.#causes.set(row, { ...cause, alone: undefined });
  }
}
