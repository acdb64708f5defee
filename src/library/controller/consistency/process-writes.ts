import { type Env, StalewatchError } from "../../base/index.ts";
import { requireArguments, type Resource, resourceName, type Writer } from "../../kube/index.ts";
import { type CachedResource, type ControllerCaches, groupResourceOf } from "../caches.ts";
import { TrackedWriter } from "./tracked-writes.ts";

/** The `controller` of a write or a wait that belongs to none. */
export const NO_CONTROLLER = "";

/**
 * Knows which of a Manager's caches should receive a write.
 *
 * Suppose that one controller creates a Job, and only another controller caches Jobs. Entering the write into that
 * cache's table lets the second controller read it, and shows how late the cache is.
 */
export class ProcessWrites {
  readonly env: Env;
  /** The Manager's `readWait` option. */
  readonly waitsBeforeReads: boolean;
  /** By `group/resource`, with one entry per informer. */
  readonly #caches: Map<string, CachedResource[]> = new Map();
  readonly #owners: WeakMap<CachedResource, ControllerCaches> = new WeakMap();

  constructor(env: Env, waitsBeforeReads: boolean) {
    this.env = env;
    this.waitsBeforeReads = waitsBeforeReads;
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

  /** Returns a writer for code outside a reconcile. */
  writer(client: Writer): Writer {
    return new TrackedWriter(client, this, { controller: NO_CONTROLLER, awaitsReadBack: this.waitsBeforeReads });
  }
}
