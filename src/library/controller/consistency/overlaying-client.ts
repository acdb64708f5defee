// Hands the response to each write to the caches of its type, whoever in the process has sent it.
import type { SentWrite } from "../../cache/index.ts";
import {
  keyOf,
  type KubeObject,
  type LiveReader,
  type ObjectRef,
  type RemovedObject,
  type Resource,
  type WriteOptions,
  type Writer,
} from "../../kube/index.ts";
import { type CachedResource, covers } from "../caches.ts";

type Client = LiveReader & Writer;

/**
 * Sends a write, and shows its result in the caches of its type. `send` returns the stored object, or calls `onRemoved`
 * if there is none anymore.
 */
export async function overlayWrite<R extends KubeObject | undefined>(
  caches: readonly Pick<CachedResource, "resource" | "scope" | "cache">[],
  resource: Resource,
  ref: Partial<ObjectRef>,
  send: (onRemoved: (removed: RemovedObject) => void) => Promise<R>,
): Promise<R> {
  const { name } = ref;
  const target = { namespace: (resource.namespaced && ref.namespace) || "", name: name ?? "" };
  const sent: SentWrite[] = caches
    .filter((cached) => covers(cached, target))
    .map(({ cache }) => cache.pendingWrites.send(name ? keyOf(target) : undefined));
  try {
    const response = await send((removed) => {
      for (const one of sent) one.removed(target, removed);
    });
    if (response) for (const one of sent) one.stored(resource, response);
    return response;
  } finally {
    for (const one of sent) one[Symbol.dispose]();
  }
}

/**
 * Wraps a client so that cached reads show its writes as soon as they return. A dry run or a failure reports nothing, and
 * neither does `deleteCollection`, whose response doesn't say which objects are gone and which are only terminating.
 */
export function overlayingClient(client: Client, cachesOf: (resource: Resource) => readonly CachedResource[]): Client {
  async function write<R extends KubeObject | undefined>(
    resource: Resource,
    ref: Partial<ObjectRef> | undefined,
    options: WriteOptions | undefined,
    send: (onRemoved?: (removed: RemovedObject) => void) => Promise<R>,
  ): Promise<R> {
    // The client rejects invalid arguments with a better message than we could.
    const caches = ref && resource && !resource.subresource && !options?.dryRun ? cachesOf(resource) : [];
    return ref && caches.length > 0 ? overlayWrite(caches, resource, ref, send) : send();
  }
  return {
    list: (resource, options) => client.list(resource, options),
    watch: (resource, options) => client.watch(resource, options),
    get: (resource, ref, options) => client.get(resource, ref, options),
    create: (resource, draft, options) =>
      write(resource, draft?.metadata, options, () => client.create(resource, draft, options)),
    update: (resource, object, options) =>
      write(resource, object?.metadata, options, () => client.update(resource, object, options)),
    patch: (resource, ref, patch, options) =>
      write(resource, ref, options, () => client.patch(resource, ref, patch, options)),
    delete: (resource, ref, options) =>
      write(resource, ref, options, (onRemoved) =>
        client.delete(resource, ref, onRemoved ? { ...options, onRemoved } : options),
      ),
    deleteCollection: (resource, options) => client.deleteCollection(resource, options),
  };
}
