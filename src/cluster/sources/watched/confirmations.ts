import { isDeepStrictEqual } from "node:util";
import { type Clock, messageOf } from "../../../library/base/index.ts";
import type { ListerWatcher, ListOptions, Resource } from "../../../library/kube/index.ts";
import type { Digest, ProfiledType } from "../../profiles/index.ts";
import type { DigestObserver } from "../source.ts";

/** An open finding is confirmed again after this time. */
const CONFIRM_AGAIN_MS = 60_000;

interface WaitConfirmerOptions {
  readonly type: ProfiledType;
  readonly resource: Resource<Digest>;
  readonly client: ListerWatcher;
  readonly observer: DigestObserver;
  /** Lists the cache of this object again. */
  readonly relist: (object: Digest) => void;
  readonly clock: Clock;
}

/**
 * Makes sure that our own cache isn't the stale one before we blame a controller.
 *
 * Suppose that an operator updates an object's status, but our watch drops the event. The object would seem to wait
 * forever. So we compare the waiting objects with a live read, and a wait only counts up to `confirmedAt`, the last
 * time they all matched. If they keep differing, we relist the cache. The count of failures resets after any round
 * without a difference.
 */
export class WaitConfirmer {
  readonly #options: WaitConfirmerOptions;
  #confirmedAt: number = Number.NEGATIVE_INFINITY;
  #failure: { readonly problem: string; readonly times: number } | undefined;

  constructor(options: WaitConfirmerOptions) {
    this.#options = options;
  }

  get confirmedAt(): number {
    return this.#confirmedAt;
  }

  /** Forgets the failures, because a new list is about to replace the cache. */
  reset(): void {
    this.#failure = undefined;
  }

  /** Returns why the last confirmation failed, provided that at least this many have failed in a row. */
  problemAfter(failures: number): string | undefined {
    return this.#failure && this.#failure.times >= failures ? this.#failure.problem : undefined;
  }

  /** Reads the objects on which a finding depends, and advances `confirmedAt` if all match the cache. Never rejects. */
  async confirm(signal: AbortSignal): Promise<void> {
    const { type, observer, relist, clock } = this.#options;
    const now = clock.now();
    const suspects = observer
      .suspects(type, now, this.#confirmedAt)
      .filter(({ isNew }) => isNew || now - this.#confirmedAt >= CONFIRM_AGAIN_MS);
    for (const { object } of suspects) {
      const problem = await this.#findMissedChange(object, signal).catch(messageOf);
      if (problem === undefined) continue;
      this.#failure = { problem, times: (this.#failure?.times ?? 0) + 1 };
      // The first difference may be a watch event that is still on its way, so relist at the second, and then at every sixth.
      if (this.#failure.times % 6 === 2) relist(object);
      return;
    }
    this.#failure = undefined;
    if (suspects.length > 0) this.#confirmedAt = now;
  }

  async #findMissedChange(cached: Digest, signal: AbortSignal): Promise<string | undefined> {
    const { type, client, resource } = this.#options;
    const { name, namespace } = cached.metadata;
    const fieldSelector = [`metadata.name=${name}`, type.profile.fieldSelector].filter(Boolean).join(",");
    const live = await listFirst(client, resource, { fieldSelector, ...(namespace && { namespace }), signal });
    return live && waitsAlike(live, cached) ? undefined : `it missed a change to ${name}`;
  }
}

/** How far a cached status may trail the live one. A status that's written constantly is always slightly ahead. */
const BUSY_STATUS_MS = 2_000;

function waitsAlike(live: Digest, cached: Digest): boolean {
  const missedMs = (live.statusWrite?.at ?? 0) - (cached.statusWrite?.at ?? 0);
  return missedMs <= BUSY_STATUS_MS && isDeepStrictEqual(reactionFields(live), reactionFields(cached));
}

/**
 * Blanks out the fields that can't end a wait, such as another spec change. Listing those, rather than the ones to
 * compare, means that any field added to `Digest` is compared by default.
 */
function reactionFields(digest: Digest): object {
  const { metadata, otherWrite } = digest;
  const others = { wanted: 0, specWrite: 0, statusWrite: 0, progress: 0, replicas: 0, downSince: 0 };
  return { ...digest, ...others, metadata: metadata.uid, otherWrite: otherWrite !== undefined };
}

/** Reads at most one object. */
export async function listFirst(
  client: ListerWatcher,
  resource: Resource<Digest>,
  options: ListOptions,
): Promise<Digest | undefined> {
  for await (const { items } of client.list(resource, { ...options, limit: 1 })) return items[0] as Digest | undefined;
  return undefined;
}
