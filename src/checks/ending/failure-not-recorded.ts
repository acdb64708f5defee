// Reports a Job whose outcome is decided, but which never gets its final condition. success-not-recorded.ts shares this
// logic.
//
// Suppose that a Job exceeds its deadline and gets `FailureTarget`, but one of its pods is on a dead node. `Failed` is
// only added once that pod is gone. If a pod explains the delay like this, the finding is a warning. If none does, we
// blame the Job controller, and it's critical.
import { oneLine, pluralize } from "../../library/base/index.ts";
import type { Condition, DeepReadonly, Job, Pod } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  controllerCause,
  controllerSteps,
  criticalAfter,
  nameOf,
  printObject,
  type RawFinding,
  readEvents,
  rfc3339,
  sinceOf,
  warningAfter,
} from "../../cluster/findings/index.ts";
import {
  byPodName,
  type ClusterView,
  conditionOf,
  conditionText,
  graceEndOf,
  inGraceUntil,
  isTerminating,
  lingeringLine,
  lingeringPods,
  listPods,
  lostNodeOf,
  nextNodeCheck,
} from "../../cluster/objects/index.ts";
import { describeOverduePods } from "./pod-not-terminating.ts";

/** How long the final condition may be missing before the finding becomes a warning or critical. */
const GRACE_MS = 5 * 60_000;

export const failureNotRecorded: Check<Job> = {
  id: "failure-not-recorded",
  title: "Job failure is not recorded",
  description: "The Job has the `FailureTarget` condition but never gets `Failed`.",
  ...endingCheck({ interim: "FailureTarget", terminal: "Failed", result: "failed" }),
  explanation:
    "The Job has failed. The Job controller adds the `Failed` condition only after all pods have terminated and are counted. Until then, alerts and controllers that wait for `Failed` see a running Job.",
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/125909",
    "https://github.com/karmada-io/karmada/issues/7844",
  ],
};

/** The Job controller first adds the interim condition, and the terminal one after all pods have terminated and are counted. */
interface EndConditions {
  readonly interim: "FailureTarget" | "SuccessCriteriaMet";
  readonly terminal: "Failed" | "Complete";
  readonly result: "failed" | "succeeded";
}

/** Builds what failure-not-recorded and success-not-recorded share: the Job has its interim condition, but not the terminal one. */
export function endingCheck(
  ending: EndConditions,
): Omit<Check<Job>, "id" | "title" | "description" | "explanation" | "sources"> {
  const { interim, terminal, result } = ending;
  return {
    detects: `The condition \`${interim}\` is True, \`${terminal}\` is missing${result === "failed" ? "" : ", and no pod is within its grace period"}.`,
    healthyCase: `${result === "failed" ? "The pods end within minutes" : "Pods are within their grace period"}. The Job becomes \`${terminal}\` after the last one has terminated.`,
    remedy: [
      "Find the pod that won't terminate, and check its node.",
      "If no pod is left, check that kube-controller-manager has a leader and can update the Job's status.",
    ],
    thresholds: criticalAfter(GRACE_MS),
    severity: "critical after 5m, but only a warning if the condition is waiting for a pod to terminate",
    reasons: {
      PodsTerminating: `it has ${result}, but a pod won't terminate`,
      ...(result === "failed" && { PodsEnding: "it has failed, but a pod is still within its grace period" }),
      UncountedPods: `it has ${result}, but its finished pods are not counted`,
      ConditionNotUpdated: `it has ${result}, but never gets the ${terminal} condition`,
    },
    startsAt: (job, cluster, now) => nextNodeCheck(cluster.podsOf(job.metadata.uid), now),
    evaluate(job, cluster, now) {
      const decided = conditionOf(job, interim);
      const since = decided && sinceOf(decided.lastTransitionTime, `Job condition ${interim}`);
      if (!decided || conditionOf(job, terminal)) return undefined;
      const pods = cluster.podsOf(job.metadata.uid);
      const uncounted = countUncounted(job);
      const line = statusLine(job, decided);
      const held = heldByPod(pods, cluster, now) ?? (result === "failed" ? inGrace(pods, decided, now) : undefined);
      if (held) {
        // Date the finding from the failure itself, even if the pod only got stuck later.
        const isOlder = result === "failed" && since && since.sinceMs < held.sinceMs;
        return {
          ...held,
          ...(isOlder && since),
          thresholds: warningAfter(GRACE_MS),
          evidence: [line, ...held.evidence],
        };
      }
      if (!since || inGraceUntil(pods, now) !== undefined) return undefined;
      if (job.status.terminating && !cluster.knowsPodsOf(job.metadata.uid)) {
        return result === "failed" ? { ...withUnreadPods(job, decided), ...since, evidence: [line] } : undefined;
      }
      return {
        ...unrecorded(uncounted, terminal),
        next: controllerSteps,
        cause: controllerCause.job,
        ...since,
        evidence: [line],
      };
    },
  };
}

