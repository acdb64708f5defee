import { messageOf } from "../base/index.ts";
import { compareVersions, type KubeObject, type ListPage, metadataOf, resourceName } from "../kube/index.ts";
import { type ListSource, readVersion } from "./list.ts";
import type { WatchEvidence } from "./watch-evidence.ts";

export interface CheckedCache<T extends KubeObject = KubeObject> extends Pick<
  ListSource<T>,
  "client" | "resource" | "scope" | "env"
> {
  /** Returns the number of cached objects. */
  readonly size: () => number;
}

interface Proof {
  readonly kind: "older_version" | "newer_object" | "other_count";
  readonly since: number;
  /** The number of cached objects at that time. */
  readonly size: number;
}

/**
 * Compares a quiet cache with a consistent read of one object's metadata. A newer version alone proves nothing, because writes of other
 * types increase it too.
 */
export class ContentCheck {
  readonly #cache: CheckedCache;
  #version = "";
  #proof: Proof | undefined;
  #trustsCounts = true;
  #refutedAt = Number.NEGATIVE_INFINITY;

  constructor(cache: CheckedCache) {
    this.#cache = cache;
  }

  evidence(): WatchEvidence {
    const confirmedAt = this.#refutedAt;
    if (!this.#proof) return { confirmedAt };
    if (this.#proof.kind === "older_version") return { confirmedAt, isRewound: true };
    return { confirmedAt, missingMs: this.#cache.env.clock.monotonic() - this.#proof.since };
  }

  /** Call it with the version that a watch has reached. Returns true if that is a new one. */
  moveTo(version: string): boolean {
    if (version === this.#version) return false;
    this.#version = version;
    // A restored API server passes the old version in the end, but never sends the changes before it.
    if (this.#proof?.kind !== "older_version") this.#proof = undefined;
    return true;
  }

  /** Call it when the cache contains a list. */
  listed(version: string): void {
    // An API server may only estimate the count.
    if (this.#proof?.kind === "other_count" && this.#proof.size === this.#cache.size()) {
      this.#trustsCounts = false;
      this.#refutedAt = this.#cache.env.clock.monotonic();
    }
    this.#version = version;
    this.#proof = undefined;
  }

  /** Returns the version of the API server, or "" if the read fails. That proves nothing about the watch. */
  async run(signal: AbortSignal): Promise<string> {
    const { resource, size, env } = this.#cache;
    const before = this.#version;
    try {
      const page = await this.#read(signal);
      const kind = this.#version === before && this.#differenceFrom(page);
      if (kind) this.#proof ??= { kind, since: env.clock.monotonic(), size: size() };
      return page.resourceVersion;
    } catch (thrown) {
      env.log.debug("Cannot check quiet cache", { resource: resourceName(resource), error: messageOf(thrown) });
      return "";
    }
  }

  async #read(signal: AbortSignal): Promise<ListPage<KubeObject>> {
    const { client, resource, scope } = this.#cache;
    // With a selector, the API server may read all objects to find the first one, and it does not count the others.
    if (!scope.labelSelector && !scope.fieldSelector)
      for await (const page of client.list(metadataOf(resource), { ...scope, limit: 1, signal })) return page;
    return { items: [], resourceVersion: await readVersion(this.#cache, signal), last: false };
  }

  #differenceFrom(page: ListPage<KubeObject>): Proof["kind"] | undefined {
    const { items, undecodable = [], resourceVersion, last, remainingItemCount } = page;
    const order = compareVersions(resourceVersion, this.#version);
    if (order !== 1) return order === -1 ? "older_version" : undefined;
    if (items.some(({ metadata }) => compareVersions(metadata.resourceVersion, this.#version) === 1))
      return "newer_object";
    const remaining = last ? 0 : remainingItemCount;
    if (remaining === undefined || !this.#trustsCounts) return undefined;
    return items.length + undecodable.length + remaining === this.#cache.size() ? undefined : "other_count";
  }
}
