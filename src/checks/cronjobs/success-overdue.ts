// Reports a CronJob that has gone too long without a success, whatever the reason.
//
// Suppose that someone suspends a nightly backup and forgets about it. No run fails and none is overdue, but with a
// limit of 26h in its annotation, this check still warns. Only the user knows the right limit, so it reports nothing
// without an annotation or a threshold.
import { bareValue, formatDuration, parseDuration } from "../../library/base/index.ts";
import type { CronJob, DeepReadonly } from "../../library/kube/index.ts";
import {
  changes,
  nameOf,
  printObject,
  quoted,
  type RawFinding,
  readEvents,
  rfc3339,
  type Since,
  sinceOf,
  warningAfter,
} from "../../cluster/findings/index.ts";
import {
  annotationNames,
  findAnnotation,
  historyOf,
  isTemplate,
  type PlacedAnnotation,
  runsOf,
} from "../../cluster/objects/index.ts";
import type { Check } from "../definition.ts";

const { succeedWithin } = annotationNames;

export const successOverdue: Check<CronJob> = {
  id: "success-overdue",
  title: "CronJob has not succeeded in time",
  description: "A CronJob has gone without a successful run for longer than its annotation or a threshold allows.",
  detects: `The CronJob's last success (or its creation, if no run has succeeded) is older than its \`${succeedWithin}\` annotation allows. The check also applies while the CronJob is suspended.`,
  healthyCase:
    "Neither the annotation nor a threshold is set. A threshold does not apply to a suspended CronJob that has never had a scheduled run.",
  explanation:
    "The CronJob's work isn't getting done, whatever the reason: its runs fail, hang or do not start, or it is suspended. The finding clears when a run succeeds. An annotation that is not a positive duration is reported too, because it has no effect.",
  remedy: [
    "Resume the CronJob if it is suspended. Otherwise, check its last Job.",
    "To do the work now, use `kubectl create job NAME --from=cronjob/CRONJOB`.",
    "Set the annotation to at least the schedule's interval plus one run's duration, such as `26h` for a daily CronJob.",
  ],
  thresholds: warningAfter(Number.POSITIVE_INFINITY),
  severity: `warning after the time in \`${succeedWithin}\`. Without the annotation, the check uses the threshold that you set for it, and reports nothing if you haven't set one`,
  sources: ["https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/"],
  reasons: {
    NoRecentSuccess: "its last success was too long ago",
    InvalidSucceedWithin: `its annotation ${succeedWithin} is invalid`,
  },
  needsThreshold: (cronJob) => !findAnnotation(cronJob, succeedWithin),
  evaluate(cronJob, cluster) {
    const { metadata, spec } = cronJob;
    const annotation = findAnnotation(cronJob, succeedWithin);
    if (!annotation && isTemplate(cronJob)) return undefined;
    const created = sinceOf(metadata.creationTimestamp, "CronJob metadata.creationTimestamp");
    const limitMs = annotation && parseLimit(annotation.text);
    if (annotation && Number.isNaN(limitMs)) return created && invalidAnnotation(cronJob, annotation, created);
    const { lastSuccessMs } = historyOf(runsOf(cluster.jobsOf(metadata.uid)), cronJob);
    const hasSucceeded = Number.isFinite(lastSuccessMs);
    const since = hasSucceeded ? { sinceMs: lastSuccessMs, sinceSource: "last success" } : created;
    if (!since) return undefined;
    const limit = limitMs === undefined ? "" : `, but one must succeed within ${formatDuration(limitMs)}`;
    const events = readEvents("CronJob", cronJob);
    return {
      reason: "NoRecentSuccess",
      ...since,
      isNormalAtFirst: true,
      ...(limitMs !== undefined && { annotatedThresholds: warningAfter(limitMs) }),
      message: `${spec.suspend ? "The CronJob is suspended, and no" : "No"} run has succeeded${hasSucceeded ? ` since ${rfc3339(lastSuccessMs)}` : ""}${limit}`,
      evidence: [
        `${nameOf("CronJob", cronJob)}: schedule "${quoted(spec.schedule)}", lastScheduleTime ${quoted(cronJob.status.lastScheduleTime) || "not set"}`,
      ],
      next: spec.suspend
        ? [{ ...events, text: "Check why the CronJob is suspended." }, changes.resumeCronJob(cronJob)]
        : [{ ...events, text: "Check what happened to the last runs, and whether the schedule can meet that limit." }],
    };
  },
};

/** Returns milliseconds, or NaN unless the text is a positive duration. */
function parseLimit(text: string): number {
  try {
    const ms = parseDuration(bareValue(text));
    return ms > 0 ? ms : Number.NaN;
  } catch {
    return Number.NaN;
  }
}

function invalidAnnotation(cronJob: DeepReadonly<CronJob>, annotation: PlacedAnnotation, created: Since): RawFinding {
  const text = quoted(annotation.text);
  return {
    reason: "InvalidSucceedWithin",
    ...created,
    annotatedThresholds: warningAfter(0),
    message: `Annotation ${succeedWithin} is "${text}", but must be a positive duration such as 26h or 8d`,
    evidence: [`${nameOf("CronJob", cronJob)}: annotation ${succeedWithin} "${text}"`],
    next: [
      printObject("cronjob", cronJob, "Fix the annotation in the CronJob's manifest.", annotation.path),
      changes.setSucceedWithin(cronJob, succeedWithin),
    ],
  };
}
