import { formatDuration, oneLine } from "../../../library/base/index.ts";
import {
  isForbidden,
  type KubeObject,
  type ListPage,
  type UndecodableObject,
  whyFailed,
} from "../../../library/kube/index.ts";
import type { ServedApiType } from "../../profiles/index.ts";
import type { Unchecked } from "../unchecked.ts";
import { describeUndecodable } from "../unread.ts";

/** Why a discovered type is left unchecked: it is forbidden, unreadable or too large, or there are too many types. */
export type Exclusion = Omit<Unchecked, "type">;

export interface ObjectLimit {
  /** The most objects that one discovered type may have, in all namespaces together. Defaults to 50,000. */
  readonly maxObjects?: number | undefined;
}

const MAX_OBJECTS = 50_000;
/** Each type costs the API server a watch per namespace. */
export const MAX_WATCHED_TYPES = 200;

const ADD_PROFILE = "name it in --controllers to check it anyway";

export const TOO_MANY_TYPES: Exclusion = {
  reason: "limit",
  message: `only ${MAX_WATCHED_TYPES} types without a profile are watched: ${ADD_PROFILE}`,
};

export function isBeyondLimit(exclusion: Exclusion | undefined): boolean {
  return exclusion?.reason === "too-many-objects" || exclusion?.reason === "limit";
}

export const NOT_LISTED_YET: Exclusion = asUnreadable("it has not been listed yet");

export function asUnreadable(message: string): Exclusion {
  return { reason: "unreadable", message: oneLine(message) };
}

export function failedRequest(error: unknown, verb: "list" | "watch", namespace: string | undefined): Exclusion {
  const where = namespace === undefined ? "" : ` in namespace ${namespace}`;
  if (!isForbidden(error)) return asUnreadable(`its ${verb} fails${where}: ${whyFailed(error)}`);
  const message = `Stalewatch is not allowed to ${verb} it${where}: grant list and watch to check it`;
  return { reason: "forbidden", message: oneLine(message) };
}

export function noResponse(ms: number): Error {
  return new Error(`no response within ${formatDuration(ms)}`);
}

export function undecodableIn(type: ServedApiType, object: UndecodableObject): Exclusion {
  return asUnreadable(describeUndecodable(type, object));
}

export function whyTooMany(objects: number, { maxObjects = MAX_OBJECTS }: ObjectLimit): Exclusion | undefined {
  if (objects <= maxObjects) return undefined;
  return { reason: "too-many-objects", message: `it has more than ${maxObjects} objects: ${ADD_PROFILE}` };
}

/** Returns why a page of a list excludes its type, if it does. `before` counts the objects of earlier pages and of other namespaces. */
export function whyExcluded(
  type: ServedApiType,
  page: ListPage<KubeObject>,
  before: number,
  limit: ObjectLimit,
): Exclusion | undefined {
  const { items, undecodable: [first] = [], remainingItemCount = 0 } = page;
  return whyTooMany(before + items.length + remainingItemCount, limit) ?? (first && undecodableIn(type, first));
}
