// Works out which run of a CronJob is overdue, and how long to wait before saying so.
//
// Suppose that a CronJob is scheduled for 02:00, and at 02:05 its last run is still yesterday's. The CronJob controller
// may have stopped, but there are innocent explanations too:
// - The CronJob was suspended at the time (`missedFrom`, `assumeUnseenResume`).
// - Someone set this schedule after 02:00, before we were watching (`findUnseenEdit`).
// - The controller runs in a time zone where it isn't 02:00 yet (`assessUncertainty`).
// - The previous run is still active, and `concurrencyPolicy` is Forbid (`allowForActiveRun`).
//
// Each one either moves the start of the missed period or delays the warning. This file keeps no state: what we've
// observed over time arrives in `CronJobFacts`.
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
 * Returns the time after which runs count as missed: the last run, or when the CronJob was created, resumed or
 * rescheduled. Undefined while it's suspended.
 *
 * With a starting deadline, the controller never catches up on old runs. So we also move past any that it skipped for a
 * good reason, or they would stay overdue until the next run.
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
  return explained && (assumeUnseenResume(facts, explained, deadlineMs, now) ?? explained);
}

/**
 * Excuses runs that were skipped before we first saw the CronJob, because it may have been suspended then. This only
 * applies if the next run is due soon enough to settle the question, and ends once that run is late too.
 */
function assumeUnseenResume(facts: CronJobFacts, from: Since, deadlineMs: number, now: number): Since | undefined {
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
  /** The run may not be overdue until this time, because of the controller's time zone or an edit (`editedByMs`). */
  readonly uncertainUntilMs: number | undefined;
  /** The latest time at which the schedule may have been edited. Set while that could mean the run was never due. */
  readonly editedByMs: number | undefined;
  /** From then until that time, we can't tell whether it was missed. Infinite if there is no such doubt. */
  readonly undecidedFromMs: number;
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
  const { graceMs, skippedMs } = chooseGrace(facts, dueMs);
  const allowedMs = isBlocked(cronJob) ? allowForActiveRun(facts, dueMs) : graceMs;
  const { isInDoubt, ...uncertainty } = assessUncertainty(facts, from.sinceMs, dueMs, now);
  return {
    since: { sinceMs: dueMs, sinceSource: `${from.sinceSource} + spec.schedule` },
    graceMs: allowedMs,
    ...uncertainty,
    undecidedFromMs: isInDoubt ? dueMs + allowedMs : Number.POSITIVE_INFINITY,
    skippedMs,
  };
}

type Uncertainty = Pick<OverdueRun, "uncertainUntilMs" | "editedByMs" | "isZoneUncertain" | "isCertain"> & {
  /** False for an edit that has evidently changed the schedule, because the last run no longer fits it. */
  readonly isInDoubt: boolean;
};

/** Returns what makes it uncertain that a run was due: an edit that we didn't see, and the controller's time zone. */
function assessUncertainty(facts: CronJobFacts, fromMs: number, dueMs: number, now: number): Uncertainty {
  const edit = findUnseenEdit(facts, dueMs);
  const editedByMs = edit && now < edit.plausibleUntilMs ? edit.byMs : undefined;
  const sureFromMs = editedByMs ?? fromMs;
  const sureDueMs = facts.schedule?.next(sureFromMs) ?? dueMs;
  const zoneMarginMs = (facts.dueEverywhere(sureFromMs) ?? sureDueMs) - sureDueMs;
  const provenMs = sureDueMs + Math.min(Math.max(0, zoneMarginMs) + OVERDUE_AFTER_MS, MAX_GRACE_MS);
  const sureMs = edit && editedByMs !== undefined ? Math.min(provenMs, edit.plausibleUntilMs) : provenMs;
  return {
    uncertainUntilMs: zoneMarginMs > 0 || editedByMs !== undefined ? sureMs : undefined,
    editedByMs: now < sureMs ? editedByMs : undefined,
    isInDoubt: editedByMs === undefined ? zoneMarginMs > 0 : Number.isFinite(edit?.plausibleUntilMs),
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
 * Looks for a schedule edit that may have happened after the run was due, but before we first saw the CronJob. After an
 * edit, the controller waits for the new schedule's next start time, so only missing that run proves anything.
 */
function findUnseenEdit(facts: CronJobFacts, dueMs: number): UnseenEdit | undefined {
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

/**
 * Returns how late a run may be. If it has a starting deadline and the next run follows soon after that, one skipped
 * run is tolerated, and we warn only when the next one is late too.
 */
function chooseGrace({ cronJob, schedule }: CronJobFacts, dueMs: number): Pick<OverdueRun, "graceMs" | "skippedMs"> {
  const { startingDeadlineSeconds } = cronJob.spec;
  if (startingDeadlineSeconds === undefined) return { graceMs: OVERDUE_AFTER_MS, skippedMs: undefined };
  const skippedMs = dueMs + startingDeadlineSeconds * 1_000;
  const secondMs = schedule?.next(dueMs) ?? Number.POSITIVE_INFINITY;
  if (secondMs > skippedMs + SOON_MS || startingDeadlineSeconds === 0) return { graceMs: OVERDUE_AFTER_MS, skippedMs };
  return { graceMs: Math.min(secondMs - dueMs + OVERDUE_AFTER_MS, MAX_GRACE_MS), skippedMs: undefined };
}

/**
 * An active run may exceed the longest earlier one by `MARGIN`, and at least by this much. Durations vary, and the
 * CronJob controller takes a moment to notice that a run has ended.
 */
const MIN_MARGIN_MS = 30_000;
const MARGIN = 0.1;

/**
 * Returns how late a run may be while Forbid blocks it: until the active run has clearly outlasted all earlier ones.
 */
function allowForActiveRun(facts: CronJobFacts, dueMs: number): number {
  const active = new Set(facts.cronJob.status.active?.map(({ name }) => name));
  const starts = facts
    .runs()
    .flatMap(({ job, startedAt, createdAt }) => (active.has(job) ? (startedAt ?? createdAt) : []));
  const longestMs = historyOf(facts.runs()).durations?.longestMs ?? Number.NEGATIVE_INFINITY;
  const marginMs = Math.max(MIN_MARGIN_MS, Math.round((MARGIN * longestMs) / 1_000) * 1_000);
  return Math.max(CONTROLLER_GRACE_MS, latestMs(starts) + longestMs + marginMs - dueMs);
}
