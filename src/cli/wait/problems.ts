import { type CheckId, type Finding, needsAttention, type ThresholdRule } from "../../cluster/findings/index.ts";

// Decides which findings end a wait. Thresholds are made for alerts, and are longer than most pipelines.

/** A healthy Job passes through younger findings, such as a finished pod that is not counted yet. */
const PASSING_SECONDS = 5;
/** A Secret, a ServiceAccount or a claim that is applied together with its Job may arrive after it. */
const ROLLOUT_SECONDS = 30;

/** A Job that is about to fail may still succeed, and its failure ends the wait anyway. */
export const NO_EARLY_WARNING: ThresholdRule = { check: "crash-loop", ages: {}, isAgeOnly: true };

interface Lasting {
  readonly check: CheckId;
  /** From the error on. 0 only if the evidence is certain. */
  readonly afterSeconds: number;
  /** Default to all. */
  readonly reasons?: readonly string[];
  readonly details?: readonly Finding["detail"][];
}

/** Problems that no retry ends. A full quota, a full cluster, a rate limit and a webhook that does not respond are not among them. */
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

/** Their age is that of the pod, because the status of a container does not say since when it has an error. */
const AGED_BY_POD: ReadonlySet<CheckId> = new Set<CheckId>(["image-pull", "container-config"]);

/**
 * Whether `--fail-fast` ends at this finding: its problem is lasting, or has become a warning. `seenSeconds` is how long the command has
 * seen it.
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

/** Whether it is more than a moment in the life of a healthy Job. */
export function isNotable(finding: Finding): boolean {
  return finding.state !== "pending" || (finding.ageSeconds ?? 0) >= PASSING_SECONDS || needsPerson(finding, 0);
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
