import { type Env, messageOf, Supervisor } from "../../runtime/base/index.ts";
import { Informer, type InformerEvent } from "../../runtime/cache/index.ts";
import { type KubeClient, type Resource, resourceName, type Scope } from "../../runtime/kube/index.ts";
import { pluralOf, type Unread, unreadIn } from "../evaluation/index.ts";
import type { Coverage } from "./controller-view.ts";
import type { Controllers } from "./controllers.ts";
import type { Digest, KeptLabels } from "./profiles/digest.ts";
import type { ProfiledType } from "./profiles/profiled-type.ts";

export interface TypeCacheOptions {
  readonly client: KubeClient;
  readonly controllers: Controllers;
  /** Empty for all. */
  readonly namespaces: readonly string[];
  readonly keptLabels: KeptLabels;
  readonly env: Env;
}

/** An open finding is confirmed again after this time. */
const CONFIRM_AGAIN_MS = 60_000;
/** The label `name` of the metrics of these caches. */
const CACHE_NAME = "stalewatch-profiles";

/** Returns the declaration whose lists and watches deliver digests. */
export function digestResource(type: ProfiledType, labels: KeptLabels): Resource<Digest> {
  const { group, version, kind, resource, namespaced } = type;
  return {
    group,
    version,
    kind,
    resource,
    namespaced,
    protobuf: false,
    read: (json) => type.digestOf(json, labels),
  };
}

/** One scope per namespace, or one for all. */
export function scopesOf(
  { namespaced, profile: { fieldSelector } }: ProfiledType,
  namespaces: readonly string[],
): readonly Scope[] {
  const selection = fieldSelector === undefined ? {} : { fieldSelector };
  return namespaced && namespaces.length > 0
    ? namespaces.map((namespace) => ({ ...selection, namespace }))
    : [selection];
}

/**
 * Watches one profiled type with one watch per scope. An answer that this watch misses would look like silence, so a wait counts only until
 * a consistent read has confirmed it.
 */
export class TypeCache {
  readonly type: ProfiledType;
  readonly #options: TypeCacheOptions;
  readonly #resource: Resource<Digest>;
  readonly #informers: Map<string | undefined, Informer<Digest>> = new Map();
  /** Why a scope has no cache, by its namespace. */
  readonly #denied: Map<string | undefined, string> = new Map();
  readonly #stop: AbortController = new AbortController();
  readonly #tasks: Supervisor = new Supervisor(this.#stop.signal);
  #confirmedAt: number = Number.NEGATIVE_INFINITY;
  /** Why the last confirmations have failed, and how many. */
  #doubt: { readonly problem: string; readonly times: number } | undefined;

  constructor(type: ProfiledType, options: TypeCacheOptions) {
    this.type = type;
    this.#options = options;
    this.#resource = digestResource(type, options.keptLabels);
    options.controllers.addType(type);
  }

