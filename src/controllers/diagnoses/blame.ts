// Decides whether overdue objects are evidence against their controller. Otherwise, each has a problem of its own.
//
// One Certificate that's stuck, or a ServiceMonitor that no Prometheus selects, says nothing about a working operator. It
// takes an ignored edit, two objects that are overdue while it handles nothing, or most of its objects. Evidence from its
// process and its log comes later, in severity.ts and with-cause.ts.
import { isOfKubernetes } from "../../library/kube/index.ts";
import type { Digest, ProfiledType, Wait } from "../../cluster/profiles/index.ts";
import { areMost } from "../failing/common-failure.ts";
import { rateWait, SECOND_OBJECT } from "../followed/assess.ts";
import type { ThresholdRules } from "../../cluster/findings/index.ts";

interface WaitsInQuestion {
  readonly type: ProfiledType;
  readonly waits: readonly Wait[];
  /** The objects that the controller has answered with only a Warning Event, as some do for an invalid one. */
  readonly rejected: ReadonlyMap<Digest, unknown>;
  /** How many objects the controller has, of all types. */
  readonly total: number;
}

/** Returns the waits that count against the controller. `now` is the time up to which we've seen all reconciles. */
export function evidenceAmong(given: WaitsInQuestion, rules: ThresholdRules, now: number): readonly Wait[] {
  const { type, waits, rejected, total } = given;
  const overdue = waits.filter((wait) => {
    // Only a profile can tell which new objects are meant for this controller.
    const isUntouched = wait.reason === "NeverReconciled" && !wait.report && !rejected.has(wait.object);
    return !wait.isRemark && !(isUntouched && !type.policy.reactsAtOnce) && rateWait(wait, rules, now, SECOND_OBJECT);
  });
  if (areMost(overdue.length, total)) return overdue;
  const unanswered = overdue.filter(({ object, isHeld, report }) => report ?? !(isHeld || rejected.has(object)));
  const isIgnored = (wait: Wait): boolean => isOwed(wait, type) && rateWait(wait, rules, now) !== undefined;
  return unanswered.some(isIgnored) || unanswered.filter((wait) => !wait.isOvertaken).length > 1 ? unanswered : [];
}

/** Whether a working controller would certainly have reacted. Those of the control plane leave no new object to others. */
function isOwed({ reason, report }: Wait, { group, policy }: ProfiledType): boolean {
  if (report || reason === "ChangeNotAcknowledged" || reason === "RequestNotHandled") return true;
  return reason === "NeverReconciled" && policy.hasProfile && isOfKubernetes(group);
}
