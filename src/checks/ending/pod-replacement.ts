import type { Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import { isSuspended, lingeringPods, lostNodeOf, nextGraceEnd } from "../../cluster/objects/index.ts";
import { nameOf, warningAfter } from "../../cluster/findings/index.ts";
import { describeOverduePods } from "./pod-not-terminating.ts";

export const podReplacement: Check<Job> = {
  id: "pod-replacement",
  title: "Job cannot replace a pod",
  description: "The Job cannot replace a pod, because the old one won't terminate.",
  detects:
    "The Job is configured to replace pods only after they have terminated. It has no active pod, and its terminating pod is past its grace period.",
  healthyCase: "The old pod is within its grace period.",
  explanation:
    "With `podReplacementPolicy: Failed` or a `podFailurePolicy`, the Job creates a new pod only after the old one has terminated. The old pod's grace period is over, but the pod still exists, so nothing is running.",
  remedy: [
    "Find out why the old pod won't terminate. Check its node first.",
    "If the node is lost for good, delete the Node object or add the `node.kubernetes.io/out-of-service` taint.",
    "Force-delete the pod only if none of its processes can still be running, because the policy exists to keep two pods from running at once.",
  ],
  thresholds: warningAfter(5 * 60_000),
  sources: [
    "https://github.com/kubernetes/kubernetes/pull/117015",
    "https://github.com/kubernetes/enhancements/tree/master/keps/sig-apps/3939-allow-replacement-when-fully-terminated",
    "https://github.com/kubernetes-sigs/jobset/issues/576",
  ],
  reasons: {
    GracePeriodExceeded: "it cannot replace a pod that won't terminate",
    NodeLost: "it cannot replace a pod whose node is lost",
  },
  kubectlReasons: ["Terminating", "Unknown"],
  startsAt: (job, cluster, now) => nextGraceEnd(cluster.podsOf(job.metadata.uid), now),
  evaluate(job, cluster, now) {
    const { terminating = 0, active = 0 } = job.status;
    const { podReplacementPolicy, podFailurePolicy } = job.spec;
    const waits = podReplacementPolicy === "Failed" || podFailurePolicy !== undefined;
    if (!waits || terminating === 0 || active > 0 || isSuspended(job)) return undefined;
    const all = cluster.podsOf(job.metadata.uid);
    const line = `${nameOf("Job", job)}: active 0, terminating ${terminating}, podReplacementPolicy ${podReplacementPolicy ?? "not set"}`;
    const lost = lostNodeOf(all, cluster, now);
    if (lost) return { reason: "NodeLost", ...lost, evidence: [line, ...lost.evidence] };
    const overdue = describeOverduePods(lingeringPods(all, now), "has not terminated", cluster, now);
    return overdue && { reason: "GracePeriodExceeded", ...overdue, evidence: [line, ...overdue.evidence] };
  },
};
