import { oneLine } from "../../library/base/index.ts";
import type { Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import { nameOf, printObject, warningAfter } from "../../cluster/findings/index.ts";
import { createdSince, hasEmptyStatus, isManagedElsewhere } from "../../cluster/objects/index.ts";

export const managerInactive: Check<Job> = {
  id: "manager-inactive",
  title: "Job's controller is not responding",
  description: "`spec.managedBy` names a controller that never updates the Job's status.",
  detects: "`spec.managedBy` names another controller, the Job's status is empty, and it has no pods.",
  healthyCase:
    "The Job is running in another cluster, and its status is being updated. Or the Job is suspended and waiting in Kueue.",
  explanation:
    "`spec.managedBy` makes the built-in Job controller ignore the Job, without an event or a condition. The named controller is down or not installed, or the name has a typo.",
  remedy: [
    "Check the value against the controller's documentation.",
    "Check that the controller is installed and running.",
    "If the value is wrong, delete the Job and create it again: the field is immutable.",
  ],
  thresholds: warningAfter(10 * 60_000),
  sources: [
    "https://github.com/kubernetes/enhancements/tree/master/keps/sig-apps/4368-support-managed-by-for-batch-jobs",
    "https://github.com/kubernetes-sigs/kueue/issues/1787",
  ],
  reasons: { ManagerInactive: "the controller in spec.managedBy has never updated its status" },
  evaluate(job, cluster) {
    const since = createdSince(job);
    if (!since || !isManagedElsewhere(job) || !hasEmptyStatus(job)) return undefined;
    if (cluster.podsOf(job.metadata.uid).length > 0) return undefined;
    const manager = oneLine(job.spec.managedBy ?? "");
    return {
      reason: "ManagerInactive",
      ...since,
      message: `Controller ${manager} has never updated the Job's status`,
      evidence: [`${nameOf("Job", job)}: spec.managedBy ${manager}, status {}, 0 pods`],
      next: [
        printObject("job", job, "Check the controller's name.", ".spec.managedBy"),
        { text: "Check that the controller is running.", command: "kubectl get deployments -A" },
      ],
      cause: `manager ${manager}`,
    };
  },
};
