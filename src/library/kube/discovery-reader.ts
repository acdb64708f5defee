// Reads which resource types an API server serves.
//
// With aggregated discovery, that takes two requests. Otherwise, it also takes one per API version. Suppose that
// metrics-server is down: its API version gets an error entry and one warning, and all other types are still returned.
// We keep the last `/api` and `/apis` responses with their ETags, until the API server sends new ones.
import {
  type Env,
  isRecord,
  type Json,
  messageOf,
  oneLine,
  recordsIn,
  resolveEnv,
  stringsIn,
  type Transport,
  withTimeout,
} from "../base/index.ts";
import { ApiError, ignoreNotFound, invalidResponse } from "./errors.ts";
import { RequestExecutor } from "./request-executor.ts";
import { type ApiRequest, jsonRequest } from "./requests.ts";
import { apiVersionOf, groupVersionOf } from "./resource.ts";
import { readBody, readJson } from "./responses.ts";
import type { DiscoveredResource } from "./served-types.ts";
import { codecOf } from "./shared-codec.ts";

export interface DiscoveryOptions {
  readonly transport: Transport;
  readonly userAgent?: string;
  readonly env?: Partial<Env>;
}

/** The resource types of one API version, or why they could not be read. */
export type VersionResult = { readonly apiVersion: string } & (
  | { readonly types: readonly DiscoveredResource[] }
  | { readonly error: unknown }
);

/** Without aggregated discovery, `/api` and `/apis` have only the names of the API versions. */
type Listed = VersionResult | string;

/** Kubernetes 1.27 to 1.29 serve only v2beta1, which has the same fields. */
const AGGREGATED = ["v2", "v2beta1"]
  .map((version) => `application/json;g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`)
  .join(",");

/** How many API versions we read at once. That leaves most connections free for other requests. */
const CONCURRENCY = 8;
/** The time that kube-apiserver gives an aggregated API server to prove that it is available. */
const VERSION_TIMEOUT_MS = 5_000;

/** Isn't rate limited, so discovery neither waits for other requests nor delays them. */
export class DiscoveryReader {
  readonly #env: Env;
  readonly #executor: RequestExecutor;
  /** The last response with an ETag, by path. */
  readonly #roots: Map<string, { readonly etag: string; readonly listed: readonly Listed[] }> = new Map();
  /** The API versions that failed in the last read, so that we don't warn about them again. */
  #failed: ReadonlySet<string> = new Set();

  constructor({ transport, userAgent = "stalewatch", env }: DiscoveryOptions) {
    this.#env = resolveEnv(env);
    const codec = codecOf(transport);
    this.#executor = new RequestExecutor({ transport, env: this.#env, throttle: undefined, userAgent, codec });
  }

