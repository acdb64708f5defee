// Counts as a person would who reads the writes of a run: with the excused ones, and for the name `*` the whole type.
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
  /** The objects behind the name `*` that no usual run has. Empty if each run has other names. */
  readonly extraNames: readonly string[];
}

/** Whether a run has more than each usual one, also with the excused writes: an excuse can hang on milliseconds. */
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
  // If one object has taken the place of another, the counts of the type show nothing.
  const isTelling = Math.sign(typeCounts.actual - typeCounts.expected) === Math.sign(surplus);
  return { ...(isTelling ? typeCounts : groupCounts), extraNames: names.length <= surplus ? names : [] };
}

/** Adds the excused writes only of objects that count in the `deviating` run: `*` also matches unrelated ones. */
function fullCount({ counted, excused }: CountedRun, deviating: CountedRun): number {
  const names = new Set(deviating.counted.map(({ name }) => name));
  return counted.length + excused.filter(({ name, field }) => field === undefined && names.has(name)).length;
}

function othersOfType({ kind, resource, status, step }: Fact, { facts, counted }: CountedRun): number {
  const alike = facts.filter((fact) => fact.kind === kind && fact.resource === resource && fact.status === status);
  return alike.filter((fact) => !fact.isExcused && fact.step?.position === step?.position).length - counted.length;
}
