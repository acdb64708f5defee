import type { CronJob, DeepReadonly, Job, Time } from "../../kube/index.ts";
import { annotationNames } from "../annotations.ts";
import { Schedule } from "../cron-schedule.ts";
import { rfc3339, type Since } from "../since.ts";
import { type ActiveSince, CONTROLLER_GRACE_MS, missedFrom } from "../state/cronjob.ts";
import { conditionOf } from "../state/job.ts";

/** One run of a CronJob. Times are RFC 3339, unknown values are null. */
export interface CronJobRun {
  /** Name of its Job, which may no longer exist. */
  readonly job: string;
  /** `deleted`: the Job was deleted before it finished, for example because of `concurrencyPolicy: Replace`. */
  readonly result: "running" | "succeeded" | "failed" | "deleted";
  /** Why it failed, such as `DeadlineExceeded`. */
  readonly reason: string | null;
  /** Created with `kubectl create job --from`. */
  readonly manual: boolean;
  readonly createdAt: string | null;
  readonly startedAt: string | null;
  readonly finishedAt: string | null;
  readonly durationSeconds: number | null;
}

/** The most urgent state first. */
export const cronJobStates = ["invalid", "missed", "failed", "running", "waiting", "succeeded", "suspended"] as const;

/** The schedule of a CronJob, and what became of it. An entry of `/api/v1/cronjobs` and `stalewatch cronjobs -o json`. */
export interface CronJobStatus {
  readonly namespace: string;
  readonly name: string;
  readonly schedule: string;
  readonly timeZone: string | null;
  /**
   * invalid: the schedule or time zone is invalid. missed: a run was due and has not started. failed: no run has succeeded since the last
   * one that failed. waiting: no run has finished yet. The others describe the last run.
   */
  readonly state: (typeof cronJobStates)[number];
  /** Why the state is `invalid`. Null for other states. */
  readonly message: string | null;
  /** Scheduled time of the last run. */
  readonly lastScheduleAt: string | null;
  readonly lastSuccessAt: string | null;
  /** Null if the CronJob is suspended or its schedule matches no date. */
  readonly nextRunAt: string | null;
  /** Number of runs that were due since the last one and have not started, at most 100. Runs during a suspension do not count. */
  readonly missedRuns: number;
  /** Median duration of the successful runs in `runs`. */
  readonly usualDurationSeconds: number | null;
  /** The newest first, at most 10. */
  readonly runs: readonly CronJobRun[];
}

/** Describes the run that a Job is. */
export function runOf(job: DeepReadonly<Job>): CronJobRun {
  const { name, annotations, creationTimestamp } = job.metadata;
  const finished = conditionOf(job, "Complete", "Failed");
  const startedAt = timeOf(job.status.startTime);
  const finishedAt = finished ? timeOf(job.status.completionTime ?? finished.lastTransitionTime) : null;
  const ms = Date.parse(finishedAt ?? "") - Date.parse(startedAt ?? "");
  const hasFailed = finished?.type === "Failed";
  return {
    job: name,
    result: finished ? (hasFailed ? "failed" : "succeeded") : "running",
    reason: hasFailed ? (finished.reason ?? null) : null,
    manual: annotations?.[annotationNames.createdByUser] !== undefined,
    createdAt: timeOf(creationTimestamp),
    startedAt,
    finishedAt,
    durationSeconds: ms >= 0 ? ms / 1_000 : null,
  };
}

/** Returns the status and when time alone changes it. Times are wall time in milliseconds. `runs` must be sorted, the newest first. */
export function cronJobStatus(
  cronJob: DeepReadonly<CronJob>,
  { runs, activeSince }: { readonly runs: readonly CronJobRun[]; readonly activeSince: ActiveSince },
  now: number,
): { readonly status: CronJobStatus; readonly changesAt: number } {
  const { metadata, spec } = cronJob;
  const { schedule: text = "", timeZone = null, suspend = false } = spec;
  const parsed = Schedule.parse(text, spec.timeZone);
  const schedule = "schedule" in parsed ? parsed.schedule : undefined;
  const due = schedule && dueRuns(schedule, missedFrom(cronJob, activeSince, now), now);
  const { missedRuns = 0, nextMs, changesAt = Number.POSITIVE_INFINITY } = due ?? {};
  const message =
    "why" in parsed ? parsed.why : nextMs === undefined ? "no date within five years matches the schedule" : null;

  const succeeded = runs.filter(({ result }) => result === "succeeded");
  const lastSuccessAt = latest(
    timeOf(cronJob.status.lastSuccessfulTime),
    ...succeeded.map(({ finishedAt }) => finishedAt),
  );
  const lastFailureAt = latest(...runs.map(({ result, finishedAt }) => (result === "failed" ? finishedAt : null)));
  const state = (): CronJobStatus["state"] => {
    if (suspend) return "suspended";
    if (message !== null) return "invalid";
    if (missedRuns > 0) return "missed";
    if (lastFailureAt !== null && lastFailureAt === latest(lastFailureAt, lastSuccessAt)) return "failed";
    if (runs.some(({ result }) => result === "running")) return "running";
    return lastSuccessAt === null ? "waiting" : "succeeded";
  };
  const described: CronJobStatus = {
    namespace: metadata.namespace ?? "",
    name: metadata.name,
    schedule: text,
    timeZone,
    state: state(),
    message: suspend ? null : message,
    lastScheduleAt: timeOf(cronJob.status.lastScheduleTime),
    lastSuccessAt,
    nextRunAt: suspend || nextMs === undefined ? null : rfc3339(nextMs),
    missedRuns,
    usualDurationSeconds: median(succeeded.flatMap(({ durationSeconds }) => durationSeconds ?? [])),
    runs,
  };
  return { status: described, changesAt };
}

interface DueRuns {
  readonly missedRuns: number;
  readonly nextMs: number | undefined;
  readonly changesAt: number;
}

/** A run that was due a moment ago may be starting, so it does not count as missed yet. */
function dueRuns(schedule: Schedule, from: Since | undefined, now: number): DueRuns {
  const { times, more } = from ? schedule.missed(from.sinceMs, now) : { times: [], more: false };
  // "@every" counts from the last run.
  const nextMs = schedule.next(from && !more ? (times.at(-1) ?? from.sinceMs) : now);
  const missedRuns = times.filter((ms) => ms <= now - CONTROLLER_GRACE_MS).length;
  const startingMs = times[missedRuns] ?? Number.POSITIVE_INFINITY;
  const changesAt = Math.min(startingMs + CONTROLLER_GRACE_MS, nextMs ?? Number.POSITIVE_INFINITY);
  return { missedRuns, nextMs, changesAt };
}

/** Returns null for an invalid time. Only dumps contain any. */
function timeOf(time: Time | undefined): string | null {
  const ms = Date.parse(time ?? "");
  if (time === undefined || Number.isNaN(ms)) return null;
  // Shares the string with the cache: copies for 50,000 runs take 15 MB.
  return /^[-\d]{10}T[:\d]{8}Z$/.test(time) ? time : rfc3339(ms);
}

/** All times are in the same format, so they sort like text. */
function latest(...times: readonly (string | null)[]): string | null {
  return times.reduce((a, b) => (a !== null && (b === null || a >= b) ? a : b), null);
}

function median(values: readonly number[]): number | null {
  return values.toSorted((a, b) => a - b)[Math.floor((values.length - 1) / 2)] ?? null;
}
