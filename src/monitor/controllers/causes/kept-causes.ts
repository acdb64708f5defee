import type { CauseEvidence } from "./evidence.ts";
import type { ProgramFacts } from "./program.ts";

/** A restarted container that has the same fault logs it within this time. */
const NEW_RUN_MS = 3 * 60_000;

/** Remembers the log line that explained each controller's problem: a restart loses the log, and a client may stop repeating its error. */
export class KeptCauses {
  /** By the name of the row. */
  readonly #causes: Map<string, CauseEvidence> = new Map();

  /** Returns `current` plus the kept cause. Forgets that instead if a reconcile, a restart or the current log contradicts it. */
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
   * Remembers a cause that has a log line. Others are read again each time, unless the program `isLooping`: it then
   * overwrites the condition that quotes a refusal. A kept cause explains a finding, but raises none.
   */
  keep(row: string, cause: CauseEvidence | undefined, isLooping: boolean): void {
    const isFleeting = cause?.line !== undefined || (isLooping && cause?.report !== undefined);
    if (cause && isFleeting && cause.kind !== "frozen-watch" && cause.kind !== "other-namespace")
      this.#causes.set(row, { ...cause, alone: undefined });
  }
}
