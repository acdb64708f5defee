// Finds the pods of a Job with `spec.manualSelector`. The cache holds only pods with the job-name label, which these may lack.
import { compareText } from "../../../library/base/index.ts";
import { type DeepReadonly, type Job, JOB_NAME_LABEL } from "../../../library/kube/index.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";
import { conditionOf, isFinishing, isManagedElsewhere, isSuspended } from "./job.ts";
import { identifier, kubectl, type NextStep } from "../../findings/index.ts";

/** Returns a label that all pods of the Job have, and its value. Undefined if its manual selector names none. */
export function podLabelOf({ metadata, spec }: DeepReadonly<Job>): readonly [string, string] | undefined {
  if (!spec.manualSelector) return [JOB_NAME_LABEL, metadata.name];
  return Object.entries(spec.selector?.matchLabels ?? {}).sort(([a], [b]) => compareText(a, b))[0];
}

/** Returns the value of `kubectl get pods -l`. An empty one selects all pods. */
export function podSelectorOf(job: DeepReadonly<Job>): string {
  return podLabelOf(job)?.join("=") ?? "";
}

/** Whether the status alone shows that the Job is healthy or waits by design, so its pods are not worth a lookup. */
export function isExplainedByStatus(job: DeepReadonly<Job>): boolean {
  const { active = 0, ready = 0, terminating = 0 } = job.status;
  if (conditionOf(job, "Complete") || isManagedElsewhere(job)) return true;
  return terminating === 0 && !isFinishing(job) && (active === 0 ? isSuspended(job) : ready >= active);
}

/** Whether the status counts pods that are neither cached nor looked up, so their absence proves nothing. */
export function hasUnreadPods(job: DeepReadonly<Job>, cluster: ClusterView): boolean {
  if (!job.spec.manualSelector || isSuspended(job) || isManagedElsewhere(job)) return false;
  const { active = 0, terminating = 0 } = job.status;
  return active + terminating > 0 && !cluster.knowsPodsOf(job.metadata.uid);
}

export function listPods(job: DeepReadonly<Job>, text: string): NextStep {
  return { text, command: kubectl(job)`get pods -l ${identifier(podSelectorOf(job))}` };
}
