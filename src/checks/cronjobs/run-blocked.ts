// Reports a CronJob with `concurrencyPolicy: Forbid` whose active run keeps the next one from starting.
//
// Suppose that an hourly Job hangs. Kubernetes skips every later run, and nothing fails. The CronJob gets the warning,
// and the Job gets an `info` finding that points to its log. `overdueRun` decides how long to wait, based on how long
// earlier runs took.
import { formatDuration, omitUndefined } from "../../library/base/index.ts";
import type { CronJob, DeepReadonly, Job } from "../../library/kube/index.ts";
import type { Check, CheckInfo } from "../definition.ts";
import { describeExitedHelper } from "../running/sidecar-not-exiting.ts";
import {
  changes,
  firstLines,
  kubectl,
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
  CONTROLLER_GRACE_MS,
  createdMs,
  type CronJobFacts,
  cronJobOf,
  firstDue,
  graceBySchedule,
  historyOf,
  isBlocked,
  isDeleting,
  observedFacts,
  type OverdueRun,
  overdueRun,
  presentFacts,
  runningLogIn,
} from "../../cluster/objects/index.ts";

const info: CheckInfo = {
  id: "run-blocked",
  title: "Previous run blocks the CronJob",
  description: "An unfinished run blocks the next one (`concurrencyPolicy: Forbid`).",
  detects: "`concurrencyPolicy` is `Forbid`, a run is active, and a later run is due but has not started.",
  healthyCase: "The active run has not taken much longer than the longest earlier run that still exists.",
  explanation:
    "The CronJob doesn't start a run while another one is active. The active run is either stuck or taking longer than the schedule allows. Runs that come due in the meantime are skipped, with only a Normal event to show for it. The finding is reported on the CronJob. If the active Job is running and has no other problem, it also gets a `run-blocked` finding at `info` severity.",
  remedy: [
    "Read the active Job's log. Stalewatch often reports a separate finding for that Job.",
    "If the Job is stuck, delete it. The next run will start immediately.",
    "Set an `activeDeadlineSeconds` in the Job template that is shorter than the schedule's interval.",
  ],
  isAboutRun: true,
  thresholds: warningAfter(CONTROLLER_GRACE_MS),
  severity:
    "warning 10s after the next run was due, but only once the active run has outlasted the longest earlier run by 10% (at least 30s). If the CronJob runs at least every half hour and has succeeded before, the alert waits until the run is 25m old",
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/101584",
    "https://github.com/kubernetes/kubernetes/issues/128358",
    "https://github.com/kubernetes/kubernetes/issues/108023",
    "https://github.com/kubernetes/kubernetes/issues/78796",
  ],
  reasons: {
    JobAlreadyActive: "an unfinished run blocks the next one",
    BlocksNextRun: "it blocks the next run of its CronJob",
  },
};

export const runBlocked: Check<CronJob> = {
  ...info,
  startsAt(cronJob, cluster, now) {
    return isBlocked(cronJob) ? firstDue(observedFacts(cronJob, cluster, now), now) : undefined;
  },
  evaluate(cronJob, cluster, now) {
    if (!isBlocked(cronJob)) return undefined;
    const facts = observedFacts(cronJob, cluster, now);
    const overdue = overdueRun(facts, now);
    if (!overdue) return undefined;
    const { since } = overdue;
    const runs = activeRuns(cronJob, cluster);
    const longest = historyOf(facts.runs()).durations?.longestMs;
    const noEarlierRun = cluster.knowsJobsOf(cronJob.metadata.uid)
      ? "no earlier run exists"
      : "no earlier run is known";
    const job = runs[0]?.job;
    const activeJobs = runs.map(({ entry }) => entry.name ?? "");
    return {
      reason: "JobAlreadyActive",
      ...overdueTimes(overdue),
      ...waitForRun(facts, job ? createdMs(job) : since.sinceMs),
      activeJobs,
      message: `Job ${quoted(runs[0]?.entry.name)} is still active, so the run that was due at ${rfc3339(since.sinceMs)} has not started${job ? describeExitedHelper(job, cluster) : ""}`,
      evidence: [
        `${nameOf("CronJob", cronJob)}: schedule "${quoted(cronJob.spec.schedule)}", lastScheduleTime ${quoted(cronJob.status.lastScheduleTime) || "not set"}`,
        ...firstLines(activeJobs.map((name) => `Job ${quoted(name)} is active`)),
        longest === undefined ? noEarlierRun : `longest earlier run: ${formatDuration(longest)}`,
      ],
      next: [
        ...(job?.status.ready ? stepsForRunning(job) : []),
        {
          text: "Check why the active Job has not finished.",
          command: kubectl(cronJob)`describe job ${runs[0]?.entry.name ?? ""}`,
        },
        ...stepsForIdle(job),
        readEvents("CronJob", cronJob),
      ],
    };
  },
};

