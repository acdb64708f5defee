// Reports an object that has claimed to be in progress for too long.
//
// Suppose that an object has `spec.timeout: 5m`, and still shows `Reconciling=True` half an hour after its last status
// write. A working controller would have finished or reported a failure by then. The deadline moves with every status
// write, so slow work that reports its progress isn't overdue.
import type { Digest } from "../digest.ts";
import { EXCUSE_MS, type ObjectHistory, timerWait, type WaitRule, type SiblingFacts, startAt } from "./rule.ts";

/** The least time that work gets if the type has no profile, because `spec.timeout` may then mean something else. */
const MIN_ASSUMED_WORK_MS = 10 * 60_000;
/** How many timeouts to allow. Several steps may run between two status writes, and each can take the whole timeout. */
const STEPS = 2;

export const overdueWork: WaitRule = {
  name: "overdue-work",
  evidence: "Its status shows work in progress, such as `Reconciling`, `Issuing` or `Ready=Unknown`",
  healthyCase:
    "A phase is the only sign of work in progress, and no object of that type has left the phase. Some controllers leave every " +
    "object in a phase such as `Reconciling` forever",
  deadline:
    "after twice the object's timeout, such as `spec.timeout` (at least 10 minutes if the type has no profile). " +
    "After 1 hour if the object has no timeout",
  mayApply: ({ object }) => object.work !== undefined && object.deletedAt === undefined,
  waitOf(history, context) {
    const { object, changedAt } = history;
    const work = findCredibleWork(object, context);
    if (!work) return undefined;
    const start = startAt(work.at, changedAt, "status");
    const wait = timerWait(object, "WorkOverdue", start, workUntil(history, context) - start.sinceMs, context);
    if (!wait) return undefined;
    // Only a controller that is known to give up at its timeout would have said something by now.
    const isHeld = wait.isHeld || !context.type.profile.timeout;
    return { ...wait, detail: work.name, isHeld, isOvertaken: wait.isOvertaken || wait.isHeld };
  },
  describe: ({ detail }, objects, since) => `No progress on ${objects} since ${since}, in ${detail}`,
};

/** Returns the deadline for the object's work in progress, or -Infinity if there's none. */
export function workUntil({ object, changedAt }: ObjectHistory, siblings: SiblingFacts): number {
  const work = findCredibleWork(object, siblings);
  if (!work) return Number.NEGATIVE_INFINITY;
  const ownMs = work.timeoutMs === undefined ? EXCUSE_MS : STEPS * work.timeoutMs;
  const allowedMs = siblings.type.policy.hasProfile ? ownMs : Math.max(ownMs, MIN_ASSUMED_WORK_MS);
  return startAt(work.at, changedAt, "").sinceMs + allowedMs;
}

function findCredibleWork({ work, state }: Digest, { type, stats }: SiblingFacts): Digest["work"] {
  // Some controllers leave every object in a phase such as Reconciling for good. A user's profile can name its phases in `working`.
  const trustsPhases = stats.finishesWork && (type.policy.trustsConventions || type.isAssumed);
  if (work?.isPhase && !trustsPhases) return undefined;
  // A failing object keeps its old conditions during the next try, so its work counts only if it has a timeout.
  return state === "active" || work?.timeoutMs !== undefined ? work : undefined;
}
