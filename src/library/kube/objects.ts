/** An RFC 3339 string, as in JSON from the API server. */
export type Time = string;

export interface OwnerReference {
  apiVersion: string;
  kind: string;
  name: string;
  uid: string;
  controller?: boolean;
  blockOwnerDeletion?: boolean;
}

/** The metadata that caches keep. Lacks managedFields and selfLink. Empty lists and maps are absent. */
export interface ObjectMeta {
  name: string;
  generateName?: string;
  /** Absent for cluster-scoped objects. */
  namespace?: string;
  uid: string;
  /** Compare it with `compareVersions`, never as a number. */
  resourceVersion: string;
  generation?: number;
  creationTimestamp?: Time;
  deletionTimestamp?: Time;
  deletionGracePeriodSeconds?: number;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
  ownerReferences?: OwnerReference[];
  finalizers?: string[];
}

/** Any API object. Cached objects have no `apiVersion` and `kind`, because their resource type implies them. */
export interface KubeObject {
  metadata: ObjectMeta;
}

/** Has more fields than its interface names. */
export interface Open {
  [field: string]: unknown;
}

/** A generated model, such as `V1Deployment`, as the API server sends it: it has metadata, times are strings, and `_default` is `default`. */
export type FromModel<M> = KubeObject & AsJson<Omit<M, "metadata" | "apiVersion" | "kind">>;

type AsJson<V> = V extends Date
  ? Time
  : V extends readonly (infer E)[]
    ? AsJson<E>[]
    : V extends object
      ? { [K in keyof V as K extends `_${infer Name}` ? Name : K]: AsJson<V[K]> }
      : V;

/**
 * The fields that a draft may have besides those that caches keep. Without them, TypeScript rejects a value that has none of the kept
 * fields. With `unknown`, it rejects every value whose type is an interface or a class.
 */
// oxlint-disable-next-line typescript/no-explicit-any
export type OtherFields = Record<string, any>;

/** The type of cached objects. All users of a cache share them, so do not change them. */
export type DeepReadonly<T> = T extends (infer E)[]
  ? readonly DeepReadonly<E>[]
  : T extends object
    ? { readonly [K in keyof T]: DeepReadonly<T[K]> }
    : T;

export interface Condition {
  type: string;
  status: string;
  lastTransitionTime?: Time;
  reason?: string;
  message?: string;
}

export interface ObjectRef {
  /** Absent or empty for cluster-scoped objects. */
  namespace?: string;
  name: string;
}

/** Returns the key of an object in caches and work queues: `namespace/name`, or `name` if it is cluster-scoped. */
export function keyOf(ref: { namespace?: string | undefined; name: string }): string {
  return ref.namespace ? `${ref.namespace}/${ref.name}` : ref.name;
}

/** Converts a key back. */
export function refOf(key: string): ObjectRef {
  const slash = key.indexOf("/");
  return slash < 0 ? { name: key } : { namespace: key.slice(0, slash), name: key.slice(slash + 1) };
}

/** Returns the owner reference with `controller: true`. */
export function controllerOf(object: DeepReadonly<KubeObject>): DeepReadonly<OwnerReference> | undefined {
  return object.metadata.ownerReferences?.find((owner) => owner.controller === true);
}

/** Result of comparing two versions. "incomparable" if one of them is not a decimal number. */
export type VersionOrder = -1 | 0 | 1 | "incomparable";

/** Returns true for a decimal number of any length (KEP-5504). "0" and "" have a special meaning in requests, and are not versions. */
export function isComparableVersion(version: string): boolean {
  return /^[1-9][0-9]*$/.test(version);
}

/**
 * Compares two resourceVersions of the same resource type and API server. Compares strings, because versions may exceed the range of
 * JavaScript numbers (https://github.com/kubernetes/enhancements/tree/master/keps/sig-api-machinery/5504-comparable-resource-version).
 */
export function compareVersions(a: string, b: string): VersionOrder {
  if (!isComparableVersion(a) || !isComparableVersion(b)) return "incomparable";
  if (a.length !== b.length) return a.length < b.length ? -1 : 1;
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

/** Returns the last 15 digits, like the informer metrics of client-go. Returns 0 if the version is not a decimal number. */
export function versionToMetric(version: string): number {
  return isComparableVersion(version) ? Number(version.slice(-15)) : 0;
}
