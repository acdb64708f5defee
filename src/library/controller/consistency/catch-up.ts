import { type Env, isAbort, messageOf, sleep } from "../../base/index.ts";
import type { Informer } from "../../cache/index.ts";
import { resourceName } from "../../kube/index.ts";
import type { CachedResource } from "../caches.ts";
import { LagRequeue } from "../requeue/intervals.ts";

/**
 * How long we wait for the watch before we relist instead. The cache of an active type gets an event sooner than this.
 */
const RELIST_AFTER_MS = 500;

export type CatchUp = (caches: Iterable<CachedResource>) => Promise<unknown>;

/**
 * Returns a function that resolves when the caches contain everything that anyone had written before. A new leader
 * needs this: if its predecessor created a Job just before it stopped, the new leader's cache may still lack that Job.
 * It costs one consistent read per cache, retries reads that fail, and rejects with the signal's reason.
 *
 * This works because a consistent read returns a version that no earlier write of its type exceeds, and a cache at that
 * version contains all writes up to it. We only compare versions of the same type, because other types may be stored in
 * another etcd.
 */
export function createCatchUp(env: Env, signal: AbortSignal): CatchUp {
  // Controllers share caches.
  const started = new Map<Informer, Promise<void>>();
  const once = (cached: CachedResource): Promise<void> =>
    started.getOrInsertComputed(cached.cache, () => catchUpOne(cached, env, signal));
  return (caches) => Promise.all([...caches].map(once));
}

async function catchUpOne(cached: CachedResource, env: Env, signal: AbortSignal): Promise<void> {
  const { cache } = cached;
  const version = await readVersion(cached, env, signal);
  // Writes to other types raise the version too, so a current cache can look behind. Only a bookmark would show that
  // nothing is missing, and that can take a minute.
  const relist = env.clock.setTimer(() => cache.relist("verification"), RELIST_AFTER_MS);
  try {
    await cache.whenAtVersion(version, signal);
  } finally {
    relist.cancel();
  }
}

async function readVersion({ resource, cache }: CachedResource, env: Env, signal: AbortSignal): Promise<string> {
  for (;;) {
    try {
      return await cache.readVersion(signal);
    } catch (error) {
      if (isAbort(error, signal)) throw error;
      const fields = { resource: resourceName(resource), error: messageOf(error) };
      env.log.warn("Cannot read latest version, reconciles are delayed", fields);
      await sleep(env.clock, LagRequeue.ms, signal);
    }
  }
}
