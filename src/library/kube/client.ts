import {
  type Env,
  type ExchangeRequest,
  isRecord,
  recordsIn,
  noopLog,
  noopMeter,
  resolveEnv,
  TokenBucket,
  type Transport,
} from "../base/index.ts";
import type {
  CallOptions,
  DeleteCollectionOptions,
  DeleteOptions,
  Draft,
  ListerWatcher,
  ListOptions,
  ListPage,
  Live,
  LiveReader,
  ModelDraft,
  Patch,
  PatchOptions,
  WatchEvent,
  WatchOptions,
  WriteOptions,
  Writer,
} from "./api.ts";
import { requireArguments, requireLimitedDelete, requireSelection } from "./arguments.ts";
import { DiscoveryReader } from "./discovery-reader.ts";
import { invalidResponse, type Subject } from "./errors.ts";
import { readServed } from "./fallback.ts";
import { listPages } from "./list.ts";
import { toDraft } from "./models.ts";
import type { KubeObject, ObjectMeta, ObjectRef } from "./objects.ts";
import type { Access } from "./permissions.ts";
import { type ClientUsage, RequestExecutor } from "./request-executor.ts";
import {
  type ApiRequest,
  collectionPath,
  deleteBody,
  identified,
  isGone,
  jsonRequest,
  markLive,
  objectPath,
  patchBody,
  requireLive,
  requireNamespace,
  subjectOf,
  withQuery,
} from "./requests.ts";
import { type Resource, typeMetaOf } from "./resource.ts";
import { readJson } from "./responses.ts";
import type { DiscoveredResource } from "./served-types.ts";
import { codecOf } from "./shared-codec.ts";
import { hideToken } from "./subresources.ts";
import { watchEvents } from "./watch.ts";
import type { Codec } from "./wire/codec.ts";
import { type DecodeObserver, ObjectDecoder } from "./wire/page-decoder.ts";

export interface ClientOptions {
  transport: Transport;
  env?: Partial<Env>;
  userAgent?: string;
  /** Maximum requests per second. Defaults to no limit. */
  qps?: number;
  /** Number of requests that may exceed `qps` for a moment. */
  burst?: number;
  /** Default field manager of writes. Defaults to "stalewatch". */
  fieldManager?: string;
  /** Connections for reads and writes. Watches always use their own. Defaults to "requests". */
  pool?: Exclude<ExchangeRequest["pool"], "watches">;
  /**
   * Watch events that arrive within this time after others are read together, which costs less CPU time. Defaults to 10 ms, about the time of
   * an API call.
   */
  watchIntervalMs?: number;
}

/** Response of the `/version` endpoint. */
export interface ServerVersion {
  /** For example `v1.37.2`. */
  readonly gitVersion: string;
  readonly major: string;
  readonly minor: string;
  readonly platform?: string;
}

/** Returns 31 for `v1.31.4-eks-2d5f260`, and NaN for an unknown form. */
export function minorOf(gitVersion: string): number {
  return Number(/^v?1\.(\d+)/.exec(gitVersion)?.[1]);
}

/** A client for one API server. It does not close the transport. */
export class KubeClient implements LiveReader, Writer {
  readonly #fieldManager: string;
  readonly #executor: RequestExecutor;
  readonly #quietExecutor: () => RequestExecutor;
  readonly #codec: Codec;
  readonly #env: Env;
  readonly #pool: ExchangeRequest["pool"];
  readonly #watchIntervalMs: number;
  readonly #decoders: WeakMap<Resource, ObjectDecoder<KubeObject>> = new WeakMap();
  readonly #discovery: DiscoveryReader;

