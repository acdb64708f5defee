// The informer behind `informerSource`. It looks like a client-node informer, but runs on our own reflector, so it gets
// watch renewals and audits, and restarts by itself.
//
// Suppose that two controllers share one. The first `acquire` opens the connection, and the last `release` closes it
// and clears the version. A later controller therefore waits for a fresh list, instead of reconciling old objects.
import { EventEmitter } from "node:events";
import { type Env, requireKnownOptions, StalewatchError } from "../base/index.ts";
import { Reflector, type Sink, type WatchSource } from "../cache/index.ts";
import {
  apiVersionOf,
  defineResource,
  isExpired,
  isVersionTooLarge,
  keyOf,
  KubeClient,
  type KubeConfigLike,
  type KubeObject,
  type ListerWatcher,
  loadCluster,
  type Resource,
  type Scope,
  type WatchEvent,
} from "../kube/index.ts";
import type { BuiltSource, InformerSource, ListedObject } from "./api.ts";

/** Opens a connection to the API server. */
type Connect = (env: Env) => Promise<{ readonly client: ListerWatcher; close(): Promise<void> }>;

/**
 * Builds the informer of a resource type, in place of a `Watch`. Pass the result as `for` or in `owns`: the controller starts the informer,
 * restarts it after an error and stops it. Its objects are plain JSON, as those of a `Watch` are. Throws `BAD_ARGUMENTS`.
 */
export function informerSource<T extends ListedObject = ListedObject>(
  kubeConfig: KubeConfigLike,
  resource: Required<Pick<Resource, "group" | "version" | "kind" | "resource">> & { readonly namespaced?: boolean },
  scope: Scope = {},
): BuiltSource<T> {
  const parts = [resource?.group, resource?.version, resource?.kind, resource?.resource];
  if (typeof kubeConfig?.getClusters !== "function" || parts.some((part) => typeof part !== "string"))
    throw new StalewatchError(
      "BAD_ARGUMENTS",
      "informerSource needs a KubeConfig and a resource type",
      "call informerSource(kubeConfig, { group, version, kind, resource })",
    );
  const known = { namespace: true, labelSelector: true, fieldSelector: true } as const;
  requireKnownOptions(scope, known, { code: "BAD_ARGUMENTS", owner: `informerSource of ${resource.resource}` });
  const { group, version, kind, resource: plural, namespaced = true } = resource;
  const type = defineResource({ group, version, kind, resource: plural, namespaced });
  const informer = new BuiltInformer<T>(type, scope, async (env) => {
    const cluster = await loadCluster({ kubeconfig: kubeConfig, env });
    return { client: new KubeClient({ transport: cluster.transport, env }), close: () => cluster.close() };
  });
  return { informer, list: () => informer.listLive(), resource: type, scope };
}

/**
 * Has the methods and events of a client-node informer, but behaves the same whichever client-node version is
 * installed.
 */
export class BuiltInformer<T extends ListedObject> {
  readonly watches: WatchSource = {
    evidence: () => this.#reflected?.evidence() ?? { confirmedAt: 0 },
    relist: (reason) => this.#reflected?.relist?.(reason) ?? false,
    rewinds: () => this.#rewinds,
    hasOvertakenWatch: () => this.#reflected?.hasOvertakenWatch?.() ?? false,
  };
  readonly #resource: Resource;
  readonly #scope: Scope;
  readonly #connect: Connect;
  readonly #events: EventEmitter = new EventEmitter().setMaxListeners(0);
  #objects: Map<string, KubeObject> = new Map();
  /** Empty until the first list, during a relist's events, and after the last `release`. */
  #version = "";
  #reflected: WatchSource | undefined;
  #rewinds = 0;
  #users = 0;
  #running:
    | { readonly stop: AbortController; readonly connection: ReturnType<Connect>; readonly ended: Promise<void> }
    | undefined;

  constructor(resource: Resource, scope: Scope, connect: Connect) {
    this.#resource = resource;
    this.#scope = scope;
    this.#connect = connect;
  }

  /** The namespace and the selectors of its requests. */
  get scope(): Scope {
    const { namespace: _, ...selectors } = this.#scope;
    return this.#resource.namespaced ? this.#scope : selectors;
  }

  on(verb: string, callback: (value: never) => void): void {
    this.#events.on(verb, callback as () => void);
  }

  off(verb: string, callback: (value: never) => void): void {
    this.#events.off(verb, callback as () => void);
  }

  get(name: string, namespace?: string): T | undefined {
    return this.#objects.get(keyOf({ namespace, name })) as T | undefined;
  }

