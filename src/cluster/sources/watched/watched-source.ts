import { type Env, omitUndefined } from "../../../library/base/index.ts";
import { Informer, type InformerHandler } from "../../../library/cache/index.ts";
import {
  type Cluster,
  type DeepReadonly,
  describeDiscoveryError,
  Discovery,
  discoveryErrorOf,
  isOfKubernetes,
  isUndecodable,
  KubeClient,
  type KubeObject,
  metadataOf,
  type Outage,
  outageOf,
  type Pod,
  type Resource,
  resourceName,
  resources,
} from "../../../library/kube/index.ts";
import { HeadSet, type HeadWatch, LocalCaches } from "../../../lag/index.ts";
import { followScheduleWrites, lookupResources, type OwnerOptions, type OwnerRules } from "../../objects/index.ts";
import { type Target, targetCacheView, type TargetGroup, Targets } from "../../../lag/targets/index.ts";
import { skipUndecodable } from "../skip-undecodable.ts";
import { cachedScope } from "../scopes.ts";
import type { KnownLeases, ScrapedProcess, ServerLag, ObjectSource, SourceInfo } from "../source.ts";
import { pluralOf, UnreadParts } from "../unread.ts";
import { addUnread, type CacheHealth, listProblem } from "./cache-health.ts";
import { CachedObjects } from "./cached-objects.ts";
import { asCacheOf, CheckedCaches, isExpected } from "./checked-caches.ts";
import { JobPods } from "./job-pods.ts";
import { serverLagOf } from "./server-lag.ts";
import { type DigestFilter, WatchedDigests } from "./watched-digests.ts";
import { WatchedDiscovered } from "./watched-discovered.ts";
import { type WatchedResource, WatchedResources } from "./watched-resources.ts";

export interface WatchedOptions extends Partial<OwnerOptions>, DigestFilter {
  /** The caller closes its connections after `run` has returned. */
  readonly cluster: Pick<Cluster, "server" | "transport">;
  readonly namespaces?: readonly string[];
  /** With `namespaces`, also tries to watch the leases of all others. A Role cannot grant that. */
  readonly triesAllLeases?: boolean;
  /** Reports routine changes some seconds late, which lets it poll the Leases instead of watching every renewal. Defaults to false. */
  readonly holdsRoutine?: boolean;
  /** Reads only the types that have a profile or are named. */
  readonly skipsDiscoveredTypes?: boolean;
  /** Types to cache in addition to those that the checks need. Only their metadata is cached. */
  readonly watchResources?: readonly WatchedResource[];
  /** Interval between probes of the API server. 0 disables probes; lag then has no upper bound. Defaults to probes on demand. */
  readonly probeIntervalMs?: number | undefined;
  /** Lag up to which a cache counts as fresh. */
  readonly lagBudgetMs: number;
  /** Processes whose caches are monitored too. Closed when `run` returns. */
  readonly targets?: readonly (Target | TargetGroup)[];
  readonly targetIntervalMs: number;
  /** Requests per second to the API server. Defaults to no limit. */
  readonly qps?: number;
  readonly burst?: number;
  /** Sent in the user agent and exported as `stalewatch_build_info`. */
  readonly version: string;
}

/** Watch events are read in batches at this interval, which is cheaper. Findings appear up to this much later. */
const WATCH_INTERVAL_MS = 250;
/** Kueue's API group. Its Workloads are cached for the checks, and own no Jobs. */
const KUEUE = lookupResources.workloads.group;
const LEASES: readonly Resource[] = [resources.leases];

/**
 * The source that watches a live cluster: permanently in the sidecar, and for a while in `stalewatch lag` and
 * `--watch`. It never writes.
 *
 * This class wires together the caches, the lag measurement and the scraped targets, and the caller runs their loops
 * (see `tasks`). It also reports what's missing. If the Job watch is failing, for example, `unread` says so, so that an
 * empty report isn't mistaken for a healthy cluster.
 */
export class WatchedSource implements ObjectSource {
  readonly namespaces: readonly string[];
  readonly isOnce = false;
  readonly startedAt: number;
  readonly digests: WatchedDigests;
  readonly ownerRules: readonly OwnerRules[];
  readonly client: KubeClient;
  readonly discovery: Discovery;
  readonly heads: HeadSet;
  readonly targets: Targets;
  readonly caches: CheckedCaches;
  /** The caches of `--watch-resource`. */
  readonly watchedResources: WatchedResources;
  readonly #options: WatchedOptions;
  readonly #env: Env;
  readonly #localCaches: LocalCaches;
  readonly #discovered: WatchedDiscovered | undefined;
  readonly #pollsLeases: boolean;
  readonly #allLeases: Informer | undefined;
  readonly #allLeasesSeenUntil: () => number;
  readonly #headsOfCaches: WeakMap<Informer, HeadWatch> = new WeakMap();

