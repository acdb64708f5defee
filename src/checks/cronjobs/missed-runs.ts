// Reports a CronJob that has missed more than 100 runs and hasn't started one since.
//
// A CronJob that runs every minute gets there after less than two hours of downtime. We first count the missed runs
// ourselves, and only then look up the events, because that costs an API call. The finding needs both: our count, and
// the controller's event from after the last run.
import type { CronJob } from "../../library/kube/index.ts";
import {
  bySince,
  changes,
  firstSeen,
  latestOf,
  nameOf,
  quoted,
  readEvents,
  type Since,
  pickSince,
  warningAfter,
} from "../../cluster/findings/index.ts";
import {
  type CronJobFacts,
  eventLine,
  isBlocked,
  lastMs,
  missedFrom,
  observedFacts,
} from "../../cluster/objects/index.ts";
import type { Check } from "../definition.ts";

/** The reason of the "too many missed start times" event, from Kubernetes 1.21 on and before that. */
const REASONS: ReadonlySet<string> = new Set(["TooManyMissedTimes", "FailedNeedsStart"]);

export const missedRuns: Check<CronJob> = {
  id: "missed-runs",
  title: "CronJob missed more than 100 runs",
  description: "The CronJob has missed more than 100 start times.",
  detects: "A Warning event reports more than 100 missed start times, and no run has started since.",
  healthyCase: "The CronJob was suspended for a long time. It gets one such event, and then starts a run.",
  explanation:
    "More than 100 runs have come due since the last one started. Before Kubernetes 1.21, such a CronJob never runs again. Later versions start the next run, unless something else prevents it.",
  remedy: [
    "Read the CronJob's events to find out what else is keeping it from running.",
    "Set `spec.startingDeadlineSeconds`, so that only recent runs count as missed.",
    "On old versions, delete the CronJob and create it again.",
  ],
  thresholds: warningAfter(0),
  sources: [
    "https://github.com/thoth-station/core/issues/82",
    "https://github.com/kubernetes/kubernetes/issues/36311",
    "https://github.com/kubernetes/website/pull/54073",
  ],
  reasons: { TooManyMissedTimes: "it has missed more than 100 runs" },
  kubectlReasons: ["FailedNeedsStart", "MissSchedule"],
  startsAt: (cronJob, cluster, now) => countMissed(observedFacts(cronJob, cluster, now), now)?.tooManyMs,
  evaluate(cronJob, cluster, now) {
    const missed = countMissed(observedFacts(cronJob, cluster, now), now);
    if (!missed || now < missed.tooManyMs) return undefined;
    const { last, untilMs } = missed;
    const [first] = (cluster.eventsAbout(cronJob) ?? [])
      .filter((event) => REASONS.has(event.reason ?? "") && lastMs(event) > last.sinceMs)
      // A repeated event is updated in place, so it may be older than the last run.
      .map((event) => ({ ...(latestOf(firstSeen(event), last) ?? last), event }))
      .toSorted(bySince);
    if (!first) return undefined;
    const { schedule, startingDeadlineSeconds } = cronJob.spec;
    return {
      reason: "TooManyMissedTimes",
      ...pickSince(first),
      untilMs,
      message: `The CronJob has missed more than 100 runs since ${quoted(cronJob.status.lastScheduleTime) || "its creation"}`,
      evidence: [
        eventLine(first.event),
        `${nameOf("CronJob", cronJob)}: schedule "${quoted(schedule)}", startingDeadlineSeconds ${startingDeadlineSeconds ?? "not set"}`,
      ],
      next: [readEvents("CronJob", cronJob), changes.setStartingDeadline(cronJob)],
    };
  },
};

/** Times are wall time in milliseconds. */
interface MissedCount {
  readonly last: Since;
  /** When run 101 was or will be due. */
  readonly tooManyMs: number;
  /** When the oldest missed run passes its starting deadline, and so drops out of the count. */
  readonly untilMs: number;
}

/** Counts as the CronJob controller does: runs that missed their starting deadline are ignored. Undefined if none is missed. */
function countMissed(facts: CronJobFacts, now: number): MissedCount | undefined {
  const { cronJob, schedule } = facts;
  const last = missedFrom(facts, now);
  if (!last || !schedule || isBlocked(cronJob) || (schedule.next(last.sinceMs) ?? now + 1) > now) return undefined;
  const deadlineMs = (cronJob.spec.startingDeadlineSeconds ?? Number.POSITIVE_INFINITY) * 1_000;
  if (deadlineMs < 100 * schedule.minIntervalMs) return undefined;
  const { times, more } = schedule.missed(Math.max(last.sinceMs, now - deadlineMs), Number.POSITIVE_INFINITY);
  const tooManyMs = more ? schedule.next(times.at(-1) ?? now) : undefined;
  return tooManyMs === undefined ? undefined : { last, tooManyMs, untilMs: (times[0] ?? now) + deadlineMs };
}
