import { ADVICE, STALE_REASONS, type StaleReason } from "../library/cache/index.ts";

export const LAGGING_REASONS: readonly StaleReason[] = STALE_REASONS.filter((reason) => ADVICE[reason].isLagging);
/** Those of the states `stalled` and `never_synced`. */
export const STALLED_REASONS: readonly StaleReason[] = STALE_REASONS.filter((reason) => !ADVICE[reason].isLagging);

/** Returns what a reason means and its first step, as alerts, runbooks and the Controllers dashboard show them. */
export function adviceFor(reason: StaleReason): string {
  const { cause, step } = ADVICE[reason];
  return `${cause.charAt(0).toUpperCase()}${cause.slice(1)}. ${step}`;
}
