import { oneLine } from "../../library/base/index.ts";
import type { Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  attemptsFrom,
  missingPodsClause,
  rejectionFacts,
  rejectionOf,
  stepsForCause,
  withHookOrder,
} from "../../cluster/objects/index.ts";
import { readEvents, warningAfter } from "../../cluster/findings/index.ts";

export const serviceAccountMissing: Check<Job> = {
  id: "service-account-missing",
  title: "Job's ServiceAccount is missing",
  description: "The pod template names a ServiceAccount that does not exist.",
  detects:
    "The Job is missing some or all of its pods, and its `FailedCreate` events say that the ServiceAccount is not found.",
  healthyCase: "The ServiceAccount is created a few seconds after the Job, and the pods are then created normally.",
  explanation:
    "The API server rejects each pod. The Job controller retries forever, and rejected pods do not count toward `backoffLimit`.",
  remedy: [
    "Create the ServiceAccount, or correct its name where the Job is defined.",
    "If a chart or an operator should have created it, check why that failed.",
  ],
  thresholds: warningAfter(2 * 60_000),
  sources: ["https://github.com/kubernetes/kubernetes/issues/100726"],
  reasons: { ServiceAccountMissing: "its ServiceAccount does not exist" },
  kubectlReasons: ["FailedCreate"],
  startsAt: attemptsFrom,
  evaluate(job, cluster, now) {
    const rejection = rejectionOf(job, cluster, now);
    if (rejection?.by !== "serviceAccount") return undefined;
    const { namespace = "" } = job.metadata;
    const account = oneLine(`${namespace}/${rejection.name}`);
    return {
      reason: "ServiceAccountMissing",
      ...rejectionFacts(rejection),
      message: `${missingPodsClause(job)}ServiceAccount ${account} does not exist`,
      next: withHookOrder(job, rejection.text, [
        ...stepsForCause({ reason: "FailedCreate", message: rejection.text }, { job }),
        readEvents("Job", job),
      ]),
      cause: `serviceaccount ${account}`,
    };
  },
};
