import type { Clock } from "../../../library/base/index.ts";
import {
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

/** How long requests may fail until the type is excluded. A restart of the API server takes less, and should not relist each type. */
export const MAX_FAILING_MS = 60_000;

interface GuardOptions extends ObjectLimit {
  readonly client: ListerWatcher;
  readonly type: ServedApiType;
  readonly clock: Clock;
  /** Called when the type is to be excluded. It must abort the requests. */
  readonly onExclude: (exclusion: Exclusion) => void;
}

/** Wraps the lists and watches of one discovered type. Excludes it if it has too many objects or an undecodable one, or keeps failing. */
export class GuardedClient implements ListerWatcher {
  readonly #options: GuardOptions;
  /** The number of objects, by namespace. */
  readonly #counts: Map<string | undefined, number> = new Map();
  /** When the requests began to fail, by namespace and on the monotonic clock. */
  readonly #failingSince: Map<string | undefined, number> = new Map();

  constructor(options: GuardOptions) {
    this.#options = options;
  }

  /** The number of objects in all namespaces. Undefined before the first response. */
  get objects(): number | undefined {
    return this.#counts.size === 0 ? undefined : this.#counts.values().reduce((sum, count) => sum + count, 0);
  }

  async *list<T extends KubeObject>(resource: Resource<T>, options: ListOptions = {}): AsyncIterable<ListPage<T>> {
    const { client, type } = this.#options;
    const { namespace, limit, signal } = options;
    // A cache sets a limit only to read a version or one object.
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
    if (signal?.aborted || isExpired(error)) return;
    const since = this.#failingSince.get(namespace) ?? clock.monotonic();
    this.#failingSince.set(namespace, since);
    if (isFinal || isForbidden(error) || isNotFound(error) || clock.monotonic() - since >= MAX_FAILING_MS)
      onExclude(failedRequest(error, verb, namespace));
  }
}
