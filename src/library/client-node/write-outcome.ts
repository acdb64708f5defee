import { isRecord, recordsIn } from "../base/index.ts";
import type { WriteOutcome } from "../cache/index.ts";
import type { ForeignWrite } from "../controller/index.ts";
import { isGone, type KubeObject, type Resource } from "../kube/index.ts";

/** Returns undefined if the response is not a stored object, such as the Status after a delete. */
export function objectIn(body: unknown): (KubeObject & { kind?: unknown }) | undefined {
  const { metadata } = isRecord(body) ? body : {};
  return isRecord(metadata) && metadata["resourceVersion"] && metadata["name"] ? (body as KubeObject) : undefined;
}

/**
 * Says what a successful response means for the cache of `cached`. Unless we know that this cache watches the same cluster,
 * nothing from the response may show in its reads.
 */
export function outcomeOf(
  { verb, resource, subresource }: ForeignWrite,
  body: unknown,
  cached: Resource,
  isSameCluster: boolean,
): WriteOutcome | undefined {
  const { kind, items, details } = isRecord(body) ? body : {};
  if (subresource === "eviction") return { type: "evicted" };
  if (subresource === "binding") return { type: "bound" };
  if (verb === "deletecollection") {
    if (items === undefined) return { type: "unknown" };
    return { type: "collection", deleted: recordsIn(items).flatMap((item) => objectIn(item)?.metadata ?? []) };
  }
  const object = objectIn(body);
  if (verb === "delete" && (!object || isGone(object))) {
    // Without a Status or the object, it may only be terminating. As after an eviction, we then have to look.
    if (!isSameCluster || (!object && kind !== "Status")) return { type: "evicted" };
    const uid = isRecord(details) ? details["uid"] : undefined;
    return { type: "removed", removed: object?.metadata ?? (typeof uid === "string" && uid ? { uid } : {}) };
  }
  if (!object) return undefined;
  if (isSameCluster && object.kind === cached.kind) return { type: "stored", resource, object };
  return { type: subresource === "scale" ? "scaled" : "versioned", metadata: object.metadata };
}
