// Infers failed runs that left no Job behind.
//
// An hourly CronJob with `failedJobsHistoryLimit: 0` has been failing since midnight. There's no failed Job to look at,
// but `lastScheduleTime` keeps advancing while `lastSuccessfulTime` doesn't, so we count the start times in between.
// The hard part is to leave out runs that never started, for example because the CronJob was suspended.
import type { CronJob, DeepReadonly } from "../../../library/kube/index.ts";
import type { Since } from "../../findings/index.ts";
import { CONTROLLER_GRACE_MS, type CronJobFacts, forbidsOverlap, isUnchanged } from "./cronjob.ts";
import { type CronJobRun, failureTimes, latestMs, scheduledMs } from "./cronjob-run.ts";
import { historyOf } from "../job/run-history.ts";

/** Runs of a CronJob that started, did not succeed, and whose Jobs no longer exist. They are inferred from the schedule. */
export interface UnsuccessfulRuns {
  /** When the first one was due. */
  readonly since: Since;
  /** How many were due, such as "7" or "over 100". */
  readonly count: string;
  /** When a run last succeeded, wall time in milliseconds. Undefined if none has. */
  readonly successMs: number | undefined;
  /** The setting that deletes such Jobs. Undefined if something else has. */
  readonly deletedBy: "historyLimit" | "ttl" | "replace" | undefined;
}

/**
 * Finds the runs that were due after the last known result, and before the oldest active run.
 *
 * One such run is enough if the CronJob is configured to delete failed Jobs. Otherwise it takes two, because a user may
 * have deleted one, and `Replace` is expected to cut a run short now and then.
 */
export function unsuccessfulRuns(facts: CronJobFacts): UnsuccessfulRuns | undefined {
  const { cronJob, schedule } = facts;
  const { metadata, spec, status } = cronJob;
  const lastMs = latestMs([status.lastScheduleTime]);
  if (!schedule || spec.suspend === true || lastMs <= latestMs([status.lastSuccessfulTime])) return undefined;
  const runs = facts.runs();
  const successMs = historyOf(runs, cronJob).lastSuccessMs;
  const hasSucceeded = Number.isFinite(successMs);
  const deletedBy = findDeletingSetting(cronJob);
  const oldest = findOldestActive(cronJob, runs, lastMs);
  // A failed Job that is about to be deleted must not interrupt the finding.
  const failures = spec.failedJobsHistoryLimit === 0 ? [] : failureTimes(runs);
  const knownMs = Math.max(successMs, latestMs([metadata.creationTimestamp, ...failures]));
  // Without a past success or a setting that deletes Jobs, there's no evidence that any run started before we first saw
  // the CronJob.
  const seenMs = hasSucceeded || deletedBy ? knownMs : facts.firstSeenMs;
  const fromMs = Math.max(knownMs, seenMs, oldest ? inferStartedSince(facts, oldest) : knownMs);
  const untilMs = oldest ? oldest.dueMs - 1 : lastMs;
  const firstMs = findFirstIfEnough(facts, fromMs, untilMs);
  if (firstMs === undefined) return undefined;
  const { times, more } = schedule.missed(fromMs, untilMs);
  const source = fromMs > knownMs ? "observed" : "end of the last known run";
  return {
    since: { sinceMs: firstMs, sinceSource: `${source} + spec.schedule` },
    count: `${more ? "over " : ""}${times.length}`,
    successMs: hasSucceeded ? successMs : undefined,
    deletedBy,
  };
}

/** Returns the first start time in the interval, provided that the interval has enough of them for a finding. */
function findFirstIfEnough({ cronJob, schedule }: CronJobFacts, fromMs: number, untilMs: number): number | undefined {
  const firstMs = fromMs < untilMs ? schedule?.next(fromMs) : undefined;
  if (firstMs === undefined) return undefined;
  const deletedBy = findDeletingSetting(cronJob);
  // A TTL of zero may delete a successful Job before the CronJob controller has seen it.
  const isOneEnough = deletedBy === "historyLimit" || (deletedBy === "ttl" && ttlOf(cronJob) !== 0);
  const neededMs = isOneEnough ? firstMs : schedule?.next(firstMs);
  return neededMs !== undefined && neededMs <= untilMs ? firstMs : undefined;
}

export function ttlOf({ spec }: DeepReadonly<CronJob>): number | undefined {
  return spec.jobTemplate?.spec?.ttlSecondsAfterFinished;
}

/** Returns the setting that deletes unsuccessful Jobs. While a run is active, `Replace` is the likeliest, and needs the most evidence. */
function findDeletingSetting(cronJob: DeepReadonly<CronJob>): UnsuccessfulRuns["deletedBy"] {
  const { concurrencyPolicy, failedJobsHistoryLimit } = cronJob.spec;
  const replaces = concurrencyPolicy === "Replace";
  if (replaces && (cronJob.status.active ?? []).length > 0) return "replace";
  if (failedJobsHistoryLimit === 0) return "historyLimit";
  if (ttlOf(cronJob) !== undefined) return "ttl";
  return replaces ? "replace" : undefined;
}

interface RunStart {
  readonly dueMs: number;
  /** Whether its Job was created later than it was due. */
  readonly isLate: boolean;
}

/** The status and the Jobs are read separately, so a run counts as active if either says so. */
function findOldestActive(
  cronJob: DeepReadonly<CronJob>,
  runs: readonly CronJobRun[],
  lastMs: number,
): RunStart | undefined {
  const created = new Map(cronJob.status.active?.map(({ name = "" }): [string, string | null] => [name, null]));
  for (const { job, result, manual, createdAt } of runs) {
    if (created.has(job) || (result === "running" && !manual)) created.set(job, createdAt);
  }
  const active = Array.from(created, ([job, createdAt]): RunStart => {
    const createdMs = Date.parse(createdAt ?? "");
    const dueMs = [scheduledMs(job, cronJob), createdMs].find((ms) => ms <= lastMs) ?? lastMs;
    // A Job's name has only the minute in which it was due.
    return { dueMs, isLate: createdMs > dueMs + 60_000 + CONTROLLER_GRACE_MS };
  });
  return active.toSorted((a, b) => a.dueMs - b.dueMs || Number(b.isLate) - Number(a.isLate))[0];
}

/**
 * Returns the time since which the runs before an active one are known to have started: -Infinity if all did, and
 * Infinity if we can't vouch for any.
 *
 * After a suspension or an outage, the controller starts the last missed run late, unless a starting deadline prevents
 * it. So if there's no deadline and the active run started on time, the one before it must have started too.
 */
function inferStartedSince(facts: CronJobFacts, { isLate }: RunStart): number {
  const { cronJob, firstSeenMs, resumedMs } = facts;
  if (isLate && !forbidsOverlap(cronJob)) return Number.POSITIVE_INFINITY;
  const isProven = isUnchanged(cronJob) || (!isLate && cronJob.spec.startingDeadlineSeconds === undefined);
  return resumedMs ?? (isProven ? Number.NEGATIVE_INFINITY : firstSeenMs);
}