  /**
   * Returns all API versions, the preferred one of each group first. Rejects only if their list cannot be read, and after an abort. Without
   * aggregated discovery, each version costs a request, unless `reuse` returns a result for it.
   */
  async readAll(
    signal: AbortSignal | undefined,
    reuse: (apiVersion: string) => VersionResult | undefined = () => undefined,
  ): Promise<readonly VersionResult[]> {
    const roots = await Promise.all([this.#readRoot("/api", signal), this.#readRoot("/apis", signal)]);
    const results: VersionResult[] = [];
    const queue = roots.flat().entries();
    const work = async (): Promise<void> => {
      for (const [index, one] of queue) {
        results[index] = typeof one === "string" ? (reuse(one) ?? (await this.#tryVersion(one, signal))) : one;
      }
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, work));
    this.#logFailures(results);
    return results;
  }

  /** Returns nothing if the API server does not serve the version. */
  async readVersion(apiVersion: string, signal: AbortSignal | undefined): Promise<readonly DiscoveredResource[]> {
    return (await ignoreNotFound(() => this.#typesOf(apiVersion, signal))) ?? [];
  }

  #readRoot(path: string, signal: AbortSignal | undefined): Promise<readonly Listed[]> {
    const last = this.#roots.get(path);
    const request = { ...requestFor(path, signal), accept: `${AGGREGATED},application/json`, ifNoneMatch: last?.etag };
    return this.#executor.run(request, async (response) => {
      if (last && response.status === 304) {
        await readBody(response.body, 1); // frees the connection
        return last.listed;
      }
      const listed = listedIn(await readJson(response, request.subject));
      if (!listed) throw invalidResponse(request.subject, "API versions are missing");
      const etag = response.headers["etag"];
      if (etag !== undefined) this.#roots.set(path, { etag, listed });
      return listed;
    });
  }

  async #tryVersion(apiVersion: string, signal: AbortSignal | undefined): Promise<VersionResult> {
    const timeoutError = (): Error => unavailable(apiVersion, `no response within ${VERSION_TIMEOUT_MS / 1_000}s`);
    const limit = { clock: this.#env.clock, ms: VERSION_TIMEOUT_MS, signal, timeoutError };
    try {
      return { apiVersion, types: await withTimeout(limit, (limited) => this.#typesOf(apiVersion, limited)) };
    } catch (error) {
      signal?.throwIfAborted();
      // The usual advice for a 401 or 403 doesn't apply, because the same credentials just read the list of versions.
      const isRefused = error instanceof ApiError && error.status >= 400;
      return { apiVersion, error: isRefused ? unavailable(apiVersion, `${error.status} ${error.reason}`) : error };
    }
  }

  async #typesOf(apiVersion: string, signal: AbortSignal | undefined): Promise<readonly DiscoveredResource[]> {
    const { group, version } = groupVersionOf(apiVersion);
    const request = requestFor(`${group ? "/apis" : "/api"}/${apiVersion}`, signal);
    const list = await this.#executor.run(request, (response) => readJson(response, request.subject));
    const entries = isRecord(list) ? recordsIn(list["resources"]) : [];
    const names = new Set(entries.map(({ name }) => name));
    return entries
      .filter(({ name }) => typeof name === "string" && !name.includes("/"))
      .map((entry) => ({
        group,
        version,
        kind: String(entry["kind"]),
        resource: String(entry["name"]),
        namespaced: entry["namespaced"] === true,
        verbs: stringsIn(entry["verbs"]),
        hasStatus: names.has(`${String(entry["name"])}/status`),
      }));
  }

  /** Logs each outage of an API version once. */
  #logFailures(results: readonly VersionResult[]): void {
    const failed = results.filter((result) => "error" in result);
    const added = failed.filter(({ apiVersion }) => !this.#failed.has(apiVersion));
    this.#failed = new Set(failed.map(({ apiVersion }) => apiVersion));
    if (!added[0]) return;
    const apiVersions = added.map(({ apiVersion }) => apiVersion);
    this.#env.log.warn("Skipping unavailable API versions", { apiVersions, error: messageOf(added[0].error) });
  }
}

function requestFor(path: string, signal: AbortSignal | undefined): ApiRequest {
  return { ...jsonRequest("GET", path, { verb: "get", name: path }), signal };
}

function unavailable(apiVersion: string, why: string): ApiError {
  const { group, version } = groupVersionOf(apiVersion);
  const message = oneLine(`${apiVersion} is unavailable (${why})`);
  const remedy = oneLine(`check the APIService ${version}.${group}`);
  return new ApiError({ status: 503, reason: "ServiceUnavailable", message, remedy });
}

/** Reads an APIGroupDiscoveryList, an APIGroupList or APIVersions. Returns undefined for anything else. */
function listedIn(root: unknown): readonly Listed[] | undefined {
  if (!isRecord(root)) return undefined;
  if ("items" in root) return recordsIn(root["items"]).flatMap(aggregatedVersions);
  if ("versions" in root) return stringsIn(root["versions"]);
  if (!("groups" in root)) return undefined;
  const versions = recordsIn(root["groups"]).flatMap((group) => recordsIn(group["versions"]));
  return versions.map(({ groupVersion }) => String(groupVersion));
}

function aggregatedVersions(item: Json): readonly VersionResult[] {
  const name = isRecord(item["metadata"]) ? item["metadata"]["name"] : undefined;
  const group = typeof name === "string" ? name : "";
  return recordsIn(item["versions"]).map((entry) => {
    const version = String(entry["version"]);
    const apiVersion = apiVersionOf({ group, version });
    if (entry["freshness"] === "Stale") return { apiVersion, error: unavailable(apiVersion, "its discovery is stale") };
    const types = recordsIn(entry["resources"]).flatMap((type) => {
      const kind = isRecord(type["responseKind"]) ? type["responseKind"]["kind"] : undefined;
      // An entry without a kind only holds subresources.
      if (typeof kind !== "string" || kind === "") return [];
      return {
        group,
        version,
        kind,
        resource: String(type["resource"]),
        namespaced: type["scope"] === "Namespaced",
        verbs: stringsIn(type["verbs"]),
        hasStatus: recordsIn(type["subresources"]).some(({ subresource }) => subresource === "status"),
      };
    });
    return { apiVersion, types };
  });
}
