// Notices a subject that keeps failing while its neighbors succeed.
//
// Three sites are backed up in turn, by Jobs that differ only in an environment variable, and the second always fails.
// The third's success seems to make up for that, until the same input fails again. From then on, only its own success
// counts, or that of an input that we haven't seen before, which may be the corrected Job.
// A run has several kinds of input, because any of them may be new in each run. Each kind is only compared with itself.
import type { FinishedRun } from "./finished-run.ts";

/** What the Jobs with one input have in common, for each kind. Any other kind is a label. */
const KINDS: Readonly<Record<string, string>> = {
  input: "this command, environment and node",
  setupInput: "these Secrets, ConfigMaps, volumes and init containers",
  nameInput: "this name",
  wordsInput: "this command and environment",
  nodeInput: "this node",
};

const OTHER_LABELS = "Only Jobs with other labels succeed";

/** Failures that go on although other runs succeed. */
export interface LastingFailure {
  /** Wall time in milliseconds. */
  readonly sinceMs: number;
  /** Such as "12 of the last 15 runs failed". */
  readonly summary: string;
}

/** For each kind. The inputs whose last run is the oldest are forgotten first, but a failing one only after all others. */
const MAX_INPUTS = 128;

/** Enough to show how often an input runs. */
const MAX_ENDS = 4;

/** A subject that has missed this many of its usual runs while the others go on has been removed. */
const MISSED_RUNS = 3;

/** The results of the Jobs with one input. Times are wall time in milliseconds. */
interface InputResult {
  readonly input: number;
  /** When its first and its last runs ended, the oldest first. */
  readonly firstMs: number;
  readonly endsMs: readonly number[];
  readonly successMs?: number | undefined;
  /** When it first failed after `successMs`. */
  readonly failingSinceMs?: number | undefined;
  /** Whether another recurring input has succeeded between two of its current failures. */
  readonly isMasked?: boolean | undefined;
}

export type InputResults = Readonly<Record<string, readonly InputResult[]>>;

/** Adds a run. Runs may come in any order, and more than once. */
export function withInputsOf(run: FinishedRun, all: InputResults): InputResults {
  if (!run.inputs) return all;
  // The name of a label may be new in each run too.
  const results = Object.fromEntries(
    Object.entries(all).filter(([kind, own]) => kind in KINDS || own.some(({ isMasked }) => isMasked)),
  );
  for (const [kind, input] of Object.entries(run.inputs))
    results[kind] = withInput(run, input, all[kind] ?? [], !(kind in KINDS));
  return results;
}

function withInput(
  run: FinishedRun,
  input: number,
  all: readonly InputResult[],
  isLabel: boolean,
): readonly InputResult[] {
  const { endMs } = run;
  const others = all.filter((other) => other.input !== input);
  const before = all.find((other) => other.input === input) ?? { input, firstMs: endMs, endsMs: [] };
  const endsMs = [...new Set([...before.endsMs, endMs])].sort((a, b) => a - b).slice(-MAX_ENDS);
  const result = { ...before, firstMs: Math.min(before.firstMs, endMs), endsMs, ...outcomeOf(run, before, endsMs) };
  const latest = [result];
  const updated = [...others.map((one) => withMasking(one, latest, isLabel)), withMasking(result, others, isLabel)];
  if (updated.length <= MAX_INPUTS) return updated;
  const oldest = updated.findIndex(({ isMasked }) => !isMasked);
  return updated.toSpliced(Math.max(0, oldest), 1);
}

function outcomeOf(
  { endMs, hasFailed }: FinishedRun,
  { successMs = 0, failingSinceMs }: InputResult,
  endsMs: readonly number[],
): Partial<InputResult> {
  if (endMs < successMs) return {};
  if (hasFailed) return { failingSinceMs: Math.min(failingSinceMs ?? endMs, endMs) };
  if (endMs < (failingSinceMs ?? 0)) return { successMs: endMs };
  return { successMs: endMs, failingSinceMs: endsMs.find((ms) => ms > endMs), isMasked: undefined };
}

/** A label whose value has taken turns with others is known to name a subject, so it needs no second failure. */
function withMasking(result: InputResult, others: readonly InputResult[], isLabel: boolean): InputResult {
  const { failingSinceMs, successMs, isMasked } = result;
  if (failingSinceMs === undefined || isMasked) return result;
  const fromMs = (isLabel ? successMs : undefined) ?? failingSinceMs;
  const isBetween = (ms: number): boolean => ms > fromMs && ms < lastEndOf(result);
  const successesOf = (other: InputResult): readonly number[] =>
    other.endsMs.filter((ms) => ms === other.successMs || (other.successMs !== undefined && !other.failingSinceMs));
  // If each run has its own input, two of them may have the same hash by chance, but their neighbors don't repeat.
  const masks = (other: InputResult): boolean => other.endsMs.length > 1 && successesOf(other).some(isBetween);
  return others.some(masks) ? { ...result, isMasked: true } : result;
}

/** Returns undefined unless this is the last run of an input that keeps failing, and no success makes up for it. */
export function maskedFailure(run: FinishedRun, all: InputResults): LastingFailure | undefined {
  for (const [kind, results] of Object.entries(all)) {
    // The saved state has a failed Job without its labels, so its end has to identify it.
    const isOwn = ({ input }: InputResult): boolean => input === (run.inputs?.[kind] ?? input);
    const own = results.find((one) => one.isMasked && lastEndOf(one) === run.endMs && isOwn(one));
    if (own?.failingSinceMs === undefined || isOver(own, results)) continue;
    const summary = KINDS[kind] ? `Jobs with ${KINDS[kind]} keep failing, while others succeed` : OTHER_LABELS;
    return { sinceMs: own.failingSinceMs, summary };
  }
  return undefined;
}

function isOver(own: InputResult, all: readonly InputResult[]): boolean {
  const longestGapMs = Math.max(...own.endsMs.map((ms, index) => ms - (own.endsMs[index - 1] ?? ms)));
  return all.some((other) => {
    const mayBeCorrected = other.firstMs > lastEndOf(own) && other.successMs !== undefined;
    return mayBeCorrected || lastEndOf(other) > lastEndOf(own) + MISSED_RUNS * longestGapMs;
  });
}

function lastEndOf({ endsMs }: InputResult): number {
  return endsMs.at(-1) ?? 0;
}
