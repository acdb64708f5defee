import { type CheckId, type Finding, needsAttention } from "../../monitor/findings/index.ts";

// Decides which findings end a wait. Thresholds are made for alerts, and are longer than most pipelines.

/** A healthy Job passes through younger findings, such as a finished pod that is not counted yet. */
const PASSING_SECONDS = 5;
/** A Secret, a ServiceAccount or a claim that is applied together with its Job may arrive after it. */
const ROLLOUT_SECONDS = 30;

interface Lasting {
  readonly check: CheckId;
  readonly afterSeconds: number;
  /** Defaults to all. */
  readonly reason?: RegExp;
  /** The end of the message, after the names. Needed where one reason also covers what a retry can end. */
  readonly why?: RegExp;
}

/** Problems that no retry ends. A full quota, a full cluster, a rate limit and a webhook that does not answer are not among them. */
const LASTING: readonly Lasting[] = [
  { check: "image-pull", afterSeconds: 0, reason: /^(?:InvalidImageName|ErrImageNeverPull)$/ },
  { check: "image-pull", afterSeconds: 0, why: /^it is not (?:found|built for)/ },
  { check: "image-pull", afterSeconds: ROLLOUT_SECONDS, why: /unauthorized/ },
  { check: "container-config", afterSeconds: ROLLOUT_SECONDS, reason: /^CreateContainerConfigError$/ },
  { check: "service-account-missing", afterSeconds: ROLLOUT_SECONDS },
  { check: "volume-mount", afterSeconds: ROLLOUT_SECONDS, reason: /^VolumeClaimNotFound$/ },
  {
    check: "volume-mount",
    afterSeconds: ROLLOUT_SECONDS,
    why: /(?:secret|configmap) "[^"]*" not found|non-existent \w+ key/,
  },
  { check: "failure-not-recorded", afterSeconds: PASSING_SECONDS, reason: /^PodsEnding$/ },
  { check: "admission-denied", afterSeconds: 0, reason: /^(?:Webhook|Policy|PodSecurity|LimitRange)Denied$/ },
  { check: "quota-exceeded", afterSeconds: 0, why: /must specify|more than its limit/ },
  { check: "kueue-inadmissible", afterSeconds: ROLLOUT_SECONDS, reason: /^(?:QueueNotFound|ExceedsMaxQuota)$/ },
];

/** Whether `--fail-fast` ends at this finding: its problem is lasting, or has become a warning. */
export function needsPerson(finding: Finding): boolean {
  const { check, reason, message, severity, ageSeconds, silencedUntil } = finding;
  // A slow Job may still succeed.
  if (silencedUntil !== undefined || check === "long-running") return false;
  if (needsAttention(finding) && severity !== "info") return true;
  const why = message.slice(message.indexOf(": ") + 2);
  return LASTING.some(
    (lasting) =>
      lasting.check === check &&
      (ageSeconds ?? 0) >= lasting.afterSeconds &&
      (lasting.reason?.test(reason) ?? true) &&
      (lasting.why?.test(why) ?? true),
  );
}

/** Whether it is more than a moment in the life of a healthy Job. */
export function isNotable(finding: Finding): boolean {
  return finding.state !== "pending" || (finding.ageSeconds ?? 0) >= PASSING_SECONDS || needsPerson(finding);
}

/** Whether a Job that has this finding at the timeout counts as stuck. */
export function isBlocking(finding: Finding): boolean {
  // The next attempt may succeed.
  return finding.state !== "queued" && finding.reason !== "Retrying" && isNotable(finding);
}
