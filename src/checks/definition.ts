import { formatDuration } from "../library/base/index.ts";
import type { DeepReadonly, KubeObject } from "../library/kube/index.ts";
import type { AgeThresholds, CheckId, RawFinding } from "../cluster/findings/index.ts";
import type { ClusterView } from "../cluster/objects/index.ts";

/** Describes a check for users: in docs/reference/checks.md, and in `stalewatch explain`. */
export interface CheckInfo {
  /** Stable id that says what is wrong, such as `image-pull`. */
  readonly id: CheckId;
  /** A few words for alerts and tables. */
  readonly title: string;
  /** The problem in one sentence. */
  readonly description: string;
  /** The API fields that show the problem. */
  readonly detects: string;
  /** A similar state that is healthy, and that the check does not report. */
  readonly healthyCase: string;
  /** Why it happens, and why it does not end without help. */
  readonly explanation: string;
  /** What to do, in order. */
  readonly remedy: readonly string[];
  /** Ages from which a finding matters. Our proposals, unless one of the sources gives them. */
  readonly thresholds: AgeThresholds;
  /** The text that says when a finding has which severity. Needed if `thresholds` do not apply to every finding. */
  readonly severity?: string;
  /** What each reason says about the object. Completes the headline "Job export-1 is stuck: …". */
  readonly reasons: Readonly<Record<string, string>>;
  /** Other reasons that `kubectl` prints for the same problem. */
  readonly kubectlReasons?: readonly string[];
  /** The check whose alert this one raises, because both show the same problem of a workload. */
  readonly alertsAs?: CheckId;
  /** Completes "CronJob shop/backup …" in the summary of an alert. Defaults to "is stuck". */
  readonly alertState?: string;
  /** Although its finding is on the CronJob, it's a phase of a run's problem, and shares that alert. */
  readonly isAboutRun?: true;
  /** The check is about what remains of a Job, which says nothing about whether its work gets done. */
  readonly isAboutCleanup?: true;
  /** Public reports of the problem. */
  readonly sources: readonly string[];
}

/** Finds one problem in objects of type T. */
export interface Check<T extends KubeObject> extends CheckInfo {
  /**
   * Returns undefined if the check finds nothing, or if it needs an object that is not known yet. Pure: the same objects and the same
   * `now` (wall time in milliseconds) give the same result. `pending` has the pending findings of earlier checks.
   */
  evaluate(
    object: DeepReadonly<T>,
    cluster: ClusterView,
    now: number,
    pending?: readonly RawFinding[],
  ): RawFinding | undefined;
  /** Returns when `evaluate` may find something although no object has changed. Undefined if only a change can make a difference. */
  startsAt?(object: DeepReadonly<T>, cluster: ClusterView, now: number): number | undefined;
  /** Whether the check can report this object only with a threshold from the user. Without one, it is skipped. */
  needsThreshold?(object: DeepReadonly<T>): boolean;
}

/** Checks for objects in one state. Stages run in order, and within a stage, the first check that finds something ends it. */
export interface CheckStage<T extends KubeObject> {
  /** The state, as docs/reference/checks.md names it. */
  readonly stage: string;
  applies(object: DeepReadonly<T>, cluster: ClusterView): boolean;
  readonly checks: readonly Check<T>[];
  /** Whether later stages are skipped if this one applies, because they cannot explain an object in this state. */
  readonly final: boolean;
  /** The stage runs even after a `final` one, because its checks report an object without knowing the cause. */
  readonly general?: true;
  /** Its findings concern only some pods, so a finding of another `partial` stage can be added as a second problem. */
  readonly partial?: true;
  /** Its checks track no state without a timestamp. So an evaluation that stops before it has still seen every tracked state. */
  readonly stateless?: true;
}

/** Describes a check in Markdown, for docs/reference/checks.md and `stalewatch explain`. */
export function renderCheckInfo(info: CheckInfo): string {
  const { id, description, explanation, detects, healthyCase, thresholds, reasons, remedy, sources } = info;
  const { severity = describeThresholds(thresholds), kubectlReasons = [] } = info;
  return `## ${id}

${description}

${explanation}

- Detects: ${detects}
- Healthy case: ${healthyCase}
- Severity: ${severity}.
- Reasons:
${Object.entries(reasons)
  .map(([reason, phrase]) => `  - \`${reason}\`: ${phrase}`)
  .join("\n")}
${kubectlReasons.length > 0 ? `- \`kubectl\` also shows: ${kubectlReasons.map((reason) => `\`${reason}\``).join(", ")}\n` : ""}- What to do:
${remedy.map((step, index) => `  ${index + 1}. ${step}`).join("\n")}
- Sources: ${sources.map((url) => `<${url}>`).join(", ")}
`;
}

/** Returns a text such as "critical after 3m" or "info after 1h, warning after 1d". */
export function describeThresholds({
  infoMs = Number.POSITIVE_INFINITY,
  warningMs,
  criticalMs,
}: AgeThresholds): string {
  const warning = warningMs < criticalMs ? warningMs : Number.POSITIVE_INFINITY;
  return Object.entries({ info: infoMs, warning, critical: criticalMs })
    .filter(([, ms]) => Number.isFinite(ms))
    .map(([severity, ms]) => (ms === 0 ? `${severity} immediately` : `${severity} after ${formatDuration(ms)}`))
    .join(", ");
}
