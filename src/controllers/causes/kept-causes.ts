import type { CauseEvidence } from "./evidence.ts";
import type { ProgramFacts } from "./program.ts";

/** A restarted container that has the same fault logs it within this time. */
const NEW_RUN_MS = 3 * 60_000;

/**
 * Remembers the log line that explained each controller's problem.
 *
 * Suppose that a controller logs "forbidden" and its objects start waiting. An hour later, the client may have stopped
 * repeating that error, or a restart may have lost the log, but the cause is still the same. So we keep offering it
 * until `add` finds it contradicted, or another cause replaces it.
 */
export class KeptCauses {
  /** By the name of the row. */
  readonly #causes: Map<string, CauseEvidence> = new Map();

  /**
   * Returns `current` plus the kept cause. It forgets that cause instead if the controller has reconciled since, if a
   * newer container logs something else or has run for `NEW_RUN_MS`, or if the pod is down and its own log takes over.
   */
  add(row: string, current: readonly CauseEvidence[], program: ProgramFacts, now: number): readonly CauseEvidence[] {
    const kept = this.#causes.get(row);
    if (!kept) return current;
    const { startedAt = 0, failure, log } = program.pods;
    // While the pod is down, only the log of its last run counts, as soon as that was read.
    const isDownOtherwise = failure !== undefined && (log === undefined || program.log !== undefined);
    const hasReconciledSince = typeof kept.about === "string" && program.lastReconcileAt > kept.lastAt;
    const isOfOldRun = startedAt > kept.lastAt;
    const hasOtherCause = isOfOldRun && (now - startedAt > NEW_RUN_MS || current.some(({ line }) => line));
    if (!hasReconciledSince && !hasOtherCause && !isDownOtherwise) return [...current, kept];
    this.#causes.delete(row);
    return current;
  }

  /**
   * Remembers a cause that quotes a log line. Other causes can be read again each time, except while the program
   * `isLooping`, because it then overwrites the condition that quotes a refusal. A kept cause can explain a finding,
   * but never raises one.
   */
  keep(row: string, cause: CauseEvidence | undefined, isLooping: boolean): void {
    const isFleeting = cause?.line !== undefined || (isLooping && cause?.report !== undefined);
    if (cause && isFleeting && cause.kind !== "frozen-watch" && cause.kind !== "other-namespace")
      this.#causes.set(row, { ...cause, alone: undefined });
  }
}
