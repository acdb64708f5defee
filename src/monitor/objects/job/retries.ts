import { type DeepReadonly, isFinishedPod, type Job, type Pod } from "../../../runtime/kube/index.ts";
import type { PodFailure } from "../cluster/cluster-view.ts";
import { failureOf, lastFailureIn } from "../pod/failure.ts";
import { byName, endOf, isTracked, podStart } from "../pod/pod.ts";
import { recoveredAt } from "../pod/restarts.ts";
import { hasIndexIn, indexOfPod } from "./indexes.ts";
import { conditionOf, isDeleting, MAX_BACKOFF_MS } from "./job.ts";

/** The pods of an unfinished Job that have failed since one last succeeded. */
export interface Retries {
  /** Set if they are those of one index, which keeps failing whatever the others do. */
  readonly index?: string;
  readonly failed: number;
  /** How many of them ran out of memory. */
  readonly outOfMemory: number;
  /** The one that explains the others. */
  readonly pod: DeepReadonly<Pod>;
  readonly firstMs: number;
  /** The Job's status does not count all of them. */
  readonly areIgnored: boolean;
  /** When the failures no longer explain the state of the Job. Wall time in milliseconds. */
  readonly untilMs: number;
}

/** A few failures of one pod or index are normal. */
export const MAX_FAILURES = 5;

/** The Job controller has replaced a pod by then, or else it is at fault itself. */
const REPLACED_AFTER_MS = MAX_BACKOFF_MS + 60_000;

/** Leaves out disruptions, which say nothing about the work, and indexes that are not tried again. */
export function retriesOf(job: DeepReadonly<Job>, pods: readonly DeepReadonly<Pod>[]): Retries | undefined {
  const all = pods.filter(
    (pod) => pod.status.phase === "Failed" && !isDeleting(pod) && !conditionOf(pod, "DisruptionTarget"),
  );
  if (all.length === 0) return undefined;
  const index = worstIndexOf(job, all);
  if (index === undefined) return retriesAmong(job, pods, all);
  const own = pods.filter((pod) => indexOfPod(pod) === index);
  const ofIndex = retriesAmong(job, own, all);
  return ofIndex && { ...ofIndex, index };
}

type Pods = readonly DeepReadonly<Pod>[];

/** The open index with the most failed pods, if these are more than normal. */
function worstIndexOf({ spec, status }: DeepReadonly<Job>, failed: Pods): string | undefined {
  if (spec.completionMode !== "Indexed" || failed.length <= MAX_FAILURES) return undefined;
  const { completedIndexes = "", failedIndexes = "" } = status;
  const open = failed.filter((pod) => !hasIndexIn(pod, completedIndexes) && !hasIndexIn(pod, failedIndexes));
  const [worst] = [...Map.groupBy(open.toSorted(byName), indexOfPod)].toSorted(([, a], [, b]) => b.length - a.length);
  return worst && worst[1].length > MAX_FAILURES ? worst[0] || undefined : undefined;
}

/** `all` are the failed pods of the whole Job. */
function retriesAmong(job: DeepReadonly<Job>, pods: Pods, all: Pods): Retries | undefined {
  const among = new Set(pods);
  const successMs = latestEndOf(pods.filter(({ status }) => status.phase === "Succeeded"));
  const { failedIndexes = "" } = job.status;
  const failed = all.filter(
    (pod) => among.has(pod) && latestEndOf([pod]) >= successMs && !hasIndexIn(pod, failedIndexes),
  );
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
    untilMs: untilOf(pods, failure, latestEndOf(failed)),
  };
}

function latestEndOf(pods: readonly DeepReadonly<Pod>[]): number {
  return pods.reduce((ms, pod) => Math.max(ms, endOf(pod)?.sinceMs ?? 0), 0);
}

function untilOf(pods: readonly DeepReadonly<Pod>[], failure: PodFailure, lastMs: number): number {
  const starts = pods.filter((pod) => !isFinishedPod(pod)).map((pod) => podStart(pod)?.sinceMs ?? 0);
  const replacedMs = starts.reduce((a, b) => Math.max(a, b), 0);
  return replacedMs < lastMs
    ? lastMs + REPLACED_AFTER_MS
    : recoveredAt(replacedMs, failure.container ?? {}, failure.atMs);
}
