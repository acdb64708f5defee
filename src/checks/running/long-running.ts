// Reports a Job that looks healthy, but has been running much longer than it should.
//
// A backup that usually takes ten minutes is reported after thirty. Without an earlier success to compare with, we fall
// back on fixed limits. That's why three checks here share one id: `longRunning` compares with the history,
// `longRunningFirstRun` applies the fixed limits, and `longRunningPastThreshold` lets a user set a lower one.
import { formatDuration, oneLine, pluralize } from "../../library/base/index.ts";
import { controllerOf, type DeepReadonly, type Job } from "../../library/kube/index.ts";
import {
  type AgeThresholds,
  kubectl,
  latestOf,
  nameOf,
  type RawFinding,
  readLog,
  type Since,
  sinceOf,
  warningAfter,
} from "../../cluster/findings/index.ts";
import {
  type ClusterView,
  comparableDurations,
  endOf,
  isHook,
  lastCrashIn,
  podStart,
  listKeyOf,
  overlapsDespiteForbid,
  runningLogIn,
  MIN_SLOW_MS,
  slowAfterMs,
  workloadOf,
} from "../../cluster/objects/index.ts";
import type { Check } from "../definition.ts";
import { describeExitedHelper } from "./sidecar-not-exiting.ts";

/** How many successes make a reliable history. It's the default `successfulJobsHistoryLimit`. */
const MIN_RUNS = 3;

/** The wider margin: for few earlier runs, and for Jobs without an owner, whose work may differ. */
const WIDE_FACTOR = 10;
const MIN_WIDE_WARNING_MS = 60 * 60_000;

/** The limits when there are no earlier runs. A hook's is shorter, because a deployment is waiting for it. */
const LIMIT_MS = 12 * 60 * 60_000;
const HOOK_LIMIT_MS = 60 * 60_000;

export const longRunning: Check<Job> = {
  id: "long-running",
  title: "Job runs longer than usual",
  description:
    "The Job is taking much longer than earlier runs of the same work, or has run for many hours with no earlier run to compare it with.",
  detects:
    "The Job has a ready pod and no `activeDeadlineSeconds`. It has run for at least 15 minutes, and three times " +
    "as long as the usual duration. The usual duration is the 95th percentile of earlier successful runs. For " +
    "example, if runs usually take 10 minutes, the Job is reported after 30 minutes. If only one or two runs have " +
    "succeeded, or the Job has no owner, the limits are an hour and ten times the usual duration. Earlier runs " +
    "are Jobs of the same workload, or else of the same owner. If the Jobs have no owner, and their names only look " +
    "generated, they must also have the same images. If no run " +
    "has succeeded yet, the limit is 12 hours, or one hour for a Helm or Argo CD hook. The clock restarts whenever a pod " +
    "succeeds, and a threshold that you set overrides the limit. With no run to compare against, the finding only affects `--exit-code` if the Job is a hook or the finding is critical.",
  healthyCase: "This run has more work than usual, or the Job is meant to run that long.",
  explanation:
    "The pods look healthy, but have been running unusually long. The process is either stuck or has a lot of work.",
  remedy: [
    "Check the pod's log and CPU usage for progress.",
    "If the process is stuck, delete the pod. The Job creates another one.",
    "Set an `activeDeadlineSeconds` that fits the usual duration.",
  ],
  alertState: "has been running unusually long",
  thresholds: warningAfter(MIN_SLOW_MS),
  severity:
    "warning after three times the usual duration (at least 15m). If the Job has no owner, or fewer than three runs have " +
    "succeeded, the threshold is ten times the usual duration (at least 1h). If no run has succeeded yet, it is 12h, or " +
    "1h for a deployment hook",
  sources: ["https://github.com/samber/awesome-prometheus-alerts/issues/157"],
  reasons: {
    LongerThanUsual: "it is taking much longer than earlier runs",
    RunsLong: "it has run for over 12 hours, or longer than its threshold",
    HookRunsLong: "it is a hook that has run for over an hour",
  },
  startsAt(job, cluster, now) {
    const since = runningSince(job);
    if (!since) return undefined;
    const byHistory = (): number =>
      since.sinceMs + (assessUsualDuration(job, cluster)?.thresholds.warningMs ?? Number.POSITIVE_INFINITY);
    if (controllerOf(job)) return byHistory();
    if (listKeyOf(job) === undefined) return undefined;
    // A tool may start thousands of ownerless Jobs. When one finishes, its healthy siblings aren't reevaluated, so we
    // compare each with the history once an hour.
    const hours = Math.max(0, Math.floor((now - since.sinceMs) / MIN_WIDE_WARNING_MS));
    const nextMs = since.sinceMs + (hours + 1) * MIN_WIDE_WARNING_MS;
    return hours === 0 ? nextMs : Math.min(nextMs, byHistory());
  },
  evaluate(job, cluster, now) {
    const since = runningSince(job);
    if (!since || now - since.sinceMs < (controllerOf(job) ? MIN_SLOW_MS : MIN_WIDE_WARNING_MS)) return undefined;
    const history = assessUsualDuration(job, cluster);
    if (!history || now - since.sinceMs < history.thresholds.warningMs) return undefined;
    const { startTime = "", active, ready } = job.status;
    const owner = controllerOf(job);
    const usual = formatDuration(history.p95Ms);
    const crash = lastCrashIn(cluster.podsOf(job.metadata.uid));
    return {
      reason: "LongerThanUsual",
      ...since,
      thresholds: history.thresholds,
      headline: `Job ${oneLine(job.metadata.name)} is taking much longer than earlier runs`,
      message: `The Job is still running, but earlier runs of ${oneLine(owner ? `${owner.kind} ${owner.name}` : workloadOf(job).name)} finished within ${usual}${crash ? `. It has started over, because ${crash.what}` : ""}${describeCircumstances(job, cluster)}`,
      evidence: [
        `${nameOf("Job", job)}: startTime ${oneLine(startTime)}, active ${active}, ready ${ready}`,
        `${pluralize(history.runs, "earlier run")}: 95th percentile ${usual}`,
      ],
      ...(crash?.log ? { log: crash.log } : runningLogIn(cluster.podsOf(job.metadata.uid))),
      next: [
        ...(crash?.next ?? []),
        readLog(job),
        { text: "Compare the Job with earlier runs.", command: kubectl(job)`get jobs --sort-by=.status.startTime` },
      ],
    };
  },
};

