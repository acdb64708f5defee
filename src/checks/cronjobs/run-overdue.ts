// Reports a scheduled run that hasn't started, for CronJobs and for owners with a schedule.
//
// Suppose that the 09:00 run still has no Job at 09:02. `overdueRun` decides whether it was really due, and this file
// decides whom to blame. A `FailedCreate` event points to a quota or a webhook. If another CronJob has started a run
// since, the controller is working. The finding is only critical if everything but the controller is ruled out.
import { compareText, formatDuration, omitUndefined } from "../../library/base/index.ts";
import type { CronJob, DeepReadonly, Event } from "../../library/kube/index.ts";
import {
  bySince,
  changes,
  controllerCause,
  controllerSteps,
  criticalAfter,
  kubectl,
  nameOf,
  printObject,
  quoted,
  type RawFinding,
  readEvents,
  rfc3339,
  type Since,
  pickSince,
  warningAfter,
} from "../../cluster/findings/index.ts";
import {
  type ClusterView,
  CONTROLLER_GRACE_MS,
  type CronJobFacts,
  firstDue,
  hasOp,
  isPaused,
  isRunning,
  jobsOfOwner,
  lastMs,
  lastRun,
  missedFrom,
  observedFacts,
  OVERDUE_AFTER_MS,
  overdueRun,
  type OverdueRun,
  ownerEvents,
  type OwnerObject,
  type OwnerRules,
  type OwnerSchedule,
  ownerSchedule,
  quotaCause,
  readQuota,
  rejectedBy,
  ownerWait,
} from "../../cluster/objects/index.ts";
import { invalidInterval, JITTER, latestTimeAt, nextRun, scalarText } from "../../cluster/expressions/index.ts";
import type { Check, CheckInfo } from "../definition.ts";

const info: CheckInfo = {
  id: "run-overdue",
  title: "Scheduled run has not started",
  description: "A scheduled run has not started, or the schedule is invalid.",
  detects: "The next run is due but has not started, or the schedule or time zone is invalid.",
  healthyCase:
    "The CronJob is suspended or was just resumed. Or its schedule or time zone changed after the run would have " +
    "been due. Or a run missed its `startingDeadlineSeconds`, but either " +
    "`concurrencyPolicy: Forbid` blocked it or the next run is due within an hour. Or the run may not be " +
    "due yet in the controller's time zone. Or one of the owner's conditions says what it is waiting for.",
  explanation:
    "If the schedule or the time zone is invalid, the controller reports the error with a single event and never " +
    "retries. Otherwise the controller is down, has a long work queue, or is not allowed to create the Job. " +
    "The controller never starts a run that has missed its `startingDeadlineSeconds`. If neither `spec.timeZone` " +
    "nor `--cron-time-zone` is set, Stalewatch infers the controller's time zone from the times of the last runs. " +
    "It assumes UTC if those times match the schedule in UTC. Otherwise it picks whichever matching zone " +
    "gives the latest time for the next run. If several zones match, the finding is pending until the run is overdue " +
    "in all of them, for at most a day. If the schedule may have changed while Stalewatch wasn't watching, the " +
    "finding is pending until the first run after that change is overdue. Stalewatch takes the time of the change from `managedFields`, " +
    "but if the last run fits the schedule, it tolerates a missed run for at most a day, and not at all if " +
    "the last two runs follow the schedule and an earlier run was at the same time of day. " +
    "Without `managedFields`, it assumes that the schedule changed only if the last run doesn't fit it, and dates the change no later than a day " +
    "after the missed run.",
  remedy: [
    "Read the object's events. `UnparseableSchedule`, `UnknownTimeZone`, `InvalidSchedule` and `FailedCreate` name the problem.",
    "If several runs are overdue, check that their controller is running. For CronJobs this is kube-controller-manager.",
    "To run a missed Job now, use `kubectl create job NAME --from=cronjob/CRONJOB`.",
    "If a run was skipped, increase `startingDeadlineSeconds`.",
  ],
  thresholds: warningAfter(OVERDUE_AFTER_MS),
  severity:
    "warning after 2m. If the next run is due within an hour after the late run's `startingDeadlineSeconds` ends, " +
    "the warning starts only 2m after that next run was due. `RunNotStarted` is critical if all of the following are true: the CronJob has no " +
    "`startingDeadlineSeconds`, its events are available, its time zone didn't have to be guessed, " +
    "and no other CronJob has started a run since",
  sources: [
    "https://github.com/mitodl/ol-infrastructure/pull/5457",
    "https://github.com/kubernetes/kube-state-metrics/blob/main/docs/metrics/workload/cronjob-metrics.md",
  ],
  reasons: {
    UnparseableSchedule: "its schedule is invalid",
    UnknownTimeZone: "its time zone does not exist",
    InvalidSchedule: "its schedule never matches a date",
    RunNotStarted: "a scheduled run has not started",
    RunSkipped: "a run missed its starting deadline",
    FailedCreate: "its Job cannot be created",
    ScheduleOverdue: "a scheduled task is overdue",
  },
  kubectlReasons: ["MissSchedule"],
};

