// Decides which findings make `stalewatch wait --fail-fast` give up.
//
// The checks' thresholds are meant for alerts, and are longer than most pipelines can wait. If an image tag doesn't
// exist, retrying won't help, so we give up at once. A missing ServiceAccount gets 30 s, because it may be part of the
// same rollout. A full cluster may free up, so that only counts once it becomes a warning.
import { type CheckId, type Finding, needsAttention, type ThresholdRule } from "../../cluster/findings/index.ts";

/** Healthy Jobs have findings for a few seconds too, for example when a finished pod hasn't been counted yet. */
const PASSING_SECONDS = 5;
/** A Secret, a ServiceAccount or a claim that is applied together with its Job may arrive after it. */
const ROLLOUT_SECONDS = 30;

/**
 * Turns off the early crash-loop warning. A Job that's about to fail may still succeed, and if it doesn't, that ends
 * the wait anyway.
 */
export const NO_EARLY_WARNING: ThresholdRule = { check: "crash-loop", ages: {}, isAgeOnly: true };

interface Lasting {
  readonly check: CheckId;
  /** How long the error must have lasted. Only use 0 if the evidence is certain. */
  readonly afterSeconds: number;
  /** If either list is omitted, any value matches. */
  readonly reasons?: readonly string[];
  readonly details?: readonly Finding["detail"][];
}

/**
 * Problems that no retry will fix. A full quota, a full cluster, a rate limit and an unresponsive webhook aren't
 * listed, because they can pass.
 */
const LASTING: readonly Lasting[] = [
  { check: "image-pull", afterSeconds: 0, reasons: ["InvalidImageName", "ErrImageNeverPull"] },
  { check: "image-pull", afterSeconds: 0, details: ["NotFound", "WrongPlatform"] },
  { check: "image-pull", afterSeconds: ROLLOUT_SECONDS, details: ["Unauthorized"] },
  { check: "container-config", afterSeconds: 0, details: ["NotFound"] },
  { check: "container-config", afterSeconds: ROLLOUT_SECONDS, details: ["Invalid"] },
  { check: "service-account-missing", afterSeconds: ROLLOUT_SECONDS },
  { check: "volume-mount", afterSeconds: ROLLOUT_SECONDS, reasons: ["VolumeClaimNotFound"] },
  { check: "volume-mount", afterSeconds: ROLLOUT_SECONDS, details: ["NotFound"] },
  { check: "index-failed", afterSeconds: 0 },
  { check: "failure-not-recorded", afterSeconds: PASSING_SECONDS, reasons: ["PodsEnding"] },
  {
    check: "admission-denied",
    afterSeconds: 0,
    reasons: ["WebhookDenied", "PolicyDenied", "PodSecurityDenied", "LimitRangeDenied"],
  },
  { check: "quota-exceeded", afterSeconds: 0, details: ["NeverFits"] },
  { check: "kueue-inadmissible", afterSeconds: ROLLOUT_SECONDS, reasons: ["QueueNotFound", "ExceedsMaxQuota"] },
];

/**
 * These findings report the pod's age, because a container's status doesn't say when its error began. We use the time
 * since we first saw them instead.
 */
const AGED_BY_POD: ReadonlySet<CheckId> = new Set<CheckId>(["image-pull", "container-config"]);

/**
 * Whether `--fail-fast` should give up on this finding, because its problem won't go away or has become a warning.
 * `seenSeconds` is how long we've been seeing it.
 */
export function needsPerson(finding: Finding, seenSeconds: number): boolean {
  const { check, reason, detail, severity, ageSeconds, silencedUntil } = finding;
  // A slow Job may still succeed.
  if (silencedUntil !== undefined || check === "long-running") return false;
  const isAgedByPod = AGED_BY_POD.has(check);
  if (needsAttention(finding) && severity !== "info" && (!isAgedByPod || seenSeconds >= ROLLOUT_SECONDS)) return true;
  const errorSeconds = isAgedByPod ? seenSeconds : (ageSeconds ?? 0);
  return LASTING.some(
    (lasting) =>
      lasting.check === check &&
      errorSeconds >= lasting.afterSeconds &&
      (lasting.reasons?.includes(reason) ?? true) &&
      (lasting.details?.includes(detail) ?? true),
  );
}

/** Whether the finding is more than a passing state of a healthy Job. */
export function isNotable(finding: Finding): boolean {
  return finding.state !== "pending" || (finding.ageSeconds ?? 0) >= PASSING_SECONDS || needsPerson(finding, 0);
}

/** Whether the finding belongs in a progress line. A pending `no-progress` only repeats the Job's step. */
export function isNews(finding: Finding): boolean {
  return isNotable(finding) && (finding.check !== "no-progress" || finding.state !== "pending");
}

/**
 * Whether the finding will be news in a second, which is about how long it takes to read the namespace, or is one that we
 * have to time from its start.
 */
export function needsDiagnosis(finding: Finding): boolean {
  return AGED_BY_POD.has(finding.check) || isNews({ ...finding, ageSeconds: (finding.ageSeconds ?? 0) + 1 });
}

/** Whether a Job that has this finding at the timeout counts as stuck. */
export function isBlocking(finding: Finding): boolean {
  const hasOnlyRunLong = finding.reason === "RunsLong" || finding.reason === "HookRunsLong";
  return finding.state !== "queued" && !hasOnlyRunLong && !isRetrying(finding) && isNotable(finding);
}

/** The next attempt may succeed. */
export function isRetrying({ reason }: Finding): boolean {
  return reason === "Retrying";
}
