import type { CronJob } from "../../library/kube/index.ts";
import {
  changes,
  CRONJOB_SUSPENDED,
  infoAfter,
  kubectl,
  nameOf,
  quoted,
  rfc3339,
} from "../../cluster/findings/index.ts";
import { annotationNames, isTemplate, lastRun } from "../../cluster/objects/index.ts";
import type { Check } from "../definition.ts";

export const cronJobSuspended: Check<CronJob> = {
  id: CRONJOB_SUSPENDED,
  title: "CronJob is suspended",
  description: "A CronJob that used to run is suspended.",
  detects: "`spec.suspend` is true, and the last scheduled run was due at least an hour ago.",
  healthyCase:
    "The CronJob has never had a scheduled run. It only serves as a template for runs that users or tools start.",
  explanation:
    "A user or a tool suspended the CronJob and has not resumed it. The API doesn't record when that happened, so the finding's age is measured from the last scheduled run. Because the suspension may be intentional, the finding is only `info`: it doesn't raise an alert or change the exit code.",
  remedy: [
    "Ask the CronJob's owner whether it is still needed.",
    "Set `spec.suspend` to false to resume it, or delete it.",
    `To get a warning if it stays suspended for too long, set the \`${annotationNames.succeedWithin}\` annotation.`,
  ],
  thresholds: infoAfter(60 * 60_000),
  sources: ["https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/"],
  reasons: { CronJobSuspended: "it is suspended" },
  evaluate(cronJob) {
    const { metadata, spec, status } = cronJob;
    const since = spec.suspend === true && !isTemplate(cronJob) ? lastRun(cronJob) : undefined;
    if (!since) return undefined;
    return {
      reason: "CronJobSuspended",
      ...since,
      isNormalAtFirst: true,
      headline: `CronJob ${quoted(metadata.name)} is suspended`,
      message: `The CronJob is suspended, and has had no scheduled run since ${rfc3339(since.sinceMs)}`,
      evidence: [
        `${nameOf("CronJob", cronJob)}: spec.suspend true, schedule "${quoted(spec.schedule)}", lastSuccessfulTime ${quoted(status.lastSuccessfulTime) || "not set"}`,
      ],
      next: [
        {
          text: "Find out who suspended it.",
          command: kubectl(cronJob)`get cronjob ${metadata.name} -o yaml --show-managed-fields`,
        },
        changes.resumeCronJob(cronJob),
      ],
    };
  },
};
