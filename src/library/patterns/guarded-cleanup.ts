// The writes that `LagGuard` allows once it has confirmed that no Job is running.
//
// Suppose that a reconcile clears `status.activeJob`, and then removes an annotation. Each patch requires the
// resourceVersion that we last saw, starting with the one that was checked. If the object has changed, another Job may
// have started, so we remember the requeue and send no further patches. An instance is only valid for the reconcile
// that got it.
import { StalewatchError } from "../base/index.ts";
import { GateRequeue, LagRequeue, Requeue } from "../controller/index.ts";
import {
  type DeepReadonly,
  isConflict,
  isNotFound,
  keyOf,
  type KubeObject,
  type Live,
  type ObjectRef,
  type Resource,
  resourceName,
  type Writer,
} from "../kube/index.ts";

export interface GuardedCleanupOptions<T extends KubeObject> {
  readonly resource: Resource<T>;
  readonly object: DeepReadonly<T>;
  readonly write: Pick<Writer, "patch">;
  /** Whether any Job holds the run lease. */
  readonly leaseIsHeld: boolean;
}

/**
 * Removes the marks of a running Job from an object. Only `LagGuard.check` returns one, after it has made sure that no Job is running.
 *
 * Each method returns undefined if it is done, or the requeue to return from `reconcile`. Every patch requires the resourceVersion that
 * was checked. If the object has changed since, the method returns `LagRequeue`, and no further patch is sent. Patches that would change
 * nothing are not sent either.
 */
export class GuardedCleanup<T extends KubeObject = KubeObject> {
  readonly #options: GuardedCleanupOptions<T>;
  #metadata: DeepReadonly<KubeObject["metadata"]>;
  #requeue: Requeue | undefined;

  constructor(options: GuardedCleanupOptions<T>) {
    this.#options = options;
    this.#metadata = options.object.metadata;
  }

  /** Merges `status` into the object's status. Null deletes a field: `patchStatus({ activeJob: null })`. */
  async patchStatus(status: object): Promise<Requeue | undefined> {
    const { status: current } = this.#options.object as { status?: unknown };
    return wouldChange(current, status) ? this.#patch({ status }, "status") : this.#requeue;
  }

  async removeAnnotations(...names: readonly string[]): Promise<Requeue | undefined> {
    const present = names.filter((name) => this.#metadata.annotations?.[name] !== undefined);
    if (present.length === 0) return this.#requeue;
    return this.#patch({ metadata: { annotations: Object.fromEntries(present.map((name) => [name, null])) } });
  }

  /** Removes a finalizer of a deleted object. Returns `LagRequeue` while any Job holds the run lease. Throws `NOT_DELETING`. */
  async removeFinalizer(name: string): Promise<Requeue | undefined> {
    const { object, leaseIsHeld } = this.#options;
    if (object.metadata.deletionTimestamp === undefined) {
      throw this.#error("NOT_DELETING", "is not being deleted", "keep its finalizer");
    }
    if (leaseIsHeld) return (this.#requeue ??= Requeue.after(LagRequeue));
    const { finalizers = [] } = this.#metadata;
    if (!finalizers.includes(name)) return this.#requeue;
    return this.#patch({ metadata: { finalizers: finalizers.filter((other) => other !== name) } });
  }

  /**
   * Removes a finalizer of a deleted object without an owner. Its infrastructure could not be cleaned up afterwards, so this returns
   * `GateRequeue` unless `noStateLeft` resolves with true. Throws `HAS_OWNER` or `NOT_DELETING`.
   */
  async removeFinalizerWithoutOwner(name: string, noStateLeft: () => Promise<boolean>): Promise<Requeue | undefined> {
    const { object, leaseIsHeld } = this.#options;
    if (object.metadata.ownerReferences?.length) {
      throw this.#error("HAS_OWNER", "has an owner", "use removeFinalizer");
    }
    // Ask about leftover state last, because a Job that just finished may have left some behind.
    if (!leaseIsHeld && !(await noStateLeft())) return (this.#requeue ??= Requeue.after(GateRequeue));
    return this.removeFinalizer(name);
  }

  async #patch(body: object, subresource?: "status"): Promise<Requeue | undefined> {
    if (this.#requeue) return this.#requeue;
    const { resource, write } = this.#options;
    const metadata = this.#metadata;
    const response = await patchIfUnchanged(write, { resource, metadata, body, ...(subresource && { subresource }) });
    if (response instanceof Requeue) this.#requeue = response;
    else if (response) this.#metadata = response.metadata;
    return this.#requeue;
  }

  #error(code: "NOT_DELETING" | "HAS_OWNER", why: string, remedy: string): StalewatchError {
    const { object, resource } = this.#options;
    return new StalewatchError(code, `${resourceName(resource)} ${keyOf(object.metadata)} ${why}`, remedy);
  }
}

/** Whether a merge patch would change `current`. */
function wouldChange(current: unknown, patch: unknown): boolean {
  if (patch === null) return current !== undefined && current !== null;
  if (typeof patch !== "object") return current !== patch;
  if (Array.isArray(patch) || typeof (current ?? {}) !== "object") return true;
  const fields = (current ?? {}) as Record<string, unknown>;
  return Object.entries(patch).some(([key, value]) => wouldChange(fields[key], value));
}

export interface ConditionalPatch<T extends KubeObject> {
  readonly resource: Resource<T>;
  /** Metadata of the object when it was read. */
  readonly metadata: DeepReadonly<KubeObject["metadata"]>;
  readonly body: object;
  readonly subresource?: "status";
}

/** Patches an object if it has not changed since it was read. Returns `LagRequeue` if it has, and undefined if it no longer exists. */
export async function patchIfUnchanged<T extends KubeObject>(
  write: Pick<Writer, "patch">,
  { resource, metadata, body, subresource }: ConditionalPatch<T>,
): Promise<Live<T> | Requeue | undefined> {
  const { namespace, name, resourceVersion } = metadata;
  const ref: ObjectRef = namespace ? { namespace, name } : { name };
  const options = { resourceVersion, ...(subresource && { subresource }) };
  try {
    return await write.patch(resource, ref, { type: "merge", body }, options);
  } catch (error) {
    if (isConflict(error)) return Requeue.after(LagRequeue);
    if (isNotFound(error)) return undefined;
    throw error;
  }
}
