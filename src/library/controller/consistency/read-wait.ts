import type { Env } from "../../base/index.ts";
import { type OwnWrite, READ_WAIT_LIMIT_MS } from "../../cache/index.ts";
import type { Resource } from "../../kube/index.ts";
import type { CachedResource } from "../caches.ts";
import { readWaits, type ReadWaitResult } from "../metrics.ts";
import { isTooLateToAwait } from "./missing-writes.ts";

export interface ReadWaitOptions {
  readonly controller: string;
  readonly caches: Iterable<CachedResource>;
  /** False if the user has turned these waits off. */
  readonly isEnabled: boolean;
  /** Whether the reads that follow show pending writes. */
  readonly seesPendingWrites: boolean;
  readonly env: Env;
}

/** A wait that has ended. Times are monotonic milliseconds. */
export interface EndedWait {
  readonly resource: Resource;
  readonly from: number;
  readonly to: number;
}

type WriteFilter = (write: OwnWrite, cached: CachedResource) => boolean;

/**
 * The waits of one reconcile, or of one call outside a reconcile, for the writes of this process that reads can't show.
 *
 * Suppose that one controller updates a Widget in v2 and then marks its Promotion as done, which wakes a second controller. That one
 * caches v1, so it would still read the old Widget. Unlike the gate, this wait occupies a worker, so all waits of
 * one instance share a limit, and there is none for a cache that is known to be late.
 */
export class ReadWait {
  readonly #options: ReadWaitOptions;
  #remainingMs = READ_WAIT_LIMIT_MS;

  constructor(options: ReadWaitOptions) {
    this.#options = options;
  }

  /** Whether `caughtUp` would have anything to wait for. */
  isNeeded(isAwaited: WriteFilter): boolean {
    if (!this.#options.isEnabled) return false;
    for (const cached of this.#options.caches) if (this.#unseen(cached, isAwaited).length > 0) return true;
    return false;
  }

  /** Resolves to true if the caches have the writes, and to false if that took too long. Never rejects. */
  async caughtUp(
    signal: AbortSignal,
    onWaited?: (wait: EndedWait) => void,
    isAwaited: WriteFilter = () => true,
  ): Promise<boolean> {
    const { caches, isEnabled, env } = this.#options;
    const from = env.clock.monotonic();
    const results = Array.from(caches, async (cached) => {
      const writes = this.#unseen(cached, isAwaited);
      if (writes.length === 0 || !isEnabled) return writes.length === 0;
      const result = isTooLateToAwait(cached.cache) ? "cache_late" : await this.#await(cached, writes, signal);
      this.#count(cached.resource, result);
      if (result !== "cache_late") onWaited?.({ resource: cached.resource, from, to: env.clock.monotonic() });
      return result === "caught_up";
    });
    const haveCaughtUp = await Promise.all(results);
    this.#remainingMs -= env.clock.monotonic() - from;
    return haveCaughtUp.every(Boolean);
  }

  #unseen(cached: CachedResource, isAwaited: WriteFilter): OwnWrite[] {
    const missing = cached.cache.pendingWrites.missing({ withShown: !this.#options.seesPendingWrites });
    return missing.filter((write) => isAwaited(write, cached));
  }

  async #await({ cache }: CachedResource, writes: OwnWrite[], signal: AbortSignal): Promise<ReadWaitResult> {
    const { seesPendingWrites, env } = this.#options;
    const isReadable = (write: OwnWrite): boolean =>
      (seesPendingWrites && write.state === "shown") || cache.pendingWrites.hasArrived(write);
    const until = env.clock.monotonic() + this.#remainingMs;
    return (await cache.waitUntil(() => writes.every(isReadable), until, signal)) ? "caught_up" : "gave_up";
  }

  #count({ group, resource }: Resource, result: ReadWaitResult): void {
    const { controller, env } = this.#options;
    env.meter.counter(readWaits).labels({ controller, group, resource, result }).inc();
  }
}
