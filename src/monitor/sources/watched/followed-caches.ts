import { type Clock, pause } from "../../../runtime/base/index.ts";
import type { HandlerRegistration, Informer, InformerEvent } from "../../../runtime/cache/index.ts";
import { isUndecodable, type KubeObject, type Resource, resourceName } from "../../../runtime/kube/index.ts";

/** Interval at which new caches are found. */
const POLL_MS = 5_000;

export interface EventHandlersOptions {
  /** No object may be in two of them. More may appear later. */
  readonly informers: () => Iterable<Informer>;
  /** Called once for each cache. Adds a handler if the caller needs its events. */
  readonly register: (informer: Informer) => HandlerRegistration | undefined;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** Adds event handlers to caches until the signal aborts, then removes them. */
export async function handleEvents({ informers, register, clock, signal }: EventHandlersOptions): Promise<void> {
  const registrations = new Map<Informer, HandlerRegistration | undefined>();
  while (!signal.aborted) {
    for (const informer of informers()) {
      if (!registrations.has(informer)) registrations.set(informer, register(informer));
    }
    await pause(clock, POLL_MS, signal);
  }
  for (const registration of registrations.values()) registration?.remove();
}

/** Keeps the undecodable states of Jobs, CronJobs or pods from a handler, except in deletions. */
export function skipUndecodable<T extends KubeObject>(
  handler: (event: InformerEvent<T>) => void,
): (event: InformerEvent<T>) => void {
  return (event) => {
    if (event.type !== "delete" && isUndecodable(event.object)) return;
    handler(event.type === "update" && isUndecodable(event.old) ? { ...event, old: event.object } : event);
  };
}

/** Returns the cache with the type of its objects, or undefined if it holds another type or only metadata. */
export function asCacheOf<T extends KubeObject>(informer: Informer, resource: Resource<T>): Informer<T> | undefined {
  const isWhole = informer.resource.metadataOnly !== true;
  // The informer of this type holds objects of T.
  return isWhole && resourceName(informer.resource) === resourceName(resource)
    ? (informer as unknown as Informer<T>)
    : undefined;
}
