// Reads the index lists of Indexed Jobs, such as `1,3-5,7` in `status.failedIndexes`. Invalid parts are ignored.
import type { DeepReadonly, Job, Pod } from "../../../library/kube/index.ts";

type IndexRange = readonly [from: number, to: number];

function rangesOf(text: string): readonly IndexRange[] {
  return text.split(",").flatMap((part): IndexRange[] => {
    const [, from, to = from] = /^(\d{1,9})(?:-(\d{1,9}))?$/.exec(part) ?? [];
    return from === undefined ? [] : [[Number(from), Number(to)]];
  });
}

function sizeOf([from, to]: IndexRange): number {
  return Math.max(0, to - from + 1);
}

export function countIndexes(text: string): number {
  return rangesOf(text).reduce((sum, range) => sum + sizeOf(range), 0);
}

/** Counts the indexes that are in both lists. Expects their ranges in increasing order, as the API server requires. */
function countShared(a: string, b: string): number {
  const others = rangesOf(b);
  let shared = 0;
  let next = 0;
  for (const [from, to] of rangesOf(a)) {
    for (let other = others[next]; other && other[0] <= to; other = others[next]) {
      shared += sizeOf([Math.max(from, other[0]), Math.min(to, other[1])]);
      if (other[1] > to) break;
      next += 1;
    }
  }
  return shared;
}

/** Returns the completion index in the name that the Job controller has given to the pod. Empty if it has none. */
export function indexOfPod({ metadata }: DeepReadonly<Pod>): string {
  return /-(\d+)-[a-z\d]{5}$/.exec(metadata.name)?.[1] ?? "";
}

export function hasIndexIn(pod: DeepReadonly<Pod>, indexes: string): boolean {
  return countShared(indexOfPod(pod), indexes) > 0;
}

/** Whether an index has failed for good, and no rule of the success policy can be met without it. */
export function needsFailedIndex({ spec, status: { failedIndexes = "" } }: DeepReadonly<Job>): boolean {
  if (countIndexes(failedIndexes) === 0) return false;
  const all = `0-${(spec.completions ?? 1) - 1}`;
  return (spec.successPolicy?.rules ?? []).every(({ succeededIndexes = all, succeededCount }) => {
    const listed = countIndexes(succeededIndexes);
    return listed - countShared(succeededIndexes, failedIndexes) < (succeededCount ?? listed);
  });
}

/** How many pods the Job controller wants to run now. */
export function wantedPods({ spec, status }: DeepReadonly<Job>): number {
  const { parallelism = 1, completions } = spec;
  const { succeeded = 0, failedIndexes, active = 0 } = status;
  // A work queue gets no more pods after its first success.
  if (completions === undefined) return succeeded > 0 ? active : parallelism;
  return Math.max(
    0,
    Math.min(parallelism, completions - succeeded - (failedIndexes ? countIndexes(failedIndexes) : 0)),
  );
}