/** Marks the Job that blocks its CronJob. The CronJob's finding raises the alert, so this one is `info`, and is silenced with it. */
export const runBlockedJob: Check<Job> = {
  ...info,
  startsAt(job, cluster, now) {
    const facts = blockedBy(job, cluster, now);
    const overdue = facts && overdueRun(facts, now);
    return overdue ? overdue.uncertainUntilMs : facts && firstDue(facts, now);
  },
  evaluate(job, cluster, now, pending = []) {
    const facts = pending.length > 0 ? undefined : blockedBy(job, cluster, now);
    const overdue = facts && overdueRun(facts, now);
    if (!overdue || now < (overdue.uncertainUntilMs ?? now)) return undefined;
    const { cronJob } = facts;
    return {
      reason: "BlocksNextRun",
      ...overdueTimes(overdue),
      infoFromMs: Number.NEGATIVE_INFINITY,
      isNormalAtFirst: true,
      message: `The Job is still running, so CronJob ${quoted(cronJob.metadata.name)} cannot start another run${describeExitedHelper(job, cluster)}`,
      evidence: [
        `${nameOf("Job", job)}: startTime ${quoted(job.status.startTime)}`,
        `${nameOf("CronJob", cronJob)}: concurrencyPolicy Forbid, a run was due at ${rfc3339(overdue.since.sinceMs)}`,
      ],
      next: stepsForRunning(job),
      ...runningLogIn(cluster.podsOf(job.metadata.uid)),
    };
  },
};

/** Returns the facts about the Job's CronJob, if this Job is keeping it from starting another run. */
function blockedBy(job: DeepReadonly<Job>, cluster: ClusterView, now: number): CronJobFacts | undefined {
  const cronJob = cronJobOf(job, cluster);
  const isActive = cronJob?.status.active?.some(({ uid }) => uid === job.metadata.uid);
  return cronJob && isActive && isBlocked(cronJob) ? presentFacts(cronJob, cluster, now) : undefined;
}

/** One slow run of frequent work matters no more than one failure, so it gets the same time. */
function waitForRun(facts: CronJobFacts, startMs: number): Pick<RawFinding, "alertsFromMs"> {
  const graceMs = graceBySchedule(facts, startMs);
  return graceMs === undefined ? {} : { alertsFromMs: startMs + graceMs };
}

function overdueTimes({
  since,
  graceMs,
  uncertainUntilMs,
}: OverdueRun): Pick<RawFinding, "sinceMs" | "sinceSource" | "thresholds" | "pendingUntilMs"> {
  return { ...since, thresholds: warningAfter(graceMs), ...omitUndefined({ pendingUntilMs: uncertainUntilMs }) };
}

/** Suggests deleting an active Job that has no ready pod, because it won't pick up a fix to the CronJob's template. */
function stepsForIdle(job: DeepReadonly<Job> | null | undefined): readonly NextStep[] {
  if (!job || job.status.ready || isDeleting(job)) return [];
  return [changes.deleteJob(job, "A Job keeps its old template. If you have fixed the CronJob's template")];
}

function stepsForRunning(job: DeepReadonly<Job>): readonly NextStep[] {
  return [
    readLog(job),
    changes.deleteJob(job, "If it hangs"),
    { text: "Set activeDeadlineSeconds in the CronJob, so that a stuck run ends on its own." },
  ];
}
