import { compareText } from "../../../library/base/index.ts";
import {
  type CronJob,
  type DeepReadonly,
  isFinishedJob,
  isUndecodable,
  type Job,
  type ObjectReference,
  resources,
} from "../../../library/kube/index.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";
import { dependsOnZone, type ParsedSchedule, CronSchedule } from "./cron-schedule.ts";
import { type Since, sinceOf } from "../../findings/index.ts";
import { type CronJobRun, scheduledMs } from "./cronjob-run.ts";
import { isRunOfCronJob } from "../job/job.ts";
import { runsOf } from "../job/run-history.ts";
import { guessZone, shiftedSchedule, type ZoneGuess } from "./cronjob-zone.ts";

/** The CronJob controller starts a run within a second of its scheduled time. A delay or an old status of up to ten seconds is normal. */
export const CONTROLLER_GRACE_MS = 10_000;

/** How many finished Jobs Kubernetes keeps by default. */
export const DEFAULT_HISTORY_LIMITS = { successful: 3, failed: 1 } as const;

/** Returns the scheduled time of the last run, or else the creation time. The controller counts missed runs from here. */
export function lastRun({ metadata, status }: DeepReadonly<CronJob>): Since | undefined {
  return (
    sinceOf(status.lastScheduleTime, "CronJob status.lastScheduleTime") ??
    sinceOf(metadata.creationTimestamp, "CronJob metadata.creationTimestamp")
  );
}

/** Where the facts about a CronJob come from. */
export interface CronJobSource {
  /** Returns the runs whose Jobs exist, in any order. */
  readonly runs: () => readonly CronJobRun[];
  /** See `ClusterView.seenSince`. */
  readonly seenSince: (what: string, token: string) => number;
  /** See `ClusterView.cronTimeZone`. */
  readonly cronTimeZone: string | undefined;
}

/**
 * What is known about a CronJob. Its checks and its status use the same facts, so that they agree. Times are wall time in milliseconds.
 * The API has no timestamp for a change of the spec, so those times are undefined unless this process has seen the change.
 */
export interface CronJobFacts extends Pick<CronJobSource, "runs"> {
  readonly cronJob: DeepReadonly<CronJob>;
  readonly parsed: ParsedSchedule;
  /** In the zone that is set, or that its runs show. Undefined if the schedule or the time zone is invalid. */
  readonly schedule: CronSchedule | undefined;
  /** Whether the runs show that the controller does not run in UTC, and nothing says in which zone it does. */
  readonly isZoneGuessed: boolean;
  /** Whether the zone is set, but the last run shows another offset from UTC. `schedule` then follows that run. */
  readonly hasOtherRules: boolean;
  /** Returns when the first run after this time is due in every zone that is possible. Undefined if the zone is known. */
  readonly dueEverywhere: (fromMs: number) => number | undefined;
  /** When this process first saw the CronJob. */
  readonly firstSeenMs: number;
  /** When it was last suspended or resumed, or got another schedule or time zone. */
  readonly resumedMs: number | undefined;
  /** If it has a starting deadline: when a run last began or ceased to block the next one. */
  readonly unblockedMs: number | undefined;
}

/** Returns the facts about a CronJob. Call it after each change, also while it is suspended, because `seenSince` dates the changes. */
export function cronJobFacts(cronJob: DeepReadonly<CronJob>, source: CronJobSource): CronJobFacts {
  const { runs, seenSince, cronTimeZone } = source;
  const { schedule: text = "", timeZone = cronTimeZone, suspend, startingDeadlineSeconds } = cronJob.spec;
  const firstSeenMs = seenSince("first evaluation", "");
  const ifLater = (ms: number): number | undefined => (ms > firstSeenMs ? ms : undefined);
  // Without a deadline, the controller starts a run as soon as nothing blocks it.
  const blockMs =
    startingDeadlineSeconds === undefined ? firstSeenMs : seenSince("status.active", String(isBlocked(cronJob)));
  const suspendMs = seenSince("spec.suspend", String(suspend === true));
  const parsed = CronSchedule.parse(text, timeZone);
  const given = "schedule" in parsed ? parsed.schedule : undefined;
  const inUtc = timeZone === undefined && dependsOnZone(text) ? given : undefined;
  const times = inUtc ? startTimes(cronJob, runs) : [];
  const guess = (fromMs: number): ZoneGuess | undefined => inUtc && guessZone(inUtc, times, fromMs);
  const inZone = times.every((ms) => inUtc?.startsAt(ms)) ? given : guess(times[0] ?? 0)?.schedule;
  const otherRules = given && shiftedSchedule(given, Date.parse(cronJob.status.lastScheduleTime ?? ""));
  return {
    cronJob,
    runs,
    parsed,
    schedule: otherRules?.schedule ?? inZone,
    isZoneGuessed: inZone !== given,
    hasOtherRules: otherRules !== undefined,
    dueEverywhere: (fromMs) => otherRules?.dueEverywhere(fromMs) ?? guess(fromMs)?.dueEverywhereMs,
    firstSeenMs,
    resumedMs: ifLater(Math.max(suspendMs, seenEditMs(cronJob, source))),
    unblockedMs: ifLater(blockMs),
  };
}

