// Enters each of the process's writes into the tables of the caches that should receive it (cache/pending-writes.ts).
import { type Env, immediateResult, isRecord } from "../../base/index.ts";
import type { Holder, Informer, WriteOutcome } from "../../cache/index.ts";
import {
  ApiError,
  type DeleteCollectionOptions,
  type DeleteOptions,
  type Draft,
  isNotFound,
  keyOf,
  type KubeObject,
  type Live,
  type ObjectMeta,
  type ObjectRef,
  type Patch,
  type PatchOptions,
  type RemovedObject,
  type Resource,
  type WriteOptions,
  type Writer,
} from "../../kube/index.ts";
import { covers } from "../caches.ts";
import type { ForeignWrite } from "../reconcile/foreign-write.ts";
import { MissingWrites } from "./missing-writes.ts";

/** Whoever sends a write. */
export interface Author {
  readonly controller: string;
  /** Whether a write only returns once reads show it, if that takes a read-back. */
  readonly awaitsReadBack: boolean;
  /** The reconciled objects that must wait until this cache has the write. */
  holdersIn?(cache: Informer): readonly Holder[];
  /** Called if a request has failed, but may have changed something. */
  lostResponse?(): void;
}

export interface TrackedWrite<R> extends Pick<ForeignWrite, "verb" | "resource" | "ref"> {
  readonly caches: readonly Informer[];
  readonly author: Author;
  readonly env: Env;
  readonly signal?: AbortSignal | undefined;
  /** Calls `attempted` each time that the request leaves the process. */
  send(attempted: () => void): Promise<R>;
  /** Undefined if nothing was stored. */
  outcomeOf(response: R, cache: Informer): WriteOutcome | undefined;
}

const NEEDS_READ_BACK: ReadonlySet<WriteOutcome["type"]> = new Set(["scaled", "evicted", "bound", "collection"]);

/** Sends a write, and settles as that does. */
export async function trackWrite<R>(write: TrackedWrite<R>): Promise<R> {
  const { verb, ref, author, env, signal } = write;
  const key = ref.name ? keyOf({ ...ref, name: ref.name }) : undefined;
  const sent = write.caches
    .filter((cache) => covers(cache, ref))
    .map((cache) => ({ cache, row: cache.pendingWrites.send(author.controller, key) }));
  const readBacks: Promise<void>[] = [];
  const answer = (outcomeIn: (cache: Informer) => WriteOutcome | undefined): void => {
    for (const { cache, row } of sent) {
      const outcome = outcomeIn(cache);
      if (!outcome) continue;
      const rows = cache.pendingWrites.answer(row, outcome, author.holdersIn?.(cache) ?? []);
      for (const one of rows) if (one.arrival.isCertain) MissingWrites.of(cache, env).answered(one);
      if (NEEDS_READ_BACK.has(outcome.type)) readBacks.push(cache.readBack(rows, signal));
    }
  };
  let attempts = 0;
  let response: R;
  try {
    response = await write.send(() => void (attempts += 1));
    answer((cache) => write.outcomeOf(response, cache));
  } catch (error) {
    // Only a rejected first attempt certainly changed nothing. A later one may be rejected because an earlier one succeeded.
    // A collection is deleted one object at a time, so its rejection may follow some deletes.
    if (attempts > 1 || (attempts === 1 && (!isRejection(error) || verb === "deletecollection"))) {
      author.lostResponse?.();
      answer(() => ({ type: "unknown" }));
    } else if (verb === "delete" && isNotFound(error)) {
      // In another version, it may only mean that this version isn't served.
      answer((cache) => (cache.resource.version === write.resource.version ? { type: "absent" } : undefined));
    }
    throw error;
  } finally {
    for (const { cache, row } of sent) cache.pendingWrites.finish(row);
  }
  if (readBacks.length > 0 && author.awaitsReadBack) await Promise.all(readBacks);
  return response;
}

function isRejection(error: unknown): boolean {
  return error instanceof ApiError && error.status >= 400 && error.status < 500;
}

interface WriteTarget extends Pick<ForeignWrite, "verb" | "resource"> {
  readonly ref: { readonly namespace?: string | undefined; readonly name?: string | undefined } | undefined;
}

