import type { RunRecord } from "../play/run-record.ts";

/** The resource types that the program watches, grouped by whether the trial delays them. */
export interface TypeSelection {
  readonly wanted: string | undefined;
  /** The types that had events, and are delayed. Those that the program creates come first, because most races are about them. */
  readonly changed: readonly string[];
  /** The types that had no event to delay. */
  readonly unchanged: readonly string[];
  /** The types that are left out because the user has chosen another one. */
  readonly unwanted: readonly string[];
}

/** Groups the types that the baseline runs have watched. `wanted` is the user's choice, such as `jobs` or `jobs.batch`. */
export function selectTypes(baseline: readonly RunRecord[], wanted: string | undefined): TypeSelection {
  const watched = [...new Set(baseline.flatMap((run) => [...run.watched.keys()]))].toSorted();
  const isWanted = (type: string): boolean => isTypeNamed(type, wanted);
  const hasChanged = (type: string): boolean => baseline.some((run) => run.watched.get(type) === true);
  const isCreated = (type: string): boolean =>
    baseline.some(({ facts }) =>
      facts.some((fact) => fact.kind === "created" && !fact.isExcused && fact.resource === type),
    );
  const selected = watched.filter(isWanted);
  const changed = selected.filter(hasChanged);
  return {
    wanted,
    changed: [...changed.filter(isCreated), ...changed.filter((type) => !isCreated(type))],
    unchanged: selected.filter((type) => !hasChanged(type)),
    unwanted: watched.filter((type) => !isWanted(type)),
  };
}

/** Whether a name such as `jobs` or `jobs.batch` means the type. No name means each. */
export function isTypeNamed(type: string, name: string | undefined): boolean {
  return name === undefined || `${type}.`.startsWith(`${name.toLowerCase()}.`);
}

export function hasProgramWritten(runs: readonly RunRecord[], type: string): boolean {
  return runs.some(({ writes }) => writes.some(({ actor, resource }) => actor === "program" && resource === type));
}
