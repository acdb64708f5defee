// Decides whether overdue objects are evidence against their controller. Otherwise, each has a problem of its own.
//
// One Certificate that's stuck, or a ServiceMonitor that no Prometheus selects, says nothing about a working operator. It
// takes an ignored edit, two objects that are overdue while it handles nothing, or most of its objects. Evidence from its
// process and its log comes later, in severity.ts and with-cause.ts.
import { isOfKubernetes } from "../../library/kube/index.ts";
import type { ThresholdRules } from "../../cluster/findings/index.ts";
import { type Digest, holdsWorker, type ProfiledType, type Wait } from "../../cluster/profiles/index.ts";
import { areMost } from "../failing/common-failure.ts";
import { rateWait, SECOND_OBJECT } from "../followed/assess.ts";
import type { ControllerObjects } from "../row.ts";

/** The waits of one type. */
export interface WaitsInQuestion {
  readonly objects: ControllerObjects;
  readonly waits: readonly Wait[];
  /** The objects that the controller has answered with only a Warning Event, as some do for an invalid one, and its message. */
  readonly rejected: ReadonlyMap<Digest, string>;
  /** We've seen all reconciles up to this wall time. */
  readonly knownUntil: number;
}

/** Takes all types of a controller, and returns the waits that count against it. */
export function evidenceAmong(all: readonly WaitsInQuestion[], rules: ThresholdRules): ReadonlySet<Wait> {
  const total = all.reduce((sum, { objects }) => sum + objects.waits.size, 0);
  const lastReconcileAt = Math.max(...all.map(({ objects }) => objects.waits.lastTraceAt));
  const byType = all.map((one) => {
    const overdue = one.waits.filter((wait) => isOverdue(wait, one, rules));
    return { ...one, overdue, unanswered: overdue.filter((wait) => isUnanswered(wait, one)) };
  });
  const isSilent = ({ isOvertaken, sinceMs }: Wait): boolean => !isOvertaken && sinceMs > lastReconcileAt;
  const handlesNothing = byType.flatMap(({ unanswered }) => unanswered.filter(isSilent)).length > 1;
  const evidence = byType.flatMap(({ objects, overdue, unanswered, knownUntil }) => {
    if (areMost(overdue.length, total)) return overdue;
    const ignoresEdit = unanswered.some(
      (wait) => isOwed(wait, objects.waits.type) && rateWait(wait, rules, knownUntil),
    );
    // The watch of one type can be dead while the controller reconciles the others.
    const ignoresType = unanswered.filter(({ isOvertaken }) => !isOvertaken).length > 1;
    return ignoresEdit || ignoresType || handlesNothing ? unanswered : [];
  });
  return new Set(evidence);
}

function isOverdue(wait: Wait, { objects, rejected, knownUntil }: WaitsInQuestion, rules: ThresholdRules): boolean {
  // Only a profile can tell which new objects are meant for this controller.
  const isUntouched = wait.reason === "NeverReconciled" && !wait.report && !rejected.has(wait.object);
  if (wait.isRemark || (isUntouched && !objects.waits.type.policy.reactsAtOnce)) return false;
  return rateWait(wait, rules, knownUntil, SECOND_OBJECT) !== undefined;
}

/** A reconcile that has begun and never ends is no answer. */
function isUnanswered({ object, reason, isHeld, report }: Wait, { rejected }: WaitsInQuestion): boolean {
  return report !== undefined || (reason === "WorkOverdue" && holdsWorker(object)) || !(isHeld || rejected.has(object));
}

/** Whether a working controller would certainly have reacted. Those of the control plane leave no new object to others. */
function isOwed({ reason, report }: Wait, { group, policy }: ProfiledType): boolean {
  if (report || reason === "ChangeNotAcknowledged" || reason === "RequestNotHandled") return true;
  return reason === "NeverReconciled" && policy.hasProfile && isOfKubernetes(group);
}
