// Finds the write that a race consists of, and the changes that the controller's cache lacked at that time.
//
// Suppose that a controller creates a Job, doesn't find it in its delayed cache, and creates another. The report should
// show the second create, and the event for the first Job, which hadn't arrived yet. Nothing in a run records what led
// to a wrong state, so we don't blame any write for that.
import { type Deviation, without } from "../judge/baseline.ts";
import type { Fact } from "../play/facts/facts.ts";
import type { RunEvent, RunWrite } from "../play/recorder.ts";
import { unseenBy } from "../play/late-events.ts";
import type { RunRecord } from "../play/run-record.ts";

/** A write of the program, and the changes that its cache lacked at that time. */
export interface Blame {
  readonly write: RunWrite;
  readonly unseen: readonly RunEvent[];
}

/** Returns the write to blame, if any. `deviations` has the most harmful first, and `usual` the runs without the race. */
export function findBlame(
  deviations: readonly Deviation[],
  run: RunRecord,
  usual: readonly RunRecord[],
): Blame | undefined {
  const [write] = deviations.flatMap(({ fact }) => {
    if (fact.kind === "created" || fact.kind === "deleted") return findSurplusWrite(fact, run, usual) ?? [];
    return fact.kind === "owner-first" || fact.kind === "replaced" ? (fact.write ?? []) : [];
  });
  return write && { write, unseen: unseenBy(write, run) };
}

/**
 * Returns the first create or delete beyond those that the usual runs make in the same step. The write of the `fact`
 * won't do, because facts are counted for the whole run, so it may be a rightful one of a later step.
 */
function findSurplusWrite(fact: Fact, run: RunRecord, usual: readonly RunRecord[]): RunWrite | undefined {
  const usualSteps = usual.map((other) => alikeByStep(fact, other));
  for (const [step, own] of alikeByStep(fact, run)) {
    const [most] = usualSteps.map((steps) => steps.get(step) ?? []).toSorted((a, b) => b.length - a.length);
    if (most && own.length > most.length)
      return without(own, most, ({ name = "" }) => name).at(most.length - own.length)?.write;
  }
  return undefined;
}

/** Returns the facts of the same kind and type in the order of their writes, grouped by step. */
function alikeByStep({ kind, resource }: Fact, { facts, stepEnds }: RunRecord): ReadonlyMap<number, readonly Fact[]> {
  const alike = facts.filter((fact) => fact.kind === kind && fact.resource === resource && !fact.isExcused);
  return Map.groupBy(
    alike.toSorted((a, b) => sentAt(a) - sentAt(b)),
    (fact) => stepEnds.filter((endAt) => endAt <= sentAt(fact)).length,
  );
}

function sentAt({ write }: Fact): number {
  return write?.sentAt ?? 0;
}
