import { oneLine } from "../../base/index.ts";
import type { Job } from "../../kube/index.ts";
import type { Check } from "../check.ts";
import { attemptsFrom, rejectionLine, rejectionOf } from "../state/rejected-pods.ts";
import { readEvents, shell } from "../text.ts";
import { warningAfter } from "../thresholds.ts";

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
    return {
      reason: "QuotaDenied",
      sinceMs: rejection.sinceMs,
      sinceSource: rejection.sinceSource,
      message: `ResourceQuota ${quota ? `${oneLine(quota)} ` : ""}in namespace ${oneLine(namespace)} rejects the pods`,
      evidence: [rejectionLine(rejection)],
      next: [
        {
          text: "Compare the quota's limits with its usage.",
          command: quota
            ? shell`kubectl -n ${namespace} describe resourcequota ${quota}`
            : shell`kubectl -n ${namespace} describe resourcequota`,
        },
        readEvents("Job", job),
      ],
      ...(quota ? { cause: `quota ${oneLine(namespace)}/${oneLine(quota)}` } : {}),
    };
  },
};
