import type { Digest } from "../digest.ts";
import { EXCUSE_MS, type ObjectHistory, timerWait, type WaitRule, type SiblingFacts, startAt } from "./rule.ts";

/** Without a profile, `spec.timeout` may mean something else. */
const MIN_ASSUMED_WORK_MS = 10 * 60_000;
/** Work may have several steps between two writes of the status, each with the whole timeout. */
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
    const work = workOf(object, context);
    if (!work) return undefined;
    const start = startAt(work.at, changedAt, "status");
    const wait = timerWait(object, "WorkOverdue", start, workUntil(history, context) - start.sinceMs, context);
    // Only a controller that is known to give up at its timeout would have said something by now.
    return wait && { ...wait, detail: work.name, isHeld: wait.isHeld || !context.type.profile.timeout };
  },
  describe: ({ detail }, objects, since) => `No progress on ${objects} since ${since}, in ${detail}`,
};

/** The deadline of the work on this object. */
export function workUntil({ object, changedAt }: ObjectHistory, siblings: SiblingFacts): number {
  const work = workOf(object, siblings);
  if (!work) return Number.NEGATIVE_INFINITY;
  const ownMs = work.timeoutMs === undefined ? EXCUSE_MS : STEPS * work.timeoutMs;
  const allowedMs = siblings.type.policy.hasProfile ? ownMs : Math.max(ownMs, MIN_ASSUMED_WORK_MS);
  return startAt(work.at, changedAt, "").sinceMs + allowedMs;
}

function workOf({ work, state }: Digest, { type, stats }: SiblingFacts): Digest["work"] {
  // Some controllers leave every object in a phase such as Reconciling for good. A user's profile can name its phases in `working`.
  const trustsPhases = stats.finishesWork && (type.policy.trustsConventions || type.isAssumed);
  if (work?.isPhase && !trustsPhases) return undefined;
  // A failing object keeps its old conditions during the next try, so its work counts only if it has a timeout.
  return state === "active" || work?.timeoutMs !== undefined ? work : undefined;
}
