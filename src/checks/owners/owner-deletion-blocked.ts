// Reports a deleted owner whose finalizer is waiting for a cleanup Job.
//
// Suppose that someone deletes a Terraform resource, and its destroy Job fails on expired credentials. The finalizer
// then stays forever. We say nothing while a destroy Job is running. Otherwise the newest one, or the lack of any,
// determines the reason.
import type { DeepReadonly, Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  type ClusterView,
  conditionOf,
  finishedSince,
  hasOp,
  isRunning,
  jobsOfOwner,
  lookupResources,
  ownerEvents,
  type OwnerObject,
  type OwnerRules,
  waitLines,
} from "../../cluster/objects/index.ts";
import { matcherOf } from "../../cluster/expressions/index.ts";
import { latestOf, nameOf, quoted, readLog, type Since, sinceOf, warningAfter } from "../../cluster/findings/index.ts";

export function ownerDeletionBlocked(rules: OwnerRules): Check<OwnerObject> {
  return {
    id: "owner-deletion-blocked",
    title: "Owner cannot be deleted",
    description: "The owner cannot be deleted, because its destroy Job has not succeeded.",
    detects:
      "The owner has a `deletionTimestamp` and a finalizer, and its destroy Job has failed, does not exist, or cannot be created in a terminating namespace.",
    healthyCase: "The destroy Job is still running.",
    explanation:
      "The owner's controller removes its finalizer after a cleanup Job (the destroy Job) has deleted what the owner represents, such as cloud resources. That Job will not succeed without help, so the owner and everything that waits for its deletion remain.",
    remedy: [
      "Read the failed Job's log, and fix the cause, such as bad credentials, broken state or a wrong image.",
      "Nothing can be created in a terminating namespace. Destroy the resources by hand.",
      "Remove the finalizer only after all resources are destroyed.",
    ],
    thresholds: warningAfter(15 * 60_000),
    sources: [
      "https://github.com/GalleyBytes/terraform-operator/issues/104",
      "https://github.com/ray-project/kuberay/issues/3388",
      "https://github.com/pingcap/tidb-operator/issues/2888",
      "https://github.com/kubevela/terraform-controller/issues/169",
      "https://github.com/hashicorp/terraform-k8s/issues/17",
    ],
    reasons: {
      DestroyJobFailed: "its destroy Job has failed",
      FinalizerNotRemoved: "its destroy Job has completed, but a finalizer remains",
      DestroyJobNotFound: "it is being deleted, but has no destroy Job",
      NamespaceTerminating: "its destroy Job cannot be created in a terminating namespace",
    },
    kubectlReasons: ["Terminating"],
    evaluate(owner, cluster) {
      const { namespace = "", deletionTimestamp } = owner.metadata;
      const deleted = sinceOf(deletionTimestamp, "metadata.deletionTimestamp");
      const finalizers = owner.metadata.finalizers?.filter((finalizer) => waitsForJob(finalizer, rules)) ?? [];
      const problem = deleted && finalizers.length > 0 ? findBlocker(owner, deleted, rules, cluster) : undefined;
      if (!problem) return undefined;
      const { job, ...finding } = problem;
      return {
        ...finding,
        evidence: [
          `${nameOf(rules.resource.kind, owner)}: deletionTimestamp ${quoted(deletionTimestamp)}, finalizers ${quoted(finalizers.join(", "))}`,
          ...waitLines(owner, rules),
        ],
        next: [ownerEvents(owner, rules), ...(job ? [readLog(job)] : [])],
        ...(finding.reason === "NamespaceTerminating" ? { cause: `namespace ${quoted(namespace)}` } : {}),
      };
    },
  };
}

function waitsForJob(finalizer: string, { finalizers }: OwnerRules): boolean {
  return finalizers === undefined || finalizers.some((prefix) => matcherOf(`${prefix}*`)(finalizer));
}

interface DeletionBlocker extends Since {
  readonly reason: string;
  readonly message: string;
  readonly job?: DeepReadonly<Job>;
}

function findBlocker(
  owner: DeepReadonly<OwnerObject>,
  deleted: Since,
  rules: OwnerRules,
  cluster: ClusterView,
): DeletionBlocker | undefined {
  const jobs = jobsOfOwner(owner, rules, cluster);
  // An owner without any Jobs may be waiting for something else, unless the rules say that this finalizer needs a Job.
  if (!jobs || (jobs.length === 0 && rules.finalizers === undefined)) return undefined;
  const destroyJobs = jobs.filter((job) => isDestroyJob(job, deleted, rules));
  if (destroyJobs.some(isRunning)) return undefined;
  const [newest] = destroyJobs;
  return newest ? finishedJob(newest, deleted) : noDestroyJob(owner, deleted, jobs.find(isRunning), cluster);
}

/** If Jobs have no label for their operation, every Job that was created after the deletion counts as a destroy Job. */
function isDestroyJob(job: DeepReadonly<Job>, deleted: Since, rules: OwnerRules): boolean {
  if (hasOp(job, rules.jobs.destroyOps, rules)) return true;
  return rules.jobs.opLabel === undefined && Date.parse(job.metadata.creationTimestamp ?? "") >= deleted.sinceMs;
}

function finishedJob(job: DeepReadonly<Job>, deleted: Since): DeletionBlocker | undefined {
  const since = latestOf(finishedSince(job), deleted);
  if (!since) return undefined;
  const name = nameOf("Job", job);
  return conditionOf(job, "Failed")
    ? { ...since, reason: "DestroyJobFailed", message: `${name} has failed`, job }
    : { ...since, reason: "FinalizerNotRemoved", message: `${name} has completed, but the finalizer remains`, job };
}

function noDestroyJob(
  { metadata }: DeepReadonly<OwnerObject>,
  deleted: Since,
  running: DeepReadonly<Job> | undefined,
  cluster: ClusterView,
): DeletionBlocker {
  const { namespace } = metadata;
  const found = namespace === undefined ? null : cluster.find(lookupResources.namespaces, { name: namespace });
  const terminating = sinceOf(found?.metadata.deletionTimestamp, "Namespace metadata.deletionTimestamp");
  if (!terminating) {
    const message = `There is no destroy Job${running ? `, and ${nameOf("Job", running)} is still running` : ""}`;
    return { ...deleted, reason: "DestroyJobNotFound", message, ...(running ? { job: running } : {}) };
  }
  const message = `Namespace ${quoted(namespace)} is terminating, so the destroy Job cannot be created`;
  return { ...(latestOf(terminating, deleted) ?? deleted), reason: "NamespaceTerminating", message };
}
