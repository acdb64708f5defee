import { latestOf, observedAt, type Since } from "../../findings/index.ts";
import {
  CONTROLLER_GRACE_MS,
  type CronJobFacts,
  forbidsOverlap,
  isBlocked,
  isUnchanged,
  lastRun,
  startTimes,
} from "./cronjob.ts";
import { failureTimes, latestMs } from "./cronjob-run.ts";
import { historyOf } from "../job/run-history.ts";
import { scheduleWrittenMs, wasEdited } from "./schedule-writes.ts";

/** A run that is later than this is overdue. */
export const OVERDUE_AFTER_MS: number = 2 * 60_000;

/** A skipped run needs no attention if the next one follows within this time. */
const SOON_MS = 60 * 60_000;

const DAY_MS = 24 * 60 * 60_000;

/** The longest that a later run, or uncertainty about the controller's time zone, can delay a warning. */
const MAX_GRACE_MS = DAY_MS;

/**
 * Returns the time from which runs count as missed: the last run, or else when the CronJob was created, resumed or given another
 * schedule. Undefined while it is suspended. With a starting deadline, the controller never starts old runs, so those that were skipped
 * for a good reason do not count.
 */
export function missedFrom(facts: CronJobFacts, now: number): Since | undefined {
  const { cronJob, resumedMs, unblockedMs } = facts;
  const { suspend, startingDeadlineSeconds } = cronJob.spec;
  const from = latestOf(lastRun(cronJob), resumedMs === undefined ? undefined : observedAt(resumedMs));
  if (suspend === true || !from) return undefined;
  if (startingDeadlineSeconds === undefined || isBlocked(cronJob)) return from;
  const deadlineMs = startingDeadlineSeconds * 1_000;
  // A success makes up for the runs before it, and with Forbid, any run explains why they were skipped.
  const runs = facts.runs();
  const failures = forbidsOverlap(cronJob) ? failureTimes(runs.filter(({ manual }) => !manual)) : [];
  const endMs = Math.max(historyOf(runs, cronJob).lastSuccessMs, latestMs(failures));
  const explained = latestOf(
    from,
    { sinceMs: endMs - deadlineMs, sinceSource: "end of the last run" },
    unblockedMs === undefined ? undefined : observedAt(unblockedMs - deadlineMs),
  );
  return explained && (resumedUnseen(facts, explained, deadlineMs, now) ?? explained);
}

/** Ignores runs skipped before this process saw the CronJob, which may have been suspended then, if the next run is due soon. */
function resumedUnseen(facts: CronJobFacts, from: Since, deadlineMs: number, now: number): Since | undefined {
  const { cronJob, schedule, firstSeenMs } = facts;
  if (deadlineMs === 0) return undefined; // no run can start
  const seenMs = firstSeenMs - CONTROLLER_GRACE_MS;
  const skippedMs = schedule?.next(from.sinceMs);
  if (skippedMs === undefined || skippedMs > seenMs - deadlineMs) return undefined;
  if (isUnchanged(cronJob) && skippedMs + MAX_GRACE_MS <= firstSeenMs) return undefined;
  const nextMs = schedule?.next(seenMs - deadlineMs) ?? Number.NEGATIVE_INFINITY;
  const isAwaited = now < nextMs + CONTROLLER_GRACE_MS && nextMs <= firstSeenMs + SOON_MS;
  return isAwaited ? observedAt(seenMs - deadlineMs) : undefined;
}

/** Returns when the first run that has not started is or was due. */
export function firstDue(facts: CronJobFacts, now: number): number | undefined {
  const from = missedFrom(facts, now);
  return from && facts.schedule?.next(from.sinceMs);
}

/** The first run that was due and has not started. Times are wall time in milliseconds. */
export interface OverdueRun {
  /** When it was due. */
  readonly since: Since;
  /** How late it may be without a warning. */
  readonly graceMs: number;
  /** Until this time it may not be overdue: the controller may run in a zone in which it is due later, or see `editedByMs`. */
  readonly uncertainUntilMs: number | undefined;
  /** Set while the run may never have been due, because the schedule may have changed as late as this. */
  readonly editedByMs: number | undefined;
  /** Whether it is due later in another zone in which the controller may run. */
  readonly isZoneUncertain: boolean;
  /** Whether it is overdue in every possible zone of the controller, at the latest at `uncertainUntilMs`. */
  readonly isCertain: boolean;
  /** When its starting deadline expires. Undefined if it has none, or if the next run follows soon. */
  readonly skippedMs: number | undefined;
}

export function overdueRun(facts: CronJobFacts, now: number): OverdueRun | undefined {
  const { cronJob, schedule } = facts;
  const from = missedFrom(facts, now);
  const dueMs = from && schedule?.next(from.sinceMs);
  if (!from || dueMs === undefined || dueMs > now) return undefined;
  const { graceMs, skippedMs } = graceOf(facts, dueMs);
  return {
    since: { sinceMs: dueMs, sinceSource: `${from.sinceSource} + spec.schedule` },
    graceMs: isBlocked(cronJob) ? blockedGraceMs(facts, dueMs) : graceMs,
    ...assessUncertainty(facts, from.sinceMs, dueMs, now),
    skippedMs,
  };
}

type Uncertainty = Pick<OverdueRun, "uncertainUntilMs" | "editedByMs" | "isZoneUncertain" | "isCertain">;

