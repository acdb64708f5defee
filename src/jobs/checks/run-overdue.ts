import { compareText } from "../../base/index.ts";
import type { CronJob, DeepReadonly, Event } from "../../kube/index.ts";
import type { Check, CheckInfo } from "../check.ts";
import type { ClusterView } from "../cluster-view.ts";
import { Schedule } from "../cron-schedule.ts";
import type { RawFinding } from "../finding.ts";
import {
  hasOp,
  isPaused,
  isRunning,
  jobsOfOwner,
  ownerEvents,
  type OwnerObject,
  textAt,
  valueAt,
  waitOf,
} from "../owners/owner.ts";
import type { OwnerRules, OwnerSchedule } from "../owners/rules.ts";
import { bySince, lastSeen, rfc3339, type Since, sinceOf } from "../since.ts";
import {
  CONTROLLER_GRACE_MS,
  dueAfter,
  lastRun,
  observedMissedFrom,
  type OverdueRuns,
  overdueRuns,
} from "../state/cronjob.ts";
import { controllerCause, controllerSteps, nameOf, quoted, readEvents, shell } from "../text.ts";
import { criticalAfter, warningAfter } from "../thresholds.ts";

const GRACE_MS = 2 * 60_000;

const info: CheckInfo = {
  id: "run-overdue",
  title: "Scheduled run has not started",
  description: "A scheduled run has not started, or the schedule is invalid.",
  detects: "The next run is due but has not started, or the schedule or time zone is invalid.",
  healthyCase:
    "The CronJob is suspended or was just resumed, a single run missed its `startingDeadlineSeconds`, or a condition of the owner names what it waits for.",
  explanation:
    "If the schedule or the time zone is invalid, the controller reports it with a single event and never retries. Otherwise the controller does not run, has a long work queue, or is not allowed to create the Job.",
  remedy: [
    "Read the events of the object. `UnparseableSchedule`, `UnknownTimeZone`, `InvalidSchedule` and `FailedCreate` name the problem.",
    "If several runs are overdue, check that their controller runs. For CronJobs this is kube-controller-manager.",
    "To run a missed Job now, use `kubectl create job NAME --from=cronjob/CRONJOB`.",
  ],
  thresholds: warningAfter(GRACE_MS),
  severity:
    "warning after 2m. With `startingDeadlineSeconds`, the warning starts 2m after the second run was due. Without it, `RunNotStarted` is critical if the events of the CronJob are known",
  sources: [
    "https://github.com/mitodl/ol-infrastructure/pull/5457",
    "https://github.com/kubernetes/kube-state-metrics/blob/main/docs/metrics/workload/cronjob-metrics.md",
  ],
  reasons: {
    UnparseableSchedule: "its schedule is invalid",
    UnknownTimeZone: "its time zone does not exist",
    InvalidSchedule: "its schedule never matches a date",
    RunNotStarted: "a scheduled run has not started",
    FailedCreate: "its Job cannot be created",
    ScheduleOverdue: "a scheduled task is overdue",
  },
  kubectlReasons: ["MissSchedule"],
};

export const runOverdue: Check<CronJob> = {
  ...info,
  startsAt(cronJob, cluster, now) {
    const due = dueAfter(cronJob, observedMissedFrom(cronJob, cluster, now));
    return due && due + CONTROLLER_GRACE_MS;
  },
  evaluate(cronJob, cluster, now) {
    const from = observedMissedFrom(cronJob, cluster, now);
    if (!from) return undefined;
    const parsed = Schedule.parse(cronJob.spec.schedule ?? "", cronJob.spec.timeZone);
    if (!("schedule" in parsed)) return invalidSchedule(cronJob, parsed.reason, parsed.why);
    const isDueLater = (dueAfter(cronJob, from) ?? 0) > now;
    if (!isDueLater && parsed.schedule.next(now) === undefined) {
      return invalidSchedule(cronJob, "InvalidSchedule", "no date within five years matches");
    }
    const overdue = overdueRuns(cronJob, from, now - CONTROLLER_GRACE_MS);
    return overdue && overdueRun(cronJob, overdue, cluster, now);
  },
};

/** The schedule was valid when the last run started. */
function invalidSchedule(cronJob: DeepReadonly<CronJob>, reason: string, why: string): RawFinding | undefined {
  const since = lastRun(cronJob);
  if (!since) return undefined;
  const { namespace = "", name } = cronJob.metadata;
  const { schedule, timeZone } = cronJob.spec;
  return {
    reason,
    ...since,
    message: `Schedule "${quoted(schedule)}"${timeZone === undefined ? "" : ` in time zone "${quoted(timeZone)}"`} is invalid: ${quoted(why)}`,
    evidence: [
      `${nameOf("CronJob", cronJob)}: schedule "${quoted(schedule)}", timeZone ${timeZone === undefined ? "not set" : `"${quoted(timeZone)}"`}`,
    ],
    next: [
      { text: "Correct the schedule.", command: shell`kubectl -n ${namespace} edit cronjob ${name}` },
      readEvents("CronJob", cronJob),
    ],
  };
}

