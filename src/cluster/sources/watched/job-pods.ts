import type { HandlerRegistration, Informer } from "../../../library/cache/index.ts";
import { type KubeClient, type Pod, resources } from "../../../library/kube/index.ts";
import { type Digest, type LatestWrites, latestWrites } from "../../profiles/index.ts";
import type { CachedPod } from "./cached-pod.ts";
import { asCacheOf } from "./checked-caches.ts";

/** Receives the digests of the pods without a node. `isLive`: a watch has just delivered the change. */
export interface UnscheduledListener {
  digestOf(pod: CachedPod): Digest;
  set(object: Digest, isLive: boolean): void;
  remove(object: Digest, isLive: boolean): void;
}

/**
 * Feeds the scheduler check from the cache of Job pods, so that they don't have to be watched a second time.
 *
 * When a pod gets a node, for example, it stays in that cache. The listener sees a removal instead, just as it would
 * from a watch of unscheduled pods.
 */
export class JobPods {
  readonly #informers: () => readonly Informer[];
  /**
   * The latest writes from `managedFields`, which a digest needs but a cached pod no longer has. Only unscheduled pods
   * have an entry, and it's collected along with that version of the pod.
   */
  readonly #writes: WeakMap<CachedPod, LatestWrites> = new WeakMap();

  /** Create it before the caches start. They must use this client. */
  constructor(client: KubeClient, informers: () => readonly Informer[]) {
    this.#informers = informers;
    client.observeDecoded(resources.pods, (pod, managedFields) => {
      if (pod.spec.nodeName === undefined) this.#writes.set(pod, latestWrites(managedFields()));
    });
  }

  /** Returns the cache of all pods with the label of a Job, in one namespace or in all. */
  cacheOf(namespace: string | undefined): Informer<Pod> | undefined {
    const caches = this.#informers().flatMap((informer) => asCacheOf(informer, resources.pods) ?? []);
    return caches.find(({ scope }) => scope.namespace === namespace);
  }

  /** Whether a cached pod has no node. False for a pod that cannot be decoded. */
  isUnscheduled(pod: CachedPod): boolean {
    return this.#writes.has(pod);
  }

  /** Passes to the listener what a watch with the field selector `spec.nodeName=` would deliver. */
  follow(cache: Informer<Pod>, listener: UnscheduledListener): HandlerRegistration {
    const digests: WeakMap<CachedPod, Digest> = new WeakMap();
    const digestOf = (pod: CachedPod): Digest =>
      digests.getOrInsertComputed(pod, () => ({ ...listener.digestOf(pod), ...this.#writes.get(pod) }));
    return cache.addHandler((event) => {
      if (event.cause === "resync") return;
      const { object } = event;
      const isLive = event.cause === "watch";
      if (event.type === "update" && this.isUnscheduled(event.old)) {
        const isSame = event.old.metadata.uid === object.metadata.uid;
        if (!isSame || !this.isUnscheduled(object)) {
          const isBound = isSame && cache.lister.undecodable(object.metadata) === undefined;
          listener.remove(digestOf(event.old), isLive && isBound);
        }
      }
      if (!this.isUnscheduled(object)) return;
      // A pod leaves this cache when it's deleted or loses its label. Neither shows that the scheduler is working.
      if (event.type === "delete") listener.remove(digestOf(object), false);
      else listener.set(digestOf(object), isLive);
    });
  }
}
