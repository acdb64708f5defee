import { type Env, StalewatchError } from "../../base/index.ts";
import {
  type DeepReadonly,
  type KubeObject,
  type ObjectMeta,
  type ObjectRef,
  requireArguments,
  type Resource,
  resourceName,
  type Writer,
} from "../../kube/index.ts";
import { type CachedResource, type ControllerCaches, covers, groupResourceOf, latestMetadata } from "../caches.ts";
import { MissingWrites } from "./missing-writes.ts";
import type { DeletionStage } from "./own-writes.ts";

/** The `controller` of a write or a wait that belongs to none. */
export const NO_CONTROLLER = "";

/**
 * Tells each of a Manager's caches about the writes that it should receive.
 *
 * Suppose that one controller creates a Job, and only another controller caches Jobs. Recording the write against that
 * cache shows how late it is, and lets the second controller wait for a write that its reads can't show. This class only
 * routes writes. Each cache's `MissingWrites` remembers them.
 */
export class ProcessWrites {
  readonly #env: Env;
  /** By `group/resource`, with one entry per informer. */
  readonly #caches: Map<string, CachedResource[]> = new Map();
  readonly #owners: WeakMap<CachedResource, ControllerCaches> = new WeakMap();

  constructor(env: Env) {
    this.#env = env;
  }

  get caches(): readonly CachedResource[] {
    return [...this.#caches.values()].flat();
  }

  cachesOf(resource: Resource): readonly CachedResource[] {
    return this.#caches.get(groupResourceOf(resource)) ?? [];
  }

  addCaches(caches: ControllerCaches): void {
    for (const cached of caches) {
      const known = this.#caches.getOrInsertComputed(cached.groupResource, () => []);
      if (known.some(({ cache }) => cache === cached.cache)) continue;
      known.push(cached);
      this.#owners.set(cached, caches);
    }
  }

  /** Throws `NOT_CACHED` unless the Manager has exactly one cache for the type. */
  toRead(resource: Resource): CachedResource {
    requireArguments("cached", resource);
    const [only, other] = this.cachesOf(resource);
    const owner = only && !other ? this.#owners.get(only) : undefined;
    if (owner) return owner.toRead(resource);
    const problem = `the Manager has ${only ? "several caches" : "no cache"} for ${resourceName(resource)}`;
    const remedy = only ? "use the same scope in all controllers" : "add it to a controller's for, owns or watches";
    throw new StalewatchError("NOT_CACHED", problem, remedy);
  }

  wrote(controller: string, resource: Resource, written: DeepReadonly<ObjectMeta>): void {
    for (const cached of this.cachesOf(resource))
      if (covers(cached, written))
        MissingWrites.of(cached.cache, this.#env).wrote(controller, cached, resource, written);
    // If the write has removed the last finalizer and so the object, the response has the old resourceVersion.
    if (written.deletionTimestamp !== undefined && !written.finalizers?.length)
      this.deleted(controller, resource, written, written.uid, "finalized");
  }

  /**
   * Returns an object's cached UID. Call this before sending a delete, because afterward the cache may already hold a
   * new object with the same name.
   */
  cachedUid(resource: Resource, ref: ObjectRef): string | undefined {
    return this.cachesOf(resource)
      .values()
      .map((cached) => latestMetadata(cached, ref)?.uid)
      .find(Boolean);
  }

  deleted(controller: string, resource: Resource, ref: ObjectRef, uid: string, stage: DeletionStage): void {
    for (const cached of this.cachesOf(resource))
      if (covers(cached, ref)) MissingWrites.of(cached.cache, this.#env).deleted(controller, cached, ref, uid, stage);
  }

  /** Returns a writer for code outside a reconcile, whose writes are recorded too. */
  recording(controller: string, client: Writer): Writer {
    const record = async <T extends KubeObject | undefined>(
      resource: Resource,
      isDryRun: boolean | undefined,
      sent: Promise<T>,
    ): Promise<T> => {
      const response = await sent;
      // An eviction or a token has no version.
      if (!isDryRun && response?.metadata?.resourceVersion) this.wrote(controller, resource, response.metadata);
      return response;
    };
    return {
      create: (resource, draft, options) => record(resource, options?.dryRun, client.create(resource, draft, options)),
      update: (resource, object, options) =>
        record(resource, options?.dryRun, client.update(resource, object, options)),
      patch: (resource, ref, patch, options) =>
        record(resource, options?.dryRun, client.patch(resource, ref, patch, options)),
      delete: async (resource, ref, options) => {
        requireArguments("delete", resource, ref);
        const uid = options?.uid ?? this.cachedUid(resource, ref);
        const remaining = await record(resource, options?.dryRun, client.delete(resource, ref, options));
        if (uid && !remaining && !options?.dryRun) this.deleted(controller, resource, ref, uid, "gone");
        return remaining;
      },
      deleteCollection: async (resource, options) => {
        const deleted = await client.deleteCollection(resource, options);
        if (!options.dryRun) for (const one of deleted) this.deleted(controller, resource, one, one.uid, "terminating");
        return deleted;
      },
    };
  }
}
