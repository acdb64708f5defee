import { oneLine } from "../../runtime/base/index.ts";
import { type Digest, FIRST_SEEN, isOfKubernetes, type Wait } from "../profiles/index.ts";
import { pluralOf, sortedByType, type Unchecked, type Unread, whyNotInNamespaces } from "../sources/index.ts";
import type { ControllersAnswer } from "./answer.ts";
import type { QueryContext, ControllerObjects } from "./row.ts";

/** Whether a stopped controller would show in a type without a profile at its next change. */
export function followsConvention({ waits: { type, stats, size } }: ControllerObjects): boolean {
  const hasProfile = type.policy.hasProfile || !type.isAssumed;
  // A built-in hint that names the controller also says what its objects wait for.
  return hasProfile || size === 0 || stats.acknowledges || stats.hasRuns || type.profile.controller !== undefined;
}

/** Which types an answer covers. `others` are those that the source does not deliver, and `unread` those that it should. */
export function coverageOf(
  byType: readonly ControllerObjects[],
  others: readonly Unchecked[],
  unread: readonly Unread[],
  context: QueryContext,
): Pick<ControllersAnswer, "checked" | "unchecked"> {
  const own = byType.filter(({ controller, waits }) => controller === waits.type.controller);
  const unchecked = sortedByType(
    others,
    own.flatMap((objects) => whyUnselected(objects, context) ?? whyUnchecked(objects, context) ?? []),
  );
  const missing = new Set([
    ...unchecked.map(({ type }) => type),
    ...unread.filter(({ required }) => required).map(({ what }) => what),
  ]);
  const types = new Set(byType.map(({ waits }) => pluralOf(waits.type)));
  return {
    checked: [...types].filter((type) => !missing.has(type)),
    unchecked,
  };
}

/** A source that has all namespaces answers like one that has read only those of the query. */
export function whyUnselected(
  { waits: { type } }: ControllerObjects,
  { namespaces }: QueryContext,
): Unchecked | undefined {
  return !type.policy.isRequested ? whyNotInNamespaces(type, namespaces) : undefined;
}

function whyUnchecked(objects: ControllerObjects, context: QueryContext): Unchecked | undefined {
  const { type, hasReconciled } = objects.waits;
  if (!followsConvention(objects)) {
    const rest =
      hasReconciled && !isOfKubernetes(type.group) ? "new objects, work in progress and deletions" : "deletions";
    const message = `its status does not show whether a change was seen, so only ${rest} are checked: add a profile`;
    return { type: pluralOf(type), reason: "no-convention", message };
  }
  if (type.policy.isRequested || !lacksTimes(objects, context)) return undefined;
  const message = "objects wait, but their managedFields do not show since when: use a sidecar or --watch";
  return { type: pluralOf(type), reason: "no-times", message };
}

function lacksTimes({ waits }: ControllerObjects, context: QueryContext): boolean {
  const isUndatedWork = (object: Digest): boolean =>
    object.state === "active" &&
    object.work !== undefined &&
    object.work.at === undefined &&
    context.isSelected(object);
  return (
    context.isOnce &&
    (waits.at(context.now).some((wait) => isUndated(wait, context)) || [...waits.objects()].some(isUndatedWork))
  );
}

/** A source that saw the object once does not know since when it waits. */
export function isUndated({ source, object, isRemark }: Wait, { isOnce, isSelected }: QueryContext): boolean {
  return isOnce && source === FIRST_SEEN && !isRemark && isSelected(object);
}

/** How the objects of a type show an answer. */
export function conventionOf({ waits: { type, stats, size } }: ControllerObjects): string {
  const { acknowledges, handledSpec, reconciled } = type.profile;
  const ofProfile = acknowledges ?? (handledSpec === undefined ? reconciled : [handledSpec]);
  const found = [stats.acknowledges ? "an observed generation" : [], stats.hasRuns ? "a next run" : []].flat();
  const fields = ofProfile?.join(" or ") ?? found.join(" and ");
  const manager = stats.manager === undefined || size === 0 ? "" : `, and ${stats.manager} writes their status`;
  return oneLine(`${pluralOf(type)} show ${fields ? `an answer in ${fields}` : "no answer to a change"}${manager}`);
}