export const runOverdue: Check<CronJob> = {
  ...info,
  startsAt(cronJob, cluster, now) {
    const due = firstDue(observedFacts(cronJob, cluster, now), now);
    return due && due + CONTROLLER_GRACE_MS;
  },
  evaluate(cronJob, cluster, now) {
    const facts = observedFacts(cronJob, cluster, now);
    const { parsed, schedule } = facts;
    const from = missedFrom(facts, now);
    if (!from) return undefined;
    if ("why" in parsed) return invalidSchedule(cronJob, parsed.reason, parsed.why);
    const dueMs = schedule?.next(from.sinceMs);
    if (dueMs === undefined && schedule?.next(now) === undefined) {
      return invalidSchedule(cronJob, "InvalidSchedule", "no date within five years matches");
    }
    const overdue = now < (dueMs ?? now) + CONTROLLER_GRACE_MS ? undefined : overdueRun(facts, now);
    return overdue && describeOverdue(facts, overdue, cluster, now);
  },
};

/** Reports a schedule that can't run. We don't know when it broke, so the finding's age counts from the last run. */
function invalidSchedule(cronJob: DeepReadonly<CronJob>, reason: string, why: string): RawFinding | undefined {
  const since = lastRun(cronJob);
  if (!since) return undefined;
  const { name } = cronJob.metadata;
  const { schedule, timeZone } = cronJob.spec;
  return {
    reason,
    ...since,
    message: `Schedule "${quoted(schedule)}"${timeZone === undefined ? "" : ` in time zone "${quoted(timeZone)}"`} is invalid: ${quoted(why)}`,
    evidence: [
      `${nameOf("CronJob", cronJob)}: schedule "${quoted(schedule)}", timeZone ${timeZone === undefined ? "not set" : `"${quoted(timeZone)}"`}`,
    ],
    next: [
      { text: "Fix the schedule in the CronJob's manifest.", command: kubectl(cronJob)`get cronjob ${name}` },
      readEvents("CronJob", cronJob),
    ],
  };
}

function describeOverdue(facts: CronJobFacts, overdue: OverdueRun, cluster: ClusterView, now: number): RawFinding {
  const { cronJob } = facts;
  const { since, graceMs, uncertainUntilMs, editedByMs, isCertain, skippedMs } = overdue;
  // Don't spend an API call on the events of a run that's only a little late.
  const events = now < since.sinceMs + graceMs ? [] : cluster.eventsAbout(cronJob);
  const rejection = newestRejection(events ?? [], since.sinceMs);
  const isControllerWorking = cluster.hasScheduledAfter(since.sinceMs);
  const blamesController = !isControllerWorking && editedByMs === undefined;
  // Rule out the other explanations: a short starting deadline can skip every run, and without the events we can't tell
  // whether a quota rejected the Job.
  const isControllerAtFault =
    blamesController &&
    isCertain &&
    events !== undefined &&
    !rejection &&
    cronJob.spec.startingDeadlineSeconds === undefined;
  const due = `The run that was due at ${rfc3339(since.sinceMs)}`;
  const missed = isSkipped(overdue, now) ? skipped(cronJob, due) : notStarted(cronJob, due, blamesController);
  const text = rejection ? notCreated(cronJob, due, rejection) : missed;
  return {
    ...since,
    thresholds: isControllerAtFault ? criticalAfter(graceMs) : warningAfter(graceMs),
    // A rejection proves that the run was due.
    ...omitUndefined({ pendingUntilMs: rejection ? undefined : uncertainUntilMs, untilMs: skippedMs }),
    ...undecidedFields(overdue),
    ...text,
    evidence: [
      `${nameOf("CronJob", cronJob)}: schedule "${quoted(cronJob.spec.schedule)}", lastScheduleTime ${quoted(cronJob.status.lastScheduleTime) || "not set"}`,
      ...(rejection ? [`Event FailedCreate: ${quoted(rejection.message)}`] : []),
      ...excuseLines(isControllerWorking, rejection ? undefined : editedByMs),
      ...zoneLines(facts, overdue.isZoneUncertain),
    ],
  };
}

