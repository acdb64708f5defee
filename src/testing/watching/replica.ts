// One API server, whose watch cache receives each write `lagMs` after it's committed.
//
// With a lag of 2 s, a client that creates a Job and then lists with resourceVersion=0 doesn't see it, and its watch
// gets the event 2 s later. A consistent read waits for the cache instead. The replica stores no objects: it only works
// out which revision of the store it may show.
import { type Clock, sleep } from "../../library/base/index.ts";
import type { ServedResource } from "../storage/served-resource.ts";
import type { Store } from "../storage/store.ts";

/** How long a read waits until the replica has caught up (blockTimeout in k8s.io/apiserver storage/cacher). */
const READ_WAIT_MS = 3_000;
const POLL_MS = 100;

/**
 * One API server, whose watch cache contains each write `lagMs` after its commit. Watches and reads from the cache have this lag.
 * Consistent reads wait for the cache.
 */
export class Replica {
  /** You can change this at any time. */
  lagMs = 0;
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #progressNotifyMs: number;
  /** By resource type, the newest revision that a consistent read returned. Cleared by a rollback. */
  readonly #confirmed: Map<string, number> = new Map();

  constructor(store: Store, clock: Clock, progressNotifyMs: number) {
    this.#store = store;
    this.#clock = clock;
    this.#progressNotifyMs = progressNotifyMs;
    // A rollback invalidates the confirmed revisions.
    store.onRollback(() => this.#confirmed.clear());
  }

  /** The latest revision in the watch cache. */
  get horizon(): number {
    return this.lagMs === 0 ? this.#store.revision : this.#store.revisionAt(this.#clock.monotonic() - this.lagMs);
  }

  /** Records that a consistent read returned `revision`. The cache is complete up to this revision. */
  confirm(resource: ServedResource, revision: number): void {
    this.#confirmed.set(resource.id, Math.max(revision, this.#confirmed.get(resource.id) ?? 0));
  }

  /**
   * Returns the revision up to which the cache of a resource type is known to be complete: that of its last event, consistent read or
   * progress notification. An idle resource type lags by up to one notification interval.
   */
  knownRevision(resource: ServedResource): number {
    const seen = this.#clock.monotonic() - this.lagMs;
    const noticed = this.#store.revisionAt(seen - (seen % this.#progressNotifyMs));
    const known = Math.max(noticed, this.#confirmed.get(resource.id) ?? 0);
    return Math.max(known, this.#store.lastChange(resource, this.horizon));
  }

  /** Waits, at most as long as kube-apiserver does, until the cache contains `revision`. Returns whether it does. */
  async catchUp(revision: number): Promise<boolean> {
    const deadline = this.#clock.monotonic() + READ_WAIT_MS;
    while (this.horizon < revision && this.#clock.monotonic() < deadline) await sleep(this.#clock, POLL_MS);
    return this.horizon >= revision;
  }
}
