import { withAliases } from "../base/index.ts";
import type { DeepReadonly, Job, Lease, LiveReader } from "../kube/index.ts";
import * as current from "../patterns/run-lease.ts";

/** @deprecated Use `podIsRunning` for `podRuns`, with `runLeaseState` of `stalewatch/patterns`. */
export interface HolderEvidence {
  readonly job?: DeepReadonly<Job> | null | undefined;
  readonly podRuns?: boolean | undefined;
}

/** @deprecated Use `RunLeaseState` of `stalewatch/patterns`, which has `held` for `live`, and other values of `why`. */
export type RunLeaseState =
  | { readonly live: false; readonly why: "no holder" | "backstop passed" | "holder finished" | "holder missing" }
  | { readonly live: true; readonly holder: string; readonly why: "holder runs" | "holder may come" | "pod runs" }
  | { readonly live: "unknown"; readonly holder: string; readonly needs: "job" | "pods" };

/** @deprecated Use the return type of `confirmRunLease` of `stalewatch/patterns`. */
export interface ConfirmedRunLease {
  readonly state: Exclude<RunLeaseState, { live: "unknown" }>;
  readonly job: Job | undefined;
}

const WHY = {
  "no holder": "no holder",
  expired: "backstop passed",
  "holder finished": "holder finished",
  "holder not found": "holder missing",
  "holder running": "holder runs",
  "holder pending": "holder may come",
  "pod running": "pod runs",
} as const;

/** @deprecated Import it from `stalewatch/patterns`, pass `podIsRunning` for `podRuns`, and read `held` for `live`. */
export function runLeaseState(
  lease: DeepReadonly<Lease>,
  input: HolderEvidence,
  now: number,
  rules?: current.RunLeaseRules,
): RunLeaseState {
  const state = current.runLeaseState(lease, { podIsRunning: input.podRuns, ...input }, now, rules);
  if (state.held !== "unknown") return decided(state);
  return withHeld({ live: "unknown", holder: state.holder, needs: state.needs });
}

/** @deprecated Import it from `stalewatch/patterns`, and read `state.held` for `state.live`. */
export async function confirmRunLease(
  live: Pick<LiveReader, "get" | "list">,
  lease: DeepReadonly<Lease>,
  options: current.ConfirmRunLeaseOptions,
): Promise<ConfirmedRunLease> {
  const { state, job } = await current.confirmRunLease(live, lease, options);
  return { state: decided(state), job };
}

function decided(state: current.ConfirmedRunLease["state"]): ConfirmedRunLease["state"] {
  if (state.held) return withHeld({ live: true, holder: state.holder, why: WHY[state.why] });
  return withHeld({ live: false, why: WHY[state.why] });
}

/** Plain JavaScript that reads `held` but imports from the wrong entry point must not take a held lease for a free one. */
function withHeld<S extends RunLeaseState>(state: S): S {
  return withAliases(state, { held: state.live });
}
