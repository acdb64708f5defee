// Summarizes one CronJob from its schedule and its known runs.
//
// Suppose that an hourly CronJob's 09:00 run doesn't start. After a short grace period, it counts in `missedRuns`, and
// once the checks would report it, the state becomes `missed`. No event announces either change, so each summary comes
// with `changesAt`, the time at which the caller must compute it again. findings.ts adds the `stuck` state.
import { silenceOf } from "../../checks/index.ts";
import type { CheckId } from "../../cluster/findings/index.ts";
import { type Finding, rfc3339 } from "../../cluster/findings/index.ts";
import {
  CONTROLLER_GRACE_MS,
  type CronJobFacts,
  type CronJobRun,
  failureStreak,
  historyOf,
  missedFrom,
  type OverdueRun,
  overdueRun,
  timeOf,
  unsuccessfulRuns,
} from "../../cluster/objects/index.ts";

/** The most urgent state first. */
export const cronJobStates = [
  "invalid",
  "missed",
  "failed",
  "stuck",
  "running",
  "waiting",
  "succeeded",
  "suspended",
] as const;

/** The schedule of a CronJob, and what became of it. An entry of `/api/v1/cronjobs` and `stalewatch cronjobs -o json`. */
export interface CronJobSummary {
  readonly namespace: string;
  readonly name: string;
  readonly schedule: string;
  readonly timeZone: string | null;
  /**
   * invalid: the schedule or time zone is invalid. missed: a run is overdue. failed: no run has succeeded since the last one that
   * failed, or that was deleted because of the CronJob's settings. stuck: a run that has not finished is stuck.
   * waiting: no run has finished yet. The others describe the last run.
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
  /** Runs whose Job was deleted count too. Null if the result of the last finished run is not known. */
  readonly failedInARow: number | null;
  /** Median duration of the successful runs in `runs`. */
  readonly usualDurationSeconds: number | null;
  /** The newest first, at most 10. */
  readonly runs: readonly CronJobRun[];
  /** Only if runs are known to be stuck: how many, and the finding of the worst one. */
  readonly stuckRuns?: Pick<Finding, "check" | "reason" | "message"> & { readonly count: number; readonly job: string };
  /** Only if it needs attention: the check of the worst finding about it or its Jobs. */
  readonly problem?: CheckId;
  /** A run is late, but an edit or the controller's time zone may explain that. */
  readonly undecided?: true;
  /** An annotation on the CronJob silences the check that reports its state. */
  readonly silenced?: true;
  /** The time of this entry, if it comes from an older file of a dump than the time of the report. */
  readonly at?: string;
}

/** The check that reports each bad state. */
const CHECKS: Partial<Record<CronJobSummary["state"], CheckId>> = {
  invalid: "run-overdue",
  missed: "run-overdue",
  failed: "job-failed",
};

interface SummarizedCronJob {
  readonly status: CronJobSummary;
  /** When the summary will next change even if no event arrives. */
  readonly changesAt: number;
}

/**
 * Returns the summary of a CronJob. Times are wall time in milliseconds. `runs` includes those whose Job was deleted, and
 * must be sorted, the newest first.
 */
export function cronJobSummary(facts: CronJobFacts, runs: readonly CronJobRun[], now: number): SummarizedCronJob {
  const { cronJob, parsed } = facts;
  const { metadata, spec } = cronJob;
  const { schedule: text = "", timeZone = null, suspend = false } = spec;
  const { missedRuns, isOverdue, doubt, nextMs, changesAt } = countDueRuns(facts, now);
  const message =
    "why" in parsed ? parsed.why : nextMs === undefined ? "no date within five years matches the schedule" : null;

  const { durations, lastSuccessMs, failures } = historyOf(runs, cronJob);
  const lastSuccessAt = Number.isFinite(lastSuccessMs) ? rfc3339(lastSuccessMs) : null;
  const hasFailed = failures.length > 0 || unsuccessfulRuns(facts) !== undefined;
  const state = (): CronJobSummary["state"] => {
    if (suspend) return "suspended";
    if (message !== null) return "invalid";
    if (isOverdue) return "missed";
    if (hasFailed) return "failed";
    if (runs.some(({ result }) => result === "running")) return "running";
    return lastSuccessAt === null ? "waiting" : "succeeded";
  };
  const isResultKnown = hasFailed ? failures.length > 0 : lastSuccessAt !== null;
  const described: CronJobSummary = {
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
    failedInARow: isResultKnown ? countStreak(failures, facts) : null,
    usualDurationSeconds: durations ? durations.usualMs / 1_000 : null,
    runs,
    ...doubt,
  };
  return withSilence({ status: described, changesAt }, facts, now);
}

function withSilence(summary: SummarizedCronJob, { cronJob }: CronJobFacts, now: number): SummarizedCronJob {
  const check = CHECKS[summary.status.state];
  const untilMs = check && silenceOf(cronJob, check, now).untilMs;
  if (untilMs === undefined) return summary;
  return { status: { ...summary.status, silenced: true }, changesAt: Math.min(summary.changesAt, untilMs) };
}

/** `failures` are the known runs since the last success, the oldest first. */
function countStreak(failures: readonly CronJobRun[], facts: CronJobFacts): number {
  const newest = failures.at(-1);
  return Math.max(failures.length, (newest && failureStreak(newest, facts)?.count) ?? 0);
}

interface DueRuns {
  readonly missedRuns: number;
  /** Whether `run-overdue` or `run-blocked`, with its default thresholds, reports the first missed run. */
  readonly isOverdue: boolean;
  readonly doubt: Pick<CronJobSummary, "undecided">;
  readonly nextMs: number | undefined;
  readonly changesAt: number;
}

/** Counts missed runs, except one that was due a moment ago and may be starting, or one that another time zone would explain. */
function countDueRuns(facts: CronJobFacts, now: number): DueRuns {
  const { schedule } = facts;
  const from = missedFrom(facts, now);
  const { times, more } = schedule && from ? schedule.missed(from.sinceMs, now) : { times: [], more: false };
  // "@every" counts from the last run.
  const nextMs = schedule?.next(from && !more ? (times.at(-1) ?? from.sinceMs) : now);
  // Comparing time zones loads the zone data, so avoid it as long as runs start on time.
  const isStarting = now < (times[0] ?? now) + CONTROLLER_GRACE_MS;
  const overdue = isStarting ? undefined : overdueRun(facts, now);
  const { dueMs, lateMs, reportedMs } = timesOf(overdue, now);
  const missedRuns = now < dueMs ? 0 : times.filter((ms) => ms <= now - CONTROLLER_GRACE_MS).length;
  const ahead = [lateMs, ...times.map((ms) => ms + CONTROLLER_GRACE_MS), nextMs ?? now, dueMs, reportedMs];
  return {
    missedRuns,
    isOverdue: now >= reportedMs,
    doubt: now >= lateMs && now < reportedMs ? { undecided: true } : {},
    nextMs,
    changesAt: Math.min(...ahead.filter((ms) => ms > now)),
  };
}

/** Returns when a late run is certainly due, when it becomes undecided, and when it's reported. */
function timesOf(overdue: OverdueRun | undefined, now: number): Record<"dueMs" | "lateMs" | "reportedMs", number> {
  if (!overdue) return { dueMs: now, lateMs: Number.POSITIVE_INFINITY, reportedMs: Number.POSITIVE_INFINITY };
  const { since, graceMs, uncertainUntilMs: dueMs = now, undecidedFromMs } = overdue;
  return { dueMs, lateMs: undecidedFromMs, reportedMs: Math.max(since.sinceMs + graceMs, dueMs) };
}
