import { isDeepStrictEqual } from "node:util";
import { type Clock, messageOf } from "../../../runtime/base/index.ts";
import type { ListerWatcher, ListOptions, Resource } from "../../../runtime/kube/index.ts";
import type { Digest, ProfiledType } from "../../profiles/index.ts";
import type { DigestObserver } from "../source.ts";

/** An open finding is confirmed again after this time. */
const CONFIRM_AGAIN_MS = 60_000;

interface ConfirmationsOptions {
  readonly type: ProfiledType;
  readonly resource: Resource<Digest>;
  readonly client: ListerWatcher;
  readonly observer: DigestObserver;
  /** Lists the cache of this object again. */
  readonly relist: (object: Digest) => void;
  readonly clock: Clock;
}

/** An answer that a watch misses would look like silence, so a wait counts only until a consistent read has confirmed it. */
export class Confirmations {
  readonly #options: ConfirmationsOptions;
  #confirmedAt: number = Number.NEGATIVE_INFINITY;
  #doubt: { readonly problem: string; readonly times: number } | undefined;

  constructor(options: ConfirmationsOptions) {
    this.#options = options;
  }

  get confirmedAt(): number {
    return this.#confirmedAt;
  }

  /** Why the last confirmation has failed, if at least this many have in a row. */
  problemAfter(failures: number): string | undefined {
    return this.#doubt && this.#doubt.times >= failures ? this.#doubt.problem : undefined;
  }

  /** Reads an object from the API server if a finding depends on it. Never rejects. */
  async confirm(signal: AbortSignal): Promise<void> {
    const { type, observer, relist, clock } = this.#options;
    const now = clock.now();
    const suspects = observer
      .suspects(type, now, this.#confirmedAt)
      .filter(({ isNew }) => isNew || now - this.#confirmedAt >= CONFIRM_AGAIN_MS);
    for (const { object } of suspects) {
      const problem = await this.#contradiction(object, signal).catch(messageOf);
      if (problem === undefined) continue;
      this.#doubt = { problem, times: (this.#doubt?.times ?? 0) + 1 };
      // The first difference may be an answer that is on its way.
      if (this.#doubt.times % 6 === 2) relist(object);
      return;
    }
    this.#doubt = undefined;
    if (suspects.length > 0) this.#confirmedAt = now;
  }

  async #contradiction(cached: Digest, signal: AbortSignal): Promise<string | undefined> {
    const { type, client, resource } = this.#options;
    const { name, namespace } = cached.metadata;
    const fieldSelector = [`metadata.name=${name}`, type.profile.fieldSelector].filter(Boolean).join(",");
    const live = await firstOf(client, resource, { fieldSelector, ...(namespace && { namespace }), signal });
    return live && waitsAlike(live, cached) ? undefined : `it has missed a change of ${name}`;
  }
}

/** A status that is written all the time is always a little newer than its cache. */
const BUSY_STATUS_MS = 2_000;

function waitsAlike(live: Digest, cached: Digest): boolean {
  const missedMs = (live.statusWrite?.at ?? 0) - (cached.statusWrite?.at ?? 0);
  return missedMs <= BUSY_STATUS_MS && isDeepStrictEqual(answersIn(live), answersIn(cached));
}

/** Leaves out only what cannot end a wait, such as a new change. So a field that is added later counts. */
function answersIn(digest: Digest): object {
  const { metadata, otherWrite } = digest;
  const others = { wanted: 0, specWrite: 0, statusWrite: 0, progress: 0, replicas: 0, downSince: 0 };
  return { ...digest, ...others, metadata: metadata.uid, otherWrite: otherWrite !== undefined };
}

/** Reads at most one object. */
export async function firstOf(
  client: ListerWatcher,
  resource: Resource<Digest>,
  options: ListOptions,
): Promise<Digest | undefined> {
  for await (const { items } of client.list(resource, { ...options, limit: 1 })) return items[0] as Digest | undefined;
  return undefined;
}
