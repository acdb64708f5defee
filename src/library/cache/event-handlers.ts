import { callHandler } from "../base/index.ts";
import type { KubeObject } from "../kube/index.ts";
import type { HandlerRegistration, InformerEvent, InformerHandler } from "./api.ts";

/** Receives exceptions and rejections of event handlers. `event` is undefined for a rewind listener. */
export type HandlerErrorListener<T extends KubeObject> = (thrown: unknown, event?: InformerEvent<T>) => void;

/** Calls the event handlers of a cache. An exception of one handler does not affect the others. */
export class EventHandlers<T extends KubeObject> {
  readonly #onError: HandlerErrorListener<T>;
  readonly #rewindListeners: Set<() => void> = new Set();
  /** This array is replaced instead of modified, so that the handlers can change while an event is being delivered. */
  #registrations: readonly Registration<T>[] = [];

  constructor(onError: HandlerErrorListener<T>) {
    this.#onError = onError;
  }

  /** Returns a registration that receives no events until it is passed to `add`. */
  register(handler: InformerHandler<T>): Registration<T> {
    return new Registration(handler, this.#onError);
  }

  add(registration: Registration<T>): void {
    this.#registrations = [...this.#registrations, registration].filter(({ isRemoved }) => !isRemoved);
  }

  deliver(event: InformerEvent<T>): void {
    for (const registration of this.#registrations) registration.deliver(event);
  }

  markSynced(): void {
    for (const registration of this.#registrations) registration.markSynced();
  }

  /** Returns a function that removes the listener. */
  onRewind(listener: () => void): () => void {
    this.#rewindListeners.add(listener);
    return () => this.#rewindListeners.delete(listener);
  }

  notifyRewind(): void {
    for (const listener of this.#rewindListeners) callHandler(listener, (thrown) => this.#onError(thrown));
  }
}

export class Registration<T extends KubeObject> implements HandlerRegistration {
  #handler: InformerHandler<T> | undefined;
  readonly #onError: HandlerErrorListener<T>;
  #isSynced = false;

  constructor(handler: InformerHandler<T>, onError: HandlerErrorListener<T>) {
    this.#handler = handler;
    this.#onError = onError;
  }

  get isRemoved(): boolean {
    return this.#handler === undefined;
  }

  hasSynced(): boolean {
    return this.#isSynced;
  }

  remove(): void {
    this.#handler = undefined;
  }

  markSynced(): void {
    this.#isSynced = true;
  }

  deliver(event: InformerEvent<T>): void {
    // Does what `callHandler` does, without two closures per handler and event.
    try {
      const result: unknown = this.#handler?.(event);
      if (result instanceof Promise) this.#watch(result, event);
    } catch (thrown) {
      this.#onError(thrown, event);
    }
  }

  #watch(result: Promise<unknown>, event: InformerEvent<T>): void {
    result.catch((thrown: unknown) => this.#onError(thrown, event));
  }
}
