// Works out what the response to a write says about the contents of a cache.
//
// Suppose that a cache selects `app=shop`, and a patch removes that label. The response has the whole object, so we know
// that the cache will drop it. A response in another API version may have other fields, and says nothing.
import { isRecord } from "../base/index.ts";
import {
  type DeepReadonly,
  type FieldRequirement,
  type KubeObject,
  parseFieldSelector,
  parseLabelSelector,
  type Resource,
  type Scope,
} from "../kube/index.ts";

/** `removed` means that the object no longer exists, and `unselected` that it doesn't belong in this cache. */
export type WriteEffect = "stored" | "unselected" | "removed" | "unknown";

export interface CacheSelection {
  /** The cache has no selectors. */
  readonly holdsAll: boolean;
  /** Whether the labels or the name already rule an object out. */
  excludes(metadata: DeepReadonly<KubeObject>["metadata"]): boolean;
  /** `written` may be another version of the cached type. */
  effectOf(written: Resource, response: KubeObject): WriteEffect;
}

export function selectionOf(cached: Resource, scope: Scope): CacheSelection {
  const matchesLabels = parseLabelSelector(scope.labelSelector ?? "");
  const fields = parseFieldSelector(scope.fieldSelector ?? "");
  const effectOf = (written: Resource, response: KubeObject): WriteEffect => {
    const { deletionTimestamp, deletionGracePeriodSeconds, finalizers, labels } = response.metadata;
    if (deletionTimestamp !== undefined && !finalizers?.length) {
      // The write has removed the last finalizer, and the response is a state that was never stored.
      if (deletionGracePeriodSeconds === 0) return "removed";
      // Without a grace period, only a namespace's own finalizers show that it's still there.
      const stays = deletionGracePeriodSeconds !== undefined || valueAt(response, "spec.finalizers.0") !== undefined;
      if (!stays) return "unknown";
    }
    if (!matchesLabels(labels)) return "unselected";
    const isSameVersion = written.version === cached.version;
    const matches = new Set(
      fields.map((field) =>
        isSameVersion || field.path.startsWith("metadata.") ? matchesField(response, field) : undefined,
      ),
    );
    if (matches.has(false)) return "unselected";
    return matches.has(undefined) || !(isSameVersion || cached.metadataOnly) ? "unknown" : "stored";
  };
  const excludes: CacheSelection["excludes"] = (metadata) =>
    !matchesLabels(metadata.labels) ||
    fields.some((field) => field.path === "metadata.name" && (metadata.name === field.value) !== (field.op === "="));
  return { holdsAll: !scope.labelSelector && !scope.fieldSelector, excludes, effectOf };
}

export function isBound(pod: DeepReadonly<KubeObject> | undefined): boolean {
  return Boolean(valueAt(pod, "spec.nodeName"));
}

/**
 * Returns undefined if the object lacks the field. The API server may then select by a default or by another field, as
 * with a Job's `status.successful`.
 */
function matchesField(object: KubeObject, { path, op, value }: FieldRequirement): boolean | undefined {
  const found = valueAt(object, path) ?? "";
  if (found === "" && path !== "spec.nodeName" && path !== "metadata.namespace") return undefined;
  if (typeof found !== "string" && typeof found !== "number" && typeof found !== "boolean") return undefined;
  return (String(found) === value) === (op === "=");
}

function valueAt(object: unknown, path: string): unknown {
  return path.split(".").reduce(partOf, object);
}

function partOf(value: unknown, name: string): unknown {
  return Array.isArray(value) ? value[Number(name)] : isRecord(value) ? value[name] : undefined;
}
