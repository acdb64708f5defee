// Ties API calls to the reconcile that makes them, so that they share its signal and appear in its trace.
//
// If a reconcile forgets to await something and writes after it has returned, that write could race with the key's next
// reconcile. So we reject it. Everything here, including the versions seen, lasts for one reconcile.
import { type Span, StalewatchError, type Tracer } from "../../base/index.ts";
import {
  type CallOptions,
  inRequestSpan,
  type KubeObject,
  type ListOptions,
  type ListPage,
  type Live,
  type LiveReader,
  type ObjectRef,
  rbacNameOf,
  requireArguments,
  type Resource,
  spanError,
  type WatchEvent,
  type WatchOptions,
} from "../../kube/index.ts";
import type { Rejections } from "./rejections.ts";
import { objectAttributes, versionKey } from "./tracing.ts";

/** Shared state of the API calls of one reconcile: its signal, its span, and the versions that it has seen. */
export class ReconcileCalls {
  readonly signal: AbortSignal;
  readonly span: Span;
  readonly rejections: Rejections;
  readonly #owner: string;
  readonly #tracer: Tracer;
  #seen: Set<string> | undefined;
  #hasEnded = false;

  constructor(options: { owner: string; tracer: Tracer; span: Span; signal: AbortSignal; rejections: Rejections }) {
    this.rejections = options.rejections;
    this.#owner = options.owner;
    this.#tracer = options.tracer;
    this.span = options.span;
    this.signal = options.signal;
  }

  /** Rejects any further writes, because the reconcile is no longer there to wait for them. */
  end(): void {
    this.#hasEnded = true;
  }

  /** Whether the reconcile function has returned. */
  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Throws `RECONCILE_ENDED`. */
  requireRunning(): void {
    if (!this.#hasEnded && !this.signal.aborted) return;
    const why = this.#hasEnded ? "the reconcile function has returned" : "the signal has aborted";
    throw new StalewatchError(
      "RECONCILE_ENDED",
      `write by ${this.#owner} after its reconcile ended (${why})`,
      "await every write, and stop when the signal aborts",
      { cause: this.signal.reason },
    );
  }

  /** Remembers a resourceVersion. If a write later returns one that we've already seen, it changed nothing. */
  saw(resource: Resource, version: string | undefined): void {
    if (version) (this.#seen ??= new Set()).add(versionKey(resource, version));
  }

  hasSeen(resource: Resource, version: string): boolean {
    return this.#seen?.has(versionKey(resource, version)) ?? false;
  }

  /** Adds the reconcile's signal to a call's options, so that either signal aborts the call. */
  options<O extends CallOptions>(options: O): O {
    const signal = options.signal ? AbortSignal.any([options.signal, this.signal]) : this.signal;
    return { ...options, signal };
  }

  /** Runs a call in a child span. */
  async call<V>(verb: string, resource: Resource, ref: Partial<ObjectRef>, run: () => Promise<V>): Promise<V> {
    if (!this.#tracer.enabled) return run();
    const span = this.startSpan(verb, resource, ref);
    try {
      return await inRequestSpan(span, run);
    } catch (error) {
      span.fail(spanError(error));
      throw error;
    } finally {
      span.end();
    }
  }

  startSpan(verb: string, resource: Resource, ref: Partial<ObjectRef>): Span {
    return this.#tracer.startSpan(`${verb} ${rbacNameOf(resource)}`, {
      kind: "client",
      parent: this.span,
      attributes: objectAttributes(resource, ref),
    });
  }
}

/** Runs each page's request inside the span, but not the caller's code between pages. */
function pagesInSpan<P>(span: Span, pages: AsyncIterable<P>): AsyncIterable<P> {
  const inner = pages[Symbol.asyncIterator]();
  const traced: AsyncIterator<P> = {
    next: () => inRequestSpan(span, () => inner.next()),
    return: async () => (await inner.return?.()) ?? { done: true, value: undefined },
  };
  return { [Symbol.asyncIterator]: () => traced };
}

/** The live reads of one reconcile. */
export class ReconcileReader implements LiveReader {
  readonly #client: LiveReader;
  readonly #calls: ReconcileCalls;

  constructor(client: LiveReader, calls: ReconcileCalls) {
    this.#client = client;
    this.#calls = calls;
  }

  async get<T extends KubeObject>(resource: Resource<T>, ref: ObjectRef, options: CallOptions = {}): Promise<Live<T>> {
    requireArguments("get", resource, ref);
    const object = await this.#calls.call("get", resource, ref, () =>
      this.#client.get(resource, ref, this.#calls.options(options)),
    );
    this.#calls.saw(resource, object.metadata.resourceVersion);
    return object;
  }

  async *list<T extends KubeObject>(resource: Resource<T>, options: ListOptions = {}): AsyncIterable<ListPage<T>> {
    const span = this.#calls.startSpan("list", resource, options.namespace ? { namespace: options.namespace } : {});
    try {
      const pages = this.#client.list(resource, this.#calls.options(options));
      yield* span.context ? pagesInSpan(span, pages) : pages;
    } catch (error) {
      span.fail(spanError(error));
      throw error;
    } finally {
      span.end();
    }
  }

  watch<T extends KubeObject>(resource: Resource<T>, options: WatchOptions): AsyncIterable<readonly WatchEvent<T>[]> {
    return this.#client.watch(resource, this.#calls.options(options));
  }
}
