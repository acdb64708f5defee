/**
 * What a result amounts to. Exit codes, last lines, JSON results and the status page's headline all follow from it.
 *
 * problem: something needs attention. fine: everything that was asked about was checked. unknown: no problem was found,
 * but a part that could hide one couldn't be read.
 */
export type Conclusion = "problem" | "fine" | "unknown";

export interface Evidence {
  /** Whether something has passed its warning threshold. */
  readonly hasProblem: boolean;
  /** What was asked about and couldn't be determined, one sentence each. */
  readonly unknowns: readonly string[];
}

/** A known problem wins over a gap, because reading the rest wouldn't make it go away. */
export function conclusionOf({ hasProblem, unknowns }: Evidence): Conclusion {
  if (hasProblem) return "problem";
  return unknowns.length > 0 ? "unknown" : "fine";
}

export interface Concluded {
  readonly conclusion: Conclusion;
  /** What couldn't be determined. It can accompany a problem, too. */
  readonly unknowns: readonly string[];
}

/** Adds the two fields that every command's JSON has. */
export function concluded<A extends object>(result: A, evidence: Evidence): A & Concluded {
  return { ...result, conclusion: conclusionOf(evidence), unknowns: evidence.unknowns };
}