/** Returns what makes it uncertain that a run was due: an edit that we didn't see, and the controller's time zone. */
function assessUncertainty(facts: CronJobFacts, fromMs: number, dueMs: number, now: number): Uncertainty {
  const edit = unseenEdit(facts, dueMs);
  const editedByMs = edit && now < edit.plausibleUntilMs ? edit.byMs : undefined;
  const sureFromMs = editedByMs ?? fromMs;
  const sureDueMs = facts.schedule?.next(sureFromMs) ?? dueMs;
  const zoneMarginMs = (facts.dueEverywhere(sureFromMs) ?? sureDueMs) - sureDueMs;
  const provenMs = sureDueMs + Math.min(Math.max(0, zoneMarginMs) + OVERDUE_AFTER_MS, MAX_GRACE_MS);
  const sureMs = edit && editedByMs !== undefined ? Math.min(provenMs, edit.plausibleUntilMs) : provenMs;
  return {
    uncertainUntilMs: zoneMarginMs > 0 || editedByMs !== undefined ? sureMs : undefined,
    editedByMs: now < sureMs ? editedByMs : undefined,
    isZoneUncertain: zoneMarginMs > 0,
    isCertain: !facts.isZoneGuessed && zoneMarginMs + OVERDUE_AFTER_MS <= MAX_GRACE_MS,
  };
}

/** A change of the schedule that this process may have missed. Times are wall time in milliseconds. */
interface UnseenEdit {
  /** The latest time at which it can have happened. */
  readonly byMs: number;
  /** After this, it no longer excuses the missed run. */
  readonly plausibleUntilMs: number;
}

/**
 * Returns the edit that may have come after the run was due, and before this process saw the CronJob. After an edit, the controller waits
 * for the next time of the new schedule, so only that run proves anything.
 */
function unseenEdit(facts: CronJobFacts, dueMs: number): UnseenEdit | undefined {
  const { cronJob, schedule, firstSeenMs } = facts;
  if (dueMs > firstSeenMs || !wasEdited(cronJob) || isBlocked(cronJob) || isUsualRun(facts, dueMs)) return undefined;
  // If the last run fits the schedule, the edit was most likely to another field, as with each deployment.
  const lastMs = Date.parse(cronJob.status.lastScheduleTime ?? "");
  const fitsLastRun = !Number.isNaN(lastMs) && schedule?.startsAt(lastMs) === true;
  const plausibleUntilMs = fitsLastRun ? dueMs + MAX_GRACE_MS : Number.POSITIVE_INFINITY;
  const writtenMs = scheduleWrittenMs(cronJob);
  if (writtenMs !== undefined && writtenMs <= firstSeenMs) {
    return writtenMs >= dueMs ? { byMs: writtenMs, plausibleUntilMs } : undefined;
  }
  return fitsLastRun ? undefined : { byMs: Math.min(firstSeenMs, dueMs + MAX_GRACE_MS), plausibleUntilMs };
}

/**
 * Whether the known runs show that this one was on the schedule before any edit: the last two follow today's schedule without a gap, and
 * one was at the same time of day. Otherwise an edit may have added the run, as when a daily schedule gets a second hour.
 */
function isUsualRun({ cronJob, schedule, runs }: CronJobFacts, dueMs: number): boolean {
  const times = startTimes(cronJob, runs);
  const followsSchedule = times
    .slice(0, 2)
    .every((ms, index) => schedule?.startsAt(ms) === true && schedule.next(ms) === (times[index - 1] ?? dueMs));
  return followsSchedule && times.some((ms) => (dueMs - ms) % DAY_MS === 0);
}

/** If the next run follows soon after the starting deadline, only that one is evidence of a problem. */
function graceOf({ cronJob, schedule }: CronJobFacts, dueMs: number): Pick<OverdueRun, "graceMs" | "skippedMs"> {
  const { startingDeadlineSeconds } = cronJob.spec;
  if (startingDeadlineSeconds === undefined) return { graceMs: OVERDUE_AFTER_MS, skippedMs: undefined };
  const skippedMs = dueMs + startingDeadlineSeconds * 1_000;
  const secondMs = schedule?.next(dueMs) ?? Number.POSITIVE_INFINITY;
  if (secondMs > skippedMs + SOON_MS || startingDeadlineSeconds === 0) return { graceMs: OVERDUE_AFTER_MS, skippedMs };
  return { graceMs: Math.min(secondMs - dueMs + OVERDUE_AFTER_MS, MAX_GRACE_MS), skippedMs: undefined };
}

/** No two runs take the same time, and the CronJob controller sees the end of one a moment later. */
const MIN_MARGIN_MS = 30_000;
const MARGIN = 0.1;

/** Returns how late a run may be that concurrencyPolicy Forbid blocks: the active run may take a bit longer than any before. */
function blockedGraceMs(facts: CronJobFacts, dueMs: number): number {
  const active = new Set(facts.cronJob.status.active?.map(({ name }) => name));
  const starts = facts
    .runs()
    .flatMap(({ job, startedAt, createdAt }) => (active.has(job) ? (startedAt ?? createdAt) : []));
  const longestMs = historyOf(facts.runs()).durations?.longestMs ?? Number.NEGATIVE_INFINITY;
  const marginMs = Math.max(MIN_MARGIN_MS, Math.round((MARGIN * longestMs) / 1_000) * 1_000);
  return Math.max(CONTROLLER_GRACE_MS, latestMs(starts) + longestMs + marginMs - dueMs);
}
