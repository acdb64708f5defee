import { type Comparison, medianFigures } from "../benchmark.ts";

/** The figures of one run of a benchmark. */
export interface MeasuredRun {
  readonly figures: readonly Comparison[];
  /** Says how the simulated API server fell behind, if it did. */
  readonly problem: string | undefined;
}

/**
 * Prints and returns the figures of the first attempt in which the simulated API server kept its plan. Runs that it stretches cost the
 * sidecar more than its peers. Returns nothing if it fell behind in all attempts.
 */
export async function punctualRun(
  name: string,
  attempts: number,
  measure: () => Promise<MeasuredRun>,
): Promise<readonly Comparison[]> {
  for (let attempt = 1; attempt <= attempts; attempt += 1) {
    const { figures, problem } = await measure();
    const lines = figures.map(({ name: figure, ours, peer, peerValue, ratio }) => {
      return `  ${figure}: ${ours.toFixed(1)} of ${peerValue.toFixed(1)} (${peer}), ${ratio.toPrecision(3)}`;
    });
    const verdict = problem === undefined ? "" : ` DISCARDED (attempt ${attempt} of ${attempts}): ${problem}`;
    console.error([`${name}:${verdict}`, ...lines].join("\n"));
    if (problem === undefined) return figures;
  }
  return [];
}

/** Takes the results of `punctualRun`. Throws if all were discarded. */
export function mediansOfPunctual(runs: readonly (readonly Comparison[])[]): Comparison[] {
  const kept = runs.filter((figures) => figures.length > 0);
  if (kept.length === 0) throw new Error("the simulated API server fell behind in every run: use an idle machine");
  if (kept.length < runs.length) console.error(`only ${kept.length} of ${runs.length} runs count`);
  return medianFigures(kept);
}
