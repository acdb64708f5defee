// Lets the checks read from Stalewatch's own informer caches, without mistaking "not cached" for "doesn't exist".
//
// Suppose that a check looks for the pod that holds a Lease. We only cache the pods of Jobs, so a miss proves nothing,
// and `find` returns undefined. It only returns null if the cache's scope would have included the object.
import type { Clock } from "../../../library/base/index.ts";
import { defineIndex, type Index, type Informer } from "../../../library/cache/index.ts";
import {
  controllerOf,
  type DeepReadonly,
  isUndecodable,
  type Job,
  type KubeObject,
  type ObjectRef,
  type Pod,
  type Resource,
  resources,
} from "../../../library/kube/index.ts";
import {
  type ReadGap,
  isOwnerless,
  type LabelRef,
  type ObjectReader,
  listKeyOf,
  typeKey,
  typeOfOwner,
} from "../../objects/index.ts";

/** The reads of the checks that caches can serve. Nodes and Events are never cached. */
export type CacheReader = Omit<ObjectReader, "nodes" | "eventsAbout" | "eventsOfRun">;

/** Returns by how many milliseconds a cache lags because of its watch. */
export type CacheLateness = (cache: Informer) => number;

const OWNERLESS_WORKLOAD: Index<Job> = defineIndex<Job>("ownerless workload", (job) =>
  controllerOf(job) ? undefined : listKeyOf(job),
);

/** Reads objects for the checks from the informers that have synced. An object that no cache covers is unknown, and not absent. */
export class CachedObjects implements CacheReader {
  readonly #informers: () => Iterable<Informer>;
  /** The informers that have synced, by resource or, for owners, by type key. Entries are never removed. */
  readonly #synced: Map<Resource | string, Informer> = new Map();
  /** The last result of `jobsOf`, until a call returns different Jobs. */
  #lastJobs: readonly DeepReadonly<Job>[] = [];

  constructor(informers: () => Iterable<Informer>) {
    this.#informers = informers;
  }

  podsOf(uid: string, namespace?: string): readonly DeepReadonly<Pod>[] {
    return this.#ownedBy(resources.pods, uid, namespace);
  }

  hasUndecodablePods({ metadata }: DeepReadonly<Job>): boolean {
    const lister = this.#cacheOf(resources.pods)?.lister;
    return lister !== undefined && hasUndecodable(lister, lister.ownedBy({ metadata }));
  }

  /**
   * Returns the Jobs of an owner, or of a workload that has none. Consecutive calls get the same array while the Jobs
   * are unchanged, so that callers can memoize the history that they compute from it.
   */
  jobsOf(uid: string, namespace?: string): readonly DeepReadonly<Job>[] {
    const [jobs, last] = [this.#readJobs(uid, namespace), this.#lastJobs];
    if (jobs.length !== last.length || jobs.some((job, index) => job !== last[index])) this.#lastJobs = jobs;
    return this.#lastJobs;
  }

  hasUndecodableJobs(uid: string, namespace?: string): boolean {
    const lister = this.#cacheOf(resources.jobs)?.lister;
    return lister !== undefined && hasUndecodable(lister, lister.ownedBy({ metadata: { uid, namespace } }));
  }

  #readJobs(uid: string, namespace?: string): readonly DeepReadonly<Job>[] {
    if (!isOwnerless(uid)) return this.#ownedBy(resources.jobs, uid, namespace);
    const lister = this.#cacheOf(resources.jobs)?.lister;
    return decodable(lister, lister?.byIndex(OWNERLESS_WORKLOAD, uid, namespace));
  }

