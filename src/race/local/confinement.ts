// Keeps a run in an existing cluster away from everybody else's objects.
//
// Suppose that an operator lists Databases in all namespaces, and creates a ClusterRole for each. We narrow the list to
// the run's namespace, so that it never reconciles a real Database. It may create the ClusterRole, and change that one
// later, but it gets a 403 for any that already existed.
//
// Each run has its own Confinement, which also records what existing-cluster.ts must clean up afterward.
import type { ExchangeRequest, ExchangeResponse, Transport } from "../../library/base/index.ts";
import { readBody } from "../../library/kube/index.ts";
import {
  type Api,
  type ApiPath,
  type ApiType,
  bodyOf,
  inJson,
  isAmbiguous,
  isObject,
  isSuccess,
  jsonIn,
  MAX_BODY_BYTES,
  parsePath,
  pathOf,
  PROXY_NAME,
  typeName,
} from "../trial/index.ts";
import { refusal } from "./proxy.ts";

/** A run may never write to these API groups, because even a new object in them affects everyone else's requests. */
const ACTS_ON_OTHERS: ReadonlySet<string> = new Set([
  "admissionregistration.k8s.io",
  "apiregistration.k8s.io",
  "flowcontrol.apiserver.k8s.io",
]);
/** With these subresources, even a GET runs a command or forwards traffic. */
const CONNECTS: ReadonlySet<string | undefined> = new Set(["attach", "exec", "portforward", "proxy"]);
/** The timeout for a write. It's a little longer than the API server's own, which is one minute. */
const WRITE_MS = 70_000;

/** A cluster-scoped object that a run has created. */
export interface CreatedObject {
  readonly type: ApiType;
  readonly name: string;
  readonly uid: string;
}

/** The transport through which a run reaches an existing cluster. */
export class Confinement implements Transport {
  /** The cluster-scoped objects that the run has created, by `TYPE/NAME`. */
  readonly created: Map<string, CreatedObject> = new Map();
  /** The cluster-scoped types for which a write got no response, so `created` may be missing an object. */
  readonly uncertain: Set<string> = new Set();
  /** The types that were written in the namespace. */
  readonly written: Map<string, ApiType> = new Map();
  /** The finalizers that a write of the run has added, by the UID of their object. */
  readonly finalizers: Map<string, Set<string>> = new Map();
  readonly #api: Api;
  readonly #namespace: string;
  readonly #onRefusal: (request: string) => void;
  readonly #writes: Set<Promise<unknown>> = new Set();
  #isClosed = false;

  constructor(api: Api, namespace: string, onRefusal: (request: string) => void) {
    this.#api = api;
    this.#namespace = namespace;
    this.#onRefusal = onRefusal;
  }

  async exchange(request: ExchangeRequest): Promise<ExchangeResponse> {
    const path = parsePath(request.path);
    if (request.method === "GET") return await this.#read(request, path);
    if (!path || this.#isClosed) return this.#refuse(request, path);
    // Don't let the caller abort a write. Without the response, we wouldn't know that there's an object to clean up.
    const { signal: _, ...uninterrupted } = request;
    const writing = this.#write({ ...uninterrupted, idleTimeoutMs: WRITE_MS }, path);
    this.#writes.add(writing);
    return await writing.finally(() => this.#writes.delete(writing));
  }

  /** Rejects further writes, and resolves when those in progress have ended, so that `created` is complete. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled(this.#writes);
  }

  /**
   * Narrows cluster-wide lists and watches to the run's namespace, and rejects Secret reads and connections outside it.
   */
  async #read(request: ExchangeRequest, path: ApiPath | undefined): Promise<ExchangeResponse> {
    const { transport } = this.#api;
    if (!path)
      return isAmbiguous(request.path.split("?")[0] ?? "")
        ? this.#refuse(request, path)
        : await transport.exchange(request);
    if (path.namespace === undefined && path.name === undefined && (await this.#api.served(path))?.namespaced) {
      return await transport.exchange({
        ...request,
        path: `${pathOf(path, this.#namespace)}?${path.query.toString()}`,
      });
    }
    const isSensitive = typeName(path) === "secrets" || CONNECTS.has(path.subresource);
    return isSensitive && path.namespace !== this.#namespace
      ? this.#refuse(request, path)
      : await transport.exchange(request);
  }

  async #write(request: ExchangeRequest, path: ApiPath): Promise<ExchangeResponse> {
    if (path.namespace === this.#namespace) {
      this.written.set(typeName(path), path);
      return await this.#writeAndNote(request, path);
    }
    if (path.namespace !== undefined || !(await this.#mayWrite(request, path))) return this.#refuse(request, path);
    return await this.#writeAndNote(request, path).catch((error: unknown) => {
      this.uncertain.add(typeName(path));
      throw error;
    });
  }

  async #writeAndNote(request: ExchangeRequest, path: ApiPath): Promise<ExchangeResponse> {
    // We can search the raw body, because even protobuf has a finalizer's name as plain text.
    const sent = Buffer.from(request.body ?? "");
    const earlier = await this.#finalizersBefore(request, path);
    const response = await this.#api.transport.exchange(inJson(request));
    const bytes = await readBody(response.body, MAX_BODY_BYTES);
    const object = jsonIn(bytes);
    if (isObject(object) && !path.query.has("dryRun")) {
      const { name, uid, finalizers = [] } = object.metadata;
      if (response.status === 201 && path.namespace === undefined && path.subresource === undefined)
        this.created.set(`${typeName(path)}/${name}`, { type: path, name, uid });
      // Only count finalizers that this request added. An update repeats other controllers' finalizers, and the
      // response may have one that a webhook added.
      const added = finalizers.filter((finalizer) => sent.includes(finalizer) && !earlier.includes(finalizer));
      for (const finalizer of added) this.finalizers.getOrInsertComputed(uid, () => new Set()).add(finalizer);
    }
    return { ...response, body: bodyOf(bytes) };
  }

  async #finalizersBefore({ method }: ExchangeRequest, path: ApiPath): Promise<readonly string[]> {
    if (path.name === undefined || method === "DELETE") return [];
    const body = await this.#api.require("GET", pathOf(path, path.namespace, path.name), undefined, 404);
    return isObject(body) ? (body.metadata.finalizers ?? []) : [];
  }

  async #mayWrite({ method }: ExchangeRequest, path: ApiPath): Promise<boolean> {
    if (ACTS_ON_OTHERS.has(path.group)) return false;
    if (path.name === undefined) return method === "POST";
    // Allow writes to a name that doesn't exist yet, because server-side apply creates objects with a PATCH.
    const { status, body } = await this.#api.send("GET", pathOf(path, undefined, path.name));
    if (status === 404) return true;
    return (
      isSuccess({ status }) &&
      isObject(body) &&
      body.metadata.uid === this.created.get(`${typeName(path)}/${path.name}`)?.uid
    );
  }

  #refuse({ method }: ExchangeRequest, path: ApiPath | undefined): ExchangeResponse {
    const where = path?.namespace === undefined ? "" : ` in namespace ${path.namespace}`;
    const subject = path
      ? `${[typeName(path), path.name, path.subresource].filter(Boolean).join("/")}${where}`
      : "an unusual path";
    if (!this.#isClosed) this.#onRefusal(`${method} ${subject}`);
    return refusal(
      403,
      "Forbidden",
      `${PROXY_NAME} restricts this run to namespace ${this.#namespace} and to the objects that the run created`,
    );
  }
}
