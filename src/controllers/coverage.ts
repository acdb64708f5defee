// Decides which resource types the report may call checked, so that an all-clear doesn't promise too much.
//
// Suppose that a custom resource has no profile, and no observedGeneration in its status. We can list its objects, but
// we wouldn't notice if its controller ignored an edit. The type is therefore reported as unchecked, with the reason.
import { oneLine } from "../library/base/index.ts";
import { isOfKubernetes } from "../library/kube/index.ts";
import { type Digest, FIRST_SEEN, type ProfiledType, type Wait } from "../cluster/profiles/index.ts";
import { pluralOf, sortedByType, type Unchecked, type Unread, whyNotInNamespaces } from "../cluster/sources/index.ts";
import type { ControllersReport } from "./report.ts";
import type { QueryContext, ControllerObjects } from "./row.ts";

/**
 * Whether we would notice a stopped controller at the next change. That takes a profile, or a status with an observed
 * generation (`acknowledges`) or the time of the next run (`hasRuns`). A type without objects has nothing to miss yet.
 */
export function followsConvention({ waits: { type, stats, size } }: ControllerObjects): boolean {
  // A built-in profile that only names the controller also says what its objects wait for.
  const hasProfile = type.policy.hasProfile || !type.isAssumed || type.profile.controller !== undefined;
  return hasProfile || size === 0 || stats.acknowledges || stats.hasRuns;
}

/**
 * Lists the checked types, and explains why the rest aren't checked. `others` are the types that the source doesn't
 * provide, and `unread` those that it tried and failed to read.
 */
export function checkedTypes(
  byType: readonly ControllerObjects[],
  others: readonly Unchecked[],
  unread: readonly Unread[],
  context: QueryContext,
): Pick<ControllersReport, "checked" | "unchecked"> {
  // Several controllers may share a type's objects. Look only at the default one, so that the type is listed once.
  const own = byType.filter(({ controller, waits }) => controller === waits.type.controller);
  const undated = new Set(byType.filter((objects) => lacksTimes(objects, context)).map(({ waits }) => waits.type));
  const unchecked = sortedByType(
    others,
    own.flatMap((objects) => whyUnselected(objects, context) ?? explainUnchecked(objects, undated) ?? []),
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

/**
 * Explains why the query's namespaces exclude a type, if they do. A source that watches all namespaces then gives the
 * same report as one that read only the requested ones.
 */
export function whyUnselected(
  { waits: { type } }: ControllerObjects,
  { namespaces }: QueryContext,
): Unchecked | undefined {
  return !type.policy.isRequested ? whyNotInNamespaces(type, namespaces) : undefined;
}

function explainUnchecked(objects: ControllerObjects, undated: ReadonlySet<ProfiledType>): Unchecked | undefined {
  const { type, hasReconciled } = objects.waits;
  if (undated.has(type)) {
    const message = "objects are waiting, but their managedFields do not show how long: use a sidecar or --watch";
    return { type: pluralOf(type), reason: "no-times", message };
  }
  if (followsConvention(objects)) return undefined;
  const rest =
    hasReconciled && !isOfKubernetes(type.group) ? "new objects, work in progress and deletions" : "deletions";
  const message = `its status does not show whether a change was seen, so only ${rest} are checked: add a profile`;
  return { type: pluralOf(type), reason: "no-convention", message };
}

function lacksTimes(objects: ControllerObjects, context: QueryContext): boolean {
  if (!context.isOnce) return false;
  const { waits } = objects;
  const isUndatedWork = (object: Digest): boolean =>
    object.state === "active" &&
    object.work !== undefined &&
    object.work.at === undefined &&
    context.isSelected(object);
  const goesByWork = !waits.type.policy.isRequested && followsConvention(objects);
  return (
    waits.at(context.now).some((wait) => isUndated(wait, context)) ||
    (goesByWork && [...waits.objects()].some(isUndatedWork))
  );
}

/** Whether the start of a wait is unknown, because the object has no time for it and was read only once. */
export function isUndated({ source, object, isRemark }: Wait, { isOnce, isSelected }: QueryContext): boolean {
  return isOnce && source === FIRST_SEEN && !isRemark && isSelected(object);
}

/** Returns a sentence that says in which fields a type's objects record their controller's progress. */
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