  #ownedBy<T extends KubeObject>(resource: Resource<T>, uid: string, namespace?: string): readonly DeepReadonly<T>[] {
    const lister = this.#cacheOf(resource)?.lister;
    return decodable(lister, lister?.ownedBy({ metadata: { uid, namespace } }));
  }

  /** Returns null if the object does not exist, and undefined if that is unknown or it cannot be decoded. The latter adds to `gaps`. */
  find<T extends KubeObject>(
    resource: Resource<T>,
    ref: ObjectRef,
    gaps: ReadGap[] = [],
  ): DeepReadonly<T> | null | undefined {
    const cache = this.#cacheOf(resource);
    const cached = cache?.lister.get(ref);
    if (!cached) return cache && holdsAll(cache, ref.namespace) ? null : undefined;
    if (cache?.lister.undecodable(ref) === undefined) return cached;
    gaps.push({});
    return undefined;
  }

  /** Unlike `find`, also returns an object that cannot be decoded. */
  get(resource: Resource, key: string): DeepReadonly<KubeObject> | undefined {
    return this.#cacheOf(resource)?.lister.get(key);
  }

  byLabel<T extends KubeObject>(resource: Resource<T>, ref: LabelRef): readonly DeepReadonly<T>[] | undefined {
    const { namespace, label, value } = ref;
    const cache = this.#cacheOf(resource);
    if (!cache || !holdsAll(cache, namespace, label)) return undefined;
    const objects = cache.lister.byLabel(label, value).filter(({ metadata }) => metadata.namespace === namespace);
    return hasUndecodable(cache.lister, objects) ? undefined : objects;
  }

  ownerOf(object: DeepReadonly<KubeObject>): DeepReadonly<KubeObject> | undefined {
    const owner = controllerOf(object);
    const lister = owner && this.#find(typeKey(typeOfOwner(owner)))?.lister;
    if (!lister) return undefined;
    const { namespace = "" } = object.metadata;
    const found = lister.get({ namespace, name: owner.name }) ?? lister.get({ name: owner.name });
    return found?.metadata.uid === owner.uid ? found : undefined;
  }

  /**
   * Returns a function that gives the time up to which all of these caches are known to be current.
   *
   * If the Job watch fails at 09:00, a Job that finishes at 09:01 still looks like it's running, and must not be
   * reported as stuck at 09:30. So this clock stops while a cache has no contact with the API server, and trails by the
   * lag of the slowest cache. It never goes back unless the wall clock does, so that findings don't disappear.
   */
  seenUntil(types: readonly Resource[], clock: Clock, lateMsOf: CacheLateness = () => 0): () => number {
    let until = 0;
    return () => {
      const now = clock.now();
      const times = types.map((resource) => {
        const cache = this.#cacheOf(resource);
        if (!cache) return now;
        const { state, lastContactAt = now } = cache.status();
        return Math.min(state === "watching" ? now : lastContactAt, now - lateMsOf(cache));
      });
      until = Math.max(until, Math.min(now, ...times));
      return Math.min(now, until);
    };
  }

  #cacheOf<T extends KubeObject>(resource: Resource<T>): Informer<T> | undefined {
    // The informer of this type holds objects of T.
    return (this.#synced.get(resource) ?? this.#find(typeKey(resource), resource)) as unknown as
      | Informer<T>
      | undefined;
  }

  #find(type: string, key: Resource | string = type): Informer | undefined {
    const known = this.#synced.get(key);
    if (known) return known;
    for (const informer of this.#informers()) {
      if (typeKey(informer.resource) !== type || !informer.hasSynced()) continue;
      this.#synced.set(key, informer);
      return informer;
    }
    return undefined;
  }
}

/** Drops the undecodable objects, because checks need more than their metadata. */
function decodable<T extends DeepReadonly<KubeObject>>(
  lister: Pick<Informer["lister"], "undecodable"> | undefined,
  objects: readonly T[] = [],
): readonly T[] {
  if (!lister || !hasUndecodable(lister, objects)) return objects;
  return objects.filter(({ metadata }) => lister.undecodable(metadata) === undefined);
}

function hasUndecodable(
  lister: Pick<Informer["lister"], "undecodable">,
  objects: readonly DeepReadonly<KubeObject>[],
): boolean {
  return objects.some((object) => isUndecodable(object) && lister.undecodable(object.metadata) !== undefined);
}

/**
 * Whether the cache covers this namespace (and label) completely, so that a miss means that the object doesn't exist.
 */
function holdsAll({ scope }: Pick<Informer, "scope">, namespace: string | undefined, label?: string): boolean {
  return (
    scope.fieldSelector === undefined &&
    (scope.labelSelector === undefined || scope.labelSelector === label) &&
    (scope.namespace === undefined || scope.namespace === namespace)
  );
}
