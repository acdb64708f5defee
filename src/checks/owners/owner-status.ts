// Reports an owner whose status contradicts its Job.
//
// Suppose that a Job fails, but the operator misses the event, so its custom resource says "Provisioning" forever. We
// only compare the two once they should agree: the status must describe the current generation, and none of the
// relevant Jobs may still be running.
import { type DeepReadonly, type Job, resources } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  type ClusterView,
  conditionOf,
  conditionSince,
  conditionsOf,
  finishedSince,
  hasOp,
  isBehind,
  isRunning,
  jobsOfOwner,
  ownerEvents,
  type OwnerObject,
  type OwnerPhase,
  type OwnerRules,
  phaseOf,
  ownerText,
  waitLines,
} from "../../cluster/objects/index.ts";
import { latestOf, nameOf, quoted, readLog, type Since, warningAfter } from "../../cluster/findings/index.ts";

export function ownerStatus(rules: OwnerRules): Check<OwnerObject> {
  return {
    id: "owner-status",
    title: "Owner status does not match its Job",
    description: "The owner's status contradicts the status of its Job.",
    detects:
      "The newest Job has failed, but the owner reports success or progress. Or that Job has completed, but the owner reports progress or a failure. Or the owner is waiting for a finished Job, or its conditions contradict each other.",
    healthyCase:
      "The owner's `observedGeneration` is out of date, a newer Job is running, or the owner's status changed after its Job had finished.",
    explanation:
      "The owner's controller didn't see the Job finish, stopped between two updates, or ignores failed Jobs. Anything that depends on the owner is waiting for a status that will never change.",
    remedy: [
      "Check the logs of the controller that manages the owner.",
      "Change the owner, for example by adding an annotation, so that its controller reconciles it.",
      "If the Job has failed, read its log, and correct the owner's spec or the image.",
    ],
    thresholds: warningAfter(5 * 60_000),
    sources: [
      "https://github.com/kubevela/terraform-controller/issues/383",
      "https://github.com/kubevela/terraform-controller/issues/126",
      "https://github.com/kubeflow/spark-operator/pull/2932",
      "https://github.com/devantler-tech/platform/issues/2820",
      "https://github.com/fluxcd/kustomize-controller/issues/686",
    ],
    reasons: {
      ReadyWithFailedJob: "it reports success, but its newest Job has failed",
      ProgressingWithFailedJob: "it reports progress, but its newest Job has failed",
      ProgressingWithCompletedJob: "it reports progress, but its newest Job has completed",
      FailedWithCompletedJob: "it reports a failure, but its newest Job has completed",
      ActiveJobFinished: "it is waiting for a Job that has finished",
      ConflictingConditions: "its conditions contradict each other",
    },
    evaluate(owner, cluster) {
      if (isBehind(owner)) return undefined;
      const found =
        finishedActiveJob(owner, rules, cluster) ??
        compareWithNewestJob(owner, rules, cluster) ??
        conflictingConditions(owner, rules);
      if (!found) return undefined;
      const { generation = "not set" } = owner.metadata;
      const { status, fact, job, ...finding } = found;
      return {
        ...finding,
        message: `The status is ${quoted(status)}, but ${fact}`,
        evidence: [
          `${nameOf(rules.resource.kind, owner)}: ${quoted(status)}, generation ${generation}`,
          ...waitLines(owner, rules),
        ],
        next: [ownerEvents(owner, rules), ...(job ? [readLog(job)] : [])],
      };
    },
  };
}

interface Contradiction extends Since {
  readonly reason: string;
  /** The owner's condition, phase or field. */
  readonly status: string;
  /** What contradicts it. Safe to print. */
  readonly fact: string;
  readonly job?: DeepReadonly<Job>;
}

function finishedActiveJob(
  owner: DeepReadonly<OwnerObject>,
  rules: OwnerRules,
  cluster: ClusterView,
): Contradiction | undefined {
  const name = ownerText(owner, rules.activeJob);
  if (name === undefined) return undefined;
  const job = cluster.find(resources.jobs, { namespace: owner.metadata.namespace ?? "", name });
  const finished = job ? finishedSince(job) : undefined;
  if (!job || !finished) return undefined;
  return { ...finished, reason: "ActiveJobFinished", status: `${rules.activeJob} ${name}`, fact: endText(job), job };
}

function compareWithNewestJob(
  owner: DeepReadonly<OwnerObject>,
  rules: OwnerRules,
  cluster: ClusterView,
): Contradiction | undefined {
  const phase = phaseOf(owner, rules);
  if (!phase || phase.phase === "other") return undefined;
  const { readyOps } = rules.jobs;
  const jobs = jobsOfOwner(owner, rules, cluster)?.filter((job) => !readyOps || hasOp(job, readyOps, rules)) ?? [];
  const [newest] = jobs;
  if (!newest || jobs.some(isRunning)) return undefined;
  const finished = finishedSince(newest);
  const reason = finished && classifyMismatch(phase, newest, finished);
  const since = latestOf(finished, phase.since);
  if (reason === undefined || !since) return undefined;
  return { ...since, reason, status: phase.text, fact: endText(newest), job: newest };
}

function classifyMismatch({ phase, since }: OwnerPhase, job: DeepReadonly<Job>, finished: Since): string | undefined {
  const hasFailed = conditionOf(job, "Failed") !== undefined;
  if (phase === "ready") return hasFailed ? "ReadyWithFailedJob" : undefined;
  // A status that changed after the Job had finished is about the next step.
  if (since && since.sinceMs > finished.sinceMs) return undefined;
  if (phase === "progressing") return hasFailed ? "ProgressingWithFailedJob" : "ProgressingWithCompletedJob";
  return hasFailed ? undefined : "FailedWithCompletedJob";
}

function endText(job: DeepReadonly<Job>): string {
  const { type = "", reason = "" } = conditionOf(job, "Complete", "Failed") ?? {};
  return `${nameOf("Job", job)} is ${type}${reason && ` (${quoted(reason)})`}`;
}

function conflictingConditions(owner: DeepReadonly<OwnerObject>, rules: OwnerRules): Contradiction | undefined {
  const conditions = conditionsOf(owner);
  const ready = conditions.find(({ type, status }) => rules.ready.includes(type) && status === "True");
  const other = conditions.find(({ type, status }) => rules.agreeing.includes(type) && status === "False");
  const since = ready && other && latestOf(conditionSince(ready), conditionSince(other));
  if (!since) return undefined;
  const fact = `${quoted(other.type)} is False`;
  return { ...since, reason: "ConflictingConditions", status: `${ready.type}=True`, fact };
}
