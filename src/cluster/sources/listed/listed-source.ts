import { Deadline, type Env, messageOf, omitUndefined, resolveEnv, withTimeout } from "../../../library/base/index.ts";
import {
  Availability,
  type Cluster,
  controllerOf,
  Discovery,
  isNotFound,
  KubeClient,
  type KubeObject,
  type ListPage,
  metadataOf,
  outageOf,
  type Resource,
  resourceName,
  resources,
} from "../../../library/kube/index.ts";
import { isWatchCacheBehind } from "../../../lag/index.ts";
import { followScheduleWrites, type OwnerOptions, type OwnerRules, ClusterSnapshot } from "../../objects/index.ts";
import type { ProfiledType } from "../../profiles/index.ts";
import { apiTimeout } from "../api-timeout.ts";
import { optionalTypes, requiredTypes } from "../checked-types.ts";
import { OwnerDiscovery } from "../owner-discovery.ts";
import { SavedSource } from "../saved-source.ts";
import { cachedScope, eachNamespace } from "../scopes.ts";
import type { KnownLeases, ServerLag, SourceInfo } from "../source.ts";
import { UnreadParts } from "../unread.ts";
import { type DigestFilter, WatchedDigests } from "../watched/watched-digests.ts";
import { ListedDiscovered, type TypesProgress } from "./listed-discovered.ts";

export interface ListedOptions extends Partial<OwnerOptions>, DigestFilter {
  readonly cluster: Pick<Cluster, "server" | "transport">;
  readonly userAgent: string;
  readonly namespaces: readonly string[];
  /** The timeout of each step that reads from the API server. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  readonly env?: Partial<Env>;
  /** Called for each page of a list. */
  readonly onPage?: (resource: Resource, page: Pick<ListPage<KubeObject>, "items" | "last">) => void;
  /** Called with the progress of the discovered types, for which `onPage` is not called. */
  readonly onTypes?: (progress: TypesProgress) => void;
}

/** Each type has a watch cache of its own. Most controllers read one of these. */
const PROBED_TYPES: readonly Resource[] = [resources.pods, resources.jobs, resources.deployments];

/** The source of a command that reads a cluster once. Each `read` method lists more types. Requested types are watched until disposal. */
export class ListedSource extends SavedSource implements AsyncDisposable {
  readonly namespaces: readonly string[];
  readonly isOnce = true;
  readonly digests: WatchedDigests;
  readonly ownerRules: OwnerRules[];
  readonly client: KubeClient;
  readonly env: Env;
  readonly #options: ListedOptions;
  readonly #discovery: Discovery;
  readonly #discovered: ListedDiscovered;
  readonly #notes: string[] = [];
  readonly #disposed: AbortController = new AbortController();
  readonly #watches: Promise<void>[] = [];
  /** Stands for the start, because the clock only has the cluster's time from then on. */
  #firstResponseAt: number | undefined;
  #isServerBehind = false;
  #leases: KnownLeases | undefined;

