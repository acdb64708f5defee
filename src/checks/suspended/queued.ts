import { oneLine } from "../../library/base/index.ts";
import { type DeepReadonly, isFinishedPod, type Job } from "../../library/kube/index.ts";
import type { Check, CheckInfo } from "../definition.ts";
import {
  ADMISSION_GATE,
  type ClusterView,
  conditionOf,
  conditionSince,
  hasAdmissionGate,
  isUnadmitted,
  type KueueWait,
  kueueWaitOf,
  lacksStatus,
  ownerEvents,
  type OwnerObject,
  type OwnerRules,
  ownerWait,
  type KueueWorkload,
} from "../../cluster/objects/index.ts";
import { infoAfter, kubectl, nameOf, quoted, WORKLOADS } from "../../cluster/findings/index.ts";

const info: CheckInfo = {
  id: "queued",
  title: "Job is queued",
  description: "The Job or its owner is waiting for quota, a lease or a dependency.",
  detects:
    "A suspended Job or its owner, such as a JobSet, has a Kueue queue label or a Workload that is not admitted. Or all its unfinished pods have Kueue's admission gate. Or one of an owner's conditions says what it is waiting for.",
  healthyCase:
    "This is a healthy case: the object is supposed to wait. It is listed as queued and never counted as stuck.",
  explanation:
    "The object continues on its own when its turn comes. If the wait is too long, check what the object is waiting for. Stalewatch reads Kueue's Workloads as `v1beta2`, or else as `v1beta1`.",
  remedy: [
    "Read the Workload's `QuotaReserved` condition, which says why there is no quota yet.",
    "If the Job waits longer than usual, check what is using its ClusterQueue's quota.",
    "For an owner, read the condition that says what it is waiting for.",
  ],
  thresholds: infoAfter(0),
  sources: ["https://kueue.sigs.k8s.io/docs/concepts/workload/"],
  reasons: { Queued: "it is waiting for quota", Waiting: "it is waiting for a lease or a dependency" },
};

export const queued: Check<Job> = {
  ...info,
  evaluate(job, cluster, now) {
    const wait = kueueWaitOf(job, cluster, now);
    if (!wait || !isQueued(job, wait, cluster)) return undefined;
    const { held, workload, queue, ...since } = wait;
    const where = queue === undefined ? "Kueue" : `LocalQueue ${oneLine(queue)}`;
    const state = held === "pod" ? `its pods have the gate ${ADMISSION_GATE}` : "spec.suspend true";
    return {
      reason: "Queued",
      ...since,
      message: `The Job is waiting ${held === "owner" ? "with its owner " : ""}in ${where} for ${workload ? missingAdmission(workload) : "admission"}`,
      evidence: [
        workload ? workloadLine(workload) : `${nameOf("Job", job)}: ${state}, queue ${oneLine(queue ?? "not set")}`,
      ],
      next: [
        {
          text: "Check why there is no quota yet.",
          command: workload
            ? kubectl(job)`describe ${WORKLOADS} ${workload.metadata.name}`
            : kubectl(job)`get ${WORKLOADS}`,
        },
        ...(queue === undefined
          ? []
          : [{ text: "Check the queue.", command: kubectl(job)`describe localqueue ${queue}` }]),
      ],
      state: "queued",
    };
  },
};

function isQueued(job: DeepReadonly<Job>, wait: KueueWait, cluster: ClusterView): boolean {
  if (wait.held === "owner") return isUnadmitted(wait);
  if (wait.held === "job") return Boolean(wait.workload) || wait.queue !== undefined;
  return cluster.podsOf(job.metadata.uid).every((pod) => isFinishedPod(pod) || hasAdmissionGate(pod));
}

function missingAdmission(workload: DeepReadonly<KueueWorkload>): string {
  if (lacksStatus(workload)) return "its turn: Kueue has not tried to admit it yet";
  const reserved = workload.status.conditions?.find(({ type }) => type === "QuotaReserved");
  if (reserved?.status === "True") return "its admission checks";
  return reserved?.message ? `quota: ${quoted(reserved.message)}` : "quota";
}

function workloadLine(workload: DeepReadonly<KueueWorkload>): string {
  const reserved = workload.status.conditions?.find(({ type }) => type === "QuotaReserved");
  const evicted = conditionOf(workload, "Evicted") ? ", evicted" : "";
  const { status = "not set", reason = "" } = reserved ?? {};
  return `${nameOf("Workload", workload)}: QuotaReserved=${oneLine(status)} ${oneLine(reason)}`.trimEnd() + evicted;
}

export function queuedOwner(rules: OwnerRules): Check<OwnerObject> {
  return {
    ...info,
    evaluate(owner) {
      const wait = ownerWait(owner, rules);
      const since = wait && conditionSince(wait.condition);
      if (!since) return undefined;
      const { type, status, message } = wait.condition;
      return {
        reason: "Waiting",
        ...since,
        message: `The owner is waiting (${quoted(wait.reason)}), and checks again after ${quoted(wait.interval)}`,
        evidence: [`${quoted(type)}=${quoted(status)} (${quoted(wait.reason)}): ${quoted(message)}`],
        next: [ownerEvents(owner, rules)],
        state: "queued",
      };
    },
  };
}
