import type { Narrator } from "./narrator.ts";
import type { Stage } from "./stage.ts";

const SKIPS = /^stale_sync_skips_total\{.*resource="jobs".*\} (\d+)$/m;
const CORRECTED = /^stalewatch_corrected_reads_total\{.*resource="jobs".*\} (\d+)$/m;
const SKIPS_AND_CORRECTED = new RegExp(`${SKIPS.source}|${CORRECTED.source}`, "gm");
const STORE_VERSION = /^store_resource_version\{.*resource="jobs".*$/gm;
const REQUEUES = /^requeues_total\{.*interval="JobRunning",outcome="superseded".*$/gm;

const MEANINGS: readonly (readonly [series: RegExp, meaning: string])[] = [
  [SKIPS_AND_CORRECTED, "Reconciles skipped because the Job cache was stale, and reads corrected with its own writes"],
  [STORE_VERSION, "The resourceVersion that this cache has reached"],
  [REQUEUES, "JobRunning requeues that an earlier event made unnecessary"],
];

/** One scrape of the controller of TerraformRuns. */
export interface RunnerMetrics {
  /** How many reconciles it has skipped because of its cache of Jobs. */
  readonly skips: number;
  /** How many reads of that cache it has corrected. */
  readonly corrected: number;
  /** The lines about its Jobs as it exports them, after comments with their meaning. */
  readonly lines: readonly string[];
}

export async function readRunnerMetrics({ urls }: Stage, narrator: Narrator): Promise<RunnerMetrics> {
  const text = await narrator.read(`${urls.runnerMetrics}/metrics`);
  return {
    skips: Number(SKIPS.exec(text)?.[1] ?? 0),
    corrected: Number(CORRECTED.exec(text)?.[1] ?? 0),
    lines: MEANINGS.flatMap(([series, meaning]) => {
      const lines = text.match(series)?.toSorted() ?? [];
      return lines.length === 0 ? [] : [`# ${meaning}`, ...lines];
    }),
  };
}

/**
 * Says how far the controller has come with `runs` TerraformRuns and a stale cache. A reconcile is only skipped in the
 * quarter of a second after a write, which a busy machine can miss.
 */
export function skipOutcome(
  { skips, corrected }: Pick<RunnerMetrics, "skips" | "corrected">,
  { runs, jobs }: { readonly runs: number; readonly jobs: number },
): "working" | "skipped" | "missed" {
  if (Math.min(jobs, corrected) < runs) return "working";
  return skips > 0 ? "skipped" : "missed";
}
