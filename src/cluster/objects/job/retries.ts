// Summarizes the failed pods of a Job that is still retrying, and says when those failures stop mattering.
//
// Suppose that two pods failed after a minute each, and the third has now run for a quarter of an hour. The failed pods
// still exist, but the Job has recovered. So each summary has an `untilMs`: when the replacement will have run long
// enough (see `recoveredAt`) or, if there is none, when it should have been created.
import { type DeepReadonly, isFinishedPod, type Job, type Pod } from "../../../library/kube/index.ts";
import type { PodFailure } from "../cluster/cluster-view.ts";
import { failureOf, lastFailureIn } from "../pod/failure.ts";
import { endOf, isTracked, podStart } from "../pod/pod.ts";
import { recoveredAt } from "../pod/restarts.ts";
import { hasIndexIn, indexOfPod } from "./indexes.ts";
import { conditionOf, isDeleting, MAX_BACKOFF_MS } from "./job.ts";

/** The pods of an unfinished Job that have failed since one last succeeded. */
export interface PodRetries {
  /** Set if the summary covers only this index. */
  readonly index?: string;
  readonly failed: number;
  /** How many of them ran out of memory. */
  readonly outOfMemory: number;
  /** The pod whose failure best explains the others. */
  readonly pod: DeepReadonly<Pod>;
  readonly firstMs: number;
  /** Whether a podFailurePolicy has ignored some of them, so the Job's status does not count them. */
  readonly areIgnored: boolean;
  /** When the failures no longer explain the state of the Job. Wall time in milliseconds. */
  readonly untilMs: number;
}

/** The Job controller replaces a failed pod within this time. After that, the failure no longer explains why no pod runs. */
const REPLACED_AFTER_MS = MAX_BACKOFF_MS + 60_000;

/** Summarizes a Job's failed pods, if any. Leaves out disruptions, which say nothing about the work, and indexes that are not retried. */
export function retriesOf(job: DeepReadonly<Job>, pods: readonly DeepReadonly<Pod>[]): PodRetries | undefined {
  const all = pods.filter(
    (pod) => pod.status.phase === "Failed" && !isDeleting(pod) && !conditionOf(pod, "DisruptionTarget"),
  );
  if (all.length === 0) return undefined;
  const successMs = latestEndOf(pods.filter(({ status }) => status.phase === "Succeeded"));
  const { failedIndexes = "" } = job.status;
  const failed = all.filter((pod) => latestEndOf([pod]) >= successMs && !hasIndexIn(pod, failedIndexes));
  const failure = lastFailureIn(failed);
  const pod = failed.find(({ metadata }) => metadata.name === failure?.pod);
  if (!failure || !pod) return undefined;
  const counted = all.filter((one) => !isTracked(one)).length;
  return {
    failed: failed.length,
    outOfMemory: failed.filter((one) => failureOf(one)?.container?.reason === "OOMKilled").length,
    pod,
    firstMs: failed.reduce((ms, one) => Math.min(ms, latestEndOf([one])), Number.POSITIVE_INFINITY),
    areIgnored:
      job.spec.podFailurePolicy !== undefined &&
      counted > (job.status.failed ?? 0) + (job.status.uncountedTerminatedPods?.failed?.length ?? 0),
    untilMs: computeExpiry(pods, failure, latestEndOf(failed)),
  };
}

/** Returns the retries of each unfinished index with more than `count` failures, the worst first. */
export function retriesByIndex(
  job: DeepReadonly<Job>,
  pods: readonly DeepReadonly<Pod>[],
  count: number,
): PodRetries[] {
  const { completedIndexes = "" } = job.status;
  if (job.spec.completionMode !== "Indexed" || pods.length <= count) return [];
  const all = Array.from(Map.groupBy(pods, indexOfPod), ([index, own]) => {
    const retries = own.length > count && index !== "" ? retriesOf(job, own) : undefined;
    return retries && retries.failed > count && !hasIndexIn(retries.pod, completedIndexes) ? { ...retries, index } : [];
  });
  return all.flat().toSorted((a, b) => b.failed - a.failed || Number(a.index) - Number(b.index));
}

function latestEndOf(pods: readonly DeepReadonly<Pod>[]): number {
  return pods.reduce((ms, pod) => Math.max(ms, endOf(pod)?.sinceMs ?? 0), 0);
}

function computeExpiry(pods: readonly DeepReadonly<Pod>[], failure: PodFailure, lastMs: number): number {
  const starts = pods.filter((pod) => !isFinishedPod(pod)).map((pod) => podStart(pod)?.sinceMs ?? 0);
  const replacedMs = starts.reduce((a, b) => Math.max(a, b), 0);
  return replacedMs < lastMs
    ? lastMs + REPLACED_AFTER_MS
    : recoveredAt(replacedMs, failure.container ?? {}, failure.atMs);
}
