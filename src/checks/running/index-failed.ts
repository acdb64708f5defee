import { oneLine } from "../../library/base/index.ts";
import type { Job } from "../../library/kube/index.ts";
import { bySince, latestOf, nameOf, quoted, readEvents, warningAfter } from "../../cluster/findings/index.ts";
import {
  countIndexes,
  describePodFailure,
  endOf,
  hasIndexIn,
  indexOfPod,
  lastFailureIn,
  needsFailedIndex,
} from "../../cluster/objects/index.ts";
import type { Check } from "../definition.ts";

export const indexFailed: Check<Job> = {
  id: "index-failed",
  title: "Indexed Job cannot succeed",
  description: "An index that the Job needs has failed permanently, while other pods are still running.",
  detects:
    "`status.failedIndexes` is not empty, other pods are active, and none of the Job's `successPolicy` rules can still be met.",
  healthyCase: "The index has retries left, or the `successPolicy` does not need it.",
  explanation:
    "An index that has reached `backoffLimitPerIndex` is never tried again. The Job fails only after all other indexes have ended. If their pods wait for the failed index, the Job runs forever.",
  remedy: [
    "Read the log from one of the failed index's pods.",
    "If the other indexes are useless without it, delete the Job, and set `maxFailedIndexes: 0` where it is defined.",
  ],
  thresholds: warningAfter(5 * 60_000),
  sources: ["https://kubernetes.io/docs/concepts/workloads/controllers/job/#backoff-limit-per-index"],
  reasons: { IndexFailed: "an index that it needs has failed permanently" },
  evaluate(job, cluster, now) {
    if (!needsFailedIndex(job) || !job.status.active) return undefined;
    const indexes = job.status.failedIndexes ?? "";
    const pods = cluster
      .podsOf(job.metadata.uid)
      .filter((pod) => pod.status.phase === "Failed" && hasIndexIn(pod, indexes));
    const failure = lastFailureIn(pods);
    const pod = pods.find(({ metadata }) => metadata.name === failure?.pod);
    const described = pod && describePodFailure(pod, job, cluster);
    const ends = [...Map.groupBy(pods, indexOfPod).values()].flatMap(
      (indexPods) => latestOf(...indexPods.map(endOf)) ?? [],
    );
    const failed = countIndexes(indexes) === 1 ? `Index ${quoted(indexes)} has` : `Indexes ${quoted(indexes)} have`;
    return {
      next: [readEvents("Job", job)],
      ...described,
      reason: "IndexFailed",
      ...(ends.toSorted(bySince)[0] ?? cluster.unchangedSince(job, "failed index", "failed", now)),
      headline: `Job ${oneLine(job.metadata.name)} cannot succeed: a required index has failed permanently`,
      message: `${failed} failed permanently: ${described?.message ?? "no pod shows why"}`,
      ...(described && { sharedText: described.message }),
      evidence: [`${nameOf("Job", job)}: failedIndexes "${quoted(indexes)}", active ${job.status.active ?? 0}`],
    };
  },
};