  constructor(options: WatchedOptions, env: Env) {
    const { cluster, version, qps, burst, probeIntervalMs, lagBudgetMs, namespaces = [], targets = [] } = options;
    const connection = { transport: cluster.transport, env, userAgent: `stalewatch/${version}` };
    this.#options = options;
    this.#env = env;
    this.namespaces = namespaces;
    this.ownerRules = options.ownerRules ?? [];
    this.startedAt = env.clock.now();
    const limits = omitUndefined({ qps, burst });
    const client = (this.client = new KubeClient({ ...connection, watchIntervalMs: WATCH_INTERVAL_MS, ...limits }));
    const discovery = (this.discovery = new Discovery(connection));
    const heads = (this.heads = new HeadSet({ client, probeIntervalMs, lagBudgetMs, env }));
    this.#localCaches = new LocalCaches({ ...options, heads, informers: () => this.informers(), env });
    this.targets = new Targets({ ...options, heads, discovery, targets, intervalMs: options.targetIntervalMs, env });
    this.caches = new CheckedCaches(env.clock, (informer) => this.#localCaches.lateMs(informer));
    // Polling several namespaces would take one list each, which costs more than their mostly idle watches.
    this.#pollsLeases = options.holdsRoutine === true && namespaces.length <= 1;
    this.caches.forEach((informer) => {
      if (this.#pollsLeases && informer.resource === resources.leases) this.#localCaches.poll(informer, client);
    });
    this.watchedResources = new WatchedResources({ ...options, client, discovery, env });
    followScheduleWrites(client);
    if (!options.skipsDiscoveredTypes)
      this.#discovered = new WatchedDiscovered({ ...options, client, namespaces, env });
    this.digests = new WatchedDigests({
      ...options,
      client,
      discovery,
      namespaces,
      discovered: this.#discovered,
      jobPods: new JobPods(client, () => this.caches.started()),
      others: () => this.#withoutProfile(),
      isForbidden: (type) => heads.log.failureOf(metadataOf(type))?.reason === "forbidden",
      headOf: (type, { metadata }) => this.#headOf(type, metadata.namespace),
      env,
    });
    const resource: Resource = resources.leases;
    const leases = { resource, scope: cachedScope(resource, undefined) };
    if (options.triesAllLeases && namespaces.length > 0) this.#allLeases = new Informer({ ...leases, client, env });
    const cachedLeases = new CachedObjects(() => (this.#allLeases ? [this.#allLeases] : []));
    this.#allLeasesSeenUntil = cachedLeases.seenUntil(LEASES, env.clock);
  }

  /** Returns the loops that the caller must run, each until the signal aborts. */
  tasks(): readonly SourceTask[] {
    const { discovery, targets, watchedResources, digests, heads } = this;
    const optional = [this.#allLeases ?? [], this.#discovered ?? []].flat();
    return [discovery, targets, watchedResources, digests, heads, this.#localCaches, ...optional];
  }

  /**
   * Returns whether every readable type has delivered its first list. If so, it also confirms the waits that it has
   * found, which would otherwise happen a few seconds later.
   */
  async settle(signal: AbortSignal): Promise<boolean> {
    const hasLeases = !this.#allLeases || this.#allLeases.hasSynced() || listProblem(this.#allLeases) !== undefined;
    const hasDigests = this.digests.hasStarted && this.digests.isSettled && (this.#discovered?.isSettled ?? true);
    const isSettled = hasLeases && this.caches.haveDelivered && hasDigests;
    if (isSettled)
      await Promise.all([this.digests.confirm(signal), this.#discovered?.confirm(), this.digests.readLinks(signal)]);
    return isSettled;
  }

  now(): number {
    return this.#env.clock.now();
  }

  knownUntil(types: readonly Resource[]): number {
    return this.caches.seenUntil(types);
  }

  types(): readonly Resource[] {
    return [...new Map(this.caches.started().map(({ resource }) => [resourceName(resource), resource])).values()];
  }

  list<T extends KubeObject>(type: Resource<T>): readonly DeepReadonly<T>[] {
    const lists = this.caches.of(type).map(({ lister }) => lister.list());
    // `flat` is slow for long lists.
    return ([] as DeepReadonly<T>[]).concat(...lists);
  }

  count(type: Resource, namespaces: readonly string[]): number {
    const counts = this.caches.of(type).flatMap((cache) => {
      return namespaces.length > 0 ? namespaces.map((name) => cache.lister.list(name).length) : cache.status().objects;
    });
    return counts.reduce((sum, one) => sum + one, 0);
  }

  podsOf(uid: string, namespace?: string): readonly DeepReadonly<Pod>[] {
    return this.caches.of(resources.pods).flatMap(({ lister }) => lister.ownedBy({ metadata: { uid, namespace } }));
  }

  follow<T extends KubeObject>(type: Resource<T>, handler: InformerHandler<T>): void {
    this.caches.follow(type, skipUndecodable(handler));
  }

  leases(): KnownLeases {
    const all = this.#allLeases && asCacheOf(this.#allLeases, resources.leases);
    const caches = all?.hasSynced() ? [all] : this.caches.of(resources.leases);
    const items = caches.flatMap(({ lister }) => lister.list().filter((lease) => !isUndecodable(lease)));
    const polledUntil = this.#pollsLeases ? this.caches.seenUntil(LEASES) : undefined;
    return {
      items,
      knownUntil: all?.hasSynced() ? this.#allLeasesSeenUntil() : polledUntil,
      problem: all ? all.status().lastError : caches.map((cache) => cache.status().lastError).find(Boolean),
    };
  }

  processes(): readonly ScrapedProcess[] {
    const caches = this.targets.caches().map(targetCacheView);
    return this.targets
      .status()
      .filter(({ up, metrics }) => up === true && metrics?.isLeader !== false)
      .map(({ name, metrics, isThrottled }) => ({
        name,
        queues: metrics?.queues ?? [],
        isThrottled,
        caches: caches.filter(({ target }) => target === name),
      }));
  }

  serverLag(): ServerLag {
    return serverLagOf(this.heads.watchCaches(), this.now(), this.heads.endedLags());
  }

  unread(): UnreadParts {
    const unread = new UnreadParts(this.#options.ownerRules);
    const served = this.discovery.latest;
    const informers = this.caches.all();
    if (informers.length === 0) unread.addType(resources.jobs, undefined, "the caches have not started yet");
    for (const informer of informers) {
      if (isExpected(informer)) addUnread(unread, informer, this.healthOf(informer));
      const error = isExpected(informer) ? undefined : served && discoveryErrorOf(served, informer.resource.group);
      if (error !== undefined) unread.addType(informer.resource, undefined, describeDiscoveryError(error));
    }
    const outage = this.outage();
    // A watch can stay open while the API server hangs or has lost etcd, so report the outage even if the caches look
    // fine.
    for (const type of [resources.jobs, resources.cronJobs]) {
      if (outage && unread.list().every(({ what }) => what !== pluralOf(type)))
        unread.addType(type, undefined, outage.message);
    }
    return unread;
  }

  notes(types?: readonly Resource[]): readonly string[] {
    const caches = this.caches.started().filter(({ resource }) => types?.includes(resource) ?? true);
    return caches.flatMap((informer) => listProblem(informer) ?? []);
  }

  describe(): SourceInfo {
    const { namespaces } = this;
    return { outage: this.outage(), ...(namespaces.length > 0 && { namespaces }) };
  }

  /** Returns the outage while the API server is unavailable, and until the caches have recovered. */
  outage(): Outage | undefined {
    const outage = outageOf(this.#options.cluster, this.#env.clock);
    return outage && (outage.until === null || this.heads.log.hasFailuresSince(Date.parse(outage.since)))
      ? outage
      : undefined;
  }

  /** Returns the caches whose lag is measured. */
  informers(): readonly Informer[] {
    return [...this.caches.started(), ...this.watchedResources.informers()];
  }

  healthOf(informer: Informer): CacheHealth {
    const lag = this.#localCaches.status(informer);
    return {
      synced: informer.hasSynced(),
      failure: this.heads.log.failureOf(informer.resource),
      lag,
      silence: this.#localCaches.watchProblem(informer, lag),
    };
  }

  /** The caches of custom resources that control Jobs. */
  #owners(): readonly Informer[] {
    return this.caches.started().filter(({ resource: { group } }) => !isOfKubernetes(group) && group !== KUEUE);
  }

  /** Types that are watched anyway, and that follow the conventions unless they have a profile. */
  #withoutProfile(): readonly WatchedResource[] {
    const { watchResources = [] } = this.#options;
    return [...watchResources, ...this.#owners().map(({ resource }) => resource)].filter(
      ({ group }) => group !== "batch",
    );
  }

  /**
   * Returns the head tracker for a type, but only if another cache already needs one, so that a profile never adds a
   * second watch. Returns undefined if probes are only sent on demand, because those are too rare to help.
   */
  #headOf(type: WatchedResource, namespace: string | undefined): HeadWatch | undefined {
    if (this.heads.probeIntervalMs === undefined) return undefined;
    const informer = [...this.watchedResources.informers(), ...this.#owners()].find(({ resource, scope }) => {
      return resourceName(resource) === resourceName(type) && (scope.namespace ?? namespace) === namespace;
    });
    return (
      informer &&
      this.#headsOfCaches.getOrInsertComputed(informer, () => this.heads.get(informer.resource, informer.scope))
    );
  }
}

export interface SourceTask {
  run(options: { readonly signal: AbortSignal }): Promise<void>;
}
