import type { CronJob, DeepReadonly, Job, Time } from "../../../library/kube/index.ts";
import { annotationNames } from "../cluster/annotations.ts";
import { rfc3339 } from "../../findings/index.ts";
import { conditionOf } from "../job/job.ts";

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

export function toRun(job: DeepReadonly<Job>): CronJobRun {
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

/** Returns a time as RFC 3339, or null if it is missing or invalid. Only dumps contain invalid ones. */
export function timeOf(time: Time | undefined): string | null {
  const ms = Date.parse(time ?? "");
  if (time === undefined || Number.isNaN(ms)) return null;
  // Shares the string with the cache: copies for 50,000 runs take 15 MB.
  return /^[-\d]{10}T[:\d]{8}Z$/.test(time) ? time : rfc3339(ms);
}

/** Returns when a run was due, from the minute that the CronJob controller puts into its Job's name. NaN for any other name. */
export function scheduledMs(job: string, { metadata: { name } }: DeepReadonly<CronJob>): number {
  const minute = job.startsWith(`${name}-`) ? job.slice(name.length + 1) : "";
  return /^\d{1,9}$/.test(minute) ? Number(minute) * 60_000 : Number.NaN;
}

/** Returns the latest of the valid times, wall time in milliseconds. -Infinity if there is none. */
export function latestMs(times: readonly (Time | null | undefined)[]): number {
  return times.reduce((latest, time) => {
    const ms = Date.parse(time ?? "");
    return ms > latest ? ms : latest;
  }, Number.NEGATIVE_INFINITY);
}

/** Returns when the failed runs finished. */
export function failureTimes(runs: readonly CronJobRun[]): readonly (string | null)[] {
  return runs.filter(({ result }) => result === "failed").map(({ finishedAt }) => finishedAt);
}
