// Reports a CronJob whose Jobs pile up.
//
// Suppose that a CronJob starts a run every minute, and its image can't be pulled. The history limits only apply to
// finished Jobs, so nothing is ever cleaned up. Jobs with a ready pod and suspended Jobs don't count, because those may
// overlap or queue by design.
import { compareText } from "../../library/base/index.ts";
import { type CronJob, type DeepReadonly, isFinishedJob, type Job } from "../../library/kube/index.ts";
import {
  bySince,
  changes,
  describeObject,
  firstLines,
  nameOf,
  type Since,
  pickSince,
  warningAfter,
} from "../../cluster/findings/index.ts";
import { createdSince, finishedSince, isSuspended, DEFAULT_HISTORY_LIMITS } from "../../cluster/objects/index.ts";
import type { Check } from "../definition.ts";

/** A CronJob may have this many times the sum of its history limits. */
const FACTOR = 3;

export const tooManyJobs: Check<CronJob> = {
  id: "too-many-jobs",
  title: "CronJob accumulates Jobs",
  description: "A CronJob is accumulating Jobs that never start or are never cleaned up.",
  detects:
    "The CronJob has more than three times as many Jobs as its history limits allow, and either all of them have finished or none has a ready pod.",
  healthyCase: "With `concurrencyPolicy: Allow`, many runs may overlap, but their pods are ready.",
  explanation:
    "Each scheduled run adds a Job, but none finishes or is deleted. The history limits apply only to finished Jobs, so Jobs whose pods never start stay forever, and fill the namespace and etcd.",
  remedy: [
    "Check one of the Jobs, because they are probably all blocked by the same thing.",
    "Suspend the CronJob until the problem is solved, and then delete the remaining Jobs.",
    "Set `concurrencyPolicy: Forbid` and an `activeDeadlineSeconds` to keep this from happening again.",
  ],
  thresholds: warningAfter(60_000),
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/58748",
    "https://github.com/kubernetes/kubernetes/issues/93783",
  ],
  reasons: {
    JobsNotStarting: "its Jobs pile up without starting",
    HistoryLimitExceeded: "its finished Jobs are not deleted",
  },
  evaluate(cronJob, cluster) {
    const {
      successfulJobsHistoryLimit: successful = DEFAULT_HISTORY_LIMITS.successful,
      failedJobsHistoryLimit: failed = DEFAULT_HISTORY_LIMITS.failed,
    } = cronJob.spec;
    const max = FACTOR * Math.max(1, successful + failed);
    const all = cluster.jobsOf(cronJob.metadata.uid);
    if (all.length <= max) return undefined;
    const waiting = dated(all.filter(isNotStarting), createdSince);
    const jobs = waiting.length > max ? waiting : dated(all.filter(isFinishedJob), finishedSince);
    // The Jobs are sorted oldest first, so this is the one that first took the count over the limit.
    const first = jobs[max];
    if (!first) return undefined;
    return {
      reason: jobs === waiting ? "JobsNotStarting" : "HistoryLimitExceeded",
      ...pickSince(first),
      message:
        jobs === waiting
          ? `${jobs.length} Jobs have no ready pod`
          : `${jobs.length} finished Jobs exist, but the history limits are ${successful} successful and ${failed} failed`,
      evidence: firstLines(jobs.map(({ job }) => nameOf("Job", job))),
      next: [describeObject("job", first.job, "Check one of the Jobs."), changes.suspendCronJob(cronJob)],
    };
  },
};

function isNotStarting(job: DeepReadonly<Job>): boolean {
  return !isFinishedJob(job) && !isSuspended(job) && (job.status.ready ?? 0) === 0;
}

type DatedJob = Since & { readonly job: DeepReadonly<Job> };

/** Returns the Jobs that have a time, with that time, the oldest first. */
function dated(
  jobs: readonly DeepReadonly<Job>[],
  timeOf: (job: DeepReadonly<Job>) => Since | undefined,
): readonly DatedJob[] {
  return jobs
    .flatMap((job) => {
      const since = timeOf(job);
      return since ? { ...since, job } : [];
    })
    .toSorted((a, b) => bySince(a, b) || compareText(a.job.metadata.name, b.job.metadata.name));
}