  list(namespace?: string): readonly T[] {
    const all = [...this.#objects.values()];
    return (namespace ? all.filter(({ metadata }) => metadata.namespace === namespace) : all) as unknown as T[];
  }

  latestResourceVersion(): string {
    return this.#version;
  }

  /** Runs from the first call to the last `release`. Rejects with the errors of `loadCluster`. */
  async acquire(env: Env, auditEveryMs: number): Promise<void> {
    this.#users += 1;
    if (!this.#running) {
      const [stop, connection] = [new AbortController(), this.#connect(env)];
      const ended = connection.then(
        async (open) => {
          await this.#follow(open.client, env, auditEveryMs, stop.signal);
          await open.close();
        },
        () => {}, // thrown below
      );
      this.#running = { stop, connection, ended };
    }
    await this.#running.connection;
  }

  async release(): Promise<void> {
    this.#users -= 1;
    const running = this.#running;
    if (this.#users > 0 || !running) return;
    this.#running = undefined;
    // Clear the version, so that a later controller doesn't reconcile with today's objects.
    this.#version = "";
    running.stop.abort();
    await running.ended;
  }

  async listLive(): ReturnType<InformerSource<T>["list"]> {
    if (!this.#running)
      throw new StalewatchError(
        "BAD_ARGUMENTS",
        `cannot list ${this.#resource.resource} before their controller is running`,
        "call its run() first",
      );
    const { stop, connection } = this.#running;
    const { items, version } = await this.#read((await connection).client, stop.signal);
    return { items: items as unknown as T[], metadata: { resourceVersion: version } };
  }

  async #read(client: ListerWatcher, signal: AbortSignal): Promise<{ items: KubeObject[]; version: string }> {
    const listed = { items: [] as KubeObject[], version: "" };
    for await (const page of client.list(this.#resource, { ...this.#scope, signal })) {
      listed.items.push(...page.items.map((item) => this.#typed(item as KubeObject)));
      listed.version = page.resourceVersion;
    }
    return listed;
  }

  /** Adds `apiVersion` and `kind`, which our client omits but client-node's `Watch` includes. */
  #typed(object: KubeObject): KubeObject {
    const type = { apiVersion: apiVersionOf(this.#resource), kind: this.#resource.kind };
    return { ...type, ...object };
  }

  async #follow(client: ListerWatcher, env: Env, auditEveryMs: number, signal: AbortSignal): Promise<void> {
    const emit = (verb: string, value?: unknown): void => {
      // Unlike Node's `emit`, this doesn't require an error listener, and a listener that throws doesn't stop the
      // others.
      for (const listener of this.#events.listeners(verb)) {
        try {
          listener(value);
        } catch (error) {
          env.log.error("Event handler failed", { resource: this.#resource.resource, event: verb, error });
        }
      }
    };
    const sink = this.#sink(signal, emit);
    const reflector = new Reflector({
      client,
      resource: this.#resource,
      scope: this.#scope,
      sink,
      usesWatchList: false,
      env,
    });
    this.#reflected = reflector.supervise(
      () => ({ version: this.#version, objects: this.#objects.values() }),
      auditEveryMs,
    );
    emit("connect");
    await reflector.run(signal);
  }

  /** The sink ignores everything after the abort, because the next controller may already be running. */
  #sink(signal: AbortSignal, emit: Emit): Sink<KubeObject> {
    return {
      draft: () => {
        const items: KubeObject[] = [];
        return {
          add: (events) => {
            for (const event of events) if (event.type === "ADDED") items.push(this.#typed(event.object as KubeObject));
          },
          commit: (version, rewind) => {
            if (!signal.aborted) this.#replace(items, version, rewind, emit);
            return Promise.resolve();
          },
        };
      },
      push: (events) => {
        if (!signal.aborted) for (const event of events) this.#receive(event, emit);
        return undefined;
      },
      opened: () => emit("connect"),
      interrupted(thrown) {
        if (thrown !== undefined && !isExpired(thrown) && !isVersionTooLarge(thrown)) emit("error", thrown);
      },
    };
  }

  /**
   * Replaces all objects, and emits the differences. After a `rewind`, the same resourceVersion may mean different
   * content, so every object counts as updated.
   */
  #replace(items: readonly KubeObject[], version: string, rewind: boolean, emit: Emit): void {
    const before = this.#objects;
    if (rewind) this.#rewinds += 1;
    // As in client-node, a `connect` event with an empty version announces a list.
    this.#version = "";
    emit("connect");
    this.#objects = new Map(items.map((object) => [keyOf(object.metadata), object]));
    for (const [key, old] of before) if (this.#objects.get(key)?.metadata.uid !== old.metadata.uid) emit("delete", old);
    for (const [key, object] of this.#objects) {
      const old = before.get(key)?.metadata;
      if (!old || old.uid !== object.metadata.uid) emit("add", object);
      else if (rewind || old.resourceVersion !== object.metadata.resourceVersion) emit("update", object);
    }
    this.#version = version;
  }

  #receive(event: WatchEvent<KubeObject>, emit: Emit): void {
    if (event.type === "BOOKMARK") this.#version = event.resourceVersion;
    // Without a shape, only an object with invalid metadata is undecodable, and the client has logged it.
    else if (event.type !== "UNDECODABLE") this.#apply(event.type, this.#typed(event.object as KubeObject), emit);
  }

  #apply(type: "ADDED" | "MODIFIED" | "DELETED", object: KubeObject, emit: Emit): void {
    const key = keyOf(object.metadata);
    const verb = type === "DELETED" ? "delete" : this.#objects.has(key) ? "update" : "add";
    if (verb === "delete") this.#objects.delete(key);
    else this.#objects.set(key, object);
    this.#version = object.metadata.resourceVersion ?? this.#version;
    emit(verb, object);
  }
}

type Emit = (verb: "add" | "update" | "delete" | "connect" | "error", value?: unknown) => void;
