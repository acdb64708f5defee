import { type ExchangeRequest, type ExchangeResponse, sleep, type Transport } from "../../../src/library/base/index.ts";
import { readBody } from "../../../src/library/kube/index.ts";
import type { EmbeddedCluster } from "../../../src/testing/index.ts";
import { responseWith } from "./scripted-transport.ts";

/** An HTTP status, no response, or a group that the API server does not list. */
export type GroupFault = number | "silent" | "omitted";

interface Root {
  items?: { metadata: { name?: string }; versions: { freshness: string; resources?: unknown }[] }[];
  groups?: { name: string }[];
}

/** Connects to an embedded cluster, records its discovery requests, and lets the discovery of API groups fail. */
export class DiscoveryFaults implements Transport {
  /** By group. With aggregated discovery, a group that fails is `Stale`. */
  readonly groups: Map<string, GroupFault> = new Map();
  /** The path and the status of each discovery request that has ended. */
  readonly requests: string[] = [];
  readonly #cluster: EmbeddedCluster;
  readonly #inner: Transport;
  readonly #isAggregated: boolean;

  constructor(cluster: EmbeddedCluster, form: "aggregated" | "per version" = "aggregated") {
    this.#cluster = cluster;
    this.#inner = cluster.transport();
    this.#isAggregated = form === "aggregated";
  }

  get connection(): { readonly server: string; readonly transport: Transport } {
    return { server: "embedded", transport: this };
  }

  async exchange(request: ExchangeRequest): Promise<ExchangeResponse> {
    if (!/^\/(?:api(?:\/v1)?|apis(?:\/[^/]+\/[^/]+)?)$/.test(request.path)) return await this.#inner.exchange(request);
    const response = await this.#discover(request);
    this.requests.push(`${request.path} ${response.status}`);
    return response;
  }

  close(): Promise<void> {
    return this.#inner.close();
  }

  async #discover(request: ExchangeRequest): Promise<ExchangeResponse> {
    const fault = this.groups.get(request.path.split("/")[2] ?? "");
    if (fault === "silent") await sleep(this.#cluster.clock, 3_600_000, request.signal);
    if (typeof fault === "number") return responseWith({ kind: "Status", code: fault }, fault);
    if (this.#isAggregated && this.groups.size === 0) return await this.#inner.exchange(request);
    const accept = (this.#isAggregated && request.headers["accept"]) || "application/json";
    const response = await this.#inner.exchange({ ...request, headers: { accept } });
    return request.path === "/apis" ? await this.#withFaults(response) : response;
  }

  async #withFaults(response: ExchangeResponse): Promise<ExchangeResponse> {
    const root = JSON.parse((await readBody(response.body)).toString()) as Root;
    const isListed = (name = ""): boolean => this.groups.get(name) !== "omitted";
    for (const { metadata, versions } of root.items ?? []) {
      if (!this.groups.has(metadata.name ?? "")) continue;
      for (const version of versions) Object.assign(version, { freshness: "Stale", resources: undefined });
    }
    const items = root.items?.filter(({ metadata }) => isListed(metadata.name));
    return responseWith({ ...root, items, groups: root.groups?.filter(({ name }) => isListed(name)) });
  }
}
