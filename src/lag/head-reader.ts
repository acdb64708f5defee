import { type Clock, StalewatchError } from "../library/base/index.ts";
import {
  isComparableVersion,
  type KubeClient,
  type ListerWatcher,
  type ListOptions,
  minorOf,
  probeVersion,
  type Resource,
  resourceName,
  type Scope,
} from "../library/kube/index.ts";
import type { HeadTable, ReadSource } from "./head-table.ts";
import { versionsInRefusal, WATCH_CACHE_WAIT_MS, WatchCache } from "./watch-cache.ts";

/**
 * If no bookmark confirms a read for this long, we conclude that bookmarks don't follow reads. That leaves room for one
 * to get lost.
 */
const UNCONFIRMED_MS = 8_000;

/** The first minor version that serves consistent reads from the watch cache. */
const READS_FROM_CACHE_MINOR = 31;

/** The client of a head watch. Without `serverVersion`, the API server is assumed to be 1.31 or newer. */
export type HeadClient = ListerWatcher & Partial<Pick<KubeClient, "serverVersion">>;

interface HeadReaderOptions {
  readonly client: HeadClient;
  readonly resource: Resource;
  readonly scope: Scope;
  readonly table: HeadTable;
  readonly clock: Clock;
}

export interface ReadRequest {
  readonly source: ReadSource;
  readonly connection: string;
  readonly signal: AbortSignal;
}

export interface ReadResult {
  readonly version: bigint;
  readonly sentAt: number;
  /** The version before a resourceVersion regression, if this read shows one. */
  readonly rewoundFrom: bigint | undefined;
  /** Whether the API server has responded without timing out on its watch cache. */
  readonly isPrompt: boolean;
  /** The version of the watch cache, if the API server has rejected the read because that cache is stale. */
  readonly cached?: string;
}

/**
 * Sends the consistent reads for one head table, and learns from them how well the API server's watch cache follows
 * etcd.
 *
 * Since Kubernetes 1.31, a consistent read waits up to 3 s for the watch cache to catch up. So a quick response shows
 * that the watch cache is healthy. After a slow one, we ask for the watch cache's own version, to see whether it's
 * behind.
 */
export class HeadReader {
  readonly watchCache: WatchCache;
  readonly #options: HeadReaderOptions;
  /** When the first read was sent that no bookmark has confirmed. The next confirmed read clears it. */
  #unconfirmedSince: number | undefined;
  #isUnconfirmed = false;

  constructor(options: HeadReaderOptions) {
    this.watchCache = new WatchCache(options.table);
    this.#options = options;
  }

  /** Whether bookmarks keep failing to reach the version of a read. The lag of a type that does not change then has no upper bound. */
  get isUnconfirmed(): boolean {
    return this.#isUnconfirmed;
  }

  /** Adds a consistent read to the table. Rejects like a list, or with `INVALID_RESOURCE_VERSION`. */
  async read({ source, connection, signal }: ReadRequest): Promise<ReadResult> {
    const { table, clock, resource } = this.#options;
    let [sentAt, newestBefore] = [clock.monotonic(), table.newest];
    // The wait for the client's rate limiter says nothing about the API server.
    const beforeSend = (): void => void ([sentAt, newestBefore] = [clock.monotonic(), table.newest]);
    const { etcd, ...refusal } = await this.#consistentVersion({ connection, beforeSend, signal });
    const respondedAt = clock.monotonic();
    const outcome = table.read({ version: etcd, sentAt, respondedAt, source, newestBefore });
    if (outcome === "invalid") throw invalidVersion("list", resource, etcd);
    return {
      version: BigInt(etcd),
      sentAt,
      rewoundFrom: outcome === "rewind" ? newestBefore : undefined,
      isPrompt: refusal.cached === undefined && respondedAt - sentAt < WATCH_CACHE_WAIT_MS,
      ...refusal,
    };
  }

  /** Compares the watch cache with a read on the same connection. Only a read that has timed out on that cache costs a second request. */
  async compare(read: ReadResult, { connection, signal }: ReadRequest): Promise<void> {
    const { clock } = this.#options;
    if (read.isPrompt || !(this.watchCache.isBehind || (await this.#readsFromCache(signal))))
      return this.watchCache.observe(undefined, clock.monotonic(), connection);
    const sentAt = clock.monotonic();
    const cached = read.cached ?? (await this.#listVersion({ resourceVersion: "0", connection, signal }));
    const receivedAt = clock.monotonic();
    const isBehind = isComparableVersion(cached) && BigInt(cached) < read.version;
    // The version in a rejection is from some time during the read.
    const observation = { sentAt: read.cached === undefined ? sentAt : read.sentAt, receivedAt };
    this.watchCache.observe(isBehind ? { ...observation, version: BigInt(cached) } : undefined, receivedAt, connection);
  }

  /** An older API server reads from etcd. Its watch cache is behind almost every read, so a slow read proves nothing about it. */
  async #readsFromCache(signal: AbortSignal): Promise<boolean> {
    const { gitVersion = "" } = (await this.#options.client.serverVersion?.(signal)) ?? {};
    return !(minorOf(gitVersion) < READS_FROM_CACHE_MINOR);
  }

  /** Notes whether a bookmark has confirmed this read. Call it when a watch on the same connection has ended at its timeout. */
  watchEnded({ version, sentAt, isPrompt }: ReadResult): void {
    const { table, clock } = this.#options;
    if (table.position >= version) this.#unconfirmedSince = undefined;
    else if (isPrompt) this.#unconfirmedSince ??= sentAt;
    else return;
    this.#isUnconfirmed = clock.monotonic() - (this.#unconfirmedSince ?? Number.POSITIVE_INFINITY) >= UNCONFIRMED_MS;
  }

  async #consistentVersion(options: ListOptions): Promise<{ readonly etcd: string; readonly cached?: string }> {
    try {
      return { etcd: await this.#listVersion({ ...options, isFinal: isRefusal }) };
    } catch (thrown) {
      const versions = versionsInRefusal(thrown);
      if (!versions) throw thrown;
      return versions;
    }
  }

  #listVersion(options: ListOptions): Promise<string> {
    const { client, resource, scope } = this.#options;
    return probeVersion(client, resource, scope, options);
  }
}

export function invalidVersion(source: "list" | "event", resource: Resource, version: string): StalewatchError {
  const what = `${source} ${resourceName(resource)}: resourceVersion "${version}" is not a number`;
  return new StalewatchError("INVALID_RESOURCE_VERSION", what);
}

function isRefusal(thrown: unknown): boolean {
  return versionsInRefusal(thrown) !== undefined;
}
