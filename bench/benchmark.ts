/** A measured value and the value of a peer, from the same run on the same machine. */
export interface Comparison {
  name: string;
  unit: string;
  ours: number;
  /** Another library, or "limit" for a fixed value. */
  peer: string;
  /** NaN if the peer is not installed. */
  peerValue: number;
  ratio: number;
  /** Maximum `ratio`, or `NO_GOAL`. */
  goal: number;
  met: boolean;
}

/** The goal of a figure that is only printed. JSON has `null` for it. */
export const NO_GOAL: number = Number.NaN;

/** The name of the last release among the other versions. */
export const RELEASE = "release";

/** A version of Stalewatch to run beside the checkout. */
export interface OtherVersion {
  readonly name: string;
  readonly checkout: string;
}

export interface Benchmark {
  name: string;
  /** Returns what the benchmark needs but cannot find, or undefined. It is skipped then. */
  missing?: () => string | undefined;
  run: (versions: readonly OtherVersion[]) => Promise<readonly Comparison[]>;
}

export function compare(figure: Omit<Comparison, "ratio" | "met">): Comparison {
  const ratio = figure.ours / figure.peerValue;
  return { ...figure, ratio, met: ratio <= figure.goal };
}

/** Compares a value with a fixed maximum. */
export function limit(name: string, unit: string, ours: number, most: number): Comparison {
  return compare({ name, unit, ours, peer: "limit", peerValue: most, goal: 1 });
}

/** Returns the median, so that one slow run does not matter. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)] ?? Number.NaN;
}

/** Takes the same figures of several runs. Returns each figure from the run in which its ratio is the median. */
export function medianFigures(runs: readonly (readonly Comparison[])[]): Comparison[] {
  const byName = Map.groupBy(runs.flat(), ({ name, peer }) => `${name} ${peer}`);
  return [...byName.values()].flatMap((figures) => {
    const sorted = figures.toSorted((a, b) => a.ratio - b.ratio || a.ours - b.ours);
    return sorted[Math.floor(sorted.length / 2)] ?? [];
  });
}
