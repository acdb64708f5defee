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
   * Returns `current` plus the kept cause. It forgets that cause instead in three cases:
   * - The controller has reconciled since, and the cause is about the whole program or something unknown. A cause that
   *   names objects stays, because the controller may have reconciled other ones.
   * - A newer container has logged a cause of its own, or has run for `NEW_RUN_MS`.
   * - The pod is down, and the log of its failed run takes over.
   */
  add(row: string, current: readonly CauseEvidence[], program: ProgramFacts, now: number): readonly CauseEvidence[] {
    const kept = this.#causes.get(row);
    if (!kept) return current;
    const { startedAt = 0, failure, log: logToRead } = program.pods;
    // `logToRead` only says which container's log to fetch, and `program.log` is the result. While the pod is down, the
    // kept cause only bridges the time until that result arrives.
    const isSupersededByFailure = failure !== undefined && (logToRead === undefined || program.log !== undefined);
    const hasReconciledSince = typeof kept.about === "string" && program.lastReconcileAt > kept.lastAt;
    const isOfOldRun = startedAt > kept.lastAt;
    const hasOtherCause = isOfOldRun && (now - startedAt > NEW_RUN_MS || current.some(({ line }) => line));
    if (!hasReconciledSince && !hasOtherCause && !isSupersededByFailure) return [...current, kept];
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
    // These two may quote a line too, but they're conclusions about the objects that are waiting now, and are drawn
    // again each time. A kept copy could outlast its premise, and blame the namespace or the watch for a later wait.
    if (cause && isFleeting && cause.kind !== "frozen-watch" && cause.kind !== "other-namespace")
      this.#causes.set(row, { ...cause, alone: undefined });
  }
}