  constructor(options: ClientOptions) {
    const { transport, userAgent = "stalewatch", qps = 0, burst = 1 } = options;
    this.#codec = codecOf(transport);
    this.#env = resolveEnv(options.env);
    this.#pool = options.pool ?? "requests";
    this.#fieldManager = options.fieldManager ?? "stalewatch";
    this.#watchIntervalMs = options.watchIntervalMs ?? 10;
    const throttle = qps > 0 ? new TokenBucket(1_000 / qps, Math.max(burst, 1)) : undefined;
    const shared = { transport, throttle, userAgent, codec: this.#codec };
    this.#executor = new RequestExecutor({ ...shared, env: this.#env });
    this.#quietExecutor = () => new RequestExecutor({ ...shared, env: { ...this.#env, log: noopLog } });
    this.#discovery = new DiscoveryReader({ transport, env: this.#env, userAgent });
  }

  list<T extends KubeObject>(resource: Resource<T>, options: ListOptions = {}): AsyncIterable<ListPage<T>> {
    requireArguments("list", resource);
    requireSelection("list", resource, options);
    return readServed(resource, (served) => listPages(this.#executor, this.#decoderFor(served), options));
  }

  watch<T extends KubeObject>(resource: Resource<T>, options: WatchOptions): AsyncIterable<readonly WatchEvent<T>[]> {
    const { scan: _, ...documented } = options;
    requireSelection("watch", resource, documented);
    const readIntervalMs = this.#watchIntervalMs;
    return readServed(resource, (served) =>
      watchEvents(this.#executor, this.#decoderFor(served), { ...options, readIntervalMs }),
    );
  }

  /** @internal */
  usage(): ClientUsage {
    return { ...this.#executor.usage };
  }

  /** @internal For hundreds of types: shares the rate limit and the metrics of requests, but logs nothing and has no metrics per type. */
  quiet(): ListerWatcher {
    const executor = this.#quietExecutor();
    const decoderFor = <T extends KubeObject>(resource: Resource<T>): ObjectDecoder<T> =>
      new ObjectDecoder(resource, this.#codec, { ...this.#env, meter: noopMeter, log: noopLog });
    return {
      list: (resource, options = {}) => listPages(executor, decoderFor(resource), options),
      watch: (resource, options) =>
        watchEvents(executor, decoderFor(resource), { ...options, readIntervalMs: this.#watchIntervalMs }),
    };
  }

  /** @internal Shows `observer` each object of the lists and watches of this declaration, with the managedFields that it does not keep. */
  observeDecoded<T extends KubeObject>(resource: Resource<T>, observer: DecodeObserver<T>): void {
    this.#decoderFor(resource).observe(observer);
  }

  async get<T extends KubeObject>(resource: Resource<T>, ref: ObjectRef, options?: CallOptions): Promise<Live<T>> {
    requireArguments("get", resource, ref);
    const request = jsonRequest("GET", objectPath(resource, ref), subjectOf("get", resource, ref));
    return this.#sendForObject<T>({ ...request, signal: options?.signal });
  }

  async create<T extends KubeObject>(
    resource: Resource<T>,
    model: Draft | ModelDraft,
    options?: WriteOptions,
  ): Promise<Live<T>> {
    requireArguments("create", resource, model);
    const draft = toDraft(resource, model);
    const { namespace = "", name = "" } = draft.metadata;
    requireNamespace(resource, namespace);
    const subresource = resource.subresource?.name;
    const path = subresource ? objectPath(resource, { namespace, name }) : collectionPath(resource, namespace);
    const body = { ...typeMetaOf(resource), ...draft };
    const request = this.#write("POST", path, subjectOf("create", resource, draft.metadata), body, options);
    // A disruption budget can block an eviction indefinitely, so the caller decides when to retry.
    const created = await this.#sendForObject<T>(
      subresource === "eviction" ? { ...request, maxRetryDelayMs: 0 } : request,
    );
    if (subresource === "token") hideToken(created);
    return created;
  }

  async update<T extends KubeObject>(
    resource: Resource<T>,
    object: Live<T>,
    options?: WriteOptions & { subresource?: "status" },
  ): Promise<Live<T>> {
    requireArguments("update", resource, object);
    requireLive(resource, object);
    const path = objectPath(resource, object.metadata, options?.subresource);
    const subject = { ...subjectOf("update", resource, object.metadata), subresource: options?.subresource };
    return this.#sendForObject<T>(this.#write("PUT", path, subject, object, options));
  }

  async patch<T extends KubeObject>(
    resource: Resource<T>,
    ref: ObjectRef,
    patch: Patch,
    options?: PatchOptions,
  ): Promise<Live<T>> {
    requireArguments("patch", resource, ref, patch);
    const path = objectPath(resource, ref, options?.subresource);
    const { body, contentType, isIdempotent } = patchBody(identified(patch, resource, ref), options?.resourceVersion);
    const force = patch.type === "apply" && patch.force === true;
    const subject = { ...subjectOf("patch", resource, ref), subresource: options?.subresource };
    const request = this.#write("PATCH", path, subject, body, { ...options, force });
    return this.#sendForObject<T>({ ...request, contentType, isIdempotent });
  }

  async delete<T extends KubeObject>(
    resource: Resource<T>,
    ref: ObjectRef,
    options: DeleteOptions = {},
  ): Promise<Live<T> | undefined> {
    requireArguments("delete", resource, ref);
    const request = {
      ...jsonRequest(
        "DELETE",
        objectPath(resource, ref),
        subjectOf("delete", resource, ref),
        deleteBody(resource, options),
      ),
      signal: options.signal,
      beforeSend: options.beforeSend,
    };
    const response = await this.#send(request);
    if (isRecord(response) && response["kind"] === "Status") {
      const uid = isRecord(response["details"]) ? response["details"]["uid"] : undefined;
      if (typeof uid === "string" && uid !== "") options.onRemoved?.({ uid });
      return undefined;
    }
    const object = liveObjectIn<T>(response, request.subject);
    if (!isGone(object)) return object;
    options.onRemoved?.(object.metadata);
    return undefined;
  }

  async deleteCollection(resource: Resource, options: DeleteCollectionOptions): Promise<ObjectMeta[]> {
    requireArguments("deleteCollection", resource, options);
    requireLimitedDelete(resource, options);
    const { namespace, labelSelector, fieldSelector, signal, beforeSend } = options;
    requireNamespace(resource, namespace);
    const path = withQuery(collectionPath(resource, namespace), { labelSelector, fieldSelector });
    const subject = subjectOf("deletecollection", resource, { namespace });
    const request = jsonRequest("DELETE", path, subject, deleteBody(resource, options));
    // The response to a retry would lack the objects that the first attempt deleted.
    const list = await this.#send({ ...request, isIdempotent: false, signal, beforeSend });
    const items = isRecord(list) ? list["items"] : undefined;
    if (items === null) return [];
    if (!Array.isArray(items)) throw invalidResponse(subject, "items are missing");
    return items.map((item) => liveObjectIn(item, subject).metadata);
  }

  async serverVersion(signal?: AbortSignal): Promise<ServerVersion> {
    const subject = { verb: "get", name: "/version" };
    const version = await this.#send({ ...jsonRequest("GET", "/version", subject), signal });
    if (!isRecord(version) || typeof version["gitVersion"] !== "string") {
      throw invalidResponse(subject, "gitVersion is missing");
    }
    return version as unknown as ServerVersion;
  }

  /**
   * Returns the resource types that the API server serves: those of one API version, such as `batch/v1`, or all. Then it logs and skips
   * the API versions that fail. `qps` does not apply.
   */
  async discover(signal?: AbortSignal, apiVersion?: string): Promise<readonly DiscoveredResource[]> {
    if (apiVersion !== undefined) return await this.#discovery.readVersion(apiVersion, signal);
    return (await this.#discovery.readAll(signal)).flatMap((result) => ("types" in result ? result.types : []));
  }

  /** Returns whether RBAC allows a request by this client (SelfSubjectAccessReview). */
  async review(access: Access, signal?: AbortSignal): Promise<{ allowed: boolean; reason?: string }> {
    const path = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
    const subject = { verb: "create", name: path };
    const spec =
      "nonResourcePath" in access
        ? { nonResourceAttributes: { verb: access.verb, path: access.nonResourcePath } }
        : { resourceAttributes: access };
    const body = { apiVersion: "authorization.k8s.io/v1", kind: "SelfSubjectAccessReview", spec };
    const review = await this.#send({ ...jsonRequest("POST", path, subject, body), signal });
    const status = isRecord(review) ? review["status"] : undefined;
    if (!isRecord(status)) throw invalidResponse(subject, "status is missing");
    const { allowed, reason } = status;
    return { allowed: allowed === true, ...(typeof reason === "string" && reason !== "" ? { reason } : {}) };
  }

  /** @internal Returns the rules that RBAC grants this client in a namespace (SelfSubjectRulesReview). */
  async reviewRules(namespace: string, signal?: AbortSignal): Promise<readonly unknown[]> {
    const path = "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews";
    const body = { apiVersion: "authorization.k8s.io/v1", kind: "SelfSubjectRulesReview", spec: { namespace } };
    const review = await this.#send({ ...jsonRequest("POST", path, { verb: "create", name: path }, body), signal });
    const status = isRecord(review) ? review["status"] : undefined;
    return isRecord(status) ? recordsIn(status["resourceRules"]) : [];
  }

  #write(
    method: ApiRequest["method"],
    path: string,
    subject: Subject,
    body: unknown,
    { fieldManager = this.#fieldManager, dryRun, signal, beforeSend, force }: WriteOptions & { force?: boolean } = {},
  ): ApiRequest {
    const query = { fieldManager, dryRun: dryRun ? "All" : undefined, force: force ? true : undefined };
    return { ...jsonRequest(method, withQuery(path, query), subject, body), signal, beforeSend };
  }

  #send(request: ApiRequest): Promise<unknown> {
    return this.#executor.run({ ...request, pool: this.#pool }, (response) => readJson(response, request.subject));
  }

  async #sendForObject<T extends KubeObject>(request: ApiRequest): Promise<Live<T>> {
    return liveObjectIn<T>(await this.#send(request), request.subject);
  }

  #decoderFor<T extends KubeObject>(resource: Resource<T>): ObjectDecoder<T> {
    const decoder = this.#decoders.getOrInsertComputed(
      resource,
      () => new ObjectDecoder(resource, this.#codec, this.#env),
    );
    return decoder as unknown as ObjectDecoder<T>;
  }
}

function liveObjectIn<T extends KubeObject>(response: unknown, subject: Subject): Live<T> {
  if (!isRecord(response) || !isRecord(response["metadata"])) throw invalidResponse(subject, "metadata is missing");
  return markLive(response as unknown as T);
}
