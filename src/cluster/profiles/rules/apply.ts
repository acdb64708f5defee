// Runs every rule over the objects of one type, and picks the most urgent wait for each object.
//
// Some questions need the whole type. One new object without a status suggests that the controller missed it. But if it
// has passed over half of the objects while reconciling newer ones, it probably only handles some of them, such as
// those of its own class, and we drop those waits.
import { PRECISION_MS } from "../starts.ts";
import { otherWorkUntil } from "./busy.ts";
import { rules } from "./order.ts";
import { BURST_MS, MIN_GRACE_MS, type ObjectHistory, type RuleContext, type SiblingFacts, type Wait } from "./rule.ts";

/** If a controller has skipped more than this share of the objects, we assume that it only handles some of them. */
const MAX_IGNORED_PART = 1 / 3;
/** This many unreconciled objects count as a backlog. */
const MANY = 5;

/** Whether any rule may apply to the object. A cheap test that is false for nearly all objects of a healthy cluster. */
export function mayWait(history: ObjectHistory): boolean {
  return history.object.state !== "foreign" && rules.some((rule) => rule.mayApply(history));
}

/** Applies all rules to these objects of one type, which has `total` objects. Returns the wait with the earliest deadline of each. */
export function waitsAmong(
  histories: readonly ObjectHistory[],
  total: number,
  siblings: SiblingFacts,
  now: number,
): readonly Wait[] {
  const unreconciled = histories.filter(
    ({ changes: [first] }) => first && first.sinceMs + BURST_MS > siblings.reconciledUpTo,
  );
  const areMany = unreconciled.length >= MANY;
  const busyUntil = otherWorkUntil(histories, siblings, areMany);
  const context = { ...siblings, graceMs: siblings.stats.graceMs, now, busyUntil, areMany };
  const waits = pickEarliestWaits(histories, context).map((wait) => withReport(wait, siblings));
  const handlesOnlySome = !siblings.type.policy.reactsAtOnce && leavesManyAlone(waits, total);
  // Then a new object without a status may be one of the others.
  return handlesOnlySome ? waits.filter(({ reason }) => reason !== "NeverReconciled") : waits;
}

/** Whether the controller seems to handle only some objects, having skipped many. Not if even more new ones wait in a backlog. */
function leavesManyAlone(waits: readonly Wait[], total: number): boolean {
  const untouched = waits.filter(({ reason }) => reason === "NeverReconciled");
  const ignored = untouched.filter(({ isOvertaken }) => isOvertaken).length;
  const newer = untouched.length - ignored;
  return ignored > MAX_IGNORED_PART * total && (newer < MANY || newer <= ignored);
}

/**
 * Attaches an error that the controller has reported since the change. It explains the wait better than a busy worker
 * or a dead watch would.
 */
function withReport(wait: Wait, { report }: SiblingFacts): Wait {
  const isChange = wait.reason === "NeverReconciled" || wait.reason === "ChangeNotAcknowledged";
  if (!report || !isChange || wait.isOvertaken || report.error.at + 2 * PRECISION_MS < wait.sinceMs) return wait;
  const { namespace } = report.object.metadata;
  if (namespace !== undefined && namespace !== (wait.object.metadata.namespace ?? namespace)) return wait;
  return { ...wait, report, graceMs: Math.min(wait.graceMs, MIN_GRACE_MS), isHeld: true };
}

/** Returns each object's wait with the earliest deadline, so that a new change never resets the clock. */
function pickEarliestWaits(histories: readonly ObjectHistory[], context: RuleContext): readonly Wait[] {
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
