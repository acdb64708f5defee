import {
  type Clock,
  type Counter,
  type Env,
  type Family,
  messageOf,
  omitUndefined,
  pause,
  pauseUntilTick,
} from "../../library/base/index.ts";
import {
  type DeepReadonly,
  describeMissingPermission,
  type Event,
  isForbidden,
  isNotFound,
  isSecret,
  type Job,
  type KubeObject,
  type ListerWatcher,
  type ListPage,
  NEVER_READS_SECRETS,
  type ObjectRef,
  type Pod,
  type Resource,
  resources,
  type Scope,
} from "../../library/kube/index.ts";
import {
  type ReadGap,
  type LabelRef,
  lookupResources,
  type NodeSummary,
  NODE_LEASES,
  type ObjectReader,
  ROUTINE_REASONS,
  stemOf,
  stemOfEvent,
  typeKey,
} from "../../cluster/objects/index.ts";
import {
  cachedScope,
  type CacheReader,
  describeUndecodable,
  pluralOf,
  type UnreadParts,
} from "../../cluster/sources/index.ts";
import { lookupsTotal } from "../metrics.ts";
import { byLabel, nameDependency, byType, type Dependency, eventsAbout, eventsByStem } from "./dependencies.ts";
import { type LookupBatch, type Lookup, LookupQueue } from "./lookup-queue.ts";

/** A consumer of lookups. It is notified when a result arrives or changes. */
export interface LookupConsumer {
  /** Whether an object that looks wrong still needs this result. If not, the result is dropped instead of refreshed. */
  hasSuspect(dependency: Dependency): boolean;
  changed(dependency: Dependency): void;
}

export interface LookupReaderOptions {
  readonly client: Pick<ListerWatcher, "list">;
  readonly env: Env;
  /** The namespaces that are evaluated. Only without them may a list cover the cluster. */
  readonly namespaces?: readonly string[];
  /** Set by a command that evaluates once. The user waits, so there are no pauses between requests. */
  readonly once?: boolean;
}

type LookupResult = { readonly objects: readonly DeepReadonly<KubeObject>[] } | { readonly note: string };

/** An evaluation waits this long for a result before it does without. */
const WAIT_MS = 10_000;
/** While an object looks wrong, its results are read again this often, because no watch tells us when they change. */
const REFRESH_MS = 60_000;
/** Pause after a read of one type, for each of its requests, so that many suspects at the same time do not load the API server. */
const PAUSE_MS = 200;
/** Time until a forbidden or missing type is tried again. */
const RETRY_MS = 10 * 60_000;

/**
 * Lists objects that checks need and no cache holds, such as Events, but only while an object looks wrong.
 *
 * Suppose that a pod is stuck, and a check wants its Events. `read` never waits: it starts a list and returns
 * undefined, so the evaluation holds its finding back. When the list returns, each `LookupConsumer` is notified, and
 * evaluates again. The result is then refreshed every minute, and dropped at the first refresh at which no suspicious
 * object depends on it.
 *
 * Each type has at most one read in progress, and gets at most 300 requests per minute on average. Equal lookups share
 * a result, and many similar ones share a list (see lookup-queue.ts). Secrets are never read.
 */
export class LookupReader {
  readonly #client: LookupReaderOptions["client"];
  readonly #mayListCluster: boolean;
  readonly #once: boolean;
  readonly #clock: Clock;
  readonly #log: Env["log"];
  readonly #reads: Family<keyof typeof lookupsTotal.labels, Counter>;
  readonly #users: LookupConsumer[] = [];
  readonly #results: Map<Dependency, { readonly lookup: Lookup; readonly result: LookupResult }> = new Map();
  /** Lookups without a result, and when each was first requested (wall time). */
  readonly #pending: Map<Dependency, { readonly lookup: Lookup; readonly since: number }> = new Map();
  readonly #queues: Map<string, LookupQueue> = new Map();
  readonly #reading: Map<string, Promise<void>> = new Map();
  /** Results for whole types and namespaces that cannot be read, and until when (monotonic time). */
  readonly #unreadable: Map<string, { readonly result: LookupResult; readonly until: number }> = new Map();
  /**
   * The last logged error for each type, so that it's logged only once. A successful list of the same namespace clears
   * it.
   */
  readonly #failures: Map<string, { readonly error: string; readonly namespace: string | undefined }> = new Map();
  #signal: AbortSignal | undefined;
  /** Why no more lookups are sent. */
  #gaveUp: string | undefined;

  constructor({ client, env, namespaces = [], once = false }: LookupReaderOptions) {
    this.#mayListCluster = namespaces.length === 0;
    this.#once = once;
    this.#client = client;
    this.#clock = env.clock;
    this.#log = env.log;
    this.#reads = env.meter.counter(lookupsTotal);
  }