  constructor(options: ListedOptions) {
    const { cluster, userAgent, namespaces, ownerRules = [] } = options;
    super(new ClusterSnapshot(), new UnreadParts(ownerRules));
    const env = (this.env = resolveEnv(options.env));
    this.#options = options;
    this.namespaces = namespaces;
    this.ownerRules = [...ownerRules];
    this.client = new KubeClient({ transport: cluster.transport, env, userAgent });
    followScheduleWrites(this.client);
    this.#discovery = new Discovery({ transport: cluster.transport, env, userAgent });
    const discovered = (this.#discovered = new ListedDiscovered({ ...options, client: this.client, clock: env.clock }));
    this.digests = new WatchedDigests({ ...options, client: this.client, discovery: this.#discovery, discovered, env });
  }

  get startedAt(): number {
    return this.#firstResponseAt ?? this.now();
  }

  now(): number {
    return this.env.clock.now();
  }

  notes(types?: readonly Resource[]): readonly string[] {
    return types ? [] : this.#notes;
  }

  addNotes(notes: readonly string[]): void {
    this.#notes.push(...notes);
  }

  describe(): SourceInfo {
    const outage = outageOf(this.#options.cluster, this.env.clock);
    return outage?.until === null ? { outage } : {};
  }

  override serverLag(): ServerLag {
    return this.#isServerBehind
      ? { atMostMs: Infinity, problem: "the API server's watch cache is behind etcd" }
      : super.serverLag();
  }

  /** Asks whether the API server is delivering changes late, which looks just like stopped controllers. Rejects only after an abort. */
  async probeServer(): Promise<void> {
    const { client, env, namespaces } = this;
    await this.#inTime(async (signal) => {
      const probes = PROBED_TYPES.map(
        (resource) =>
          isWatchCacheBehind(
            { client, resource, scope: omitUndefined({ namespace: namespaces[0] }), clock: env.clock },
            signal,
          ).catch(() => false), // Without proof, the findings stand.
      );
      this.#isServerBehind = (await Promise.all(probes)).includes(true);
    });
  }

  override leases(): KnownLeases {
    return this.#leases ?? super.leases();
  }

  /** Runs a task, and rejects with `EVALUATION_TIMEOUT` after `timeoutMs`. */
  async withinTimeout<T>(task: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { cluster, timeoutMs: ms, signal } = this.#options;
    return await withTimeout({ clock: this.env.clock, ms, signal, timeoutError: () => apiTimeout(cluster) }, task);
  }

  /** Runs a task until `timeoutMs`. Unlike `withinTimeout`, it then lets the task end with what it has. */
  async #inTime(task: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const { cluster, signal, timeoutMs } = this.#options;
    using deadline = new Deadline(this.env.clock, signal).set(timeoutMs, () => apiTimeout(cluster));
    await task(deadline.signal);
    signal?.throwIfAborted();
  }

  /** Lists a type into the snapshot. Adds nothing if a list fails: objects in a forbidden namespace must not look deleted. */
  async read(type: Resource, signal: AbortSignal, fieldSelector?: string): Promise<void> {
    const pages = await this.#pagesOf(type, this.namespaces, signal, fieldSelector);
    this.snapshot.declare(type);
    for (const { items, undecodable = [] } of pages) {
      for (const object of items) {
        this.snapshot.set(type, object);
        this.announce(type, { type: "add", object, cause: "list" });
      }
      for (const each of undecodable) this.unread().addObject(type, each);
      for (const { object } of undecodable) if (object) this.snapshot.set(type, object);
    }
  }

  async #pagesOf(
    type: Resource,
    namespaces: readonly string[],
    signal: AbortSignal,
    fieldSelector?: string,
  ): Promise<readonly ListPage<KubeObject>[]> {
    const pages: ListPage<KubeObject>[] = [];
    for (const namespace of eachNamespace(namespaces, type)) {
      const scope =
        fieldSelector === undefined ? cachedScope(type, namespace) : omitUndefined({ namespace, fieldSelector });
      for await (const page of this.client.list(type, { ...scope, signal })) {
        this.#firstResponseAt ??= this.now();
        pages.push(page);
        this.#options.onPage?.(type, page);
      }
    }
    return pages;
  }

  /** Lists all types that the checks evaluate. Rejects if Jobs cannot be listed. */
  async readCheckedTypes(signal: AbortSignal): Promise<void> {
    await this.read(resources.jobs, signal);
    if (this.#options.discoverOwners) await this.#discoverOwners(signal);
    const others = [...requiredTypes, ...optionalTypes(this.ownerRules)].filter((type) => type !== resources.jobs);
    await Promise.all(others.map((type) => this.#tryToRead(type, signal)));
  }

  /**
   * Lists the pods with this name and their events, and all checked types if such a pod controls a Job. Without a Job, it rejects if pods
   * cannot be listed.
   */
  async readPod(name: string, signal: AbortSignal): Promise<void> {
    if (await this.#hasJobOfPod(name, signal)) {
      await this.readCheckedTypes(signal);
      // The report already says that pods were not read.
      if (!this.snapshot.knows(resources.pods)) return;
    }
    const value = asFieldValue(name);
    await this.read(resources.pods, signal, `metadata.name=${value}`);
    await this.#tryToRead(resources.events, signal, `involvedObject.kind=Pod,involvedObject.name=${value}`);
  }

  /** Lists the Events about all objects with this name. Without them, the report only has fewer details. */
  async readEventsAbout(name: string): Promise<void> {
    try {
      await this.withinTimeout((signal) =>
        this.read(resources.events, signal, `involvedObject.name=${asFieldValue(name)}`),
      );
    } catch (error) {
      this.#options.signal?.throwIfAborted();
      const problem = `cannot list the Events about that name: ${messageOf(error)}`;
      this.#notes.push(problem);
      this.unread().addLookup(resources.events, undefined, problem);
    }
  }

  /** Whether a pod of this name controls a Job. Few do, so a failed list counts as no: a user who may read only pods gets a report. */
  async #hasJobOfPod(name: string, signal: AbortSignal): Promise<boolean> {
    try {
      const pages = await this.#pagesOf(metadataOf(resources.jobs), this.namespaces, signal);
      const owners = pages.flatMap(({ items }) => items.map(controllerOf));
      return owners.some((owner) => owner?.kind === resources.pods.kind && owner.name === name);
    } catch (error) {
      signal.throwIfAborted();
      const problem = `cannot list the Jobs that the pod may own: ${messageOf(error)}`;
      this.unread().addLookup(resources.jobs, undefined, problem);
      return false;
    }
  }

  async #tryToRead(type: Resource, signal: AbortSignal, fieldSelector?: string): Promise<void> {
    try {
      await this.read(type, signal, fieldSelector);
    } catch (error) {
      signal.throwIfAborted();
      const problem = `cannot list ${resourceName(type)}: ${messageOf(error)}`;
      if (isNotFound(error)) return this.unread().addNotServed(type, problem);
      this.#notes.push(problem);
      this.unread().addType(type, undefined, problem);
    }
  }

  /** Finds the types that control the listed Jobs. Permissions may differ by namespace. */
  async #discoverOwners(signal: AbortSignal): Promise<void> {
    const [{ client, env, ownerRules: known }, discovery] = [this, this.#discovery];
    const onFound = (rules: OwnerRules): void => void known.push(rules);
    for (const namespace of eachNamespace(this.namespaces)) {
      const owners = new OwnerDiscovery({ client, discovery, namespace, known, onFound, env });
      for (const job of this.snapshot.list(resources.jobs)) {
        if (namespace === undefined || job.metadata.namespace === namespace) owners.observe(job);
      }
      if (owners.isBusy) await owners.discover(discovery.latest ?? (await discovery.read(signal)), signal);
      this.#notes.push(...owners.notes());
      for (const problem of owners.notes()) this.unread().addOwners(problem);
    }
  }

  /** Starts the watches of the profiled types, and waits for their lists. Rejects only if the API server does not respond. */
  async watchDigests(): Promise<void> {
    await this.#inTime(async (signal) => {
      // Fails early with an error that would otherwise appear once per type.
      await this.client.serverVersion(signal);
      this.#firstResponseAt ??= this.now();
      await this.digests.update(this.#discovery.latest ?? (await this.#discovery.read(signal)), signal);
      await this.digests.whenSettled(signal);
    });
  }

