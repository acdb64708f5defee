// The states of an audit, and their transitions. go/stalewatch/testdata/audit-states.json tests these and the Go package's.
//
// Suppose that a proxy drops the event for a new Job. The next audit lists a Job that the cache lacks (suspect), and ten seconds later
// a read of that one Job confirms it (repairing). The cache relists (repaired), and the following audit finds the Job cached (clean).
// If the proxy hides that Job on purpose, the relist doesn't bring it either, and further relists would be pointless (unverified).

export type AuditState = "clean" | "suspect" | "repairing" | "repaired" | "unverified";

/** `same_difference` means that an object from the previous comparison still differs, and the cache's copy hasn't changed. */
export type AuditEvent = "match" | "difference" | "same_difference" | "relisted" | "throttled" | "failed";

/** How long to wait before the next comparison. */
export type AuditWait = "unchanged" | "second_look" | "backoff" | "half_interval" | "interval";

export interface AuditStep {
  readonly state: AuditState;
  readonly wait: AuditWait;
}

const TRANSITIONS: Readonly<Record<AuditState, Partial<Record<AuditEvent, AuditStep>>>> = {
  clean: {
    difference: { state: "suspect", wait: "second_look" },
  },
  suspect: {
    match: { state: "clean", wait: "interval" },
    difference: { state: "suspect", wait: "second_look" },
    same_difference: { state: "repairing", wait: "interval" },
    relisted: { state: "clean", wait: "interval" },
  },
  repairing: {
    relisted: { state: "repaired", wait: "second_look" },
  },
  // A watch that has lost one event may lose more, so the next audit comes early. It doesn't come at once, because a watch that loses
  // events all the time would then cause one relist after another.
  repaired: {
    match: { state: "clean", wait: "half_interval" },
    difference: { state: "clean", wait: "half_interval" },
    same_difference: { state: "unverified", wait: "interval" },
  },
  unverified: {
    match: { state: "clean", wait: "interval" },
    difference: { state: "suspect", wait: "second_look" },
  },
};

/** Any event that the table doesn't list leaves the state as it is. */
export function advanceAudit(state: AuditState, event: AuditEvent): AuditStep {
  const listed = TRANSITIONS[state][event];
  if (listed) return listed;
  if (event === "relisted") return { state, wait: "unchanged" };
  return { state, wait: event === "throttled" ? "backoff" : "interval" };
}
