import { datedByWorkloads, needOf, OF_WORKLOAD, PRECISION_MS, type Start } from "../starts.ts";
import { ownWorkUntil, queueUntil } from "./busy.ts";
import { answerable, type ObjectHistory, type Rule, type RuleContext } from "./rule.ts";

export const unansweredChange: Rule = {
  name: "unanswered-change",
  evidence: "its `observedGeneration`, up to five levels below `status`, is behind",
  healthyCase: "it is paused, or the controller has never acknowledged a change and has written the status since",
  deadline: "at once with a profile, and otherwise after the grace period",
  mayApply: ({ changes }) => changes.length > 0,
  waitOf(history, context) {
    const { object, changes } = history;
    if (needOf(object) !== "ChangeNotAcknowledged") return undefined;
    // Many controllers write the status, and acknowledge a generation only now and then.
    const first = changes.find((one) => context.stats.acknowledgesChanges || !isWrittenAfter(one, history, context));
    if (!first) return undefined;
    const change = datedByWorkloads(first, object, context.workloadsOf(object));
    const wait = answerable(object, "ChangeNotAcknowledged", change, context);
    const busyUntil = Math.max(ownWorkUntil(history, context), queueUntil(change, context));
    const graceMs = Math.max(wait.graceMs, busyUntil - change.sinceMs);
    const hasReacted = isWrittenAfter(change, history, context) || hasChangedWorkload(change, history, context);
    return { ...wait, graceMs, isHeld: wait.isHeld || hasReacted };
  },
  describe: (_, objects, since) => `No answer to the change of ${objects} since ${since}`,
};

/** Whether a controller that need not acknowledge at once has written the status after a change. */
export function isWrittenAfter({ sinceMs }: Start, { object }: ObjectHistory, { type }: RuleContext): boolean {
  return !type.policy.answersAtOnce && (object.statusWrite?.at ?? 0) >= sinceMs - PRECISION_MS;
}

/** The writer of the status has changed a workload of the object since, so its watch has delivered the change. */
function hasChangedWorkload({ sinceMs, source }: Start, { object }: ObjectHistory, context: RuleContext): boolean {
  const { managers, at: answeredAt = Number.POSITIVE_INFINITY } = object.statusWrite ?? {};
  // A change without a time is only known to be later than the last answer.
  const from = source === OF_WORKLOAD ? answeredAt + PRECISION_MS : sinceMs - PRECISION_MS;
  return context
    .workloadsOf(object)
    .some(({ specWrite }) => specWrite?.at !== undefined && specWrite.managers === managers && specWrite.at >= from);
}
