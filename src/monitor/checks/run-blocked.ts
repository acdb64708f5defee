import { formatDuration, omitUndefined } from "../../runtime/base/index.ts";
import type { CronJob } from "../../runtime/kube/index.ts";
import type { Check } from "./definition.ts";
import { firstLines, kubectl, nameOf, quoted, readEvents, rfc3339, warningAfter } from "../findings/index.ts";
import {
  activeRuns,
  CONTROLLER_GRACE_MS,
  firstDue,
  isBlocked,
  longestRun,
  observedFacts,
  overdueRun,
} from "../objects/index.ts";

export const runBlocked: Check<CronJob> = {
  id: "run-blocked",
  title: "Previous run blocks the CronJob",
  description: "An unfinished run blocks the next one (`concurrencyPolicy: Forbid`).",
  detects: "`concurrencyPolicy` is `Forbid`, a run is active, and a later run is due but has not started.",
  healthyCase: "The active run has not taken longer than the longest earlier run that still exists.",
  explanation:
    "The CronJob starts no run while another one is active. That run hangs or takes longer than the schedule allows. The CronJob skips the runs that are due meanwhile, and reports them only with a Normal event.",
  remedy: [
    "Check why the active Job does not finish. It often has a finding of its own.",
    "If it hangs, delete it. The next run then starts immediately.",
    "Set an `activeDeadlineSeconds` in the Job template that is shorter than the schedule's interval.",
  ],
  thresholds: warningAfter(CONTROLLER_GRACE_MS),
  severity:
    "warning 10s after the next run was due, but not before the active run has taken longer than the longest earlier run",
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/101584",
    "https://github.com/kubernetes/kubernetes/issues/128358",
    "https://github.com/kubernetes/kubernetes/issues/108023",
    "https://github.com/kubernetes/kubernetes/issues/78796",
  ],
  reasons: { JobAlreadyActive: "an unfinished run blocks the next one" },
  startsAt(cronJob, cluster, now) {
    return isBlocked(cronJob) ? firstDue(observedFacts(cronJob, cluster, now), now) : undefined;
  },
  evaluate(cronJob, cluster, now) {
    if (!isBlocked(cronJob)) return undefined;
    const facts = observedFacts(cronJob, cluster, now);
    const overdue = overdueRun(facts, now);
    if (!overdue) return undefined;
    const { since, graceMs, doubtUntilMs } = overdue;
    const runs = activeRuns(cronJob, cluster);
    const longest = longestRun(facts);
    const active = runs.map(({ entry }) => `Job ${quoted(entry.name)}`);
    return {
      reason: "JobAlreadyActive",
      ...since,
      thresholds: warningAfter(graceMs),
      ...omitUndefined({ pendingUntilMs: doubtUntilMs }),
      message: `${active[0]} is still active, so the run that was due at ${rfc3339(since.sinceMs)} has not started`,
      evidence: [
        `${nameOf("CronJob", cronJob)}: schedule "${quoted(cronJob.spec.schedule)}", lastScheduleTime ${quoted(cronJob.status.lastScheduleTime) || "not set"}`,
        ...firstLines(active.map((job) => `${job} is active`)),
        longest === undefined ? "no earlier run exists" : `longest earlier run: ${formatDuration(longest)}`,
      ],
      next: [
        {
          text: "Check why the active Job does not finish.",
          command: kubectl(cronJob)`describe job ${runs[0]?.entry.name ?? ""}`,
        },
        readEvents("CronJob", cronJob),
      ],
    };
  },
};
