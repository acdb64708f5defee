import { oneLine } from "../library/base/index.ts";
import { isOfKubernetes } from "../library/kube/index.ts";
import { type Digest, FIRST_SEEN, type Wait } from "../cluster/profiles/index.ts";
import { pluralOf, sortedByType, type Unchecked, type Unread, whyNotInNamespaces } from "../cluster/sources/index.ts";
import type { ControllersReport } from "./report.ts";
import type { QueryContext, ControllerObjects } from "./row.ts";

/**
 * Whether a stopped controller would be noticed at the next change. That needs a profile, or a status that follows a convention: it has an
 * observed generation (`acknowledges`) or the time of a next run (`hasRuns`). A type without objects has nothing to miss yet.
 */
export function followsConvention({ waits: { type, stats, size } }: ControllerObjects): boolean {
  // A built-in profile that only names the controller also says what its objects wait for.
  const hasProfile = type.policy.hasProfile || !type.isAssumed || type.profile.controller !== undefined;
  return hasProfile || size === 0 || stats.acknowledges || stats.hasRuns;
}

/** Lists the checked types, and why the rest are not. The source does not deliver `others`, and has failed to deliver `unread`. */
export function checkedTypes(
  byType: readonly ControllerObjects[],
  others: readonly Unchecked[],
  unread: readonly Unread[],
  context: QueryContext,
): Pick<ControllersReport, "checked" | "unchecked"> {
  // The objects of a type can be split among several controllers. Only its default one counts, so that a type is named once.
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

/** Returns why the query's namespaces exclude a type, so that a source with all namespaces gives the same report as one that has read only those. */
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
  const message = "objects are waiting, but their managedFields do not show how long: use a sidecar or --watch";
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

/** Whether the start of a wait is unknown, because the object has no time for it and was read only once. */
export function isUndated({ source, object, isRemark }: Wait, { isOnce, isSelected }: QueryContext): boolean {
  return isOnce && source === FIRST_SEEN && !isRemark && isSelected(object);
}

/** Returns a sentence on the fields in which the objects of a type show a reaction. */
export function conventionOf({ waits: { type, stats, size } }: ControllerObjects): string {
  const { acknowledges, handledSpec, reconciled } = type.profile;
  const profileTests = acknowledges ?? (handledSpec === undefined ? reconciled : [handledSpec]);
  const found = [stats.acknowledges ? "an observed generation" : [], stats.hasRuns ? "a next run" : []].flat();
  const fields = profileTests?.join(" or ") ?? found.join(" and ");
  const manager =
    stats.manager === undefined || size === 0 ? "" : `, and field manager ${stats.manager} writes their status`;
  const progress = fields ? `record the controller's progress in ${fields}` : "don't record the controller's progress";
  return oneLine(`${pluralOf(type)} ${progress}${manager}`);
}