  addUser(user: LookupConsumer): void {
    this.#users.push(user);
  }

  /** Returns the objects of a lookup. If they are not known, returns undefined and adds the reason to `gaps`. */
  read<T extends KubeObject>(lookup: Lookup, gaps: ReadGap[]): readonly DeepReadonly<T>[] | undefined {
    const dependency = dependencyOf(lookup);
    const result = this.#results.get(dependency)?.result ?? this.#unreadableResult(lookup);
    // The lookup's resource type is that of T.
    if (result && "objects" in result) return result.objects as readonly DeepReadonly<T>[];
    gaps.push(result ?? this.#request(lookup, dependency));
    return undefined;
  }

  /** Why some types cannot be read, and the rule to add: one line each. */
  notes(): readonly string[] {
    const now = this.#clock.monotonic();
    return [...this.#unreadable.values()].flatMap(({ result, until }) =>
      until > now && "note" in result ? [result.note] : [],
    );
  }

  /** Adds the lookups that have failed. */
  addUnread(unread: UnreadParts): void {
    for (const { lookup, result } of this.#results.values()) {
      if ("note" in result) unread.addLookup(lookup.resource, lookup.namespace, result.note);
    }
  }

  /** Resolves when every lookup has a result. */
  async whenIdle(): Promise<void> {
    while (this.#reading.size > 0) await Promise.all(this.#reading.values());
  }

  /** Whether every lookup has a result. Until then, a finding that needs one is held back. */
  get isIdle(): boolean {
    return this.#pending.size === 0;
  }

  /** Resolves the waiting lookups, and all later ones, with a note. Call this after `run` has ended. */
  giveUp(why: string): void {
    this.#gaveUp = why;
    for (const { lookup } of this.#pending.values()) this.#resolve(lookup, { note: cannotList(lookup.resource, why) });
  }

  /** Sends the lookups, which wait until then, and refreshes their results. Resolves after the abort. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    this.#signal = signal;
    for (const type of this.#queues.keys()) this.#start(type);
    while (await pauseUntilTick(this.#clock, REFRESH_MS, signal)) this.#refresh();
    await this.whenIdle();
  }

  #refresh(): void {
    const now = this.#clock.monotonic();
    for (const [key, { until }] of this.#unreadable) if (until <= now) this.#unreadable.delete(key);
    for (const [dependency, { lookup }] of this.#results) {
      if (!this.#users.some((user) => user.hasSuspect(dependency))) this.#results.delete(dependency);
      else if (!this.#unreadableResult(lookup)) this.#request(lookup, dependency);
    }
  }

  #request(lookup: Lookup, dependency: Dependency): ReadGap {
    const now = this.#clock.now();
    const since = this.#pending.get(dependency)?.since;
    if (since !== undefined) return now - since < WAIT_MS ? { waitUntil: since + WAIT_MS } : {};
    this.#pending.set(dependency, { lookup, since: now });
    const type = typeKey(lookup.resource);
    this.#queues.getOrInsertComputed(type, () => new LookupQueue(this.#mayListCluster)).add(lookup);
    this.#start(type);
    return { waitUntil: now + WAIT_MS };
  }

  #start(type: string): void {
    const queue = this.#queues.get(type);
    const signal = this.#signal;
    if (queue && signal && !signal.aborted && !this.#reading.has(type)) {
      this.#reading.set(type, this.#readAll(type, queue, signal));
    }
  }

  async #readAll(type: string, queue: LookupQueue, signal: AbortSignal): Promise<void> {
    await Promise.resolve(); // the same evaluation may request more
    for (let batch = queue.take(); batch && !signal.aborted; batch = queue.take()) {
      const requests = await this.#read(batch, queue, signal);
      if (!this.#once) await pause(this.#clock, requests * PAUSE_MS, signal);
    }
    // In the same turn as the last `take`, so that no lookup is left in the queue.
    this.#reading.delete(type);
  }

  /** Returns the number of requests. */
  async #read(batch: LookupBatch, queue: LookupQueue, signal: AbortSignal): Promise<number> {
    const [{ resource: type }] = batch.lookups;
    const { group, resource } = type;
    const count = (result: "success" | "forbidden" | "not_served" | "error"): void =>
      this.#reads.labels({ group, resource, result }).inc();
    const matches = new BatchResults(batch);
    let pages = 0;
    try {
      for await (const page of this.#client.list(type, { ...listScope(batch), signal })) {
        matches.add(page);
        pages += 1;
        if (page.last || pages < batch.maxPages) continue;
        this.#tooLong(batch, queue);
        return pages;
      }
      count("success");
      if (this.#failures.get(typeKey(type))?.namespace === batch.namespace) this.#failures.delete(typeKey(type));
      for (const each of batch.lookups) this.#resolve(each, matches.resultFor(each));
      return Math.max(1, pages);
    } catch (error) {
      if (signal.aborted) return pages;
      count(isNotFound(error) ? "not_served" : isForbidden(error) ? "forbidden" : "error");
      this.#failed(batch, error);
      return pages + 1;
    }
  }

  #tooLong(batch: LookupBatch, queue: LookupQueue): void {
    if (batch.lookups[0].by !== "stem" || batch.namespace === undefined) return queue.putBack(batch);
    // No selector matches a part of a name, so there is no shorter list.
    const note = `did not read the events of deleted pods: namespace ${batch.namespace} has too many events`;
    for (const lookup of batch.lookups) this.#resolve(lookup, { note });
  }

  #failed({ lookups, namespace }: LookupBatch, error: unknown): void {
    const [{ resource }] = lookups;
    if (isNotFound(error)) return this.#resolveAll(lookups, typeKey(resource), { objects: [] });
    const isDenied = isForbidden(error);
    const note = isDenied
      ? describeMissingPermission({ ...resource, verbs: ["list"], namespace })
      : cannotList(resource, messageOf(error));
    if (this.#failures.get(typeKey(resource))?.error !== note) this.#log.warn("Lookup failed", { error: note });
    this.#failures.set(typeKey(resource), { error: note, namespace });
    if (isDenied) return this.#resolveAll(lookups, `${typeKey(resource)} ${namespace ?? ""}`, { note });
    // An old result is better than none.
    for (const lookup of lookups) this.#resolve(lookup, this.#results.get(dependencyOf(lookup))?.result ?? { note });
  }

  /** Gives every lookup of the type, or of the type in one namespace, the same result for the next `RETRY_MS`. */
  #resolveAll(lookups: readonly Lookup[], key: string, result: LookupResult): void {
    this.#unreadable.set(key, { result, until: this.#clock.monotonic() + RETRY_MS });
    for (const lookup of lookups) this.#resolve(lookup, result);
  }

  #unreadableResult({ resource, namespace }: Lookup): LookupResult | undefined {
    if (isSecret(resource)) return { note: NEVER_READS_SECRETS };
    if (this.#gaveUp !== undefined) return { note: cannotList(resource, this.#gaveUp) };
    const type = typeKey(resource);
    const known = this.#unreadable.get(type) ?? this.#unreadable.get(`${type} ${namespace ?? ""}`);
    return known && known.until > this.#clock.monotonic() ? known.result : undefined;
  }

  #resolve(lookup: Lookup, result: LookupResult): void {
    const dependency = dependencyOf(lookup);
    const before = this.#results.get(dependency)?.result;
    this.#pending.delete(dependency);
    this.#results.set(dependency, { lookup, result });
    if (before && fingerprint(before) === fingerprint(result)) return;
    for (const user of this.#users) user.changed(dependency);
  }
}

function cannotList(resource: Resource, why: string): string {
  return `cannot list ${pluralOf(resource)}: ${why}`;
}

function fingerprint(result: LookupResult): string {
  if ("note" in result) return result.note;
  return result.objects.map(({ metadata }) => `${metadata.uid}@${metadata.resourceVersion}`).join(" ");
}

function dependencyOf({ resource, namespace = "", by, label = "", value }: Lookup): Dependency {
  if (by === "name") return nameDependency(resource, { namespace, name: value });
  if (by === "type") return byType(resource);
  if (by === "stem") return eventsByStem(namespace, value);
  return by === "label" ? byLabel(resource, { namespace, label, value }) : eventsAbout(value);
}

function lookupScope({ namespace, by, label, value }: Lookup): Scope {
  const scope = namespace === undefined ? {} : { namespace };
  if (by === "type") return scope;
  if (by === "label") return { ...scope, labelSelector: `${label}=${value}` };
  const field = by === "name" ? "metadata.name" : "involvedObject.uid";
  return { ...scope, fieldSelector: `${field}=${value.replace(/[\\,=]/g, String.raw`\$&`)}` };
}

function listScope({ lookups, namespace }: LookupBatch): Scope {
  const [first] = lookups;
  if (first.by === "stem") {
    return omitUndefined({ namespace, fieldSelector: ROUTINE_REASONS.map((reason) => `reason!=${reason}`).join(",") });
  }
  return lookups.length === 1 ? lookupScope(first) : omitUndefined({ namespace, labelSelector: first.label });
}

/** Keeps only the objects of a list that its lookups ask for, so that a long list needs no more memory. */
class BatchResults {
  readonly #batch: LookupBatch;
  readonly #results: Map<string, { objects: DeepReadonly<KubeObject>[] } | { note: string }>;

