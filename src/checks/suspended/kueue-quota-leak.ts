import { oneLine } from "../../library/base/index.ts";
import {
  controllerOf,
  type DeepReadonly,
  isFinishedJob,
  type Job,
  keyOf,
  type OwnerReference,
  resources,
} from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import { type ClusterView, conditionOf, finishedSince, type KueueWorkload } from "../../cluster/objects/index.ts";
import {
  changes,
  describeObject,
  latestOf,
  nameOf,
  type RawFinding,
  type Since,
  sinceOf,
  warningAfter,
  WORKLOADS,
} from "../../cluster/findings/index.ts";

export const kueueQuotaLeak: Check<KueueWorkload> = {
  id: "kueue-quota-leak",
  title: "Finished Job still holds quota",
  description: "A Kueue Workload holds quota for a Job that has finished or been deleted.",
  detects:
    "A Workload has the `QuotaReserved` condition but not `Finished`, and its Job has finished or no longer exists.",
  healthyCase: "The Job has just been admitted or has just finished. Workloads of other types are not checked.",
  explanation:
    "Kueue didn't see the Job finish, or a finalizer is holding the Workload. Other Jobs wait for the quota even though nothing is using it.",
  remedy: [
    "Delete the Workload. This releases its quota.",
    "If the Workload remains, check its finalizers and whether kueue-controller-manager is running.",
  ],
  thresholds: warningAfter(15 * 60_000),
  sources: [
    "https://github.com/kubernetes-sigs/kueue/issues/10407",
    "https://github.com/kubernetes-sigs/kueue/issues/14811",
  ],
  reasons: {
    JobFinished: "it holds quota for a Job that has finished",
    JobNotFound: "it holds quota for a Job that no longer exists",
  },
  evaluate(workload, cluster, now) {
    const owner = controllerOf(workload);
    const reserved = conditionOf(workload, "QuotaReserved");
    if (owner?.kind !== "Job" || !reserved || conditionOf(workload, "Finished")) return undefined;
    const job = jobOf(workload, owner, cluster);
    if (job === undefined || (job && !isFinishedJob(job))) return undefined;
    const since = job
      ? latestOf(sinceOf(reserved.lastTransitionTime, "Workload condition QuotaReserved"), finishedSince(job))
      : jobDeletedSince(workload, `${owner.uid} ${reserved.lastTransitionTime}`, cluster, now);
    return since && { ...since, ...describeLeak(workload, owner, job) };
  },
};

function describeLeak(
  workload: DeepReadonly<KueueWorkload>,
  owner: DeepReadonly<OwnerReference>,
  job: DeepReadonly<Job> | null,
): Omit<RawFinding, keyof Since> {
  const { namespace = "", finalizers = [] } = workload.metadata;
  const jobName = `Job ${oneLine(keyOf({ namespace, name: owner.name }))}`;
  const clusterQueue = oneLine(workload.status.admission?.clusterQueue ?? "");
  return {
    reason: job ? "JobFinished" : "JobNotFound",
    message: `${jobName} ${job ? "has finished" : "no longer exists"}, but its Workload still holds quota`,
    evidence: [
      `${nameOf("Workload", workload)}: QuotaReserved=True, ClusterQueue ${clusterQueue || "not set"}, finalizers ${oneLine(finalizers.join(" ")) || "none"}`,
      job
        ? `${jobName}: condition ${conditionOf(job, "Complete", "Failed")?.type}`
        : `${jobName}: not found with UID ${oneLine(owner.uid)}`,
    ],
    next: [describeObject(WORKLOADS, workload, "Check the Workload."), changes.deleteWorkload(workload)],
    ...(clusterQueue ? { cause: `clusterqueue ${clusterQueue}` } : {}),
  };
}

/** Returns null if the Job no longer exists, even if another one has its name. */
function jobOf(
  { metadata: { namespace = "" } }: DeepReadonly<KueueWorkload>,
  { name, uid }: DeepReadonly<OwnerReference>,
  cluster: ClusterView,
): DeepReadonly<Job> | null | undefined {
  const job = cluster.find(resources.jobs, { namespace, name });
  return job && job.metadata.uid !== uid ? null : job;
}

/**
 * Returns when the Job was deleted. The garbage collector normally deletes the Workload with it, which gives us a
 * timestamp. Otherwise we use the time when we first noticed.
 */
function jobDeletedSince(
  workload: DeepReadonly<KueueWorkload>,
  leak: string,
  cluster: ClusterView,
  now: number,
): Since {
  const deleted = sinceOf(workload.metadata.deletionTimestamp, "Workload metadata.deletionTimestamp");
  return deleted ?? cluster.unchangedSince(workload, "deleted Job", leak, now);
}
