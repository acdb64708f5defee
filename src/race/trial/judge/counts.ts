// Counts a deviation the way that a person reading the run's writes would, so that the report's numbers match them.
//
// Suppose that a delayed run created three Jobs, of which one is excused because its owner was already gone.
// baseline.ts compares two, but the reader sees three, so we report three. For the name `*`, which stands for names
// that vary between runs, we count the whole type.
import type { Fact } from "../play/facts/facts.ts";

/** One group of facts in one run. All facts have the names of their objects here, and not `*`. */
export interface CountedRun {
  readonly counted: readonly Fact[];
  readonly excused: readonly Fact[];
  /** All facts of the run, also those of other groups. */
  readonly facts: readonly Fact[];
}

export interface ReportedCounts {
  readonly expected: number;
  readonly actual: number;
  /** The objects behind the name `*` that no baseline run has. Empty if the names differ in every run. */
  readonly extraNames: readonly string[];
}

/**
 * Whether a run still has more than every baseline run when excused writes are included. Whether a write is excused can
 * depend on milliseconds.
 */
export function exceedsInFull(run: CountedRun, usual: readonly CountedRun[]): boolean {
  return usual.every((other) => fullCount(other, run) < fullCount(run, run));
}

/** Returns the counts of the group that `example` belongs to, in a deviating run and in the usual ones. */
export function countsOfReport(example: Fact, run: CountedRun, usual: readonly CountedRun[]): ReportedCounts {
  const countsBy = (count: (one: CountedRun) => number): Omit<ReportedCounts, "extraNames"> => ({
    expected: Math.max(...usual.map(count)),
    actual: count(run),
  });
  const groupCounts = countsBy((one) => fullCount(one, run));
  if (example.name !== "*" || example.field !== undefined) return { ...groupCounts, extraNames: [] };

  const typeCounts = countsBy((one) => fullCount(one, run) + othersOfType(example, one));
  const surplus = groupCounts.actual - groupCounts.expected;
  const usualNames = new Set(usual.flatMap(({ counted }) => counted.map(({ name }) => name)));
  const names = run.counted.flatMap(({ name = "" }) => (usualNames.has(name) ? [] : name));
  // If one object took another's place, the totals for the type would hide the difference.
  const isTelling = Math.sign(typeCounts.actual - typeCounts.expected) === Math.sign(surplus);
  return { ...(isTelling ? typeCounts : groupCounts), extraNames: names.length <= surplus ? names : [] };
}

/**
 * Includes excused writes, but only for objects that count in the `deviating` run, because `*` also matches unrelated
 * ones.
 */
function fullCount({ counted, excused }: CountedRun, deviating: CountedRun): number {
  const names = new Set(deviating.counted.map(({ name }) => name));
  return counted.length + excused.filter(({ name, field }) => field === undefined && names.has(name)).length;
}

function othersOfType({ kind, resource, status, step }: Fact, { facts, counted }: CountedRun): number {
  const alike = facts.filter((fact) => fact.kind === kind && fact.resource === resource && fact.status === status);
  return alike.filter((fact) => !fact.isExcused && fact.step?.position === step?.position).length - counted.length;
}