function overdueRun(
  cronJob: DeepReadonly<CronJob>,
  overdue: OverdueRuns,
  cluster: ClusterView,
  now: number,
): RawFinding {
  const { since } = overdue;
  const graceMs = graceOf(cronJob, overdue);
  // A run that is a little late is not worth a lookup.
  const events = now < since.sinceMs + graceMs ? [] : cluster.eventsAbout(cronJob);
  const rejection = newestRejection(events ?? [], since.sinceMs);
  // A short starting deadline can skip every run. If the events are not known, a quota may reject the Job.
  const isControllerAtFault = events !== undefined && !rejection && cronJob.spec.startingDeadlineSeconds === undefined;
  const due = `The run that was due at ${rfc3339(since.sinceMs)}`;
  return {
    ...since,
    thresholds: isControllerAtFault ? criticalAfter(graceMs) : warningAfter(graceMs),
    ...(rejection
      ? {
          reason: "FailedCreate",
          message: `${due} cannot be created: ${quoted(rejection.message)}`,
          next: [readEvents("CronJob", cronJob)],
        }
      : {
          reason: "RunNotStarted",
          message: `${due} has not started`,
          next: [readEvents("CronJob", cronJob), ...controllerSteps],
          cause: controllerCause.cronJob,
        }),
    evidence: [
      `${nameOf("CronJob", cronJob)}: schedule "${quoted(cronJob.spec.schedule)}", lastScheduleTime ${quoted(cronJob.status.lastScheduleTime) || "not set"}`,
      ...(rejection ? [`Event FailedCreate: ${quoted(rejection.message)}`] : []),
    ],
  };
}

function newestRejection(events: readonly DeepReadonly<Event>[], after: number): DeepReadonly<Event> | undefined {
  return events
    .filter((event) => event.reason === "FailedCreate" && seenMs(event) >= after)
    .toSorted((a, b) => seenMs(b) - seenMs(a) || compareText(a.metadata.name, b.metadata.name))[0];
}

function seenMs(event: DeepReadonly<Event>): number {
  return lastSeen(event)?.sinceMs ?? 0;
}

/** With a starting deadline, the CronJob may skip a run. Only then is the next one evidence of a problem. */
function graceOf({ spec }: DeepReadonly<CronJob>, { since, secondMs = Number.POSITIVE_INFINITY }: OverdueRuns): number {
  return spec.startingDeadlineSeconds === undefined ? GRACE_MS : secondMs - since.sinceMs + GRACE_MS;
}

/** For work that an owner's controller repeats, such as drift checks. */
export function runOverdueOwner(rules: OwnerRules): Check<OwnerObject> {
  return {
    ...info,
    startsAt(owner) {
      const times = dueTimes(owner, rules).map(({ sinceMs }) => sinceMs);
      return times.length > 0 ? Math.min(...times) : undefined;
    },
    evaluate(owner, cluster, now) {
      if (isPaused(owner) || waitOf(owner, rules)) return undefined;
      const due = dueTimes(owner, rules).find(({ sinceMs, schedule }) => {
        return sinceMs <= now && isIdle(owner, schedule, rules, cluster);
      });
      if (!due) return undefined;
      const { namespace = "" } = owner.metadata;
      const { schedule, sinceMs, sinceSource, intervalMs, last } = due;
      return {
        reason: "ScheduleOverdue",
        sinceMs,
        sinceSource,
        message: `The ${schedule.name} that was due at ${rfc3339(sinceMs)} has not run`,
        evidence: [`${schedule.every} ${intervalMs / 1_000}, ${schedule.last} ${quoted(last)}`],
        next: [
          ownerEvents(owner, rules),
          {
            text: "Check its latest Jobs.",
            command: shell`kubectl -n ${namespace} get jobs --sort-by=.metadata.creationTimestamp`,
          },
        ],
      };
    },
  };
}

/** Controllers extend each interval by up to a tenth, so that not all objects are due at the same time. */
const JITTER = 1.1;

interface DueTime extends Since {
  readonly schedule: OwnerSchedule;
  readonly intervalMs: number;
  readonly last: string;
}

/** Returns when each schedule is or was due, the earliest first. */
function dueTimes(owner: DeepReadonly<OwnerObject>, { schedules }: OwnerRules): readonly DueTime[] {
  return schedules.flatMap((schedule) => dueTime(owner, schedule) ?? []).toSorted(bySince);
}

function dueTime(owner: DeepReadonly<OwnerObject>, schedule: OwnerSchedule): DueTime | undefined {
  const seconds = valueAt(owner, schedule.every);
  const last = textAt(owner, schedule.last);
  const lastSince = sinceOf(last, `${schedule.last} + ${schedule.every} + 10%`);
  const isOn = schedule.enabledBy === undefined || valueAt(owner, schedule.enabledBy) === true;
  if (!isOn || !lastSince || last === undefined || typeof seconds !== "number" || !(seconds > 0)) return undefined;
  const intervalMs = seconds * 1_000;
  return { ...lastSince, sinceMs: lastSince.sinceMs + Math.round(intervalMs * JITTER), schedule, intervalMs, last };
}

/** Whether no Job does the work now. Returns false if the owner's Jobs are not known. */
function isIdle(
  owner: DeepReadonly<OwnerObject>,
  { ops }: OwnerSchedule,
  rules: OwnerRules,
  cluster: ClusterView,
): boolean {
  const jobs = jobsOfOwner(owner, rules, cluster);
  return jobs !== undefined && !jobs.some((job) => isRunning(job) && (ops.length === 0 || hasOp(job, ops, rules)));
}
