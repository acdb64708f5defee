// The part of `kueue-inadmissible` that notices when Kueue itself isn't responding.
//
// Suppose that a Job's Workload still has no status after a few minutes. Kueue may be down, but it also writes nothing
// to Workloads behind the head of a StrictFIFO queue. So we only report it if the queues' counts show that no other
// Workload is waiting.
import type { DeepReadonly, Job } from "../../library/kube/index.ts";
import {
  describeObject,
  KUEUE_CAUSE,
  kueueSteps,
  latestOf,
  nameOf,
  quoted,
  type RawFinding,
  readEvents,
  type Since,
  sinceOf,
  warningAfter,
  WORKLOADS,
} from "../../cluster/findings/index.ts";
import {
  type ClusterView,
  type KueueWait,
  kueueWaitOf,
  lacksStatus,
  lookupResources,
  needsOwnWorkload,
  type KueueWorkload,
} from "../../cluster/objects/index.ts";
import { noAnswer } from "../controller-checks.ts";

const NO_ANSWER_MS = noAnswer.thresholds.warningMs;

/**
 * Never critical, because Kueue may be configured to ignore the namespace, or to admit nothing until another Workload's
 * pods are ready.
 */
const NO_ANSWER = { cause: KUEUE_CAUSE, thresholds: warningAfter(NO_ANSWER_MS) } as const;

/** Reports a Job that has no Workload, or whose Workload is next in line but has no status. */
export function kueueNoAnswer(job: DeepReadonly<Job>, cluster: ClusterView, now: number): RawFinding | undefined {
  const wait = kueueWaitOf(job, cluster, now, NO_ANSWER_MS);
  if (!wait) return undefined;
  const { workload, held } = wait;
  if (workload === null && held === "job" && needsOwnWorkload(job)) return missingWorkload(job, wait);
  if (!workload || !lacksStatus(workload)) return undefined;
  const since = untouchedSince(wait);
  const queues = now < since.sinceMs + NO_ANSWER_MS ? undefined : queuesWithoutOthers(workload, cluster);
  if (!queues) return undefined;
  return {
    reason: "WorkloadIgnored",
    ...since,
    message: "Kueue is not responding: it has not tried to admit the Job, although no other Workload is ahead of it",
    evidence: [`${nameOf("Workload", workload)}: status {}`, ...queues],
    next: [...kueueSteps, describeObject(WORKLOADS, workload, "Check the Workload.")],
    ...NO_ANSWER,
  };
}

/** Returns when `kueueNoAnswer` may find something. */
export function kueueNoAnswerAt(job: DeepReadonly<Job>, cluster: ClusterView, now: number): number | undefined {
  const wait = kueueWaitOf(job, cluster, now, NO_ANSWER_MS);
  return wait && untouchedSince(wait).sinceMs + NO_ANSWER_MS;
}

function missingWorkload(job: DeepReadonly<Job>, { sinceMs, sinceSource, queue }: KueueWait): RawFinding {
  return {
    reason: "WorkloadMissing",
    sinceMs,
    sinceSource,
    message: "Kueue is not responding: it has not created a Workload for the Job",
    evidence: [`${nameOf("Job", job)}: spec.suspend true, queue ${quoted(queue)}, no Workload`],
    next: [...kueueSteps, readEvents("Job", job)],
    ...NO_ANSWER,
  };
}

function untouchedSince({ sinceMs, sinceSource, workload }: KueueWait): Since {
  const since = { sinceMs, sinceSource };
  const created = sinceOf(workload?.metadata.creationTimestamp, "Workload metadata.creationTimestamp");
  return latestOf(since, created) ?? since;
}

/**
 * Returns the counts of the queues as evidence, or undefined if another Workload may wait. Kueue tries only the head of a StrictFIFO
 * ClusterQueue, and writes nothing to the Workloads behind it. That head may be in a namespace that cannot be read.
 */
function queuesWithoutOthers(
  { metadata: { namespace = "" }, spec: { queueName } }: DeepReadonly<KueueWorkload>,
  cluster: ClusterView,
): readonly string[] | undefined {
  const local = queueName ? cluster.find(lookupResources.localQueues, { namespace, name: queueName }) : undefined;
  // A running Kueue would have reported the missing queue in the Workload's status.
  if (local === null) return [`LocalQueue ${quoted(`${namespace}/${queueName}`)}: not found`];
  const name = local?.spec.clusterQueue;
  const shared = name ? cluster.find(lookupResources.clusterQueues, { name }) : undefined;
  if (!local || shared === undefined) return undefined;
  const inLocal = local.status.pendingWorkloads ?? 0;
  const inShared = shared?.status.pendingWorkloads ?? 0;
  // If the LocalQueue counts one Workload, that may be ours. Any count beyond that means that another one is waiting.
  if (Math.max(inLocal, inShared) > Math.min(inLocal, 1)) return undefined;
  return [
    `${nameOf("LocalQueue", local)}: pendingWorkloads ${inLocal}`,
    `ClusterQueue ${quoted(name)}: ${shared ? `pendingWorkloads ${inShared}` : "not found"}`,
  ];
}
