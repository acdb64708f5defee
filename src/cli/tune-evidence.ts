// Says what `tune` found and what it leaves open. Its question is whether a controller keeps up, and if not, what to
// change. So a controller that keeps up is fine even while its sync period can't be rated yet.
import type { Evidence } from "../library/base/index.ts";
import type { Limit, Recommendation } from "../library/tuning/index.ts";
import type { Ranking } from "../tune/index.ts";

/** Limits that settle the question, even though no setting follows from them. */
const CONCLUSIVE_LIMITS: ReadonlySet<Limit | null> = new Set(["api-server", "cpu", "cache", "external"]);

export function adviceEvidence(advice: Recommendation): Evidence {
  const { state, decision, limit, remedy, missing, verdict } = advice;
  const missesBudget = state !== null && (limit === "call-budget" || remedy === "limit-calls");
  const isAnswered =
    keepsUp(advice) ||
    decision !== "not-enough-data" ||
    CONCLUSIVE_LIMITS.has(limit) ||
    missesBudget ||
    remedy === "repair";
  return {
    hasProblem: needsChange(advice) || state === "impaired" || limit !== null,
    unknowns: isAnswered ? [] : missing.length > 0 ? missing : [verdict ?? "there is not enough data"],
  };
}

/** A controller that is no longer scraped has most likely been removed, so it leaves nothing open. */
export function rankingEvidence({ controllers, missing }: Ranking): Evidence {
  const undecided = controllers.filter((one) => one.state !== null && !keepsUp(one) && !needsChange(one));
  return {
    hasProblem: controllers.some(needsChange),
    unknowns: [...missing, ...undecided.map(({ controller, verdict }) => verdict ?? controller)],
  };
}

function keepsUp({ state }: Recommendation): boolean {
  return state === "keeps-up" || state === "busy" || state === "idle";
}

export function needsChange({ state, remedy }: Recommendation): boolean {
  return state !== null && (remedy !== null || state === "overloaded");
}
