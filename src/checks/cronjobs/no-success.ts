// Reports a CronJob whose runs fail without leaving a failed Job behind.
//
// Suppose that a backup has `failedJobsHistoryLimit: 0`. Each failed Job is deleted at once, so `job-failed` may never
// see it. The CronJob's status still gives it away, because `lastScheduleTime` advances and `lastSuccessfulTime`
// doesn't. This check alerts as `job-failed`, since it's the same problem for the user.
import type { CronJob, DeepReadonly } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import { findLasting, recordOfWork } from "../ending/lasting-failure.ts";
import {
  changes,
  nameOf,
  type NextStep,
  quoted,
  type RawFinding,
  readEvents,
  readLog,
  rfc3339,
  warningAfter,
} from "../../cluster/findings/index.ts";
import {
  activeRuns,
  type ClusterView,
  graceBySchedule,
  observedFacts,
  ttlOf,
  type UnsuccessfulRuns,
  unsuccessfulRuns,
} from "../../cluster/objects/index.ts";

export const noSuccess: Check<CronJob> = {
  id: "no-success",
  title: "CronJob runs do not succeed",
  description: "A CronJob's runs aren't succeeding, and their Jobs have been deleted.",
  detects:
    "Runs have started since the last success, and their Jobs no longer exist. One deleted run is enough if `failedJobsHistoryLimit` is 0 or the Jobs have a TTL above 0. Otherwise the check needs two deleted runs. A sidecar also reports a CronJob whose runs `Replace` cuts short about half of the time.",
  healthyCase:
    "The last run succeeded, the CronJob is suspended, its first run after a suspension is active, or only one run was deleted, by a user or by `Replace`.",
  explanation:
    "The history limit or a TTL deletes failed Jobs, and `concurrencyPolicy: Replace` deletes a run that is still active when the next one is due. No failed Job is left to look at, but `status.lastSuccessfulTime` falls behind `status.lastScheduleTime`. The finding clears when a run succeeds.",
  remedy: [
    "If `Replace` is deleting the runs, read the active run's log. If it only needs more time, set `concurrencyPolicy: Forbid` or a longer interval.",
    "Otherwise keep the next failed Job: set `failedJobsHistoryLimit` to 1 or more, and remove or increase `ttlSecondsAfterFinished`.",
    "To see the failure now, use `kubectl create job NAME --from=cronjob/CRONJOB` and read that Job's log.",
  ],
  alertsAs: "job-failed",
  alertState: "is failing",
  thresholds: warningAfter(0),
  sources: ["https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/"],
  reasons: {
    RunsReplaced: "each run is replaced before it finishes",
    RunsDeleted: "its runs do not succeed, and their Jobs are deleted",
  },
  evaluate(cronJob, cluster, now) {
    const facts = observedFacts(cronJob, cluster, now);
    const often = findOftenReplaced(cronJob, cluster, now);
    if (often) return often;
    const runs = unsuccessfulRuns(facts);
    if (!runs || !cluster.knowsJobsOf(cronJob.metadata.uid)) return undefined;
    const { since, count, successMs, deletedBy } = runs;
    const { why, steps } = explainDeletion(cronJob, deletedBy, cluster);
    const { lastScheduleTime, lastSuccessfulTime } = cronJob.status;
    const graceMs = graceBySchedule(facts, since.sinceMs);
    return {
      ...(graceMs !== undefined && { alertsFromMs: since.sinceMs + graceMs }),
      reason: deletedBy === "replace" ? "RunsReplaced" : "RunsDeleted",
      ...since,
      message: `Runs are starting, but none has succeeded${successMs === undefined ? "" : ` since ${rfc3339(successMs)}`}: ${why}`,
      evidence: [
        `${nameOf("CronJob", cronJob)}: schedule "${quoted(cronJob.spec.schedule)}", lastScheduleTime ${quoted(lastScheduleTime)}, lastSuccessfulTime ${quoted(lastSuccessfulTime) || "not set"}`,
        `runs that were due, and whose Jobs no longer exist: ${count}`,
      ],
      next: steps,
    };
  },
};

/** Finds runs that hang so often that the successes between them don't make up for it. */
function findOftenReplaced(cronJob: DeepReadonly<CronJob>, cluster: ClusterView, now: number): RawFinding | undefined {
  const { concurrencyPolicy, suspend } = cronJob.spec;
  const [job] = concurrencyPolicy === "Replace" && suspend !== true ? cluster.jobsOf(cronJob.metadata.uid) : [];
  const run = job && recordOfWork(job, cluster).recent.findLast(({ hasFailed }) => hasFailed);
  const lasting = job && run?.wasReplaced ? findLasting(job, run, cluster, now) : undefined;
  if (!lasting) return undefined;
  const { summary, ...times } = lasting;
  const { why, steps } = explainDeletion(cronJob, "replace", cluster);
  return {
    ...times,
    reason: "RunsReplaced",
    sinceSource: "deletion of the first replaced run",
    keepsFailing: true,
    message: `${summary}: ${why}`,
    evidence: [`${nameOf("CronJob", cronJob)}: schedule "${quoted(cronJob.spec.schedule)}"`],
    next: steps,
  };
}

function explainDeletion(
  cronJob: DeepReadonly<CronJob>,
  deletedBy: UnsuccessfulRuns["deletedBy"],
  cluster: ClusterView,
): { readonly why: string; readonly steps: readonly NextStep[] } {
  const events = readEvents("CronJob", cronJob);
  if (deletedBy === "replace") {
    const logs = activeRuns(cronJob, cluster).flatMap(({ job }) => (job?.status.ready ? readLog(job) : []));
    return {
      why: "concurrencyPolicy Replace deletes each one that is still active when the next is due",
      steps: [...logs.slice(0, 1), events, changes.forbidOverlap(cronJob)],
    };
  }
  if (deletedBy === "historyLimit") {
    return {
      why: "failedJobsHistoryLimit 0 deletes the failed Jobs",
      steps: [events, changes.keepFailedJob(cronJob)],
    };
  }
  const ttl = ttlOf(cronJob);
  return {
    why: ttl === undefined ? "their Jobs were deleted" : `ttlSecondsAfterFinished ${ttl} deletes the failed Jobs`,
    steps: [events, changes.runByHand(cronJob, "Start a run and read its log.")],
  };
}
