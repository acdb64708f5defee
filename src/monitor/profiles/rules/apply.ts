import { rules } from "./order.ts";
import { workUntil } from "./overdue-work.ts";
import type { ObjectHistory, RuleContext, Siblings, Wait } from "./rule.ts";

/** If a controller has passed over more than this part of the objects, it handles only some objects of the type. */
const MAX_IGNORED_PART = 1 / 3;

/** False for nearly all objects of a healthy cluster. */
export function mayWait(history: ObjectHistory): boolean {
  return history.object.state !== "foreign" && rules.some((rule) => rule.mayApply(history));
}

/** Returns the oldest wait of each of these objects. The type has `total` objects. */
export function waitsAmong(
  histories: readonly ObjectHistory[],
  total: number,
  siblings: Siblings,
  now: number,
): readonly Wait[] {
  const { answersAtOnce } = siblings.type.policy;
  // A controller with one worker starts a new object only after the one that it works on.
  const busyUntil = answersAtOnce ? 0 : histories.reduce((until, one) => Math.max(until, workUntil(one, siblings)), 0);
  const context = { ...siblings, graceMs: siblings.stats.graceMs, now, busyUntil };
  const waits = oldestWaits(histories, context);
  const ignored = waits.filter(({ reason, isOvertaken }) => reason === "NeverReconciled" && isOvertaken);
  // Then a new object without a status may be one of the others.
  const handlesOnlySome = !answersAtOnce && ignored.length > MAX_IGNORED_PART * total;
  return handlesOnlySome ? waits.filter(({ reason }) => reason !== "NeverReconciled") : waits;
}

/** Returns the wait with the earliest deadline of each object, so a new change never makes a wait younger. */
function oldestWaits(histories: readonly ObjectHistory[], context: RuleContext): readonly Wait[] {
  const oldest = new Map<ObjectHistory, Wait>();
  for (const rule of rules) {
    const candidates = histories.filter((history) => rule.mayApply(history));
    for (const history of rule.suspectsAmong?.(candidates, context) ?? candidates) {
      const wait = rule.waitOf(history, context);
      const known = oldest.get(history);
      if (wait && (!known || wait.sinceMs + wait.graceMs < known.sinceMs + known.graceMs))
        oldest.set(history, { ...wait, rule });
    }
  }
  return histories.flatMap((history) => oldest.get(history) ?? []);
}
