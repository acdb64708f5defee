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
  if (subresource === "eviction") return { type: "evicted" };
  if (subresource === "binding") return { type: "bound" };
  if (verb === "deletecollection") return collectionIn(body);
  const object = objectIn(body);
  // As after an eviction, we then have to look up what has become of the object.
  if (verb === "delete" && (!object || isGone(object)))
    return (isSameCluster && removalIn(body)) || { type: "evicted" };
  if (!object) return undefined;
  if (isSameCluster && object.kind === cached.kind) return { type: "stored", resource, object };
  return { type: subresource === "scale" ? "scaled" : "versioned", metadata: object.metadata };
}

function collectionIn(body: unknown): WriteOutcome {
  const items = isRecord(body) ? body["items"] : undefined;
  if (items === undefined) return { type: "unknown" };
  return { type: "collection", deleted: recordsIn(items).flatMap((item) => objectIn(item)?.metadata ?? []) };
}

/** Returns undefined if the response is neither the object nor a Status, because the object may then only be terminating. */
function removalIn(body: unknown): WriteOutcome | undefined {
  const object = objectIn(body);
  if (object) return { type: "removed", removed: object.metadata };
  if (!isRecord(body) || body["kind"] !== "Status") return undefined;
  const uid = isRecord(body["details"]) ? body["details"]["uid"] : undefined;
  return { type: "removed", removed: typeof uid === "string" && uid ? { uid } : {} };
}
