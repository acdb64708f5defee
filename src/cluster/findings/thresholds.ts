import { omitUndefined } from "../../library/base/index.ts";
import { controllerOf, type DeepReadonly, type KubeObject, type LabelMatcher } from "../../library/kube/index.ts";
import { nextAfter } from "./since.ts";

export type Severity = "info" | "warning" | "critical";

/** Ages from which a finding has a severity, in milliseconds. Infinity means never. */
export interface AgeThresholds {
  /** If unset, the finding starts as a warning. */
  readonly infoMs?: number;
  readonly warningMs: number;
  readonly criticalMs: number;
}

/** Thresholds for states that may be intended. They never raise an alert. */
export function infoAfter(ms: number): AgeThresholds {
  return { infoMs: ms, warningMs: Number.POSITIVE_INFINITY, criticalMs: Number.POSITIVE_INFINITY };
}

/** Thresholds for problems that the team of a workload can fix. Never critical, because that would send a second notification. */
export function warningAfter(ms: number): AgeThresholds {
  return { warningMs: ms, criticalMs: Number.POSITIVE_INFINITY };
}

/** Thresholds for problems of the cluster or a controller. Also sets the warning age, so that `critical: never` leaves a warning. */
export function criticalAfter(ms: number): AgeThresholds {
  return { warningMs: ms, criticalMs: ms };
}

/** Replaces thresholds of a check. Applies to every object unless it has a namespace, a name or labels. */
export interface ThresholdRule {
  /** Id of the check. */
  readonly check: string;
  readonly namespace?: string;
  /** Of the object or of its controller. */
  readonly name?: string;
  /** Matches the labels of the object or of its controller, if that is known. */
  readonly labels?: LabelMatcher;
  readonly ages: Partial<AgeThresholds>;
  /** Turns off the check's warning before the threshold (`earlyWarning`), for all objects. */
  readonly isAgeOnly?: true;
}

/** Later rules override earlier ones. */
export type ThresholdRules = readonly ThresholdRule[];

interface CheckThresholds {
  readonly id: string;
  readonly thresholds: AgeThresholds;
}

/** Returns the thresholds of a check for objects without rules of their own. */
export function defaultThresholds({ id, thresholds }: CheckThresholds, rules: ThresholdRules): AgeThresholds {
  return override(thresholds, rules, ({ check, namespace, name, labels }) => {
    return check === id && namespace === undefined && name === undefined && labels === undefined;
  });
}

/** Returns the thresholds of a check for one object. */
export function thresholdsFor(
  object: DeepReadonly<KubeObject>,
  { id, thresholds }: CheckThresholds,
  cluster: { ownerOf(object: DeepReadonly<KubeObject>): DeepReadonly<KubeObject> | undefined },
  rules: ThresholdRules,
): AgeThresholds {
  return override(thresholds, rules, ({ check, namespace, name, labels }) => {
    if (check !== id || (namespace !== undefined && namespace !== object.metadata.namespace)) return false;
    if (name !== undefined && name !== object.metadata.name && name !== controllerOf(object)?.name) return false;
    return labels === undefined || labels(object.metadata.labels) || labels(cluster.ownerOf(object)?.metadata.labels);
  });
}

function override(
  thresholds: AgeThresholds,
  rules: ThresholdRules,
  applies: (rule: ThresholdRule) => boolean,
): AgeThresholds {
  const applying = rules.filter(applies);
  if (applying.length === 0) return thresholds;
  const custom: Partial<AgeThresholds> = Object.assign({}, ...applying.map(({ ages }) => omitUndefined(ages)));
  // The default critical age follows the user's warning age. Otherwise, a later warning age would have no effect.
  const isCritical = Number.isFinite(thresholds.criticalMs);
  return { ...thresholds, ...(isCritical ? criticalAfter(custom.warningMs ?? thresholds.criticalMs) : {}), ...custom };
}

/** Returns the severity at this age, or undefined if the finding is younger than every threshold. */
export function severityAt(ageMs: number, thresholds: AgeThresholds): Severity | undefined {
  const { infoMs = Number.POSITIVE_INFINITY, warningMs, criticalMs } = thresholds;
  if (ageMs >= criticalMs) return "critical";
  if (ageMs >= warningMs) return "warning";
  return ageMs >= infoMs ? "info" : undefined;
}

/** Returns the severity of a finding that is younger than every threshold: `info` unless its first threshold raises an alert. */
export function pendingSeverity({ infoMs, warningMs, criticalMs }: AgeThresholds): Severity {
  return infoMs === undefined && Number.isFinite(Math.min(warningMs, criticalMs)) ? "warning" : "info";
}

/** Returns when the age reaches the next threshold, or undefined if it has passed all of them. */
export function nextThresholdAt(sinceMs: number, now: number, thresholds: AgeThresholds): number | undefined {
  const { infoMs = Number.POSITIVE_INFINITY, warningMs, criticalMs } = thresholds;
  return nextAfter(now, [sinceMs + infoMs, sinceMs + warningMs, sinceMs + criticalMs]);
}

/** The severities, the most severe first. Undefined means that there is no finding. */
export const SEVERITIES: readonly (Severity | undefined)[] = ["critical", "warning", "info", undefined];

/** Sorts the most severe first. */
export function bySeverity(a: Severity | undefined, b: Severity | undefined): number {
  return SEVERITIES.indexOf(a) - SEVERITIES.indexOf(b);
}

export function atMost(limit: Severity, severity: Severity | undefined): Severity | undefined {
  return bySeverity(severity, limit) < 0 ? limit : severity;
}
