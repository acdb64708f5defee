import type { Clock } from "../../../library/base/index.ts";
import {
  ApiError,
  isExpired,
  isForbidden,
  isNotFound,
  type KubeObject,
  type ListerWatcher,
  type ListOptions,
  type ListPage,
  type Resource,
  type WatchEvent,
  type WatchOptions,
} from "../../../library/kube/index.ts";
import type { ServedApiType } from "../../profiles/index.ts";
import {
  failedRequest,
  type ObjectLimit,
  type Exclusion,
  whyTooMany,
  whyExcluded,
  undecodableIn,
} from "./exclusions.ts";

/**
 * How long requests may fail before the type gives up its slot, and is only probed with cheap lists. An API server
 * restart takes less than this, and shouldn't make us relist every type.
 */
export const MAX_FAILING_MS = 60_000;

interface GuardOptions extends ObjectLimit {
  readonly client: ListerWatcher;
  readonly type: ServedApiType;
  readonly clock: Clock;
  /** Called when the type is to be excluded. It must abort the requests. */
  readonly onExclude: (exclusion: Exclusion) => void;
}

/**
 * Wraps the lists and watches of one discovered type, and gives up on the type before it can do harm.
 *
 * Nobody asked us to watch it, so if a runaway operator creates more objects than we allow, we exclude the type instead
 * of caching them all. The same goes for an object that we can't decode, and for requests that keep failing. The
 * counts last as long as the slot does.
 */
export class GuardedClient implements ListerWatcher {
  readonly #options: GuardOptions;
  /** The number of objects, by namespace. */
  readonly #counts: Map<string | undefined, number> = new Map();
  /** When requests began to fail, by namespace, on the monotonic clock. Cleared by a full list's page or an event. */
  readonly #failingSince: Map<string | undefined, number> = new Map();

  constructor(options: GuardOptions) {
    this.#options = options;
  }

  /** The number of objects in all namespaces. Undefined before the first response. */
  get objects(): number | undefined {
    return this.#counts.size === 0 ? undefined : this.#counts.values().reduce((sum, count) => sum + count, 0);
  }

  /** Call it for each new slot. */
  reset(): void {
    this.#counts.clear();
    this.#failingSince.clear();
  }

  async *list<T extends KubeObject>(resource: Resource<T>, options: ListOptions = {}): AsyncIterable<ListPage<T>> {
    const { client, type } = this.#options;
    const { namespace, limit, signal } = options;
    // The cache only sets a limit to read a resourceVersion or a single object, which says nothing about the count.
    const isWhole = limit === undefined;
    const isFirst = isWhole && !this.#counts.has(namespace);
    let listed = 0;
    try {
      for await (const page of client.list(resource, options)) {
        if (isWhole) {
          this.#received(namespace, listed);
          this.#exclude(whyExcluded(type, page, this.objects ?? 0, this.#options), signal);
          this.#received(namespace, (listed += page.items.length));
        }
        yield page;
      }
    } catch (error) {
      this.#failed(error, "list", options, isFirst);
      throw error;
    }
  }

  async *watch<T extends KubeObject>(
    resource: Resource<T>,
    options: WatchOptions,
  ): AsyncIterable<readonly WatchEvent<T>[]> {
    const { client, type } = this.#options;
    const { namespace, sendInitialEvents, signal } = options;
    let count = sendInitialEvents ? 0 : (this.#counts.get(namespace) ?? 0);
    try {
      for await (const events of client.watch(resource, options)) {
        for (const event of events) {
          if (event.type === "UNDECODABLE") this.#exclude(undecodableIn(type, event), signal);
          count += Number(event.type === "ADDED") - Number(event.type === "DELETED");
        }
        if (events.length > 0) this.#received(namespace, count);
        this.#exclude(whyTooMany(this.objects ?? 0, this.#options), signal);
        yield events;
      }
    } catch (error) {
      this.#failed(error, "watch", options, false);
      throw error;
    }
  }

  #received(namespace: string | undefined, count: number): void {
    this.#counts.set(namespace, count);
    this.#failingSince.delete(namespace);
  }

  #exclude(exclusion: Exclusion | undefined, signal: AbortSignal | undefined): void {
    if (!exclusion) return;
    this.#options.onExclude(exclusion);
    signal?.throwIfAborted();
  }

  #failed(error: unknown, verb: "list" | "watch", options: ListOptions | WatchOptions, isFinal: boolean): void {
    const { clock, onExclude } = this.#options;
    const { namespace, signal } = options;
    // A request that doesn't arrive costs the API server nothing, and a watch that resumes costs less than a new list.
    const isUnreachable = error instanceof ApiError && error.reason === "Unreachable";
    if (signal?.aborted || isExpired(error) || isUnreachable) return;
    const since = this.#failingSince.get(namespace) ?? clock.monotonic();
    this.#failingSince.set(namespace, since);
    if (isFinal || isForbidden(error) || isNotFound(error) || clock.monotonic() - since >= MAX_FAILING_MS)
      onExclude(failedRequest(error, verb, namespace));
  }
}
