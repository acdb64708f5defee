import {
  type Clock,
  type Random,
  seededRandom,
  systemClock,
  type Transport,
  VirtualClock,
} from "../library/base/index.ts";
import type { Cluster, ObjectRef } from "../library/kube/index.ts";
import { Activity, settleInRealTime } from "./activity.ts";
import { AccessRules, type Denial } from "./api/access.ts";
import { handleRequest } from "./api/request-handler.ts";
import type { Backend } from "./api/backend.ts";
import type { ServerRequest, ServerResponse } from "./api/request.ts";
import { ClusterObjects } from "./cluster-objects.ts";
import { connectionRefused, connectionReset, notFound } from "./errors.ts";
import { FaultControl } from "./faults/fault-control.ts";
import { RequestFaults } from "./faults/request-faults.ts";
import { builtInResources } from "./resources/built-in.ts";
import { ContainerLogs } from "./storage/container-logs.ts";
import { cleanNamespaces, collectGarbage } from "./storage/garbage-collector.ts";
import { ObjectDeleter } from "./storage/object-deleter.ts";
import { ObjectWriter } from "./storage/object-writer.ts";
import { NAMESPACES, type ResourceRef, ResourceRegistry, type ResourceDefinition } from "./storage/served-resource.ts";
import { type ChangeType, Store } from "./storage/store.ts";
import { HttpListener, kubeconfigFor } from "./transport/http-listener.ts";
import { embeddedConnection, InProcessTransport } from "./transport/in-process-transport.ts";
import { Replica } from "./watching/replica.ts";
import { OpenWatches } from "./watching/watch-stream.ts";

const PODS: ResourceRef = { group: "", resource: "pods" };

export interface ClusterOptions extends StateOptions {
  /** Defaults to a new VirtualClock or, with `http`, to the system clock. */
  clock?: Clock;
  /** Also listens on loopback: each replica on a free port, or on `port` and the ones after it. */
  http?: boolean | { port?: number };
}

/** One write to the cluster. Tests compare what a client has seen with what was committed. */
export interface Commit {
  readonly version: string;
  readonly type: ChangeType;
  readonly key: string;
  /** Wall time in milliseconds, by the cluster's clock. */
  readonly at: number;
}

const backends: WeakMap<EmbeddedCluster, Backend> = new WeakMap();

/** For the clusters of a trial and of a benchmark, which need more than the public methods. */
export function backendOf(cluster: EmbeddedCluster): Backend {
  return backends.get(cluster) as Backend;
}

/**
 * A Kubernetes API server for tests, without a process or etcd. Clients use it through HTTP on loopback or through an in-process transport.
 * It runs on a real or virtual clock and can inject faults. The contract suite compares it with kube-apiserver 1.38.
 *
 * Not supported: authentication other than static tokens, admission webhooks, server-side apply of custom resources, and most field
 * validation. For the Job controller, scheduler and kubelet see `simulateJobs`.
 */
export class EmbeddedCluster implements AsyncDisposable {
  readonly clock: Clock;
  readonly #backend: Backend;
  readonly #faults: FaultControl;
  readonly #objects: ClusterObjects;
  readonly #activity: Activity;
  readonly #transports: Set<Transport> = new Set();
  readonly #listeners: HttpListener[] = [];
  readonly #stopProbe: (() => void) | undefined;

