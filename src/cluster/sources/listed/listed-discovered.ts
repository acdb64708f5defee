import { type Clock, Deadline } from "../../../library/base/index.ts";
import type { KubeObject, ListerWatcher, ListPage, Resource, Scope } from "../../../library/kube/index.ts";
import {
  type Digest,
  digestResource,
  type KeptLabels,
  profiledType,
  type ProfiledType,
  type ServedApiType,
} from "../../profiles/index.ts";
import type { DigestDelivery, DiscoveredDigests } from "../discovered/discovered-digests.ts";
import {
  failedRequest,
  noResponse,
  NOT_LISTED_YET,
  type ObjectLimit,
  type Exclusion,
  whyExcluded,
  asUnreadable,
} from "../discovered/exclusions.ts";
import { runInParallel } from "../discovered/parallel.ts";
import { type QuietListOptions, scopesOf } from "../scopes.ts";
import type { DigestCoverage } from "../source.ts";
import type { Unchecked, UnreadableType } from "../unchecked.ts";
import { pluralOf } from "../unread.ts";

/** The part of the timeout that one page may take. The whole report waits for a type whose conversion webhook hangs. */
const PAGE_SHARE = 1 / 3;

/** Outlasts a command's search for write loops, and what it reads afterwards. */
const WATCH_SECONDS = 600;

/** How far the lists of the types without a profile have come. */
export interface TypesProgress {
  readonly done: number;
  readonly all: number;
  readonly objects: number;
}

interface ListedDiscoveredOptions extends Omit<QuietListOptions, "env">, ObjectLimit {
  /** If the API server does not respond to any list for this long, the remaining types are not tried. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  readonly onTypes?: ((progress: TypesProgress) => void) | undefined;
  readonly clock: Clock;
}

interface DigestList {
  /** When the list was sent. */
  readonly at: number;
  readonly objects: readonly Digest[];
  /** Where a watch can continue the list of each scope. */
  readonly ends: readonly (Scope & { readonly resourceVersion: string })[];
}

/** Lists each discovered type once, and only watches it on request. A type whose list fails or is too large is left unchecked, and affects no other. */
export class ListedDiscovered implements DiscoveredDigests {
  readonly #options: ListedDiscoveredOptions;
  readonly #client: ListerWatcher;
  #types: readonly ProfiledType[] = [];
  #delivery: DigestDelivery | undefined;
  readonly #results: Map<ProfiledType, DigestList | Exclusion> = new Map();
  #objects = 0;
  /** When the API server last responded to a list, on the monotonic clock. */
  #respondedAt = 0;

  constructor(options: ListedDiscoveredOptions) {
    this.#options = options;
    this.#client = options.client.quiet();
  }

  update(candidates: readonly ServedApiType[], delivery: DigestDelivery): void {
    this.#types = candidates.map((type) => profiledType(type, undefined, "discovered"));
    this.#delivery = delivery;
  }

  /** Lists all types, and then passes the complete ones to the observer. Rejects only after an abort. */
  async read(): Promise<void> {
    if (!this.#delivery) return;
    const { observer, keptLabels } = this.#delivery;
    const { clock, signal } = this.#options;
    this.#respondedAt = clock.monotonic();
    await runInParallel(this.#types, clock, async (type) => {
      this.#results.set(type, await this.#list(type, keptLabels));
      this.#report();
    });
    signal?.throwIfAborted();
    // In the order of discovery, so that the report does not depend on which list was faster.
    for (const type of this.#types) {
      const result = this.#results.get(type);
      if (!result || "reason" in result) continue;
      observer.addType(type);
      for (const object of result.objects) observer.set(type, object, { at: result.at, isLive: false });
    }
  }

  /** Passes the changes since a type's list to the observer. Rejects if a watch fails, and after the abort. */
  async watch(type: ProfiledType, signal: AbortSignal): Promise<void> {
    const result = this.#results.get(type);
    if (!this.#delivery || !result || "reason" in result) return;
    const { observer, keptLabels } = this.#delivery;
    const resource = digestResource(type, keptLabels);
    const watches = result.ends.map(async (end) => {
      for await (const events of this.#client.watch(resource, { ...end, timeoutSeconds: WATCH_SECONDS, signal })) {
        const arrival = { at: this.#options.clock.now(), isLive: true };
        for (const event of events) {
          if (event.type === "DELETED") observer.remove(type, event.object as Digest, arrival);
          else if (event.type === "ADDED" || event.type === "MODIFIED")
            observer.set(type, event.object as Digest, arrival);
        }
      }
      throw new Error("its watch has ended");
    });
    await Promise.all(watches);
  }

  coverageOf(type: ProfiledType): DigestCoverage {
    const result = this.#results.get(type);
    return { knownUntil: result && "at" in result ? result.at : Number.NEGATIVE_INFINITY };
  }

  unchecked(): readonly Unchecked[] {
    return this.#types.flatMap((type) => {
      const result = this.#results.get(type) ?? NOT_LISTED_YET;
      return "reason" in result ? { type: pluralOf(type), ...result } : [];
    });
  }

  unreadable(): readonly UnreadableType[] {
    return this.#types.flatMap((type) => {
      const result = this.#results.get(type);
      return result && "reason" in result && result.reason === "unreadable" ? { type, message: result.message } : [];
    });
  }

  async #list(type: ProfiledType, keptLabels: KeptLabels): Promise<DigestList | Exclusion> {
    const { namespaces, timeoutMs, clock } = this.#options;
    if (clock.monotonic() - this.#respondedAt >= timeoutMs)
      return asUnreadable(
        "the API server has stopped responding to list requests: try again, or increase --request-timeout",
      );
    const resource = digestResource(type, keptLabels);
    const at = clock.now();
    const objects: Digest[] = [];
    const ends: DigestList["ends"][number][] = [];
    for (const scope of scopesOf(type, namespaces)) {
      try {
        for await (const page of this.#pages(resource, scope)) {
          const exclusion = whyExcluded(type, page, objects.length, this.#options);
          if (exclusion) return exclusion;
          // An aggregated API may ignore the limit, so a page can be too long for the arguments of one call.
          for (const object of page.items) objects.push(object as Digest);
          this.#objects += page.items.length;
          if (page.last) ends.push({ ...scope, resourceVersion: page.resourceVersion });
          else this.#report();
        }
      } catch (error) {
        return failedRequest(error, "list", scope.namespace);
      }
    }
    return { at, objects, ends };
  }

  /** Limits the time of each page, and not that of the list. */
  async *#pages(resource: Resource<Digest>, scope: Scope): AsyncGenerator<ListPage<KubeObject>, void, void> {
    const { timeoutMs, signal, clock } = this.#options;
    const ms = Math.ceil(timeoutMs * PAGE_SHARE);
    using deadline = new Deadline(clock, signal).set(ms, () => noResponse(ms));
    try {
      for await (const page of this.#client.list(resource, { ...scope, signal: deadline.signal })) {
        deadline.clear();
        this.#respondedAt = clock.monotonic();
        yield page;
        deadline.set(ms, () => noResponse(ms));
      }
    } catch (error) {
      if (deadline.hasPassed) throw deadline.signal.reason;
      this.#respondedAt = clock.monotonic();
      throw error;
    }
  }

  #report(): void {
    this.#options.onTypes?.({ done: this.#results.size, all: this.#types.length, objects: this.#objects });
  }
}
