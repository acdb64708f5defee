import { type DeepReadonly, isFinishedJob, type Job } from "../../../library/kube/index.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";
import { createdMs, isDeleting, isRunOfCronJob } from "../job/job.ts";
import { historyAround, jobsOfWorkload } from "../job/run-history.ts";
import { cronJobOf, forbidsOverlap } from "./cronjob.ts";
import { type CronJobRun, toRun } from "./cronjob-run.ts";

/** This many stuck runs of a CronJob are a problem even if later runs succeed, because their pods never end. */
const PILE = 4;

/**
 * Returns a later run of the same CronJob that has succeeded. The stuck run is then no longer urgent, because its work is done. Returns
 * undefined for Jobs that have finished or are being deleted: what remains of them is a problem whatever a later run did. The
 * same goes for runs that pile up, or that were never meant to overlap.
 */
export function findLaterSuccess(job: DeepReadonly<Job>, cluster: ClusterView): CronJobRun | undefined {
  if (isFinishedJob(job) || isDeleting(job) || !isRunOfCronJob(job)) return undefined;
  const { newestSuccess } = historyAround(job, cluster);
  const successMs = Date.parse(newestSuccess?.createdAt ?? "");
  const isOvertaken = (run: DeepReadonly<Job>): boolean =>
    !isFinishedJob(run) && !isDeleting(run) && successMs > createdMs(run);
  if (!isOvertaken(job)) return undefined;
  if (!job.status.active) return newestSuccess;
  if (overlapsDespiteForbid(job, cluster)) return undefined;
  const withPods = jobsOfWorkload(job, cluster)
    .values()
    .filter((run) => run.status.active && isOvertaken(run));
  return withPods.take(PILE).toArray().length < PILE ? newestSuccess : undefined;
}

/** Whether the CronJob has lost track of this running Job, and started a later one. `Forbid` doesn't apply to a run that a user starts. */
export function overlapsDespiteForbid(job: DeepReadonly<Job>, cluster: ClusterView): boolean {
  const cronJob = job.status.ready ? cronJobOf(job, cluster) : undefined;
  if (!cronJob || !forbidsOverlap(cronJob) || toRun(job).manual) return false;
  const { active = [], lastScheduleTime = "" } = cronJob.status;
  return Date.parse(lastScheduleTime) > createdMs(job) && !active.some(({ uid }) => uid === job.metadata.uid);
}