interface ProcessCaches {
  readonly env: Env;
  cachesOf(resource: Resource): readonly { readonly cache: Informer }[];
}

/** Tracks the writes of one author through the library's client. */
export class TrackedWriter implements Writer {
  readonly #client: Writer;
  readonly #process: ProcessCaches;
  readonly #author: Author;

  constructor(client: Writer, process: ProcessCaches, author: Author) {
    this.#client = client;
    this.#process = process;
    this.#author = author;
  }

  create<T extends KubeObject>(resource: Resource<T>, draft: Draft, options?: WriteOptions): Promise<Live<T>> {
    const send = (tracked?: WriteOptions): Promise<Live<T>> => this.#client.create(resource, draft, tracked);
    if (!resource?.subresource) return this.#track({ verb: "create", resource, ref: draft?.metadata }, options, send);
    if (!evicts(resource, draft)) return send(options);
    return this.#track({ verb: "delete", resource, ref: draft?.metadata }, options, send, () => ({ type: "evicted" }));
  }

  update<T extends KubeObject>(
    resource: Resource<T>,
    object: Live<T>,
    options?: WriteOptions & { subresource?: "status" },
  ): Promise<Live<T>> {
    return this.#track({ verb: "update", resource, ref: object?.metadata }, options, (tracked) =>
      this.#client.update(resource, object, tracked),
    );
  }

  patch<T extends KubeObject>(
    resource: Resource<T>,
    ref: ObjectRef,
    patch: Patch,
    options?: PatchOptions,
  ): Promise<Live<T>> {
    return this.#track({ verb: "patch", resource, ref }, options, (tracked) =>
      this.#client.patch(resource, ref, patch, tracked),
    );
  }

  delete<T extends KubeObject>(
    resource: Resource<T>,
    ref: ObjectRef,
    options?: DeleteOptions,
  ): Promise<Live<T> | undefined> {
    let removed: Partial<RemovedObject> = {};
    const onRemoved = (object: RemovedObject): void => void (removed = object);
    return this.#track(
      { verb: "delete", resource, ref },
      options,
      (tracked) => this.#client.delete(resource, ref, { ...tracked, onRemoved }),
      (object) => (object ? { type: "stored", resource, object } : { type: "removed", removed }),
    );
  }

  deleteCollection(resource: Resource, options: DeleteCollectionOptions): Promise<ObjectMeta[]> {
    return this.#track(
      { verb: "deletecollection", resource, ref: { namespace: options?.namespace } },
      options,
      (tracked) => this.#client.deleteCollection(resource, tracked as DeleteCollectionOptions),
      (deleted) => ({ type: "collection", deleted }),
    );
  }

  #track<R, W extends WriteOptions>(
    { verb, resource, ref }: WriteTarget,
    options: W | undefined,
    send: (options: W | undefined) => Promise<R>,
    outcomeOf: (response: R) => WriteOutcome = (response) => storedOutcome(resource, response as KubeObject),
  ): Promise<R> {
    // The client rejects invalid arguments with a better message than we could.
    if (!resource || !ref || options?.dryRun) return send(options);
    const { namespace, name } = ref;
    return trackWrite({
      verb,
      resource,
      ref: { ...(resource.namespaced && namespace && { namespace }), ...(name && { name }) },
      caches: this.#process.cachesOf(resource).map(({ cache }) => cache),
      author: this.#author,
      env: this.#process.env,
      signal: options?.signal,
      outcomeOf,
      send(attempted) {
        const beforeSend = (): void => {
          immediateResult(options?.beforeSend?.());
          attempted();
        };
        return send({ ...options, beforeSend } as W);
      },
    });
  }
}

/** Whether creating this draft evicts a pod. An eviction can ask for a dry run in its body. */
export function evicts({ subresource }: Resource, draft: Draft): boolean {
  const { deleteOptions } = draft ?? {};
  return subresource?.name === "eviction" && !(isRecord(deleteOptions) && String(deleteOptions["dryRun"]) === "All");
}

function storedOutcome(resource: Resource, object: KubeObject): WriteOutcome {
  return resource.subresource ? { type: "scaled", metadata: object.metadata } : { type: "stored", resource, object };
}
