import { compareText } from "../../base/index.ts";
import { type CronJob, type DeepReadonly, isFinishedJob, type Job, type ObjectReference } from "../../kube/index.ts";
import type { ClusterView } from "../cluster-view.ts";
import { Schedule } from "../cron-schedule.ts";
import { latestOf, type Since, sinceOf } from "../since.ts";

/** The CronJob controller starts a run within a second of its scheduled time. A delay or an old status of up to ten seconds is normal. */
export const CONTROLLER_GRACE_MS = 10_000;

/** Returns the scheduled time of the last run, or else the creation time. The controller counts missed runs from here. */
export function lastRun({ metadata, status }: DeepReadonly<CronJob>): Since | undefined {
  return (
    sinceOf(status.lastScheduleTime, "CronJob status.lastScheduleTime") ??
    sinceOf(metadata.creationTimestamp, "CronJob metadata.creationTimestamp")
  );
}

/** Returns undefined if the schedule or the time zone is invalid. */
export function scheduleOf({ spec }: DeepReadonly<CronJob>): Schedule | undefined {
  const parsed = Schedule.parse(spec.schedule ?? "", spec.timeZone);
  return "schedule" in parsed ? parsed.schedule : undefined;
}

/** The time from which this process knows that a CronJob is not suspended. The API has no timestamp for it. */
export interface ActiveSince {
  /** Wall time in milliseconds. */
  readonly sinceMs: number;
  /** The CronJob was resumed then. Otherwise, it was first observed then, and may have been suspended before. */
  readonly wasResumed: boolean;
}

/**
 * Returns the time from which runs count as missed: the last run, or else when the CronJob was created or resumed. Undefined while it is
 * suspended.
 *
 * With a starting deadline, the controller skips the runs that were due during a suspension, and waits for the next one. So old runs only
 * count if a run has also been due since the CronJob was first observed.
 */
export function missedFrom(
  cronJob: DeepReadonly<CronJob>,
  { sinceMs, wasResumed }: ActiveSince,
  now: number,
): Since | undefined {
  const { suspend, startingDeadlineSeconds } = cronJob.spec;
  const last = lastRun(cronJob);
  if (suspend === true || !last) return undefined;
  const wasDueAfter = (ms: number): boolean => {
    const due = scheduleOf(cronJob)?.next(Math.max(last.sinceMs, ms));
    return due !== undefined && due <= now - CONTROLLER_GRACE_MS;
  };
  const maySkip = startingDeadlineSeconds !== undefined && !wasDueAfter(now - startingDeadlineSeconds * 1_000);
  const isResumed = wasResumed || (maySkip && !wasDueAfter(sinceMs));
  return isResumed ? latestOf(last, { sinceMs, sinceSource: "observed" }) : last;
}

/** Like `missedFrom`, for checks. Each evaluation must call it, also while the CronJob is suspended. */
export function observedMissedFrom(
  cronJob: DeepReadonly<CronJob>,
  cluster: ClusterView,
  now: number,
): Since | undefined {
  const firstMs = cluster.seenSince(cronJob, "first evaluation", "", now);
  const sinceMs = cluster.seenSince(cronJob, "spec.suspend", String(cronJob.spec.suspend === true), now);
  return missedFrom(cronJob, { sinceMs, wasResumed: sinceMs > firstMs }, now);
}

/** Returns when the first run after this time is due. */
export function dueAfter(cronJob: DeepReadonly<CronJob>, from: Since | undefined): number | undefined {
  return from && scheduleOf(cronJob)?.next(from.sinceMs);
}

/** Runs that were due and have not started. */
export interface OverdueRuns {
  /** When the first one was due. */
  readonly since: Since;
  /** When the second one was or will be due. */
  readonly secondMs: number | undefined;
}

/** Returns the runs that are due after this time. Undefined if there are none. */
export function overdueRuns(
  cronJob: DeepReadonly<CronJob>,
  from: Since | undefined,
  now: number,
): OverdueRuns | undefined {
  const schedule = scheduleOf(cronJob);
  const firstMs = dueAfter(cronJob, from);
  if (!schedule || !from || firstMs === undefined || firstMs > now) return undefined;
  return {
    since: { sinceMs: firstMs, sinceSource: `${from.sinceSource} + spec.schedule` },
    secondMs: schedule.next(firstMs),
  };
}

/** An entry of status.active with its Job. */
export interface ActiveRun {
  readonly entry: DeepReadonly<ObjectReference>;
  /** Undefined if the Job no longer exists. */
  readonly job: DeepReadonly<Job> | undefined;
}

/** Returns the entries of status.active, sorted by name. */
export function activeRuns(cronJob: DeepReadonly<CronJob>, cluster: ClusterView): readonly ActiveRun[] {
  const { active = [] } = cronJob.status;
  if (active.length === 0) return [];
  const jobs = new Map(cluster.jobsOf(cronJob.metadata.uid).map((job) => [job.metadata.uid, job]));
  return active
    .toSorted((a, b) => compareText(a.name ?? "", b.name ?? ""))
    .map((entry) => ({ entry, job: jobs.get(entry.uid ?? "") }));
}

/** The Job has finished or no longer exists. */
export function isStaleEntry({ job }: ActiveRun): boolean {
  return job === undefined || isFinishedJob(job);
}

export function forbidsOverlap({ spec }: DeepReadonly<CronJob>): boolean {
  return spec.concurrencyPolicy === "Forbid";
}
