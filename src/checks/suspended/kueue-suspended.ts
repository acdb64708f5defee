import { oneLine } from "../../library/base/index.ts";
import type { Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  describeObject,
  nameOf,
  READ_KUEUE_LOG,
  readEvents,
  sinceOf,
  warningAfter,
  WORKLOADS,
} from "../../cluster/findings/index.ts";
import { ADMISSION_GATE, conditionOf, kueueWaitOf, workloadFrom } from "../../cluster/objects/index.ts";

export const kueueSuspended: Check<Job> = {
  id: "kueue-suspended",
  title: "Admitted Job is still suspended",
  description: "Kueue admitted the Job, but the Job is still suspended.",
  detects:
    "The Job's Workload has the `Admitted` condition but not `Finished`, and `spec.suspend` is true. Or a pod with such a Workload still has Kueue's admission gate.",
  healthyCase: "The Job was admitted seconds ago, or its Workload is still queued.",
  explanation:
    "Kueue has reserved quota for the Job, but has not set `spec.suspend` to false. Kueue's Job controller is down, is failing, or is not allowed to update the Job. Meanwhile, the quota sits unused.",
  remedy: [
    "Search the kueue-controller-manager logs for this Job.",
    "Check that no webhook or policy rejects updates to the Job.",
    "Evict the Workload (set `spec.active` to false, then to true), so that Kueue admits it again.",
  ],
  thresholds: warningAfter(5 * 60_000),
  sources: [
    "https://github.com/kubernetes-sigs/kueue/issues/1726",
    "https://github.com/kubernetes-sigs/kueue/issues/3936",
    "https://github.com/kubernetes-sigs/kueue/issues/3140",
  ],
  reasons: { AdmittedNotStarted: "Kueue admitted it, but it is still suspended" },
  startsAt: workloadFrom,
  evaluate(job, cluster, now) {
    const { held, workload } = kueueWaitOf(job, cluster, now) ?? {};
    // An admitted owner may start its Jobs one after the other.
    if (!workload || held === "owner" || conditionOf(workload, "Finished")) return undefined;
    const since = sinceOf(conditionOf(workload, "Admitted")?.lastTransitionTime, "Workload condition Admitted");
    if (!since) return undefined;
    const clusterQueue = oneLine(workload.status.admission?.clusterQueue ?? "");
    return {
      reason: "AdmittedNotStarted",
      ...since,
      message: `Kueue admitted the Job${clusterQueue && ` to ClusterQueue ${clusterQueue}`}, but has not ${held === "pod" ? "removed its pod's scheduling gate" : "resumed it"}`,
      evidence: [
        `${nameOf("Workload", workload)}: Admitted=True`,
        `${nameOf("Job", job)}: ${held === "pod" ? `a pod has the gate ${ADMISSION_GATE}` : "spec.suspend true"}`,
      ],
      next: [describeObject(WORKLOADS, workload, "Check the Workload."), readEvents("Job", job), READ_KUEUE_LOG],
    };
  },
};
