import { oneLine, pluralize } from "../../../runtime/base/index.ts";
import type { Job } from "../../../runtime/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  controllerCause,
  controllerSteps,
  criticalAfter,
  firstLines,
  latestOf,
  nameOf,
  type RawFinding,
  sinceOf,
  warningAfter,
} from "../../findings/index.ts";
import {
  conditionOf,
  graceEndOf,
  inGraceUntil,
  isTerminating,
  lingeringFacts,
  lingeringLine,
  lingeringPods,
  nodeClause,
  nodeOf,
} from "../../objects/index.ts";

const GRACE_MS = 5 * 60_000;

export const failureNotRecorded: Check<Job> = {
  id: "failure-not-recorded",
  title: "Job failure is not recorded",
  description: "The Job has the condition `FailureTarget` but never gets `Failed`.",
  ...endingCheck({ interim: "FailureTarget", terminal: "Failed", result: "failed" }),
  explanation:
    "The Job has failed. The Job controller adds the condition `Failed` only after all pods have terminated and are counted. Until then, alerts and controllers that wait for `Failed` see a running Job.",
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/125909",
    "https://github.com/karmada-io/karmada/issues/7844",
  ],
};

/** The Job controller first adds the interim condition, and the terminal one after all pods have terminated and are counted. */
interface Ending {
  readonly interim: "FailureTarget" | "SuccessCriteriaMet";
  readonly terminal: "Failed" | "Complete";
  readonly result: "failed" | "succeeded";
}

/** What failure-not-recorded and success-not-recorded have in common. */
export function endingCheck(
  ending: Ending,
): Omit<Check<Job>, "id" | "title" | "description" | "explanation" | "sources"> {
  const { interim, terminal, result } = ending;
  return {
    detects: `The condition \`${interim}\` is True, \`${terminal}\` is missing, and no pod is within its grace period.`,
    healthyCase: `Pods are within their grace period. The Job becomes \`${terminal}\` after the last one has terminated.`,
    remedy: [
      "Find the pod that does not terminate, and check its node.",
      "If no pod is left, check that kube-controller-manager has a leader and can update the Job's status.",
    ],
    thresholds: criticalAfter(GRACE_MS),
    severity: "critical after 5m. `PodsTerminating` is a warning",
    reasons: {
      PodsTerminating: `it has ${result}, but a pod does not terminate`,
      UncountedPods: `it has ${result}, but its finished pods are not counted`,
      ConditionNotUpdated: `it has ${result}, but never gets the condition ${terminal}`,
    },
    startsAt: (job, cluster, now) => inGraceUntil(cluster.podsOf(job.metadata.uid), now),
    evaluate(job, cluster, now) {
      const decided = conditionOf(job, interim);
      const pods = cluster.podsOf(job.metadata.uid);
      if (!decided || conditionOf(job, terminal) || inGraceUntil(pods, now) !== undefined) return undefined;
      const since = latestOf(
        sinceOf(decided.lastTransitionTime, `Job condition ${interim}`),
        ...pods.filter(isTerminating).map(graceEndOf),
      );
      if (!since) return undefined;
      const { succeeded = [], failed = [] } = job.status.uncountedTerminatedPods ?? {};
      const uncounted = succeeded.length + failed.length;
      const lingering = lingeringPods(pods, now);
      const [first] = lingering;
      return {
        ...(first
          ? {
              reason: "PodsTerminating",
              thresholds: warningAfter(GRACE_MS),
              message: `${nameOf("Pod", first.pod)} still runs after its grace period${nodeClause(nodeOf(first.pod, cluster))}`,
              ...lingeringFacts(first, nodeOf(first.pod, cluster)),
            }
          : { ...unrecorded(uncounted, terminal), next: controllerSteps, cause: controllerCause.job }),
        ...since,
        evidence: [
          `${nameOf("Job", job)}: ${interim}=True (${oneLine(decided.reason ?? "no reason")}), terminating ${job.status.terminating ?? 0}, uncounted ${uncounted}`,
          ...firstLines(lingering.map(lingeringLine)),
        ],
      };
    },
  };
}

function unrecorded(uncounted: number, terminal: Ending["terminal"]): Pick<RawFinding, "reason" | "message"> {
  return uncounted > 0
    ? { reason: "UncountedPods", message: `The Job controller has not counted ${pluralize(uncounted, "finished pod")}` }
    : { reason: "ConditionNotUpdated", message: `The Job controller has not added the condition ${terminal}` };
}