  /** Starts the caches that may be listed. A cache would retry a forbidden list forever, and raise an alert. */
  async open(signal: AbortSignal): Promise<void> {
    const { client, namespaces, env } = this.#options;
    for (const scope of scopesOf(this.type, namespaces)) {
      const { namespace } = scope;
      if (this.#informers.has(namespace)) continue;
      try {
        await firstOf(client, this.#resource, scope, signal);
      } catch (error) {
        if (signal.aborted) return;
        const problem = `cannot ${messageOf(error)}`; // which starts with the verb and the type
        if (!this.#denied.has(namespace))
          env.log.warn("Cannot watch controller", { resource: resourceName(this.type), error: messageOf(error) });
        this.#denied.set(namespace, problem);
        continue;
      }
      this.#denied.delete(namespace);
      const name = namespaces.length > 1 && namespace !== undefined ? `${CACHE_NAME}-${namespace}` : CACHE_NAME;
      const informer = new Informer({ client, resource: this.#resource, scope, name, env });
      informer.addHandler((event) => this.#onEvent(event));
      this.#informers.set(namespace, informer);
      this.#tasks.start((stop) => informer.run({ signal: stop }));
    }
  }

  async close(): Promise<void> {
    this.#stop.abort();
    this.#options.controllers.removeType(this.type);
    await this.#tasks.ended();
  }

  /** Each cache has its first list, or has failed. */
  get isSettled(): boolean {
    return [...this.#informers.values()].every(
      (informer) => informer.hasSynced() || informer.status().lastError !== undefined,
    );
  }

  coverage(namespaces: readonly string[]): Coverage {
    return { knownUntil: this.#confirmedAt, problem: unreadIn(this.unread(), namespaces)[0]?.message };
  }

  unread(): readonly Unread[] {
    const cache = `the cache of ${resourceName(this.type)}`;
    const problems = new Map(this.#denied);
    for (const [namespace, informer] of this.#informers) {
      const { synced, lastError } = informer.status();
      const undecodable = informer.lister.listUndecodable?.()[0];
      if (lastError !== undefined) problems.set(namespace, `${cache} is not up to date: ${lastError}`);
      else if (!synced) problems.set(namespace, `${cache} has not synced yet`);
      else if (undecodable)
        problems.set(namespace, `${cache} cannot decode ${undecodable.object.metadata.name}: ${undecodable.why}`);
    }
    if (problems.size + this.#informers.size === 0) problems.set(undefined, `${cache} has not started yet`);
    if (problems.size === 0 && this.#doubt && this.#doubt.times > 1)
      problems.set(undefined, `${cache} is not up to date: ${this.#doubt.problem}`);
    return Array.from(problems, ([namespace = null, message]) => ({
      what: pluralOf(this.type),
      namespace,
      required: true,
      message,
    }));
  }

  /** Reads an object from the API server if a finding depends on it. Never rejects. */
  async confirm(signal: AbortSignal): Promise<void> {
    const { controllers, env } = this.#options;
    const now = env.clock.now();
    const suspects = controllers
      .suspects(this.type, now, this.#confirmedAt)
      .filter(({ isNew }) => isNew || now - this.#confirmedAt >= CONFIRM_AGAIN_MS);
    for (const { object } of suspects) {
      const problem = await this.#contradiction(object, signal).catch(messageOf);
      if (problem === undefined) continue;
      this.#doubt = { problem, times: (this.#doubt?.times ?? 0) + 1 };
      // The first difference may be an answer that is on its way.
      if (this.#doubt.times % 6 === 2) this.#informerOf(object)?.relist("verification");
      return;
    }
    this.#doubt = undefined;
    if (suspects.length > 0) this.#confirmedAt = now;
  }

  async #contradiction(cached: Digest, signal: AbortSignal): Promise<string | undefined> {
    const { name, namespace } = cached.metadata;
    const fieldSelector = [`metadata.name=${name}`, this.type.profile.fieldSelector].filter(Boolean).join(",");
    const live = await firstOf(
      this.#options.client,
      this.#resource,
      { fieldSelector, ...(namespace && { namespace }) },
      signal,
    );
    const fields = ["state", "handled", "isReconciled", "hasFinalizer"] as const;
    const isSame =
      live && fields.every((field) => live[field] === cached[field]) && live.run?.dueAt === cached.run?.dueAt;
    return isSame ? undefined : `it has missed a change of ${name}`;
  }

  #informerOf({ metadata }: Digest): Informer<Digest> | undefined {
    return this.#informers.get(metadata.namespace) ?? this.#informers.get(undefined);
  }

  #onEvent(event: InformerEvent<Digest>): void {
    const { controllers, env } = this.#options;
    if (this.#stop.signal.aborted) return;
    const object = event.object as Digest;
    const at = env.clock.now();
    const sighting = { at, isLive: event.cause === "watch" };
    // An undecodable object has only metadata.
    const isReadable = object.state !== undefined;
    const old = event.type === "update" ? (event.old as Digest) : undefined;
    if (old && (old.metadata.uid !== object.metadata.uid || !isReadable))
      controllers.remove(this.type, old, { at, isLive: false });
    if (event.type === "delete") controllers.remove(this.type, object, sighting);
    else if (isReadable) controllers.set(this.type, object, sighting);
  }
}

/** A consistent read of at most one object. */
async function firstOf(
  client: KubeClient,
  resource: Resource<Digest>,
  scope: Scope,
  signal: AbortSignal,
): Promise<Digest | undefined> {
  for await (const { items } of client.list(resource, { ...scope, limit: 1, signal }))
    return items[0] as Digest | undefined;
  return undefined;
}
