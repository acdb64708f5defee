import type { DeepReadonly, Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import { type ClusterView, countIndexes, endOf, startedSince } from "../../cluster/objects/index.ts";
import {
  latestOf,
  nameOf,
  printObject,
  quoted,
  readEvents,
  type Since,
  warningAfter,
} from "../../cluster/findings/index.ts";

export const indexesBlocked: Check<Job> = {
  id: "indexes-blocked",
  title: "Indexed Job makes no progress",
  description: "An Indexed Job has failed indexes and isn't creating pods for the remaining ones.",
  detects: "Some indexes have failed and others have yet to run, but no pod is running.",
  healthyCase: "Pods for other indexes are still running. The Job completes or fails after the last one.",
  explanation:
    "Some indexes have reached `backoffLimitPerIndex`. The Job controller neither creates pods for the remaining indexes nor ends the Job. The cause is a conflict between `maxFailedIndexes`, `completions` and `parallelism`, or a status that the controller cannot update.",
  remedy: [
    "Compare `status.failedIndexes` with `spec.maxFailedIndexes`, and `spec.parallelism` with the number of remaining indexes. You can change both limits in the existing Job.",
    "Search the kube-controller-manager logs for this Job.",
    "If that does not help, run the remaining indexes in a new Job.",
  ],
  thresholds: warningAfter(3_600_000),
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/118085",
    "https://github.com/kubernetes/kubernetes/issues/109712",
  ],
  reasons: {
    MaxFailedIndexesExceeded: "more indexes have failed than maxFailedIndexes allows",
    IndexesNotStarted: "its remaining indexes do not start",
  },
  evaluate(job, cluster, now) {
    const { completionMode, completions = 0, maxFailedIndexes = Number.POSITIVE_INFINITY } = job.spec;
    const { completedIndexes = "", failedIndexes = "", active = 0 } = job.status;
    const failed = countIndexes(failedIndexes);
    const remaining = completions - failed - countIndexes(completedIndexes);
    if (completionMode !== "Indexed" || failed === 0 || remaining <= 0 || active > 0) return undefined;
    return {
      reason: failed > maxFailedIndexes ? "MaxFailedIndexesExceeded" : "IndexesNotStarted",
      ...stoppedSince(job, cluster, now),
      message: `No pod is running, although ${remaining} of ${completions} indexes remain and ${failed} have failed`,
      evidence: [
        `${nameOf("Job", job)}: completedIndexes "${quoted(completedIndexes)}", failedIndexes "${quoted(failedIndexes)}"`,
        limitsLine(job),
      ],
      next: [printObject("job", job, "Compare the Job's limits with its status."), readEvents("Job", job)],
    };
  },
};

/** Returns when the last pod ended. If no pod is left to show that, uses the time when we first saw this status. */
function stoppedSince(job: DeepReadonly<Job>, cluster: ClusterView, now: number): Since {
  const ends = cluster.podsOf(job.metadata.uid).map(endOf);
  const since = ends.length > 0 ? latestOf(startedSince(job), ...ends) : undefined;
  if (since) return since;
  const { completedIndexes = "", failedIndexes = "", failed = 0 } = job.status;
  const token = `${completedIndexes} ${failedIndexes} ${failed}`;
  return cluster.unchangedSince(job, "indexes", token, now);
}

function limitsLine({ spec }: DeepReadonly<Job>): string {
  const { completions, parallelism, backoffLimitPerIndex, maxFailedIndexes } = spec;
  return Object.entries({ completions, parallelism, backoffLimitPerIndex, maxFailedIndexes })
    .map(([field, value]) => `${field} ${value ?? "not set"}`)
    .join(", ");
}
