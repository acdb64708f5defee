// Says what a trial has exercised, and what it has left out.
import type { Exercised, NotTried } from "./answer.ts";
import type { Write } from "./recorder.ts";
import type { Refusal } from "./refusals.ts";
import { type RunRecord, workOf } from "./run-record.ts";
import type { TypeSelection } from "./type-selection.ts";

/** Counts objects, not writes. Of the runs, the highest number counts. */
export function exercisedIn(baseline: readonly RunRecord[]): readonly Exercised[] {
  const runs = baseline.map(workOf);
  const types = new Set(runs.flat().map(({ resource }) => resource));
  return [...types].toSorted().map((resource) => {
    const count = (verb: Write["verb"]): number => {
      const matching = runs.map((writes) => writes.filter((one) => one.resource === resource && one.verb === verb));
      return Math.max(...matching.map((writes) => new Set(writes.map(({ uid }) => uid)).size));
    };
    return { resource, created: count("created"), changed: count("changed"), deleted: count("deleted") };
  });
}

export function typesNotTried({ unchanged, unwanted }: TypeSelection): readonly NotTried[] {
  return [
    ...notTriedIfAny("delaying", unchanged, "they are watched, but had no event"),
    ...notTriedIfAny("delaying", unwanted, "another type was chosen"),
  ];
}

export function notTriedIfAny(action: string, subjects: readonly string[], reason: string): readonly NotTried[] {
  return subjects.length > 0 ? [{ what: `${action} ${subjects.join(", ")}`, reason }] : [];
}

/** What the runs could not play, and what the program would have done after a request that each of them has refused. */
export function stepsNotTried(baseline: readonly RunRecord[]): readonly NotTried[] {
  const isInEach = ({ subject }: Refusal): boolean =>
    baseline.every(({ refusals }) => refusals.some((other) => other.subject === subject));
  const refused = (baseline[0]?.refusals ?? []).filter((refusal) => mayHideWork(refusal) && isInEach(refusal));
  const afterRefusals = refused.map(({ subject, isCreate, message }) => ({
    what: `what follows ${isCreate ? "a create of" : "a request for"} ${subject}`,
    reason: `it was refused: ${message}`,
  }));
  return [...baseline.flatMap(({ notTried }) => notTried), ...afterRefusals];
}

/** A missing object or optional type is an ordinary answer. */
function mayHideWork({ status, isCreate, isUnserved, isForType }: Refusal): boolean {
  return status !== 404 || isCreate || (isUnserved && !isForType);
}