  private constructor(options: ClusterOptions) {
    const clock = options.clock ?? (options.http ? systemClock : new VirtualClock());
    const activity = new Activity(clock);
    this.clock = clock;
    this.#activity = activity;
    this.#backend = createBackend(clock, activity, options);
    backends.set(this, this.#backend);
    this.#faults = new FaultControl(this.#backend);
    this.#objects = new ClusterObjects(this.#backend);
    if (clock instanceof VirtualClock) this.#stopProbe = clock.addBusyProbe(() => activity.hasBusyReaders);
    for (const name of ["default", "kube-node-lease", "kube-public", "kube-system"]) {
      this.objects.create(NAMESPACES, { metadata: { name } });
    }
  }

  /** Rejects if a port is in use. */
  static async start(options: ClusterOptions = {}): Promise<EmbeddedCluster> {
    const cluster = new EmbeddedCluster(options);
    const { http } = options;
    if (!http) return cluster;
    const firstPort = typeof http === "object" ? (http.port ?? 0) : 0;
    for (const [index, replica] of cluster.replicas.entries()) {
      const port = firstPort === 0 ? 0 : firstPort + index;
      const listener = await HttpListener.start(port, async (request) => {
        const response = await cluster.#handle({ ...request, replica });
        return { ...response, headers: { ...response.headers, date: new Date(cluster.clock.now()).toUTCString() } };
      });
      cluster.#listeners.push(listener);
    }
    return cluster;
  }

  /** Direct access to the stored objects. */
  get objects(): ClusterObjects {
    return this.#objects;
  }

  get faults(): FaultControl {
    return this.#faults;
  }

  /** The API servers. You can change the `lagMs` of each at any time. */
  get replicas(): readonly Replica[] {
    return this.#backend.replicas;
  }

  /** `http://127.0.0.1:PORT` of the first API server. Undefined without `http`. */
  get url(): string | undefined {
    return this.#listeners[0]?.url;
  }

  /** Returns a kubeconfig (YAML) for one of the API servers. */
  kubeconfig(replica = 0): string {
    const listener = this.#listeners[replica];
    if (!listener)
      throw new TypeError("the embedded cluster does not listen on this port: start it with { http: true }");
    return kubeconfigFor(listener.url);
  }

  /** Returns a transport without sockets. If `replica` is a function, it chooses the API server for each request. */
  transport(options: { replica?: number | (() => number) } = {}): Transport {
    const { replica = 0 } = options;
    const transport = new InProcessTransport({
      clock: this.clock,
      activity: this.#activity,
      handle: (request) => this.#handle(request),
      replica: () => this.replicas[typeof replica === "number" ? replica : replica()] as Replica,
    });
    this.#transports.add(transport);
    return transport;
  }

  /** Returns a connection for a `Manager`, which then opens no ports by default. */
  connect(): Cluster {
    return embeddedConnection(this.transport(), "default");
  }

  /** Serves a custom resource type from now on. */
  register(definition: ResourceDefinition): void {
    this.#backend.resources.register(definition);
  }

  /**
   * Rejects matching requests with 403, and responds to access reviews about them with `allowed: false`. Returns a function that allows them
   * again.
   */
  forbid(denial: Denial): () => void {
    return this.#backend.access.forbid(denial);
  }

  /** Adds lines to the log of a container, which `pods/log` serves. Throws a `StatusError` with code 404 if the pod does not exist. */
  writeLog(pod: ObjectRef, container: string, text: string): void {
    const { logs, resources } = this.#backend;
    const found = this.objects.get(PODS, pod);
    if (!found) throw notFound(resources.require(PODS), pod.name);
    logs.append(found.metadata.uid, container, text);
  }

  /** The resourceVersion of the latest write to any resource type. */
  currentVersion(): string {
    const { store } = this.#backend;
    return store.scale.text(store.revision);
  }

  /** Deletes the history, as etcd compaction does: watches and pages that start at an older version get 410. */
  compact(): void {
    const { store } = this.#backend;
    store.compact(store.revision);
  }

  /** Returns the writes to a resource type that are still in the history, oldest first. */
  commits(resource: ResourceRef): readonly Commit[] {
    const { store, resources } = this.#backend;
    const served = resources.require(resource);
    return store
      .changesSince(store.compacted)
      .filter((change) => change.resource === served)
      .map(({ revision, type, key, at }) => ({ version: store.scale.text(revision), type, key, at }));
  }

  /** Returns the number of open watches, of one resource type or of all. */
  openWatches(resource?: ResourceRef): number {
    const { watches, resources } = this.#backend;
    return watches.of(resource && resources.require(resource)).length;
  }

  /**
   * Waits until no request, response data, due timer or promise is pending. Then advances the clock by `advance` milliseconds and settles
   * at each timer on the way. A virtual clock advances only here. On the system clock, waits until the cluster is idle.
   */
  settle(options: { advance?: number } = {}): Promise<void> {
    const { advance = 0 } = options;
    return this.clock instanceof VirtualClock ? this.clock.advance(advance) : settleInRealTime(this.#activity, advance);
  }

  /** Closes all streams and connections. */
  async [Symbol.asyncDispose](): Promise<void> {
    for (const stream of this.#backend.watches.of()) stream.disconnect();
    await Promise.all([...this.#transports, ...this.#listeners].map((end) => end.close()));
    this.#stopProbe?.();
  }

  #handle(request: ServerRequest): Promise<ServerResponse> {
    if (this.faults.isUnreachable) return Promise.reject(connectionRefused());
    return this.#activity.duringRequest(async () => {
      const response = await handleRequest(this.#backend, request);
      if (this.faults.isUnreachable) throw connectionReset();
      return response;
    });
  }
}

export interface StateOptions {
  /** Source of UIDs, generated names and timeouts. Defaults to a seeded generator, so that test runs repeat. */
  random?: Random;
  /** Number of API servers that share the store. Defaults to 1. */
  replicas?: number;
  /** Number of changes to keep for watches, reads of old versions and rollbacks. Defaults to 10,000. */
  historySize?: number;
  /** The resourceVersion before the first write. A value above 2^53 exposes clients that convert versions to numbers. Defaults to 0. */
  baseVersion?: bigint;
  /** Deletes dependents without owners, and the contents of terminating namespaces. Defaults to true. */
  garbageCollector?: boolean;
  /** Interval of etcd's progress notifications, which update the version of idle resource types. Defaults to 5 seconds. */
  progressNotifyMs?: number;
  /** User names by bearer token. Requests without a token come from `system:admin`. */
  users?: Readonly<Record<string, string>>;
}

function createBackend(clock: Clock, activity: Activity, options: StateOptions): Backend {
  const { historySize = 10_000, baseVersion = 0n, progressNotifyMs = 5_000 } = options;
  const random = options.random ?? seededRandom(1);
  const store = new Store(clock, historySize, baseVersion);
  const resources = new ResourceRegistry(builtInResources);
  const writer = new ObjectWriter(store, { clock, random });
  const deleter = new ObjectDeleter(store, clock);
  const watches = new OpenWatches(store, clock);
  const replicas = Array.from({ length: options.replicas ?? 1 }, () => new Replica(store, clock, progressNotifyMs));
  const requestFaults = new RequestFaults(clock, replicas);
  const storage = { clock, store, resources, writer, deleter };

  store.onChange((change) => {
    watches.dispatch(change);
    activity.note();
  });
  if (options.garbageCollector ?? true) {
    collectGarbage(storage);
    cleanNamespaces(storage);
  }

  return {
    ...storage,
    random,
    access: new AccessRules(),
    logs: new ContainerLogs(store, clock),
    replicas,
    watches,
    requestFaults,
    users: new Map(Object.entries(options.users ?? {})),
    noteActivity: () => activity.note(),
  };
}
