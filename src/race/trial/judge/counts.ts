// Describes a count that deviates for a whole type by the names of the objects that make the difference.
//
// Suppose that a delayed run created three Jobs named `backup-*` instead of one, and one of them is excused because its
// owner was already gone. baseline.ts compares two, but someone who reads the run's writes sees three, so we report
// three. The name `*` stands for all names that vary between runs, and gets the counts of the whole type.
import type { Fact } from "../play/facts/facts.ts";

/** One group of facts in one run, such as its creates of Jobs. */
export interface CountedRun {
  readonly counted: readonly Fact[];
  readonly excused: readonly Fact[];
}

export interface ReportedCounts {
  readonly expected: number;
  readonly actual: number;
  /** The objects behind the name `*` that the usual run lacks. Empty if the names differ in every run. */
  readonly extraNames: readonly string[];
}

/**
 * Whether a run still has more than every baseline run when excused writes are included. Whether a write is excused can
 * depend on milliseconds.
 */
export function exceedsInFull(run: CountedRun, usual: readonly CountedRun[]): boolean {
  return usual.every((other) => inFull(other, run).length < inFull(run, run).length);
}

/** Returns the counts to print for the objects with this name, in a deviating run and in the usual ones. */
export function countsOfReport({ name, field }: Fact, run: CountedRun, usual: readonly CountedRun[]): ReportedCounts {
  const isOfType = name === "*" || field !== undefined;
  const count = (one: CountedRun): number => inFull(one, run).filter((fact) => isOfType || fact.name === name).length;
  const expected = Math.max(...usual.map(count));
  const actual = count(run);
  const usualNames = new Set(usual.flatMap(({ counted }) => counted.map((fact) => fact.name)));
  const names = run.counted.flatMap((fact) => (usualNames.has(fact.name) ? [] : (fact.name ?? [])));
  return { expected, actual, extraNames: name === "*" && names.length <= actual - expected ? names : [] };
}

/** Includes excused writes, but only for objects that count in the `deviating` run, because the others are unrelated. */
function inFull({ counted, excused }: CountedRun, deviating: CountedRun): readonly Fact[] {
  const names = new Set(deviating.counted.map(({ name }) => name));
  return [...counted, ...excused.filter(({ name, field }) => field === undefined && names.has(name))];
}
