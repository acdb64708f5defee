import type { DeepReadonly, KubeObject } from "../../library/kube/index.ts";
import { noAnswer, silenceOf, writeLoop } from "../../checks/index.ts";
import {
  type AgeThresholds,
  atMost,
  SEVERITIES,
  type Severity,
  severityAt,
  type ThresholdRules,
  thresholdsFor,
} from "../../cluster/findings/index.ts";
import type { ProfiledType, Wait } from "../../cluster/profiles/index.ts";
import type { WriteLoop } from "./write-loops.ts";

// Rates the objects of one type that are waiting for their controller. One overdue object may simply be invalid, so
// it's at most a warning. But if two objects have waited, and the controller has reconciled nothing in that time, it
// has probably stopped, which can be critical. diagnoses/severity.ts then weighs this against what's known about its
// process.

/** What the waits of one resource type say about its controller, before anything else is known about it. */
export interface WaitAssessment {
  /** Undefined while all waits are younger than their thresholds. */
  readonly severity: Severity | undefined;
  /**
   * How the controller treats the due objects:
   * - `silent`: it has reconciled nothing since they began to wait.
   * - `slow`: it's still reconciling older changes.
   * - `forgotten`: it has reconciled newer changes.
   * - `ignored`: it has reconciled newer objects, but has never touched these.
   * - `held`: something else may be blocking them.
   */
  readonly pattern: "silent" | "slow" | "forgotten" | "ignored" | "held";
  /** The waits behind the severity, oldest first. */
  readonly due: readonly Wait[];
  /** Set if annotations silence all of them. Wall time in milliseconds. */
  readonly silencedUntilMs?: number;
}

/** The objects of one type that have waited for too long. */
export interface OverdueWaits {
  readonly type: ProfiledType;
  readonly assessment: WaitAssessment;
  /** Whether these objects may be at fault, and not the controller. */
  readonly isAboutObjects: boolean;
  /** Nothing counts against the controller, so its finding is only a remark unless a cause turns up. */
  readonly isUnproven: boolean;
}

/** A second object counts against the controller after this share of the threshold. */
export const SECOND_OBJECT = 0.25;

/**
 * Rates the waits of one type by their age at `now`, the time up to which we've seen all reconciles. Silenced objects
 * only count if no other is due.
 */
export function assess(waits: readonly Wait[], rules: ThresholdRules, now: number): WaitAssessment {
  const silences = new Map(waits.map((wait) => [wait, silenceOf(wait.object, noAnswer.id, now).untilMs]));
  const heard = assessAll(
    waits.filter((wait) => silences.get(wait) === undefined),
    rules,
    now,
  );
  if (heard.severity !== undefined) return heard;
  const silenced = assessAll(
    waits.filter((wait) => silences.get(wait) !== undefined),
    rules,
    now,
  );
  if (silenced.severity === undefined) return heard;
  return {
    ...silenced,
    silencedUntilMs: silenced.due.reduce((until, wait) => Math.min(until, silences.get(wait) ?? 0), Infinity),
  };
}

function assessAll(waits: readonly Wait[], rules: ThresholdRules, now: number): WaitAssessment {
  const rated = waits.map((wait) => {
    const thresholds = thresholdsOf(wait.object, noAnswer, rules);
    const silentMs =
      wait.isOvertaken || wait.isHeld ? Number.NEGATIVE_INFINITY : now - wait.silentSinceMs - wait.graceMs;
    return {
      wait,
      severity: rateWait(wait, rules, now),
      silence: severityAt(silentMs, thresholds),
      isSilent: silentMs >= SECOND_OBJECT * thresholds.criticalMs,
    };
  });
  // Critical needs several objects during whose wait the controller has reconciled nothing.
  const silent = rated.filter(({ isSilent }) => isSilent);
  if (silent.length > 1 && silent.some(({ silence }) => silence === "critical")) {
    return { severity: "critical", pattern: "silent", due: oldestFirst(silent) };
  }
  const severity = SEVERITIES.find((rank) => rated.some((one) => one.severity === rank));
  const due = rated.filter((one) => severity !== undefined && one.severity === severity);
  if (due.some(({ silence }) => silence !== undefined)) return { severity, pattern: "silent", due: oldestFirst(due) };
  return { severity, pattern: classifyPattern(due.map(({ wait }) => wait)), due: oldestFirst(due) };
}

/** Rates one wait by its age, against this share of its thresholds. */
export function rateWait(wait: Wait, rules: ThresholdRules, now: number, share: number = 1): Severity | undefined {
  const ageMs = (now - wait.sinceMs - wait.graceMs) / share;
  return atMost(wait.isRemark ? "info" : "warning", severityAt(ageMs, thresholdsOf(wait.object, noAnswer, rules)));
}

function classifyPattern(due: readonly Wait[]): WaitAssessment["pattern"] {
  if (due.every(({ reason, isOvertaken }) => reason === "NeverReconciled" && isOvertaken)) return "ignored";
  if (due.every(({ isHeld }) => isHeld)) return "held";
  return due.every(({ isOvertaken, isHeld }) => isOvertaken || isHeld) ? "forgotten" : "slow";
}

function oldestFirst(rated: readonly { readonly wait: Wait }[]): readonly Wait[] {
  return rated.map(({ wait }) => wait).toSorted((a, b) => a.sinceMs - b.sinceMs);
}

/** Rates a write loop by its age. It harms the API server, but nothing waits for it, so it is never critical. */
export function rateLoop({ object, sinceMs }: WriteLoop, rules: ThresholdRules, now: number): Severity | undefined {
  return atMost("warning", severityAt(now - sinceMs, thresholdsOf(object, writeLoop, rules)));
}

export function thresholdsOf(
  object: DeepReadonly<KubeObject>,
  check: typeof noAnswer,
  rules: ThresholdRules,
): AgeThresholds {
  return thresholdsFor(object, check, { ownerOf: () => undefined }, rules);
}

/** Returns the wall time at which something that began at `sinceMs` raises an alert. */
export function findingAt(object: DeepReadonly<KubeObject>, sinceMs: number, rules: ThresholdRules): number {
  const { warningMs, criticalMs } = thresholdsOf(object, noAnswer, rules);
  return sinceMs + Math.min(warningMs, criticalMs);
}