function undecidedFields({ undecidedFromMs }: OverdueRun): Pick<RawFinding, "undecidedFrom"> {
  return Number.isFinite(undecidedFromMs) ? { undecidedFrom: rfc3339(undecidedFromMs) } : {};
}

function isSkipped({ skippedMs }: OverdueRun, now: number): boolean {
  return skippedMs !== undefined && now >= skippedMs;
}

/** Says why the CronJob controller is not to blame. */
function excuseLines(isControllerWorking: boolean, editedByMs: number | undefined): readonly string[] {
  const lines = isControllerWorking ? ["The CronJob controller has since started runs of other CronJobs"] : [];
  if (editedByMs === undefined) return lines;
  return [
    ...lines,
    `The schedule may have changed as late as ${rfc3339(editedByMs)}, in which case this run was never due`,
  ];
}

function zoneLines({ schedule, isZoneGuessed, hasOtherRules }: CronJobFacts, isUncertain: boolean): readonly string[] {
  const shifted = `The last run was an hour off the schedule in ${schedule?.zone}: the controller has different time zone data, or the schedule has changed`;
  const guessed = `The controller's time zone is assumed to be ${schedule?.zone}: set spec.timeZone or --cron-time-zone`;
  if (hasOtherRules) return [shifted];
  return isZoneGuessed || isUncertain ? [guessed] : [];
}

type OverdueText = Pick<RawFinding, "reason" | "message" | "next" | "cause">;

function notCreated(cronJob: DeepReadonly<CronJob>, due: string, { message = "" }: DeepReadonly<Event>): OverdueText {
  const { namespace = "" } = cronJob.metadata;
  const { by, name } = rejectedBy(message);
  return {
    reason: "FailedCreate",
    message: `${due} cannot be created: ${quoted(message)}`,
    next: [...(by === "quota" ? [readQuota(namespace, name)] : []), readEvents("CronJob", cronJob)],
    ...(by === "quota" && quotaCause(namespace, name)),
  };
}

function notStarted(cronJob: DeepReadonly<CronJob>, due: string, blamesController: boolean): OverdueText {
  const text = { reason: "RunNotStarted", message: `${due} has not started` };
  const events = readEvents("CronJob", cronJob);
  if (!blamesController) return { ...text, next: [events] };
  return { ...text, next: [...controllerSteps, events], cause: controllerCause.cronJob };
}

function skipped(cronJob: DeepReadonly<CronJob>, due: string): OverdueText {
  const seconds = cronJob.spec.startingDeadlineSeconds ?? 0;
  const deadline = seconds === 0 ? "0s" : formatDuration(seconds * 1_000);
  return {
    reason: "RunSkipped",
    message: `${due} missed its starting deadline of ${deadline}, and will not be run later`,
    next: [
      printObject(
        "cronjob",
        cronJob,
        "Increase startingDeadlineSeconds in the CronJob's manifest.",
        ".spec.startingDeadlineSeconds",
      ),
      changes.runByHand(cronJob, "Start the missed run by hand."),
      ...controllerSteps,
    ],
  };
}

function newestRejection(events: readonly DeepReadonly<Event>[], after: number): DeepReadonly<Event> | undefined {
  return events
    .filter((event) => event.reason === "FailedCreate" && lastMs(event) >= after)
    .toSorted((a, b) => lastMs(b) - lastMs(a) || compareText(a.metadata.name, b.metadata.name))[0];
}

