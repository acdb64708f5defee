// Ranks findings, so that `stalewatch jobs` and the status page lead with the same problem.
import type { CheckId } from "./check-ids.ts";
import type { Finding } from "./finding.ts";

const STATUSES = ["critical", "warning", "pending", "info", "queued", "silenced"];

/** The worst first. */
const TROUBLES = ["failing", "stuck", "slow"] as const;
type Trouble = (typeof TROUBLES)[number];

const FAILING: ReadonlySet<CheckId> = new Set(["crash-loop", "eviction-loop", "failure-not-recorded", "index-failed"]);
/** These checks see only that work takes long, so it may still succeed. */
const SLOW: ReadonlySet<CheckId> = new Set(["init-container", "long-running", "queued", "run-blocked"]);

export function statusOf({ state, severity, silencedUntil }: Finding): string {
  if (silencedUntil !== undefined) return "silenced";
  return state === "stuck" || state === "failed" ? severity : state;
}

export function troubleOf({ state, check, causedBy }: Finding): Trouble {
  if (state === "failed" || FAILING.has(check)) return "failing";
  return SLOW.has(check) && !causedBy ? "slow" : "stuck";
}

export function byStatus(a: Finding, b: Finding): number {
  return STATUSES.indexOf(statusOf(a)) - STATUSES.indexOf(statusOf(b));
}

export function byTrouble(a: Finding, b: Finding): number {
  return TROUBLES.indexOf(troubleOf(a)) - TROUBLES.indexOf(troubleOf(b));
}
