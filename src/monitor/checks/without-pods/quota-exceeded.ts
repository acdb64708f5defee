import { oneLine } from "../../../runtime/base/index.ts";
import type { Job } from "../../../runtime/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  attemptsFrom,
  quotaCause,
  rejectionFacts,
  rejectionOf,
  requiredResources,
  stepsForCause,
} from "../../objects/index.ts";
import { quoted, readEvents, warningAfter } from "../../findings/index.ts";

export const quotaExceeded: Check<Job> = {
  id: "quota-exceeded",
  title: "Quota blocks the Job's pods",
  description: "A ResourceQuota rejects the Job's pods.",
  detects: "The Job has no pods, and its `FailedCreate` events name a ResourceQuota.",
  healthyCase: "The quota was exceeded for a short time. There are no new events, and the Job has an active pod.",
  explanation:
    "The Job controller retries forever, and no condition of the Job reports the problem. Rejected pods do not count toward `backoffLimit`.",
  remedy: [
    "Compare the quota's limits with its current usage.",
    "Delete unused objects, or raise the quota.",
    "If the quota requires requests or limits that the pod does not have, add them where the Job comes from.",
  ],
  thresholds: warningAfter(5 * 60_000),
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
      message: `ResourceQuota ${quota ? `${oneLine(quota)} ` : ""}in namespace ${oneLine(namespace)} rejects the pods${why && `: ${why}`}`,
      next: [...stepsForCause({ reason: "FailedCreate", message: rejection.text }, { job }), readEvents("Job", job)],
      ...quotaCause(namespace, quota),
    };
  },
};

/** Omits the usage, which changes with every other pod of the namespace. */
function shortage(words: string): string {
  const [, used, limited] = /used: (\S+), limited: (\S+)/.exec(words) ?? [];
  if (used === undefined) return words;
  const isUnused = used.split(",").every((usage) => usage.endsWith("=0"));
  return isUnused ? `each needs more than its limit of ${limited}` : `it is full, with a limit of ${limited}`;
}
