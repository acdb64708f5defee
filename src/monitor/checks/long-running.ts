import { formatDuration, oneLine } from "../../runtime/base/index.ts";
import { controllerOf, type DeepReadonly, type Job } from "../../runtime/kube/index.ts";
import type { Check } from "./definition.ts";
import { type ClusterView, runDuration } from "../objects/index.ts";
import { type AgeThresholds, kubectl, nameOf, readLog, type Since, sinceOf, warningAfter } from "../findings/index.ts";

/** The default of successfulJobsHistoryLimit. Fewer runs are not representative. */
const MIN_RUNS = 3;

/** Multiple of the usual duration. */
const FACTOR = 3;

/** The duration of short runs varies more. */
const MIN_WARNING_MS = 15 * 60_000;

export const longRunning: Check<Job> = {
  id: "long-running",
  title: "Job runs longer than usual",
  description: "The Job runs more than three times as long as its owner's earlier runs (95th percentile).",
  detects:
    "The Job has a ready pod, no `activeDeadlineSeconds`, and has run for at least 15 minutes and three times the usual duration.",
  healthyCase: "The owner has fewer than three earlier runs, or this run has more work than usual.",
  explanation:
    "The pods run without a visible problem, but earlier runs of the same owner finished much sooner. The process hangs, or has much more work than before.",
  remedy: [
    "Check the pod's log and CPU usage for progress.",
    "If the process hangs, delete the pod. The Job creates another one.",
    "Set an `activeDeadlineSeconds` that fits the usual duration.",
  ],
  thresholds: warningAfter(MIN_WARNING_MS),
  severity: "warning after three times the usual duration (at least 15m)",
  sources: ["https://github.com/samber/awesome-prometheus-alerts/issues/157"],
  reasons: { LongerThanUsual: "it runs much longer than earlier runs" },
  startsAt(job, cluster) {
    const since = runningSince(job);
    const history = since && historyOf(job, cluster);
    return history && since.sinceMs + history.thresholds.warningMs;
  },
  evaluate(job, cluster, now) {
    const since = runningSince(job);
    if (!since || now - since.sinceMs < MIN_WARNING_MS) return undefined;
    const history = historyOf(job, cluster);
    if (!history || now - since.sinceMs < history.thresholds.warningMs) return undefined;
    const { startTime = "", active, ready } = job.status;
    const owner = controllerOf(job);
    const usual = formatDuration(history.p95Ms);
    return {
      reason: "LongerThanUsual",
      ...since,
      thresholds: history.thresholds,
      message: `The Job runs for more than ${formatDuration(history.thresholds.warningMs)}, but earlier runs of ${oneLine(`${owner?.kind} ${owner?.name}`)} finished within ${usual}`,
      evidence: [
        `${nameOf("Job", job)}: startTime ${oneLine(startTime)}, active ${active}, ready ${ready}`,
        `${history.runs} earlier runs: 95th percentile ${usual}`,
      ],
      next: [
        readLog(job),
        { text: "Compare the Job with earlier runs.", command: kubectl(job)`get jobs --sort-by=.status.startTime` },
      ],
    };
  },
};

function runningSince({ spec, status }: DeepReadonly<Job>): Since | undefined {
  const { active = 0, ready = 0, startTime } = status;
  if (spec.activeDeadlineSeconds !== undefined || active === 0 || ready === 0) return undefined;
  return sinceOf(startTime, "Job status.startTime");
}

interface History {
  readonly runs: number;
  readonly p95Ms: number;
  readonly thresholds: AgeThresholds;
}

/** Returns undefined if the Job's owner has too few successful runs. */
function historyOf(job: DeepReadonly<Job>, cluster: ClusterView): History | undefined {
  const owner = controllerOf(job);
  if (!owner) return undefined;
  const runs = cluster.jobsOf(owner.uid);
  if (!histories.has(runs)) histories.set(runs, historyIn(runs));
  return histories.get(runs);
}

/** Each evaluation of a healthy Job asks twice about the same list. An entry lives only as long as its list. */
const histories: WeakMap<readonly DeepReadonly<Job>[], History | undefined> = new WeakMap();

function historyIn(runs: readonly DeepReadonly<Job>[]): History | undefined {
  const durations = runs
    .map(runDuration)
    .filter((ms) => ms !== undefined)
    .sort((a, b) => a - b);
  const p95Ms = durations[Math.ceil(durations.length * 0.95) - 1];
  if (p95Ms === undefined || durations.length < MIN_RUNS) return undefined;
  return {
    runs: durations.length,
    p95Ms,
    thresholds: warningAfter(Math.max(MIN_WARNING_MS, FACTOR * p95Ms)),
  };
}
