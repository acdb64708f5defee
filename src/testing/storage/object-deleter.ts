// Deletes objects as the API server's registry does (k8s.io/apiserver registry/rest/delete.go).
//
// An object is only removed at once if it has no finalizers and no grace period. A running pod, for example, just gets
// a deletionTimestamp, and stays until the simulated kubelet deletes it again with a grace period of 0. Dependents are
// left to garbage-collector.ts.
import { isDeepStrictEqual } from "node:util";
import { type Clock, formatTime } from "../../library/base/index.ts";
import type { ObjectRef } from "../../library/kube/index.ts";
import { preconditionFailed } from "../errors.ts";
import type { ServedResource, StoredMeta, StoredObject } from "./served-resource.ts";
import type { Store } from "./store.ts";

export interface DeleteOptions {
  propagationPolicy?: "Background" | "Foreground" | "Orphan";
  gracePeriodSeconds?: number;
  preconditions?: { uid?: string; resourceVersion?: string };
  dryRun?: boolean;
}

export interface Deleted {
  readonly object: StoredObject;
  /** False while finalizers or a grace period keep the object. */
  readonly gone: boolean;
}

export const ORPHAN = "orphan";
export const FOREGROUND = "foregroundDeletion";

/**
 * Deletes objects as the API server's registry does: preconditions, finalizers for propagation, grace periods, then removal
 * (k8s.io/apiserver registry/rest/delete.go).
 */
export class ObjectDeleter {
  readonly #store: Store;
  readonly #clock: Clock;

  constructor(store: Store, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  delete(resource: ServedResource, ref: ObjectRef, options: DeleteOptions): Deleted {
    const current = this.#store.require(resource, ref);
    checkPreconditions(resource, current, options);
    const finalizers = chooseFinalizers(resource, current.metadata, options);
    const grace = resource.rules.graceSeconds?.(current, options.gracePeriodSeconds) ?? 0;
    const metadata = this.#marked(current.metadata, grace);
    if (finalizers.length > 0) metadata.finalizers = finalizers;
    else delete metadata.finalizers;
    // Omit the grace period, because a client that saw 0 would conclude that the namespace is gone.
    if (resource.rules.terminating) delete metadata.deletionGracePeriodSeconds;
    const next: StoredObject = { ...(resource.rules.terminating?.(current) ?? current), metadata };
    if (!resource.rules.terminating && metadata.deletionGracePeriodSeconds === 0 && finalizers.length === 0) {
      return { object: options.dryRun ? next : this.#store.remove(resource, next), gone: true };
    }
    if (options.dryRun || isDeepStrictEqual(metadata, current.metadata)) return { object: current, gone: false };
    return { object: this.#store.put(resource, next), gone: false };
  }

  /** A second delete can shorten the grace period but not extend it. */
  #marked(old: StoredMeta, grace: number): StoredMeta {
    const oldGrace = old.deletionGracePeriodSeconds ?? 0;
    if (old.deletionTimestamp && grace >= oldGrace) return { ...old };
    const from = old.deletionTimestamp ? Date.parse(old.deletionTimestamp) - oldGrace * 1_000 : this.#clock.now();
    const metadata: StoredMeta = { ...old };
    metadata.deletionTimestamp = formatTime(from + grace * 1_000);
    metadata.deletionGracePeriodSeconds = grace;
    if (old.generation !== undefined && !old.deletionTimestamp) metadata.generation = old.generation + 1;
    return metadata;
  }
}

/**
 * Returns the finalizers after a delete. The Orphan and Foreground policies each add one, which the garbage collector
 * removes once it has handled the dependents.
 */
function chooseFinalizers(resource: ServedResource, metadata: StoredMeta, options: DeleteOptions): string[] {
  const own = metadata.finalizers ?? [];
  const others = own.filter((finalizer) => finalizer !== ORPHAN && finalizer !== FOREGROUND);
  switch (options.propagationPolicy) {
    case "Background":
      return others;
    case "Foreground":
      return own.includes(FOREGROUND) ? own.filter((finalizer) => finalizer !== ORPHAN) : [...others, FOREGROUND];
    case "Orphan":
      return own.includes(ORPHAN) ? own.filter((finalizer) => finalizer !== FOREGROUND) : [...others, ORPHAN];
    default:
      return resource.rules.orphansByDefault === true && others.length === own.length ? [...own, ORPHAN] : [...own];
  }
}

function checkPreconditions(
  resource: ServedResource,
  current: StoredObject,
  { preconditions = {} }: DeleteOptions,
): void {
  const { name, uid, resourceVersion } = current.metadata;
  if (preconditions.uid && preconditions.uid !== uid) {
    const why = `the UID in the precondition (${preconditions.uid}) does not match the UID in record (${uid})`;
    throw preconditionFailed(resource, name, `${why}. The object might have been deleted and then recreated`);
  }
  if (preconditions.resourceVersion && preconditions.resourceVersion !== resourceVersion) {
    const { resourceVersion: asked } = preconditions;
    const why = `the ResourceVersion in the precondition (${asked}) does not match the ResourceVersion in record (${resourceVersion})`;
    throw preconditionFailed(resource, name, `${why}. The object might have been modified`);
  }
}
