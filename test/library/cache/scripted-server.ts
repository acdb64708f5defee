import {
  ApiError,
  type KubeObject,
  type ListerWatcher,
  type ListOptions,
  type ListPage,
  type Resource,
  type UndecodableObject,
  type WatchEvent,
  type WatchOptions,
} from "../../../src/library/kube/index.ts";

type Chunk = readonly WatchEvent<KubeObject>[];

/** A list request, which the test responds to. */
export class ListCall {
  readonly options: ListOptions;
  readonly #pages = new Pushed<ListPage<KubeObject>>();

  constructor(options: ListOptions) {
    this.options = options;
    abortEnds(this.#pages, options.signal);
  }

  get pages(): AsyncIterable<ListPage<KubeObject>> {
    return this.#pages;
  }

  /** Sends a page. It is the last one by default. */
  respond(
    resourceVersion: string,
    items: readonly KubeObject[],
    more: { last?: boolean; undecodable?: UndecodableObject[] } = {},
  ): void {
    const { last = true, undecodable = [] } = more;
    this.#pages.push({ items, undecodable, resourceVersion, last });
    if (last) this.#pages.end();
  }

  fail(error: Error): void {
    this.#pages.fail(error);
  }
}

/** A watch, to which the test sends events. */
export class WatchCall {
  readonly options: WatchOptions;
  readonly #chunks = new Pushed<Chunk>();

  constructor(options: WatchOptions) {
    this.options = options;
    abortEnds(this.#chunks, options.signal);
  }

  get chunks(): AsyncIterable<Chunk> {
    return this.#chunks;
  }

  get open(): boolean {
    return this.#chunks.open;
  }

  /** Sends events in one network chunk. */
  send(...events: WatchEvent<KubeObject>[]): void {
    this.#chunks.push(events);
  }

  /** Accepts the watch. */
  accept(): void {
    this.options.onOpen?.();
  }

  end(): void {
    this.#chunks.end();
  }

  fail(error: Error): void {
    this.#chunks.fail(error);
  }
}

/** An API server whose test responds to each request. */
export class ScriptedServer implements ListerWatcher {
  readonly lists: ListCall[] = [];
  readonly watches: WatchCall[] = [];

  list<T extends KubeObject>(_resource: Resource<T>, options: ListOptions = {}): AsyncIterable<ListPage<T>> {
    const call = new ListCall(options);
    this.lists.push(call);
    return call.pages as AsyncIterable<ListPage<T>>;
  }

  watch<T extends KubeObject>(_resource: Resource<T>, options: WatchOptions): AsyncIterable<readonly WatchEvent<T>[]> {
    const call = new WatchCall(options);
    this.watches.push(call);
    return call.chunks as AsyncIterable<readonly WatchEvent<T>[]>;
  }

  get lastList(): ListCall {
    return this.lists.at(-1) ?? missing("a list");
  }

  get lastWatch(): WatchCall {
    return this.watches.at(-1) ?? missing("a watch");
  }
}

export function object(name: string, version: number | string, more: Partial<KubeObject["metadata"]> = {}): KubeObject {
  return { metadata: { name, namespace: "shop", uid: `uid-${name}`, resourceVersion: String(version), ...more } };
}

type Change = (...of: Parameters<typeof object>) => WatchEvent<KubeObject>;

export const added: Change = (...of) => ({ type: "ADDED", object: object(...of) });
export const modified: Change = (...of) => ({ type: "MODIFIED", object: object(...of) });
export const deleted: Change = (...of) => ({ type: "DELETED", object: object(...of) });

export function bookmark(version: number | string, initialEventsEnd = false): WatchEvent<KubeObject> {
  return { type: "BOOKMARK", resourceVersion: String(version), initialEventsEnd };
}

export function apiError(status: number, reason: string, retryAfterMs?: number): ApiError {
  return new ApiError({
    status,
    reason,
    message: `list things.v1: ${reason}`,
    ...(retryAfterMs ? { retryAfterMs } : {}),
  });
}

export const rejected = (): ApiError => apiError(400, "BadRequest");
export const broken = (): ApiError => apiError(0, "Unreachable");
export const expired = (): ApiError => apiError(410, "Expired");

function missing(what: string): never {
  throw new Error(`expected ${what}`);
}

function abortEnds(
  pushed: Pushed<never> | Pushed<Chunk> | Pushed<ListPage<KubeObject>>,
  signal: AbortSignal | undefined,
): void {
  if (signal?.aborted) pushed.fail(signal.reason as Error);
  signal?.addEventListener("abort", () => pushed.fail(signal.reason as Error), { once: true });
}

/** An async iterable to which the test pushes values. */
class Pushed<V> implements AsyncIterable<V>, AsyncIterator<V, undefined> {
  readonly #values: V[] = [];
  #ended: { error?: Error } | undefined;
  #wake: (() => void) | undefined;

  get open(): boolean {
    return this.#ended === undefined;
  }

  push(value: V): void {
    this.#values.push(value);
    this.#wake?.();
  }

  end(): void {
    this.#ended ??= {};
    this.#wake?.();
  }

  fail(error: Error): void {
    this.#ended ??= { error };
    this.#wake?.();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async next(): Promise<IteratorResult<V, undefined>> {
    for (;;) {
      if (this.#values.length > 0) return { done: false, value: this.#values.shift() as V };
      if (this.#ended?.error) throw this.#ended.error;
      if (this.#ended) return { done: true, value: undefined };
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  async return(): Promise<IteratorResult<V, undefined>> {
    this.end();
    return { done: true, value: undefined };
  }
}