  /** Lists the types without a profile that `watchDigests` has discovered, and the roles. Rejects only after an abort. */
  async readDiscoveredTypes(): Promise<void> {
    await Promise.all([this.#discovered.read(), this.#inTime((signal) => this.digests.readLinks(signal))]);
  }

  /** Watches one of the types that `readDiscoveredTypes` has listed, until disposal. */
  watchDiscovered(type: ProfiledType, onFailure: (problem: string) => void): void {
    const { signal } = this.#disposed;
    const watching = this.#discovered.watch(type, signal).catch((error: unknown) => {
      if (!signal.aborted) onFailure(messageOf(error));
    });
    this.#watches.push(watching);
  }

  /** Lists the Events and pods that `ask` requests, and calls it again until it requests no new ones. Rejects only after an abort. */
  async readDetails(ask: () => void): Promise<void> {
    const { details } = this.digests;
    await this.#inTime(async (signal) => {
      ask();
      while (details.hasNewRequests && !signal.aborted) {
        await details.refresh(signal);
        ask();
      }
    });
  }

  /** Lists the Leases, and confirms waiting objects with live reads. Call it last, because an old copy of a Lease looks expired. */
  async confirm(): Promise<void> {
    this.#leases = await this.#readLeases();
    await this.#inTime(async (signal) => {
      await this.digests.confirm(signal);
      // Only the second failure makes a type unread, and until then its finding is missing.
      await this.digests.confirm(signal);
    });
    const { cluster } = this.#options;
    // While etcd hangs, the API server still reports its version, so that does not prove that it responds.
    if (!outageOf(cluster, this.env.clock) && !Availability.of(cluster.transport).hasResponded)
      throw apiTimeout(cluster);
  }

  async #readLeases(): Promise<KnownLeases> {
    const list = async (namespaces: readonly string[]): Promise<KnownLeases["items"]> => {
      const pages = await this.withinTimeout((signal) => this.#pagesOf(resources.leases, namespaces, signal));
      return pages.flatMap(({ items }) => items as KnownLeases["items"]);
    };
    try {
      return { items: await list([]) };
    } catch (error) {
      this.#options.signal?.throwIfAborted();
      // The first error is reported either way.
      const items = this.namespaces.length > 0 ? await list(this.namespaces).catch(() => []) : [];
      return { items, problem: messageOf(error) };
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#disposed.abort();
    await Promise.all([this.digests.close(), ...this.#watches]);
  }
}

function asFieldValue(text: string): string {
  return text.replaceAll(/[\\,=]/g, String.raw`\$&`);
}