/** For a Job without earlier runs. It may be healthy, so any other finding comes first. */
export const longRunningFirstRun: Check<Job> = {
  ...longRunning,
  startsAt(job, cluster) {
    const since = findLastProgress(job, cluster);
    return since && since.sinceMs + chooseLimit(job);
  },
  evaluate(job, cluster, now, pending = []) {
    const since = findLastProgress(job, cluster);
    if (!since || now - since.sinceMs < chooseLimit(job) || pending.length > 0) return undefined;
    return firstRunFinding(job, since, cluster, `has run for over ${formatDuration(chooseLimit(job))}`);
  },
};

/** Like `longRunningFirstRun`, for when the user has set a threshold below the default limit. */
export const longRunningPastThreshold: Check<Job> = {
  ...longRunningFirstRun,
  needsThreshold: () => true,
  evaluate(job, cluster, _now, pending = []) {
    const since = findLastProgress(job, cluster);
    if (!since || pending.length > 0) return undefined;
    return firstRunFinding(job, since, cluster, "has run longer than its threshold");
  },
};

function firstRunFinding(
  job: DeepReadonly<Job>,
  since: Since,
  cluster: ClusterView,
  hasRun: string,
): RawFinding | undefined {
  const pods = cluster.podsOf(job.metadata.uid);
  if (assessUsualDuration(job, cluster) || pods.some(({ spec }) => spec.activeDeadlineSeconds !== undefined))
    return undefined;
  const { startTime = "", active, ready, succeeded = 0 } = job.status;
  return {
    ...(isHook(job) ? { reason: "HookRunsLong" } : { reason: "RunsLong", mayBeHealthy: true }),
    ...since,
    thresholds: warningAfter(chooseLimit(job)),
    isNormalAtFirst: true,
    headline: `Job ${oneLine(job.metadata.name)} ${hasRun}`,
    message: `The ${isHook(job) ? "hook" : "Job"} ${hasRun}, and there is no earlier run to compare it with${describeCircumstances(job, cluster)}`,
    evidence: [
      `${nameOf("Job", job)}: startTime ${oneLine(startTime)}, active ${active}, ready ${ready}, succeeded ${succeeded}`,
    ],
    ...runningLogIn(pods),
    next: [readLog(job), { text: "If it needs that long, give it an activeDeadlineSeconds, or a longer threshold." }],
  };
}

function describeCircumstances(job: DeepReadonly<Job>, cluster: ClusterView): string {
  const overlap =
    ". A later run has started in spite of concurrencyPolicy Forbid, because the CronJob has lost track of this one";
  return `${describeExitedHelper(job, cluster)}${overlapsDespiteForbid(job, cluster) ? overlap : ""}`;
}

function chooseLimit(job: DeepReadonly<Job>): number {
  return isHook(job) ? HOOK_LIMIT_MS : LIMIT_MS;
}

/**
 * Returns when the Job last made progress: its start, or a pod's success. A successful pod may have been deleted, so
 * its successor's start counts too.
 */
function findLastProgress(job: DeepReadonly<Job>, cluster: ClusterView): Since | undefined {
  const since = runningSince(job);
  if (!since || !job.status.succeeded) return since;
  const pods = cluster.podsOf(job.metadata.uid);
  return latestOf(...pods.map((pod) => (pod.status.phase === "Succeeded" ? endOf(pod) : podStart(pod))));
}

function runningSince({ spec, status }: DeepReadonly<Job>): Since | undefined {
  const { active = 0, ready = 0, startTime } = status;
  if (spec.activeDeadlineSeconds !== undefined || active === 0 || ready === 0) return undefined;
  return sinceOf(startTime, "Job status.startTime");
}

interface UsualDuration {
  readonly runs: number;
  readonly p95Ms: number;
  readonly thresholds: AgeThresholds;
}

/** Returns undefined if no run of the Job's workload has succeeded. */
function assessUsualDuration(job: DeepReadonly<Job>, cluster: ClusterView): UsualDuration | undefined {
  const durations = comparableDurations(job, cluster);
  if (!durations) return undefined;
  const { runs, p95Ms } = durations;
  const isRepresentative = runs >= MIN_RUNS && controllerOf(job) !== undefined;
  const warningMs = isRepresentative ? slowAfterMs(p95Ms) : Math.max(MIN_WIDE_WARNING_MS, WIDE_FACTOR * p95Ms);
  return { runs, p95Ms, thresholds: warningAfter(warningMs) };
}