/** Returns when this process saw the schedule or the time zone change, or -Infinity. */
function seenEditMs({ spec }: DeepReadonly<CronJob>, { seenSince }: CronJobSource): number {
  const sinceMs = seenSince("spec.schedule", `${spec.schedule ?? ""} ${spec.timeZone}`);
  // The state directory of an earlier release has the first evaluation of every CronJob, but the schedule only with a starting deadline.
  const firstMs = spec.startingDeadlineSeconds === undefined ? seenSince("first schedule", "") : 0;
  return sinceMs > firstMs ? sinceMs : Number.NEGATIVE_INFINITY;
}

/** All checks of one evaluation ask for the same facts. */
let lastObserved: { readonly cluster: ClusterView; readonly now: number; readonly facts: CronJobFacts } | undefined;

/** Returns `cronJobFacts` for a check of the CronJob itself. */
export function observedFacts(cronJob: DeepReadonly<CronJob>, cluster: ClusterView, now: number): CronJobFacts {
  if (lastObserved?.cluster === cluster && lastObserved.now === now && lastObserved.facts.cronJob === cronJob)
    return lastObserved.facts;
  const facts = cronJobFacts(cronJob, {
    runs: () => runsOf(cluster.jobsOf(cronJob.metadata.uid)),
    seenSince: (what, token) => cluster.seenSince(cronJob, what, token, now),
    cronTimeZone: cluster.cronTimeZone,
  });
  lastObserved = { cluster, now, facts };
  return facts;
}

/** The CronJob of this run. Undefined if it has none, or if that is not known. */
export function cronJobOf(job: DeepReadonly<Job>, cluster: ClusterView): DeepReadonly<CronJob> | undefined {
  const owner = isRunOfCronJob(job) ? cluster.ownerOf(job) : undefined;
  return owner && !isUndecodable(owner) ? (owner as DeepReadonly<CronJob>) : undefined;
}

/** Returns `cronJobFacts` for a check of one of its Jobs. Such a check has not seen the CronJob change, so it lacks those times. */
export function presentFacts(cronJob: DeepReadonly<CronJob>, cluster: ClusterView, now: number): CronJobFacts {
  const runs = (): readonly CronJobRun[] => runsOf(cluster.jobsOf(cronJob.metadata.uid));
  return cronJobFacts(cronJob, { runs, seenSince: () => now, cronTimeZone: cluster.cronTimeZone });
}

/** Whether the CronJob is suspended and was never scheduled, so it exists for runs that users or programs start. */
export function isTemplate({ spec, status }: DeepReadonly<CronJob>): boolean {
  return spec.suspend === true && status.lastScheduleTime === undefined;
}

/** The default history limits keep this many Jobs. */
const MAX_START_TIMES = 4;

/** Returns when the last runs were due, the newest first. */
export function startTimes(cronJob: DeepReadonly<CronJob>, runs: CronJobSource["runs"]): readonly number[] {
  const lastMs = Date.parse(cronJob.status.lastScheduleTime ?? "");
  if (Number.isNaN(lastMs)) return [];
  const createdMs = Date.parse(cronJob.metadata.creationTimestamp ?? "");
  const earlier = runs()
    .map(({ job }) => scheduledMs(job, cronJob))
    .filter((ms) => ms > createdMs && ms < lastMs);
  return [lastMs, ...earlier.toSorted((a, b) => b - a)].slice(0, MAX_START_TIMES);
}

/** Whether the spec has not changed since the creation, so the CronJob was never resumed. */
export function isUnchanged({ metadata }: DeepReadonly<CronJob>): boolean {
  return metadata.generation === 1;
}

/** Whether the controller starts no run, because another one is active and concurrencyPolicy is Forbid. */
export function isBlocked(cronJob: DeepReadonly<CronJob>): boolean {
  return forbidsOverlap(cronJob) && (cronJob.status.active ?? []).length > 0;
}

/** An entry of status.active with its Job. */
export interface ActiveRun {
  readonly entry: DeepReadonly<ObjectReference>;
  /** Null if the Job no longer exists, and undefined if only its metadata is known. */
  readonly job: DeepReadonly<Job> | null | undefined;
}

/** Returns the entries of status.active, sorted by name. */
export function activeRuns(cronJob: DeepReadonly<CronJob>, cluster: ClusterView): readonly ActiveRun[] {
  const { active = [] } = cronJob.status;
  if (active.length === 0) return [];
  const jobs = new Map(cluster.jobsOf(cronJob.metadata.uid).map((job) => [job.metadata.uid, job]));
  const { uid, namespace = "" } = cronJob.metadata;
  const isGone = (name = ""): boolean =>
    cluster.knowsJobsOf(uid) || cluster.find(resources.jobs, { namespace, name }) !== undefined;
  return active
    .toSorted((a, b) => compareText(a.name ?? "", b.name ?? ""))
    .map((entry) => ({ entry, job: jobs.get(entry.uid ?? "") ?? (isGone(entry.name) ? null : undefined) }));
}

/** Whether the Job of this entry of status.active has finished or no longer exists. */
export function isStaleEntry({ job }: ActiveRun): boolean {
  return job === null || (job !== undefined && isFinishedJob(job));
}

export function forbidsOverlap({ spec }: DeepReadonly<CronJob>): boolean {
  return spec.concurrencyPolicy === "Forbid";
}