  constructor(batch: LookupBatch) {
    this.#batch = batch;
    this.#results = new Map(
      batch.lookups.map(({ namespace, value }) => [this.#keyOf(namespace, value), { objects: [] }]),
    );
  }

  add({ items, undecodable = [] }: ListPage<KubeObject>): void {
    const [first] = this.#batch.lookups;
    for (const object of items) {
      const result = this.#results.get(this.#keyOf(object.metadata.namespace, valueIn(first, object)));
      if (result && "objects" in result) result.objects.push(object);
    }
    for (const { object, why } of undecodable) {
      const key = object && this.#keyOf(object.metadata.namespace, valueIn(first, object));
      if (key === undefined || !this.#results.has(key)) continue;
      this.#results.set(key, { note: describeUndecodable(first.resource, { object, why }) });
    }
  }

  resultFor({ namespace, value }: Lookup): LookupResult {
    return this.#results.get(this.#keyOf(namespace, value)) ?? { objects: [] };
  }

  #keyOf(namespace = "", value = ""): string {
    return `${this.#batch.namespace ?? namespace} ${value}`;
  }
}

function valueIn({ by, label = "" }: Lookup, object: DeepReadonly<KubeObject>): string | undefined {
  const { metadata } = object;
  if (by === "name") return metadata.name;
  if (by === "type") return "";
  if (by === "stem") return stemOfEvent(object);
  if (by === "label") return metadata.labels?.[label];
  return (object as DeepReadonly<Event>).involvedObject?.uid;
}

/** Gives checks their objects: from a cache if one holds them, and otherwise by a lookup. */
export class ObjectsWithLookups implements ObjectReader {
  readonly #cached: CacheReader;
  readonly #lookups: LookupReader;

