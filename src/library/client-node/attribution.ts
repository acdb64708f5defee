// Works out which reconcile sent a write, although the application uses its own API clients.
//
// Suppose that the reconcile for `shop/orders` creates a Job. Its next reconcile must wait until the informer has that
// Job, but the client doesn't know who called it. We go by the written object and its ownerReferences, and use the
// async context as a hint. When in doubt, more reconciles wait: that only costs time, whereas missing one could create
// a duplicate.
//
// The state is process-wide. A controller takes part from `open` to `close`, and a reconcile for as long as it runs.
import { AsyncLocalStorage } from "node:async_hooks";
import { type Env, isRecord, recordsIn } from "../base/index.ts";
import type { Informer } from "../cache/index.ts";
import { type ForeignWrite, type RecordingWriter, trackWrite, unattributedWrites } from "../controller/index.ts";
import { keyOf, type KubeObject, type Resource, resourceName } from "../kube/index.ts";
import { objectIn, outcomeOf } from "./write-outcome.ts";

/** Returns the response's JSON. Rejects with an `ApiError` for a failure status. */
type Send = () => Promise<unknown>;

/** Reports one write to the reconciles that must wait for it. */
export interface Recorder {
  /** The environment of the reconcile that sent the write, or undefined if we don't know which one did. */
  readonly env: Env | undefined;
  /** Calls `send` once, and rejects as it does. */
  record(send: Send): Promise<void>;
}

interface Reconcile {
  readonly write: RecordingWriter<KubeObject>;
  readonly of: Reconciles;
}

/**
 * Follows a reconcile across `await`s. It's only a hint, because a queue in between can lose it, or substitute the
 * previous task's.
 */
const context: AsyncLocalStorage<Reconcile> = new AsyncLocalStorage();
const controllers: Set<Reconciles> = new Set();
let hasSeen = false;

/** Whether this process has reported a write. */
export function hasSeenWrites(): boolean {
  return hasSeen;
}

/** The running reconciles of one controller. */
export class Reconciles {
  readonly env: Env;
  readonly running: Set<Reconcile> = new Set();
  readonly #controller: string;
  readonly #caches: readonly Informer[];
  #hasWarned = false;

  constructor(controller: string, caches: readonly Informer[], env: Env) {
    this.#controller = controller;
    this.#caches = caches;
    this.env = env;
  }

  /** Takes part in the attribution of writes until `close`. */
  open(): void {
    controllers.add(this);
    for (const { resource } of this.#caches) this.#count(resource, 0);
  }

  close(): void {
    controllers.delete(this);
  }

  async run(write: RecordingWriter<KubeObject>, reconcile: () => unknown): Promise<unknown> {
    const one = { write, of: this };
    this.running.add(one);
    try {
      return await context.run(one, reconcile);
    } finally {
      this.running.delete(one);
    }
  }

  cacheOf({ group, resource }: Pick<Resource, "group" | "resource">): Informer | undefined {
    return this.#caches.find((cache) => cache.resource.group === group && cache.resource.resource === resource);
  }

  unattributed({ verb, resource, ref }: ForeignWrite): void {
    if (!this.cacheOf(resource)) return;
    this.#count(resource, 1);
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    this.env.log.warn("Cannot attribute a write to a reconcile, so later reconciles may not wait for it", {
      controller: this.#controller,
      verb,
      resource: resourceName(resource),
      ...(ref.name !== undefined && { object: keyOf({ ...ref, name: ref.name }) }),
      remedy: "await the write in a reconcile, and name the reconciled object in its ownerReferences",
    });
  }

  #count({ group, resource }: Resource, writes: number): void {
    this.env.meter.counter(unattributedWrites).labels({ controller: this.#controller, group, resource }).inc(writes);
  }
}

/** The environment of the reconcile in whose asynchronous context this is called. */
export function envOfContext(): Env | undefined {
  return context.getStore()?.of.env;
}

/**
 * Finds the reconciles that must wait for a write. Call it just before sending. Returns undefined if no controller is
 * running.
 *
 * An awaited write must come from a running reconcile, most likely that of the written object or its owner. If a
 * controller that watches the type has no such reconcile, all of its running ones wait, because the context alone
 * proves nothing.
 */
export function recorderOf(write: ForeignWrite): Recorder | undefined {
  hasSeen = true;
  if (controllers.size === 0) return undefined;
  const running = [...controllers].flatMap((controller) => [...controller.running]);
  const inContext = running.find((one) => one === context.getStore());
  const owners = ownersIn(write.body);
  const related = running.filter((one) => one.write.isRelatedTo(write, owners));
  const sender = related.find((one) => one === inContext) ?? related[0] ?? inContext;
  if (!sender) for (const controller of controllers) controller.unattributed(write);
  // One controller's object may be written by another controller's reconcile, so consider them all.
  const others = running.filter(
    (one) =>
      one !== sender &&
      one.of.cacheOf(write.resource) !== undefined &&
      (one === inContext || related.includes(one) || !related.some(({ of }) => of === one.of)),
  );
  const main = inContext ?? sender;
  const waiting = sender ? [sender, ...others] : others;
  const track = (send: Send, first: Reconcile): Promise<unknown> =>
    trackWrite({
      ...write,
      caches: [...new Set(waiting.flatMap(({ of }) => of.cacheOf(write.resource) ?? []))],
      env: first.of.env,
      author: {
        controller: first.write.controller,
        awaitsReadBack: true,
        // If another reconcile has ended before the response, it hasn't awaited this write.
        holdersIn: (cache) =>
          waiting.flatMap((one) => (one === sender || one.of.running.has(one) ? one.write.holdersIn(cache) : [])),
        lostResponse: () => sender?.write.lostResponse(),
      },
      send: (attempted) => (attempted(), send()),
      // Other controllers may be watching another cluster, where the written object doesn't exist.
      outcomeOf: (body, cache) => outcomeOf(write, body, cache.resource, cache === main?.of.cacheOf(write.resource)),
    });
  return {
    env: sender?.of.env,
    async record(send) {
      if (sender) await sender.write.record(write, async () => objectIn(await track(send, sender)));
      else await (others[0] ? track(send, others[0]) : send());
    },
  };
}

/** Returns the UIDs in the `ownerReferences` of a request's body. */
function ownersIn(body: unknown): readonly unknown[] {
  const metadata = isRecord(body) ? body["metadata"] : undefined;
  return isRecord(metadata) ? recordsIn(metadata["ownerReferences"]).map((reference) => reference["uid"]) : [];
}
