import type { KubeObject, WatchEvent } from "../kube/index.ts";
import type { ObservedWatch } from "./api.ts";

export type Chunk<T extends KubeObject> = readonly WatchEvent<T>[];

/** One watch request, whose next chunk can be inspected before it's clear who will consume it. */
export class WatchRequest<T extends KubeObject> implements ObservedWatch {
  readonly openedAt: number;
  readonly #chunks: AsyncIterator<Chunk<T>>;
  readonly #abort: AbortController;
  #next: Promise<IteratorResult<Chunk<T>>> | undefined;

  /** `abort` must end a pending read of `chunks`. */
  constructor(chunks: AsyncIterable<Chunk<T>>, abort: AbortController, openedAt: number) {
    this.#chunks = chunks[Symbol.asyncIterator]();
    this.#abort = abort;
    this.openedAt = openedAt;
  }

  peek(): Promise<IteratorResult<Chunk<T>>> {
    this.#next ??= this.#chunks.next();
    return this.#next;
  }

  take(): Promise<IteratorResult<Chunk<T>>> {
    const next = this.peek();
    this.#next = undefined;
    return next;
  }

  close(): void {
    this.#abort.abort();
    // The errors of a closed request no longer matter.
    void Promise.allSettled([this.#next, this.#chunks.return?.()]);
  }
}