  constructor(cached: CacheReader, lookups: LookupReader) {
    this.#cached = cached;
    this.#lookups = lookups;
  }

  podsOf(uid: string, namespace?: string): readonly DeepReadonly<Pod>[] {
    return this.#cached.podsOf(uid, namespace);
  }

  uncachedPods(ref: LabelRef, gaps: ReadGap[]): readonly DeepReadonly<Pod>[] | undefined {
    return this.#lookups.read<Pod>({ resource: resources.pods, by: "label", ...ref }, gaps);
  }

  jobsOf(uid: string, namespace?: string): readonly DeepReadonly<Job>[] {
    return this.#cached.jobsOf(uid, namespace);
  }

  hasUndecodableJobs(uid: string, namespace?: string): boolean {
    return this.#cached.hasUndecodableJobs(uid, namespace);
  }

  find<T extends KubeObject>(
    resource: Resource<T>,
    ref: ObjectRef,
    gaps: ReadGap[] = [],
  ): DeepReadonly<T> | null | undefined {
    const before = gaps.length;
    const cached = this.#cached.find(resource, ref, gaps);
    // Only the pods of Jobs are listed, so another pod may exist, such as the holder of a lease. The leases of nodes are not listed.
    const isListed = cachedScope(resource, ref.namespace).labelSelector === undefined && ref.namespace !== NODE_LEASES;
    const isKnown = cached === null ? isListed : cached !== undefined;
    // With a new gap, the object is cached but cannot be decoded.
    if (isKnown || gaps.length > before) return cached;
    const found = this.#lookups.read<T>({ resource, namespace: ref.namespace, by: "name", value: ref.name }, gaps);
    return found && (found[0] ?? null);
  }

  byLabel<T extends KubeObject>(
    resource: Resource<T>,
    ref: LabelRef,
    gaps: ReadGap[] = [],
  ): readonly DeepReadonly<T>[] | undefined {
    return this.#cached.byLabel(resource, ref) ?? this.#lookups.read<T>({ resource, by: "label", ...ref }, gaps);
  }

  nodes(gaps: ReadGap[] = []): readonly DeepReadonly<NodeSummary>[] | undefined {
    return this.#lookups.read<NodeSummary>(
      { resource: lookupResources.nodes, namespace: undefined, by: "type", value: "" },
      gaps,
    );
  }

  eventsAbout(
    { metadata }: DeepReadonly<KubeObject>,
    gaps: ReadGap[] = [],
  ): readonly DeepReadonly<Event>[] | undefined {
    // Events about cluster-scoped objects are in "default".
    const { namespace = "default", uid } = metadata;
    return this.#lookups.read({ resource: resources.events, namespace, by: "about", value: uid }, gaps);
  }

  eventsOfRun({ metadata }: DeepReadonly<Job>, gaps: ReadGap[] = []): readonly DeepReadonly<Event>[] | undefined {
    const { namespace = "default", name } = metadata;
    return this.#lookups.read({ resource: resources.events, namespace, by: "stem", value: stemOf(name) }, gaps);
  }

  ownerOf(object: DeepReadonly<KubeObject>): DeepReadonly<KubeObject> | undefined {
    return this.#cached.ownerOf(object);
  }
}
