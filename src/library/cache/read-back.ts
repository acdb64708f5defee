import { type Env, isAbort, messageOf, pause, TokenBucket } from "../base/index.ts";
import {
  keyOf,
  type KubeObject,
  type ListerWatcher,
  refOf,
  type Resource,
  resourceName,
  type Scope,
} from "../kube/index.ts";
import type { CacheConditions } from "./conditions.ts";
import { readError } from "./list.ts";
import type { OwnWrite } from "./own-write.ts";
import type { PendingWrites } from "./pending-writes.ts";
import type { Store } from "./store.ts";
import type { ReadObject } from "./write-results.ts";

/** A healthy watch is faster than this, and the list still ends within the gate's quarter of a second. */
const EVENT_WAIT_MS = 100;
/** The longest that a caller waits for writes that reads can't show. */
export const READ_WAIT_LIMIT_MS = 2_000;
/** One cache sends 20 lists a second at most, after a burst of 40. Every 50 objects in a response count as another list. */
const LIST_EVERY_MS = 50;
const LIST_BURST = 40;
const OBJECTS_PER_LIST = 50;
/** Beyond this many objects, one list of their namespace is faster than a list for each, however large it is. */
const MAX_BY_NAME = 10;

export interface ReadBackOptions<T extends KubeObject> {
  readonly client: ListerWatcher;
  readonly resource: Resource<T>;
  readonly scope: Scope;
  readonly store: Store<T>;
  readonly writes: PendingWrites<T>;
  readonly conditions: CacheConditions;
  readonly env: Env;
  /** Aborts when the cache stops. */
  readonly signal: AbortSignal;
}

/**
 * Fetches the results of writes whose responses lack them, if their events are late.
 *
 * Suppose that a reconcile evicts a pod, and gets only "Success". If the event hasn't come after 100 ms, we list that
 * pod by name, which needs no permission beyond the informer's, and reads show whatever the list has found.
 *
 * A late watch often means an overloaded API server. So there's one list at a time, at a limited rate, and the writes
 * that pile up meanwhile share the next one. A list that fails isn't repeated: its writes wait for the watch.
 */
export class ReadBack<T extends KubeObject> {
  readonly #options: ReadBackOptions<T>;
  readonly #rate: TokenBucket = new TokenBucket(LIST_EVERY_MS, LIST_BURST);
  /** Oldest first. `#run` is active while there are any. */
  readonly #queued: Set<OwnWrite> = new Set();

  constructor(options: ReadBackOptions<T>) {
    this.#options = options;
  }

  /** Resolves once reads show the writes, or the attempt has failed, or the queue is two seconds behind. Never rejects. */
  async show(writes: readonly OwnWrite[], signal?: AbortSignal): Promise<void> {
    const { conditions, env } = this.#options;
    const isIdle = this.#queued.size === 0;
    for (const write of writes) this.#queued.add(write);
    const [oldest] = this.#queued;
    if (!oldest) return;
    if (isIdle) void this.#run();
    const isDone = (): boolean => writes.every((write) => !this.#queued.has(write) || !this.#isUnshown(write));
    await conditions.waitUntil(isDone, oldest.at + READ_WAIT_LIMIT_MS, env.clock, signal);
  }

  #isUnshown(write: OwnWrite): boolean {
    return !this.#options.writes.hasArrived(write) && write.state === "answered";
  }

  async #run(): Promise<void> {
    const { writes, conditions, env, signal } = this.#options;
    for (const write of this.#queued) {
      // If an older write is still missing, this one's event can't be any faster.
      const lateAt = Math.min(write.at, writes.oldest?.at ?? write.at) + EVENT_WAIT_MS;
      // If reads don't have the object, there may be no event at all.
      const dueAt = write.arrival.isCertain || write.shownUid ? lateAt : 0;
      const hasArrived = await conditions.waitUntil(() => !this.#isUnshown(write), dueAt, env.clock, signal);
      const delayMs = hasArrived ? 0 : this.#rate.reserve(env.clock.monotonic());
      if (delayMs > 0) await pause(env.clock, delayMs, signal);
      const batch = this.#isUnshown(write) && !signal.aborted ? await this.#read(write) : [write];
      for (const done of batch) this.#queued.delete(done);
      conditions.check();
      // From here on, `show` starts another run.
      if (this.#queued.size === 0) return;
    }
  }

  /** Returns the writes that the list was for. */
  async #read(first: OwnWrite): Promise<readonly OwnWrite[]> {
    const { store, writes, resource, env, signal } = this.#options;
    const { namespace = "", name } = refOf(first.key ?? "");
    const neighbors = [...this.#queued].filter(
      (write) => (refOf(write.key ?? "").namespace ?? "") === namespace && this.#isUnshown(write),
    );
    const keys = new Set(neighbors.map(({ key }) => key)).size;
    const isByName = keys === 1 || keys <= Math.min(MAX_BY_NAME, store.list(namespace).length / OBJECTS_PER_LIST);
    const batch = isByName ? neighbors.filter(({ key }) => key === first.key) : neighbors;
    const request = writes.send(first.controller, undefined);
    try {
      const wanted = new Set(batch.map(({ key }) => key));
      const { found, version } = await this.#list(namespace, isByName ? name : undefined, wanted);
      for (const write of batch) writes.readBack(write, request, found.get(write.key), version);
    } catch (thrown) {
      const fields = { resource: resourceName(resource), object: first.key, error: messageOf(thrown) };
      if (!isAbort(thrown, signal)) env.log.warn("Cannot read a write back, so reads lack it for now", fields);
    } finally {
      writes.finish(request);
    }
    for (const write of batch) writes.cannotReadBack(write);
    return batch;
  }

  /** Keeps the cache's selectors, because they decide what it will hold, and a permission can depend on them. */
  async #list(
    namespace: string,
    name: string | undefined,
    wanted: ReadonlySet<string | undefined>,
  ): Promise<{ found: Map<string | undefined, ReadObject<T>>; version: string }> {
    const { client, resource, scope, env, signal } = this.#options;
    const fieldSelector = [scope.fieldSelector, name && `metadata.name=${escaped(name)}`].filter(Boolean).join(",");
    const narrowed = { ...scope, ...(namespace && { namespace }), ...(fieldSelector && { fieldSelector }) };
    const found = new Map<string | undefined, ReadObject<T>>();
    let version = "";
    for await (const { items, undecodable = [], resourceVersion } of client.list(resource, { ...narrowed, signal })) {
      version = resourceVersion;
      for (const read of [...items.map((object) => ({ object })), ...undecodable]) {
        if (!read.object) throw readError("list", resource, "InvalidResponse", "an item has no metadata");
        const key = keyOf(read.object.metadata);
        if (wanted.has(key)) found.set(key, read as ReadObject<T>);
      }
      for (let left = items.length; left >= OBJECTS_PER_LIST; left -= OBJECTS_PER_LIST)
        this.#rate.reserve(env.clock.monotonic());
    }
    return { found, version };
  }
}

/** The names of some types, such as Roles, may contain a selector's own punctuation. */
function escaped(name: string): string {
  return name.replaceAll(/[\\,=]/g, String.raw`\$&`);
}
