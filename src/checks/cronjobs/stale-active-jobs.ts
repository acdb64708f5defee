// Reports a CronJob whose `status.active` disagrees with its Jobs.
//
// Suppose that a run finishes while the CronJob controller is down. The Job stays in `status.active`, and with
// `concurrencyPolicy: Forbid`, no further run starts. The opposite also happens: the controller creates a Job, but then
// fails to update the status (`findMissingEntry`).
import { compareText } from "../../library/base/index.ts";
import type { CronJob, DeepReadonly } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  type ActiveRun,
  activeRuns,
  type ClusterView,
  createdSince,
  finishedSince,
  isBlocked,
  isStaleEntry,
  lastRun,
  observedFacts,
  scheduledMs,
} from "../../cluster/objects/index.ts";
import {
  bySince,
  changes,
  controllerCause,
  controllerSteps,
  criticalAfter,
  firstLines,
  nameOf,
  printObject,
  quoted,
  type RawFinding,
  type Since,
  pickSince,
} from "../../cluster/findings/index.ts";

export const staleActiveJobs: Check<CronJob> = {
  id: "stale-active-jobs",
  title: "CronJob lists the wrong active Jobs",
  description: "A CronJob's `status.active` does not match its Jobs.",
  detects:
    "`status.active` lists a Job that has finished or no longer exists, or a run has started that the status does not mention.",
  healthyCase:
    "A Job started, finished or was deleted seconds ago. Jobs created manually from the CronJob aren't expected to be in the list.",
  explanation:
    "The CronJob's status is wrong. It lists a finished run as active, or omits a run that has started. With `concurrencyPolicy: Forbid`, the CronJob then stops starting runs. The CronJob controller corrects the list whenever it reconciles. If the list stays wrong, the controller is down or cannot update the status.",
  remedy: [
    "Check that kube-controller-manager has a leader, and search its log for this CronJob.",
    "Change the CronJob, for example by adding an annotation. The controller then corrects the list.",
    "If that does not help, remove the entry with `kubectl edit cronjob NAME --subresource=status`.",
  ],
  thresholds: criticalAfter(2 * 60_000),
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/82753",
    "https://github.com/kubernetes/kubernetes/issues/37957",
    "https://github.com/kubernetes/kubernetes/issues/109287",
    "https://github.com/kubernetes/kubernetes/pull/120649",
  ],
  reasons: {
    JobNotFound: "its status lists a Job that no longer exists",
    JobFinished: "its status lists a finished Job as active",
    JobNotInStatus: "its status does not list a Job that it has started",
  },
  kubectlReasons: ["MissingJob", "UnexpectedJob"],
  evaluate(cronJob, cluster, now) {
    const stale = activeRuns(cronJob, cluster)
      .filter(isStaleEntry)
      .map((run) => ({ run, ...estimateStaleSince(cronJob, run, cluster, now) }))
      .toSorted((a, b) => bySince(a, b) || compareText(a.run.entry.uid ?? "", b.run.entry.uid ?? ""));
    const [first] = stale;
    if (!first) return findMissingEntry(cronJob, cluster);
    const { entry, job } = first.run;
    return {
      reason: job ? "JobFinished" : "JobNotFound",
      ...pickSince(first),
      message: `The status lists Job ${quoted(entry.name)} as active, but it ${job ? "has finished" : "does not exist"}`,
      evidence: firstLines(stale.map(({ run }) => entryLine(run))),
      next: stepsFor(cronJob),
      cause: controllerCause.cronJob,
    };
  },
};

/**
 * Returns when an entry became stale. For a finished Job, that's when it finished. Nothing records when a Job was
 * deleted, so we then use the time when we first saw the entry, or when it began to block a run if that's earlier.
 */
function estimateStaleSince(
  cronJob: DeepReadonly<CronJob>,
  { entry, job }: ActiveRun,
  cluster: ClusterView,
  now: number,
): Since {
  const finished = job && finishedSince(job);
  if (finished) return finished;
  const state = [cronJob, `stale entry ${entry.uid}`, "absent", now] as const;
  const observed = cluster.unchangedSince(...state);
  return blockedSince(cronJob, cluster, cluster.seenSince(...state), now) ?? observed;
}

/**
 * Returns when the blocked run was due, provided that this was before `seenMs` in every time zone that the controller
 * might use.
 */
function blockedSince(
  cronJob: DeepReadonly<CronJob>,
  cluster: ClusterView,
  seenMs: number,
  now: number,
): Since | undefined {
  const last = lastRun(cronJob);
  if (!last || !isBlocked(cronJob)) return undefined;
  const { schedule, isZoneGuessed, dueEverywhere } = observedFacts(cronJob, cluster, now);
  const sinceMs = schedule?.next(last.sinceMs);
  if (sinceMs === undefined || sinceMs > seenMs || isZoneGuessed) return undefined;
  const isDue = (dueEverywhere(last.sinceMs) ?? sinceMs) <= seenMs;
  return isDue ? { sinceMs, sinceSource: `${last.sinceSource} + spec.schedule` } : undefined;
}

function entryLine({ entry, job }: ActiveRun): string {
  return `status.active: Job ${quoted(entry.name)} with UID ${quoted(entry.uid)} ${job ? "has finished" : "does not exist"}`;
}

function findMissingEntry(cronJob: DeepReadonly<CronJob>, cluster: ClusterView): RawFinding | undefined {
  // The controller records no run while a CronJob is suspended, and the missing entry blocks nothing.
  if (cronJob.spec.suspend) return undefined;
  const { active = [], lastScheduleTime } = cronJob.status;
  const last = lastRun(cronJob)?.sinceMs ?? 0;
  const listed = new Set(active.map((entry) => entry.uid));
  const missing = cluster.jobsOf(cronJob.metadata.uid).flatMap((job) => {
    const dueMs = scheduledMs(job.metadata.name, cronJob);
    if (!(dueMs > last) || listed.has(job.metadata.uid)) return [];
    const since = createdSince(job);
    return since && dueMs <= since.sinceMs ? { job, ...since } : [];
  });
  const [first] = missing.toSorted((a, b) => bySince(a, b) || compareText(a.job.metadata.name, b.job.metadata.name));
  if (!first) return undefined;
  return {
    reason: "JobNotInStatus",
    ...pickSince(first),
    message: `The CronJob has started ${nameOf("Job", first.job)}, but its status does not list it`,
    evidence: [
      `${nameOf("CronJob", cronJob)}: lastScheduleTime ${quoted(lastScheduleTime) || "not set"}, ${active.length} active`,
      ...firstLines(missing.map(({ job }) => nameOf("Job", job))),
    ],
    next: stepsFor(cronJob),
    cause: controllerCause.cronJob,
  };
}

function stepsFor(cronJob: DeepReadonly<CronJob>): RawFinding["next"] {
  return [
    printObject("cronjob", cronJob, "Compare status.active with the Jobs.", ".status"),
    changes.touchCronJob(cronJob),
    ...controllerSteps,
  ];
}
