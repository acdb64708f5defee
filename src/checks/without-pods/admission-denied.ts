import { oneLine } from "../../library/base/index.ts";
import type { DeepReadonly, Job } from "../../library/kube/index.ts";
import { type Check, describeThresholds } from "../definition.ts";
import {
  type AgeThresholds,
  criticalAfter,
  quoted,
  type RawFinding,
  readEvents,
  warningAfter,
} from "../../cluster/findings/index.ts";
import {
  attemptsFrom,
  missingPodsClause,
  type PodRejection,
  rejectionFacts,
  rejectionOf,
  stepsForCause,
  violations,
} from "../../cluster/objects/index.ts";

const WEBHOOK_FAILED: AgeThresholds = criticalAfter(3 * 60_000);

/** A rule that rejects one Job is less urgent than a webhook that blocks all of them. */
const DENIED: AgeThresholds = warningAfter(5 * 60_000);

/** OpenShift lists every security context constraint, but only those that the pod may use say what is wrong with it. */
const UNUSABLE_CONSTRAINT = /provider "[^"]*": Forbidden: not usable by user or serviceaccount(, )?/g;

export const admissionDenied: Check<Job> = {
  id: "admission-denied",
  title: "Admission rejects the Job's pods",
  description: "A webhook, admission policy, Pod Security level or LimitRange rejects the Job's pods.",
  detects:
    "The Job is missing some or all of its pods, and its `FailedCreate` events name a webhook, a policy or another admission rule.",
  healthyCase: "A webhook was restarting, and the Job controller's next attempt succeeds.",
  explanation:
    "The API server rejects the Job's pods. A webhook that does not respond blocks every object that it must admit; a webhook or policy that rejects a pod affects only this Job. The Job controller retries forever, and rejected pods do not count toward `backoffLimit`. A rejection is reported until a pod is created. If the request fails instead, for example because a webhook times out, this check reports the failure for 15 minutes after its last event. After that, `no-pods` reports the Job.",
  remedy: [
    "If a webhook isn't responding, check that its Service has endpoints and that its certificate is valid.",
    "If the pod is rejected, read the event and fix the pod template where it is defined, such as in the CronJob.",
    "An existing Job's template can't be changed, so delete the Job if its owner will create a new one.",
  ],
  thresholds: WEBHOOK_FAILED,
  severity: `for \`WebhookFailed\`, ${describeThresholds(WEBHOOK_FAILED)}. For other reasons, ${describeThresholds(DENIED)}`,
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/93783",
    "https://github.com/kubernetes-sigs/jobset/issues/361",
    "https://github.com/cloudnative-pg/cloudnative-pg/issues/4147",
    "https://github.com/hjacobs/kube-job-cleaner/pull/9",
  ],
  reasons: {
    WebhookFailed: "an admission webhook does not respond",
    WebhookDenied: "an admission webhook rejects its pods",
    PolicyDenied: "an admission policy rejects its pods",
    PodSecurityDenied: "Pod Security rejects its pods",
    LimitRangeDenied: "a LimitRange rejects its pods",
    AdmissionDenied: "the API server rejects its pods",
  },
  kubectlReasons: ["FailedCreate"],
  startsAt: attemptsFrom,
  evaluate(job, cluster, now) {
    const rejection = rejectionOf(job, cluster, now);
    const denial = rejection && describeDenial(rejection, job);
    if (!denial) return undefined;
    const { message, ...finding } = denial;
    const why = quoted(
      rejection.by === "podSecurity"
        ? violations(rejection.words)
        : rejection.words.replaceAll(UNUSABLE_CONSTRAINT, ""),
    );
    return {
      ...finding,
      ...rejectionFacts(rejection),
      message: `${missingPodsClause(job)}${message}${why && `: ${why}`}`,
      sharedText: why,
      next: [...stepsForCause({ reason: "FailedCreate", message: rejection.text }, { job }), readEvents("Job", job)],
      ...(rejection.by === "webhookFailed" ? {} : { thresholds: DENIED, mayFollowFromPods: true }),
    };
  },
};

type DenialText = Pick<RawFinding, "reason" | "problem" | "message" | "cause" | "suspect">;

/** Returns undefined for rejections that other checks report. */
function describeDenial({ by, name, words }: PodRejection, job: DeepReadonly<Job>): DenialText | undefined {
  const { namespace = "" } = job.metadata;
  const [printed, where] = [oneLine(name), oneLine(namespace)];
  const cause = `webhook ${printed}`;
  switch (by) {
    case "webhookFailed":
      if (words.includes("x509: ")) {
        const problem = "an admission webhook's certificate is not trusted";
        return {
          reason: "WebhookFailed",
          problem,
          message: `The certificate of webhook ${printed} is not trusted`,
          cause,
        };
      }
      return { reason: "WebhookFailed", message: `Webhook ${printed} does not respond`, cause };
    case "webhookDenied":
      return { reason: "WebhookDenied", message: `Webhook ${printed} rejects the pods`, cause, suspect: cause };
    case "policy":
      return {
        reason: "PolicyDenied",
        message: `Admission policy ${printed} rejects the pods`,
        cause: `policy ${printed}`,
      };
    case "podSecurity":
      return {
        reason: "PodSecurityDenied",
        message: `The pods violate the Pod Security level ${printed} of namespace ${where}`,
        cause: `pod security of namespace ${where}`,
      };
    case "limitRange":
      return {
        reason: "LimitRangeDenied",
        message: name
          ? `The pods violate a per-${printed} limit in namespace ${where}`
          : `The pods request more than their limit, which is probably a LimitRange default in namespace ${where}`,
      };
    case "forbidden":
      return { reason: "AdmissionDenied", message: "The API server rejects the pods" };
    case "other":
      return { reason: "AdmissionDenied", message: "The API server fails to create the pods" };
    default:
      return undefined;
  }
}
