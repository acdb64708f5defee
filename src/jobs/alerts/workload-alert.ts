// What the table of problems knows about a workload's alert, and how much of that is saved.
import { hasFields, isRecord } from "../../library/base/index.ts";
import { masked } from "../../formats/mask/index.ts";
import { type CheckId, type Finding, messageLabel } from "../../cluster/findings/index.ts";
import type { SavedDetail } from "../../problems/index.ts";

/** Their kind in the table of problems. */
export const JOB_PROBLEMS = "job";

/** One alert of one workload. */
export interface WorkloadAlert {
  /** The workload's key. */
  readonly workload: string;
  readonly name: string;
  readonly check: CheckId;
  readonly sinceMs: number;
  readonly severity: "warning" | "critical";
  /** A cause that several workloads share, or "". */
  readonly cause: string;
  /** The name of the alert that reports an earlier phase of the same problem, or "". */
  readonly coveredBy: string;
  /** Such as "is failing". */
  readonly state: string;
  readonly message: string;
  /** What the alert said before the problem reached its current phase. Otherwise "". */
  readonly firstMessage: string;
  /** The latest cause. Undefined while a replacement Job has no finding yet, and in a restored alert. */
  readonly finding?: Finding | undefined;
  /** It's one alert together with those of the other subjects that have the same problem. See shared-problems.ts. */
  readonly isShared?: boolean | undefined;
  /** The name of the Job that is retrying the failed work, if there is one. */
  readonly retriedBy?: string | undefined;
  /** Only for a warning about the workload's runs. See run-alerts.ts. */
  readonly phase?: RunPhase | undefined;
  /** The labels of `--owner-labels`. Undefined until they've been read. */
  readonly ownerLabels?: Readonly<Record<string, string>> | undefined;
  /** Only in a restored alert, which has no finding: what the finding was about. */
  readonly restored?: AlertSubject;
  /** Only while the workload can't be seen: when it was last seen failing. */
  readonly lastSeenMs?: number;
}

export interface RunPhase {
  /** The message of the latest finding from the alert's own check. */
  message: string;
  /** A finding that alerts as another check, such as `crash-loop`, also has an alert of its own, for users who have muted this one. */
  standIns: readonly Pick<WorkloadAlert, "name" | "check">[];
}

export interface AlertSubject extends Pick<Finding, "owner" | "reason" | "workLabels" | "change"> {
  readonly object: Pick<Finding["object"], "kind" | "name">;
}

export function subjectOf({ finding, restored }: WorkloadAlert): AlertSubject | undefined {
  return finding ?? restored;
}

/** Identifies an alert in the table. A workload's warnings about its runs have one for each check. */
export function alertId({ workload, check, phase, finding }: WorkloadAlert): string {
  return phase ? `${workload} ${check}` : `${workload} ${check} ${finding?.object.uid}`;
}

const TEXTS = {
  workload: "string",
  name: "string",
  check: "string",
  severity: "string",
  cause: "string",
  coveredBy: "string",
  state: "string",
  message: "string",
  firstMessage: "string",
} as const;

/** Saves as much of each message as its metric has. */
export const savedAlert: SavedDetail<WorkloadAlert> = {
  /** An alert that is waiting for a replacement Job is exported again if that fails, so its phase still matters. */
  keepsClosed: true,
  save(alert) {
    const { finding: _, lastSeenMs: __, phase, ...others } = alert;
    const subject = subjectOf(alert);
    return {
      ...others,
      message: shown(alert.message),
      firstMessage: shown(alert.firstMessage),
      phase: phase && { ...phase, message: shown(phase.message) },
      restored: subject && {
        object: { kind: subject.object.kind, name: subject.object.name },
        owner: subject.owner,
        reason: subject.reason,
        workLabels: subject.workLabels,
        change: subject.change && messageLabel(subject.change),
      },
    };
  },
  restore(saved) {
    if (!hasFields(saved, TEXTS)) return undefined;
    const { phase, restored } = saved;
    const hasPhase = hasFields(phase, { message: "string" }) && Array.isArray(phase["standIns"]);
    const hasSubject = isRecord(restored) && isRecord(restored["object"]) && isRecord(restored["owner"]);
    const isValid = (phase === undefined || hasPhase) && (restored === undefined || hasSubject);
    return isValid ? (saved as unknown as WorkloadAlert) : undefined;
  },
};

function shown(message: string): string {
  return messageLabel(masked(message));
}
