import { oneLine } from "../../library/base/index.ts";
import type { DeepReadonly, Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  attemptsFrom,
  missingPodsClause,
  quotaCause,
  rejectionFacts,
  rejectionOf,
  requiredResources,
  stepsForCause,
} from "../../cluster/objects/index.ts";
import { infoAfter, quoted, readEvents, warningAfter } from "../../cluster/findings/index.ts";

const WARNING_MS = 5 * 60_000;

export const quotaExceeded: Check<Job> = {
  id: "quota-exceeded",
  title: "Quota blocks the Job's pods",
  description: "A ResourceQuota rejects the Job's pods.",
  detects: "The Job is missing some or all of its pods, and its `FailedCreate` events name a ResourceQuota.",
  healthyCase: "The quota was exceeded for a short time. There are no new events, and the Job has an active pod.",
  explanation:
    "The Job controller retries forever, and none of the Job's conditions reports the problem. Rejected pods do not count toward `backoffLimit`.",
  remedy: [
    "Compare the quota's limits with its current usage.",
    "Delete unused objects, or raise the quota.",
    "If the quota requires requests or limits that the pod does not have, add them where the Job is defined.",
  ],
  thresholds: warningAfter(WARNING_MS),
  severity:
    "warning after 5m. While some of the Job's pods are running, the finding is only info, unless the Job is Indexed and runs all its pods concurrently",
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/90124",
    "https://github.com/kubernetes/kubernetes/issues/45213",
  ],
  reasons: { QuotaDenied: "a ResourceQuota rejects its pods" },
  kubectlReasons: ["FailedCreate"],
  startsAt: attemptsFrom,
  evaluate(job, cluster, now) {
    const rejection = rejectionOf(job, cluster, now);
    if (rejection?.by !== "quota") return undefined;
    const { namespace = "" } = job.metadata;
    const quota = rejection.name;
    const required = requiredResources(rejection.words);
    const why = quoted(required ? `they must specify ${required}` : shortage(rejection.words));
    return {
      reason: "QuotaDenied",
      ...rejectionFacts(rejection),
      ...((Boolean(required) || isUnused(rejection.words)) && { detail: "NeverFits" }),
      ...(takesTurns(job) && { thresholds: infoAfter(WARNING_MS), mayFollowFromPods: true }),
      message: `${missingPodsClause(job)}ResourceQuota ${quota ? `${oneLine(quota)} ` : ""}in namespace ${oneLine(namespace)} rejects the pods${why && `: ${why}`}`,
      next: [...stepsForCause({ reason: "FailedCreate", message: rejection.text }, { job }), readEvents("Job", job)],
      ...quotaCause(namespace, quota),
    };
  },
};

/**
 * Whether the Job still makes progress under the quota, because each pod that ends makes room for the next. An Indexed
 * Job that runs all of its pods at once may not, since they can wait for each other.
 */
function takesTurns({ spec, status }: DeepReadonly<Job>): boolean {
  const { completionMode, parallelism = 1, completions = 1 } = spec;
  return (status.active ?? 0) > 0 && (completionMode !== "Indexed" || parallelism < completions);
}

const USAGE = /used: (\S+), limited: (\S+)/;

/**
 * Describes the quota's limit. It leaves out the current usage, which changes with every other pod in the namespace.
 */
function shortage(words: string): string {
  const limited = USAGE.exec(words)?.[2];
  if (limited === undefined) return words;
  return isUnused(words)
    ? `each pod needs more than the quota's limit of ${limited}`
    : `it is full, with a limit of ${limited}`;
}

function isUnused(words: string): boolean {
  const used = USAGE.exec(words)?.[1];
  return used?.split(",").every((usage) => usage.endsWith("=0")) === true;
}