/** The same check for work that the controller of a custom resource repeats at an interval, such as drift checks. */
export function runOverdueOwner(rules: OwnerRules): Check<OwnerObject> {
  return {
    ...info,
    startsAt: (owner) => computeDueTimes(owner, rules)[0]?.sinceMs,
    evaluate(owner, cluster, now) {
      if (isPaused(owner) || ownerWait(owner, rules)) return undefined;
      const due = computeDueTimes(owner, rules).find(({ sinceMs, schedule }) => {
        return sinceMs <= now && isIdle(owner, schedule, rules, cluster);
      });
      if (!due) return unreadableSchedule(owner, rules);
      const { schedule, sinceMs, lastAt } = due;
      return {
        reason: "ScheduleOverdue",
        ...pickSince(due),
        message: `The ${schedule.name} that was due at ${rfc3339(sinceMs)} has not run`,
        evidence: [scheduleLine(owner, schedule, lastAt)],
        next: [
          ownerEvents(owner, rules),
          { text: "Check its latest Jobs.", command: kubectl(owner)`get jobs --sort-by=.metadata.creationTimestamp` },
        ],
      };
    },
  };
}

/** Reports an interval that cannot be parsed. Otherwise, an owner whose runs cannot be checked would look healthy. */
function unreadableSchedule(owner: DeepReadonly<OwnerObject>, rules: OwnerRules): RawFinding | undefined {
  for (const schedule of rules.schedules) {
    const { every, last, isOn } = ownerSchedule(schedule);
    const lastAt = latestTimeAt(last, owner);
    if (lastAt === undefined || !isOn(owner) || nextRun(owner, every, last) !== "invalid") continue;
    return {
      reason: "UnparseableSchedule",
      sinceMs: lastAt,
      sinceSource: schedule.last,
      message: `Cannot determine when the ${schedule.name} is due: ${invalidInterval(schedule.every)}`,
      evidence: [scheduleLine(owner, schedule, lastAt)],
      next: [{ ...ownerEvents(owner, rules), text: "Correct the interval, or its path in --owners." }],
    };
  }
  return undefined;
}

function scheduleLine(owner: DeepReadonly<OwnerObject>, schedule: OwnerSchedule, lastAt: number): string {
  const { every } = ownerSchedule(schedule);
  const value = quoted(scalarText(every(owner)[0]) ?? "is a map or a list");
  const interval = "steps" in every ? `${schedule.every} ${value}` : `every ${schedule.every}`;
  return `${interval}, ${schedule.last} ${rfc3339(lastAt)}`;
}

interface DueTime extends Since {
  readonly schedule: OwnerSchedule;
  readonly lastAt: number;
}

/** Returns when each schedule is or was due, the earliest first. */
function computeDueTimes(owner: DeepReadonly<OwnerObject>, { schedules }: OwnerRules): readonly DueTime[] {
  return schedules.flatMap((schedule) => dueTime(owner, schedule) ?? []).toSorted(bySince);
}

function dueTime(owner: DeepReadonly<OwnerObject>, schedule: OwnerSchedule): DueTime | undefined {
  const { every, last, isOn } = ownerSchedule(schedule);
  const run = isOn(owner) ? nextRun(owner, every, last) : undefined;
  if (typeof run !== "object") return undefined;
  const { dueAt, lastAt } = run;
  const sinceMs = Math.round(dueAt + JITTER * (dueAt - lastAt));
  return { sinceMs, sinceSource: `${schedule.last} + ${schedule.every} + ${JITTER * 100}%`, schedule, lastAt };
}

/** Whether no Job is currently doing the scheduled work. Returns false if the owner's Jobs are unknown. */
function isIdle(
  owner: DeepReadonly<OwnerObject>,
  { ops }: OwnerSchedule,
  rules: OwnerRules,
  cluster: ClusterView,
): boolean {
  const jobs = jobsOfOwner(owner, rules, cluster);
  return jobs !== undefined && !jobs.some((job) => isRunning(job) && (ops.length === 0 || hasOp(job, ops, rules)));
}