/** The finding if the pods could not be read. They may still be in their grace period, so it does not blame the Job controller. */
function withUnreadPods(
  job: DeepReadonly<Job>,
  failure: DeepReadonly<Condition>,
): Pick<RawFinding, "reason" | "message" | "next" | "thresholds"> {
  return {
    reason: "PodsEnding",
    message: `The Job failed with ${conditionText(failure)}. Its status lists terminating pods, but they were not read`,
    next: [listPods(job, "Check which pods remain.")],
    thresholds: warningAfter(GRACE_MS),
  };
}

function countUncounted({ status }: DeepReadonly<Job>): number {
  const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {};
  return succeeded.length + failed.length;
}

function statusLine(job: DeepReadonly<Job>, { type, reason = "no reason" }: DeepReadonly<Condition>): string {
  return `${nameOf("Job", job)}: ${type}=True (${oneLine(reason)}), terminating ${job.status.terminating ?? 0}, uncounted ${countUncounted(job)}`;
}

function heldByPod(pods: readonly DeepReadonly<Pod>[], cluster: ClusterView, now: number): RawFinding | undefined {
  const lost = lostNodeOf(pods, cluster, now);
  if (lost) return { reason: "PodsTerminating", ...lost };
  const lingering = inGraceUntil(pods, now) === undefined ? lingeringPods(pods, now) : [];
  const overdue = describeOverduePods(lingering, "is still running after its grace period", cluster, now);
  return overdue && { reason: "PodsTerminating", ...overdue };
}

/** Reports a failed Job whose pod is in its grace period. That may last hours, and nothing else shows the failure meanwhile. */
function inGrace(
  pods: readonly DeepReadonly<Pod>[],
  failure: DeepReadonly<Condition>,
  now: number,
): RawFinding | undefined {
  const untilMs = inGraceUntil(pods, now);
  const pod = pods.filter((one) => isTerminating(one) && graceEndOf(one)?.sinceMs === untilMs).toSorted(byPodName)[0];
  const since = sinceOf(failure.lastTransitionTime, "Job condition FailureTarget");
  if (untilMs === undefined || !pod || !since) return undefined;
  const text = "Make the process exit on SIGTERM, or shorten the grace period in the Job's manifest.";
  return {
    reason: "PodsEnding",
    ...since,
    untilMs,
    message: `The Job failed with ${conditionText(failure)}. ${nameOf("Pod", pod)} is still running, and may continue until ${rfc3339(untilMs)}`,
    evidence: [lingeringLine({ pod, ...since })],
    next: [printObject("pod", pod, text, ".spec.terminationGracePeriodSeconds"), readEvents("Pod", pod)],
  };
}

function unrecorded(uncounted: number, terminal: EndConditions["terminal"]): Pick<RawFinding, "reason" | "message"> {
  return uncounted > 0
    ? { reason: "UncountedPods", message: `The Job controller has not counted ${pluralize(uncounted, "finished pod")}` }
    : { reason: "ConditionNotUpdated", message: `The Job controller has not added the ${terminal} condition` };
}
