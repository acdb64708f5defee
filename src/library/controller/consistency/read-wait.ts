import { type Env, withTimeout } from "../../base/index.ts";
import type { Resource } from "../../kube/index.ts";
import type { CachedResource } from "../caches.ts";
import { readWaits, type ReadWaitResult } from "../metrics.ts";
import { type MissingWrite, missingWritesOf, READ_WAIT_LIMIT_MS } from "./missing-writes.ts";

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

type WriteFilter = (write: MissingWrite, cached: CachedResource) => boolean;

/**
 * The waits of one reconcile, or of one call outside a reconcile, for the writes of this process that reads can't show.
 *
 * Suppose that one controller scales a Deployment and then marks its Promotion as done, which wakes a second controller. The response
 * was only a Scale, so the second one would still read the old Deployment. Unlike the gate, this wait occupies a worker, so all waits of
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
    for (const cached of this.#options.caches)
      if (missingWritesOf(cached.cache)?.some((write) => this.#isUnseen(write) && isAwaited(write, cached)))
        return true;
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
      const missing = missingWritesOf(cached.cache);
      const writes = missing?.filter((write) => this.#isUnseen(write) && isAwaited(write, cached)) ?? [];
      if (writes.length === 0 || !isEnabled) return writes.length === 0;
      const result = missing?.isLate() ? "cache_late" : await this.#await(cached, writes, signal);
      this.#count(cached.resource, result);
      if (result !== "cache_late") onWaited?.({ resource: cached.resource, from, to: env.clock.monotonic() });
      return result === "caught_up";
    });
    const haveCaughtUp = await Promise.all(results);
    this.#remainingMs -= env.clock.monotonic() - from;
    return haveCaughtUp.every(Boolean);
  }

  #isUnseen({ isShown }: MissingWrite): boolean {
    return !(isShown && this.#options.seesPendingWrites);
  }

  async #await({ cache }: CachedResource, writes: MissingWrite[], signal: AbortSignal): Promise<ReadWaitResult> {
    const haveArrived = (): boolean => {
      while (writes.at(-1)?.hasArrived()) writes.pop();
      return writes.length === 0;
    };
    const { clock } = this.#options.env;
    const limit = { clock, ms: Math.ceil(this.#remainingMs), signal, timeoutError: () => new Error("gave up") };
    // Whether it times out, is aborted or the cache stops, all that matters is what has arrived by then.
    if (limit.ms > 0) await withTimeout(limit, (limited) => cache.when(haveArrived, limited)).catch(() => undefined);
    return haveArrived() ? "caught_up" : "gave_up";
  }

  #count({ group, resource }: Resource, result: ReadWaitResult): void {
    const { controller, env } = this.#options;
    env.meter.counter(readWaits).labels({ controller, group, resource, result }).inc();
  }
}
