import { bySeverity, type Finding, type Severity } from "../cluster/findings/index.ts";

export type ChangeOfFinding = "raised" | "escalated" | "changed" | "cleared";

/** A change of the finding of one object, as `stalewatch replay` lists it. */
export interface Transition {
  /** RFC 3339 with milliseconds. */
  readonly at: string;
  readonly change: ChangeOfFinding;
  /** The finding after the change, or before it if `cleared`. */
  readonly finding: Finding;
}

/** Returns the change between two evaluations of an object, if any. A pending finding counts as none. */
export function transitionOf(
  before: Finding | undefined,
  after: Finding | undefined,
  now: number,
): Transition | undefined {
  const was = before?.state === "pending" ? undefined : before;
  const is = after?.state === "pending" ? undefined : after;
  if (!was && !is) return undefined;
  const at = new Date(now).toISOString();
  if (!is) return was && { at, change: "cleared", finding: was };
  if (!was) return { at, change: "raised", finding: is };
  if (!isSameProblem(was, is)) return { at, change: "changed", finding: is };
  const change = changeOfSeverity(was.severity, is.severity);
  return change && { at, change, finding: is };
}

export function changeOfSeverity(was: Severity, is: Severity): ChangeOfFinding | undefined {
  if (was === is) return undefined;
  return bySeverity(is, was) < 0 ? "escalated" : "changed";
}

/** Compares UIDs too, because a Job may take the name of one whose failure is still reported. */
function isSameProblem(a: Finding, b: Finding): boolean {
  return a.object.uid === b.object.uid && a.check === b.check && a.reason === b.reason && a.state === b.state;
}
