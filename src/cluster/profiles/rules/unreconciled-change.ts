// The rule for a change that the controller hasn't acknowledged.
//
// Someone edits an object, its generation goes to 5, and `observedGeneration` stays at 4. The wait starts at the edit,
// and its deadline is extended while the controller may just be busy (see busy.ts). If the controller has visibly
// reacted, by writing the status or one of the object's workloads, the wait is marked `isHeld`.
import { datedByWorkloads, awaitedReconcile, OF_WORKLOAD, PRECISION_MS, type WaitStart } from "../starts.ts";
import { ownWorkUntil, queueUntil } from "./busy.ts";
import { eventWait, type ObjectHistory, type WaitRule, type RuleContext } from "./rule.ts";

export const unreconciledChange: WaitRule = {
  name: "unanswered-change",
  evidence:
    "Its `observedGeneration` is lower than `metadata.generation`. The field may be nested up to five levels " +
    "below `status`",
  healthyCase:
    "The object is paused. Or the controller has written the status since the change, and has never been seen to update " +
    "`observedGeneration` after a change to any object of that type",
  deadline: "immediately if the type has a profile, and otherwise after the [grace period](#the-grace-period)",
  mayApply: ({ changes }) => changes.length > 0,
  waitOf(history, context) {
    const { object, changes } = history;
    if (awaitedReconcile(object) !== "ChangeNotAcknowledged") return undefined;
    // Many controllers write the status, and acknowledge a generation only now and then.
    const first = changes.find((one) => context.stats.acknowledgesChanges || !isWrittenAfter(one, history, context));
    if (!first) return undefined;
    const change = datedByWorkloads(first, object, context.workloadsOf(object));
    const wait = eventWait(object, "ChangeNotAcknowledged", change, context);
    const busyUntil = Math.max(ownWorkUntil(history, context), queueUntil(change, context));
    const hasReacted = isWrittenAfter(change, history, context) || hasChangedWorkload(change, history, context);
    const bound = hasReacted ? undefined : backdateRepeatedChanges(change, history, context);
    const deadline = Math.max((bound?.earliestMs ?? change.sinceMs) + wait.graceMs, busyUntil);
    // A reaction to a newer change of another object, even with a failure, doesn't excuse ignoring this one.
    const isOvertaken = wait.isOvertaken || wait.isHeld;
    return { ...wait, ...bound, graceMs: deadline - change.sinceMs, isHeld: hasReacted, isOvertaken };
  },
  describe: ({ missedChanges }, objects, since) =>
    missedChanges === undefined
      ? `No response to a change to ${objects} since ${since}`
      : `No response to ${missedChanges} changes to ${objects}, counting from its last response at ${since}`,
};

/** How many missed generations show repeated edits. Two may be a single edit, if an operator fills in defaults. */
const MIN_REPEATED_CHANGES = 3;
/**
 * How old the last change must be before we backdate the wait, because a burst of edits may still be on its way to the
 * controller. An old reconcile says less about when the first edit came, so we wait longer then.
 */
const MIN_LAST_WAIT_MS = { afterRecentReconcile: 20_000, otherwise: 90_000 };
const RECENT_RECONCILE_MS = 3_600_000;

/**
 * Backdates a series of unreconciled changes to the last reconcile, when the cluster is read only once. Users edit
 * again when nothing happens, and `managedFields` only dates the last edit, so the wait would always look new.
 */
function backdateRepeatedChanges(
  { sinceMs, source }: WaitStart,
  { object: { wanted, handled, statusWrite } }: ObjectHistory,
  { isOnce, now, stats }: RuleContext,
): { readonly earliestMs: number; readonly missedChanges: number } | undefined {
  if (!isOnce || source !== "metadata.managedFields" || !statusWrite?.isToStatus) return undefined;
  if (typeof wanted !== "number" || typeof handled !== "number") return undefined;
  const missedChanges = wanted - handled;
  const earliestMs = statusWrite.at ?? sinceMs;
  const minWaitMs = MIN_LAST_WAIT_MS[now - earliestMs < RECENT_RECONCILE_MS ? "afterRecentReconcile" : "otherwise"];
  const isOverdue = now - sinceMs >= Math.max(minWaitMs, 2 * (stats.usualMs ?? 0));
  const isRepeated = missedChanges >= MIN_REPEATED_CHANGES && earliestMs < sinceMs;
  return isOverdue && isRepeated ? { earliestMs, missedChanges } : undefined;
}

/** Whether a controller that need not acknowledge at once has written the status after a change. */
export function isWrittenAfter({ sinceMs }: WaitStart, { object }: ObjectHistory, { type }: RuleContext): boolean {
  return !type.policy.reactsAtOnce && (object.statusWrite?.at ?? 0) >= sinceMs - PRECISION_MS;
}

/** Whether the writer of the status has since changed a workload of the object, so its watch has delivered the change. */
function hasChangedWorkload({ sinceMs, source }: WaitStart, { object }: ObjectHistory, context: RuleContext): boolean {
  const { managers, at: writtenAt = Number.POSITIVE_INFINITY } = object.statusWrite ?? {};
  // A change without a time is only known to be later than the last reconcile.
  const from = source === OF_WORKLOAD ? writtenAt + PRECISION_MS : sinceMs - PRECISION_MS;
  return context
    .workloadsOf(object)
    .some(({ specWrite }) => specWrite?.at !== undefined && specWrite.managers === managers && specWrite.at >= from);
}
