import {
  type Clock,
  type ExchangeRequest,
  type Json,
  parseJson,
  isRecord,
  recordsIn,
  sleep,
  StalewatchError,
  type Transport,
  withTimeout,
} from "../../../library/base/index.ts";
import { type ObjectMeta, parseWarnings, readBody } from "../../../library/kube/index.ts";
import { type ApiType, pathOf, versionPathOf } from "./paths.ts";

/** An object with all of its fields, which a cache of the library would not keep. */
export interface WholeObject extends Json {
  readonly metadata: ObjectMeta;
}

export interface ApiResource extends ApiType {
  readonly kind: string;
  readonly namespaced: boolean;
}

export interface ApiResponse {
  readonly status: number;
  readonly body: Json;
  readonly warnings: readonly string[];
}

export const MAX_BODY_BYTES: number = 64 * 2 ** 20;
export const USER_AGENT = "stalewatch-race";
const REQUEST_MS = 60_000;
/** A new CustomResourceDefinition needs a moment until it is served. */
const ATTEMPTS = 300;
const PAUSE_MS = 200;

/** A small untyped JSON client for the requests that the trial itself sends to the API server. Caches the types that it has discovered. */
export class Api {
  readonly transport: Transport;
  readonly #clock: Clock;
  readonly #signal: AbortSignal | undefined;
  readonly #types: Map<string, readonly ApiResource[]> = new Map();

  constructor(transport: Transport, clock: Clock, signal?: AbortSignal) {
    this.transport = transport;
    this.#clock = clock;
    this.#signal = signal;
  }

  /**
   * Sends a request, and resolves whatever the status. A patch is a merge patch.
   * Retries a 429 for about a minute, and once if the API server could not reach a webhook.
   */
  async send(method: ExchangeRequest["method"], path: string, body?: object): Promise<ApiResponse> {
    for (let attempt = 0; ; attempt++) {
      let response = await this.#sendOnce(method, path, body);
      if (isRetriableWebhookFailure(method, response)) response = await this.#sendOnce(method, path, body);
      // The API server gives this response until it has filled its cache of a type.
      if (response.status !== 429 || attempt === ATTEMPTS) return response;
      await sleep(this.#clock, PAUSE_MS, this.#signal);
    }
  }

  #sendOnce(method: ExchangeRequest["method"], path: string, body: object | undefined): Promise<ApiResponse> {
    const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
    const headers = { accept: "application/json", "content-type": type, "user-agent": USER_AGENT };
    const timeoutError = (): Error => requestFailed(`${method} ${path}`, "no answer");
    return withTimeout({ clock: this.#clock, ms: REQUEST_MS, signal: this.#signal, timeoutError }, async (signal) => {
      const request = { method, path, headers, pool: "requests", signal } as const;
      const response = await this.transport.exchange({ ...request, ...(body && { body: JSON.stringify(body) }) });
      const warnings = parseWarnings(response.headers["warning"]);
      return { status: response.status, body: jsonIn(await readBody(response.body, MAX_BODY_BYTES)), warnings };
    });
  }

  /** Sends a request and returns the body. Rejects with `RACE_CLUSTER` unless it succeeds, or has one of the `tolerated` statuses. */
  async require(method: ExchangeRequest["method"], path: string, body?: object, ...tolerated: number[]): Promise<Json> {
    const response = await this.send(method, path, body);
    if (isSuccess(response) || tolerated.includes(response.status)) return response.body;
    throw requestFailed(`${method} ${path}`, statusMessage(response));
  }

  /** Returns the first resource type of an API version that `fits`, or undefined if the API server serves none. */
  async findType(
    group: string,
    version: string,
    fits: (type: ApiResource) => boolean,
  ): Promise<ApiResource | undefined> {
    const known = this.#types.get(versionPathOf(group, version))?.find(fits);
    return known ?? (await this.typesOf(group, version)).find(fits);
  }

  /** Returns the resource types that the API server serves now in an API version. */
  async typesOf(group: string, version: string): Promise<readonly ApiResource[]> {
    const path = versionPathOf(group, version);
    const { body } = await this.send("GET", path);
    const types = recordsIn(body["resources"]).flatMap(({ name, kind, namespaced }) => {
      if (typeof name !== "string" || name.includes("/")) return [];
      return { group, version, resource: name, kind: String(kind), namespaced: namespaced === true };
    });
    this.#types.set(path, types);
    return types;
  }

  served({ group, version, resource }: ApiType): Promise<ApiResource | undefined> {
    return this.findType(group, version, (type) => type.resource === resource);
  }

  async whenServed(type: ApiType): Promise<void> {
    for (let attempt = 0; !(await this.served(type)); attempt++) {
      if (attempt === ATTEMPTS) throw requestFailed(`discover ${type.resource}.${type.group}`, "not served");
      await sleep(this.#clock, PAUSE_MS, this.#signal);
    }
    // The first list fills the API server's cache, and may be rejected meanwhile. A program may not survive that, so the trial sends it.
    await this.send("GET", pathOf(type));
  }
}

/** A webhook can close an idle connection just as the API server uses it again. The API server does not repeat that call. */
function isRetriableWebhookFailure(method: ExchangeRequest["method"], response: ApiResponse): boolean {
  const message = statusMessage(response);
  if (response.status !== 500 || !message.includes(': Post "https://')) return false;
  // A conversion can fail after the object was stored, so a second create could duplicate it.
  return message.includes("failed calling webhook") || (message.includes("conversion webhook") && method !== "POST");
}

export function isSuccess({ status }: Pick<ApiResponse, "status">): boolean {
  return status >= 200 && status < 300;
}

export function statusMessage({ status, body }: Pick<ApiResponse, "status" | "body">): string {
  return typeof body["message"] === "string" ? body["message"] : `status ${status}`;
}

/** Parses a JSON object. Returns an empty object for anything else. */
export function jsonIn(bytes: Uint8Array | string): Json {
  const value = parseJson(typeof bytes === "string" ? bytes : Buffer.from(bytes).toString());
  return isRecord(value) ? value : {};
}

export function isObject(value: unknown): value is WholeObject {
  return isRecord(value) && isRecord(value["metadata"]) && typeof value["metadata"]["uid"] === "string";
}

export function fieldsAt(object: Json, field: string): Json {
  const value = object[field];
  return isRecord(value) ? value : {};
}

export function requestFailed(request: string, problem: string): StalewatchError {
  const remedy = "check the trial's cluster, and the load on this machine";
  return new StalewatchError("RACE_CLUSTER", `${request} has failed: ${problem}`, remedy);
}
