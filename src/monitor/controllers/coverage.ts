import { oneLine } from "../../runtime/base/index.ts";
import { type Digest, isOfKubernetes } from "../profiles/index.ts";
import { pluralOf, sortedByType, type Unchecked, type Unread, whyNotInNamespaces } from "../sources/index.ts";
import type { ControllersAnswer } from "./answer.ts";
import type { QueryContext, Share } from "./share.ts";
import type { Wait } from "./waits/deadlines.ts";
import { FIRST_SEEN } from "./waits/starts.ts";

/** Whether a stopped controller would show in a type without a profile at its next change. */
export function followsConvention({ waits: { type, habits, size } }: Share): boolean {
  const hasProfile = type.origin === "built-in" || type.origin === "user" || !type.isAssumed;
  // A built-in hint that names the controller also says what its objects wait for.
  return hasProfile || size === 0 || habits.acknowledges || habits.hasRuns || type.profile.controller !== undefined;
}

/** Which types an answer covers. `others` are those that the source does not deliver, and `unread` those that it should. */
export function coverageOf(
  shares: readonly Share[],
  others: readonly Unchecked[],
  unread: readonly Unread[],
  context: QueryContext,
): Pick<ControllersAnswer, "checked" | "unchecked"> {
  const own = shares.filter(({ controller, waits }) => controller === waits.type.controller);
  const unchecked = sortedByType(
    others,
    own.flatMap((share) => whyUnselected(share, context) ?? whyUnchecked(share, context) ?? []),
  );
  const missing = new Set([
    ...unchecked.map(({ type }) => type),
    ...unread.filter(({ required }) => required).map(({ what }) => what),
  ]);
  const types = new Set(shares.map(({ waits }) => pluralOf(waits.type)));
  return {
    checked: [...types].filter((type) => !missing.has(type)),
    unchecked,
  };
}

/** A source that has all namespaces answers like one that has read only those of the query. */
export function whyUnselected({ waits: { type } }: Share, { namespaces }: QueryContext): Unchecked | undefined {
  return type.origin === "found" ? whyNotInNamespaces(type, namespaces) : undefined;
}

function whyUnchecked(share: Share, context: QueryContext): Unchecked | undefined {
  const { type, hasReconciled } = share.waits;
  if (!followsConvention(share)) {
    const rest =
      hasReconciled && !isOfKubernetes(type.group) ? "new objects, work in progress and deletions" : "deletions";
    const message = `its status does not show whether a change was seen, so only ${rest} are checked: add a profile`;
    return { type: pluralOf(type), reason: "no-convention", message };
  }
  if (type.origin !== "found" || !lacksTimes(share, context)) return undefined;
  const message = "objects wait, but their managedFields do not show since when: use a sidecar or --watch";
  return { type: pluralOf(type), reason: "no-times", message };
}

function lacksTimes({ waits }: Share, context: QueryContext): boolean {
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
export function conventionOf({ waits: { type, habits, size } }: Share): string {
  const { acknowledges, handledSpec, reconciled } = type.profile;
  const ofProfile = acknowledges ?? (handledSpec === undefined ? reconciled : [handledSpec]);
  const found = [habits.acknowledges ? "an observed generation" : [], habits.hasRuns ? "a next run" : []].flat();
  const fields = ofProfile?.join(" or ") ?? found.join(" and ");
  const manager = habits.manager === undefined || size === 0 ? "" : `, and ${habits.manager} writes their status`;
  return oneLine(`${pluralOf(type)} show ${fields ? `an answer in ${fields}` : "no answer to a change"}${manager}`);
}
