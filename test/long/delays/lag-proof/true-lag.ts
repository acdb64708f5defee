import { type ClusterAccess, pause, RawClient, type Sidecar } from "../../../real/harness/index.ts";

/** A resource type, named as in URLs of the API server. */
export interface ResourceType {
  /** "" for the core group. */
  readonly group: string;
  readonly version: string;
  /** Plural name. */
  readonly resource: string;
}

/** Returns all resource types that support watches, in each version. */
export async function watchableTypes({ raw }: ClusterAccess): Promise<ResourceType[]> {
  const { groups } = await raw.get<{ groups: { name: string; versions: { version: string }[] }[] }>("/apis");
  const served = groups.flatMap(({ name, versions }) => versions.map(({ version }) => ({ group: name, version })));
  const kinds = await Promise.all(
    [{ group: "", version: "v1" }, ...served].map(async ({ group, version }) => {
      const { status, body } = await raw.exchange("GET", path({ group, version }));
      if (status === 503) return []; // an aggregated API without a server
      const { resources } = JSON.parse(body.toString()) as { resources: { name: string; verbs: string[] }[] };
      const watchable = resources.filter(({ verbs }) => verbs.includes("list") && verbs.includes("watch"));
      return watchable.map(({ name }) => ({ group, version, resource: name }));
    }),
  );
  return kinds.flat();
}

interface RecordedType extends ResourceType {
  /** Such as `{ labelSelector: "tier=gold" }`. Defaults to all objects. */
  readonly selectors?: Readonly<Record<string, string>>;
}

/** Records the resourceVersion of every event, from watches without a delay. */
export class EventRecord implements AsyncDisposable {
  readonly #versions = new Map<string, number[]>();
  readonly #clients: RawClient[] = [];
  readonly #stopping = new AbortController();
  #running: Promise<void>[] = [];

  static async start(access: ClusterAccess, kinds: readonly RecordedType[]): Promise<EventRecord> {
    const record = new EventRecord();
    const { authority, admin } = access;
    for (const kind of kinds) {
      const from = await access.version(`${path(kind)}/${kind.resource}`);
      // Each watch needs its own connection.
      const client = new RawClient(access.server, authority.ca.cert, admin);
      record.#clients.push(client);
      const running = record.#follow(client, kind, from);
      running.catch(() => undefined); // `stop` reports the error
      record.#running.push(running);
    }
    return record;
  }

  /**
   * Returns the resourceVersion of the first event after `version`, or undefined if there is none. Throws for a resource type that is not
   * recorded.
   */
  firstAbove(kind: ResourceType, version: number): number | undefined {
    const versions = this.#versions.get(key(kind));
    if (!versions) throw new Error(`events of ${key(kind)} are not recorded`);
    return versions.find((event) => event > version);
  }

  /** Returns the resource types that had events. */
  changed(): string[] {
    const busy = [...this.#versions].filter(([, versions]) => versions.length > 0);
    return busy.map(([key]) => key);
  }

  /** Rejects if a watch has failed, because events would be missing. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#running);
    for (const client of this.#clients) client.close();
    this.#running = [];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async #follow(client: RawClient, kind: RecordedType, from: string): Promise<void> {
    const versions: number[] = [];
    this.#versions.set(key(kind), versions);
    const { signal } = this.#stopping;
    try {
      // The API server ends a watch that cannot keep up with a burst. The next one continues without a gap.
      while (!signal.aborted) {
        const resourceVersion = String(versions.at(-1) ?? from);
        const query = new URLSearchParams({
          watch: "true",
          timeoutSeconds: "7200",
          resourceVersion,
          ...kind.selectors,
        });
        for await (const { type, object } of client.lines(
          `${path(kind)}/${kind.resource}?${query.toString()}`,
          signal,
        )) {
          if (type === "ERROR") throw new Error(`watch of ${key(kind)} failed: ${JSON.stringify(object)}`);
          versions.push(Number(object.metadata.resourceVersion));
        }
      }
    } catch (thrown) {
      if (!signal.aborted) throw thrown;
    }
  }
}

function path({ group, version }: Omit<ResourceType, "resource">): string {
  return group === "" ? `/api/${version}` : `/apis/${group}/${version}`;
}

function key({ group, version, resource }: ResourceType): string {
  return `${group}/${version}/${resource}`;
}

/** Range of wall time in which a write was committed, in milliseconds. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

interface Beat {
  readonly version: number;
  readonly sentAt: number;
  readonly respondedAt: number;
}

interface Written {
  readonly metadata: { readonly resourceVersion: string };
}

interface BeatOptions {
  /** Type of the object that is updated. */
  readonly resource: "configmaps" | "serviceaccounts";
  /** Between two writes. The commit times are about this precise. */
  readonly pauseMs: number;
  /** Creates objects instead. Since Kubernetes 1.38, an update waits for the API server's watch cache. */
  readonly creates?: boolean;
}

/**
 * Determines when each resourceVersion was committed, for all resource types. Updates one object repeatedly and records the time before and
 * after each write. Versions between two writes were committed between these times, because etcd assigns all versions in one order.
 */
export class CommitTimes implements AsyncDisposable {
  readonly #beats: Beat[] = [];
  readonly #stopping = new AbortController();
  #running: Promise<void> = Promise.resolve();

  /** Resolves after the first write. */
  static async start(
    access: ClusterAccess,
    { resource, pauseMs, creates }: BeatOptions = { resource: "configmaps", pauseMs: 20 },
  ): Promise<CommitTimes> {
    const times = new CommitTimes();
    const collection = `/api/v1/namespaces/default/${resource}`;
    await times.#write(() => access.raw.post(collection, { metadata: { name: "beat" } }));
    const beat = (count: number): Promise<Written> =>
      creates
        ? access.raw.post(collection, { metadata: { name: `beat-${count}` } })
        : access.raw.patch(`${collection}/beat`, { metadata: { annotations: { count: String(count) } } });
    times.#running = times.#run(beat, pauseMs);
    return times;
  }

  /** Returns when `version` was committed. Requires a later write. */
  of(version: number): Span {
    let next = 0;
    for (let end = this.#beats.length; next < end;) {
      const middle = (next + end) >>> 1;
      if (this.#beats[middle]!.version < version) next = middle + 1;
      else end = middle;
    }
    const after = this.#beats[next];
    const before = after?.version === version ? after : this.#beats[next - 1];
    return { from: before?.sentAt ?? Number.NEGATIVE_INFINITY, to: after?.respondedAt ?? Number.POSITIVE_INFINITY };
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async #run(beat: (count: number) => Promise<Written>, pauseMs: number): Promise<void> {
    for (let count = 0; !this.#stopping.signal.aborted; count += 1) {
      await this.#write(() => beat(count));
      await pause(pauseMs);
    }
  }

  async #write(call: () => Promise<Written>): Promise<void> {
    const sentAt = Date.now();
    const { metadata } = await call();
    // Date.now() is rounded down to milliseconds.
    this.#beats.push({ version: Number(metadata.resourceVersion), sentAt, respondedAt: Date.now() + 1 });
  }
}

/** Lag of one cache, as reported by the sidecar. */
export interface Reading extends ResourceType {
  /** "self" is the sidecar. */
  readonly target: string;
  readonly name: string;
  readonly state: string;
  readonly message?: string;
  readonly storeResourceVersion: string;
  readonly lagLowerBoundSeconds: number | null;
  readonly lagUpperBoundSeconds: number | null;
  readonly observedAt: string | null;
}

export function isHealthy({ state }: Pick<Reading, "state">): boolean {
  return state === "fresh" || state === "following";
}

/**
 * Polls /api/v1/caches and records each reading once. After a scrape, the sidecar may narrow the range of a reading, which counts as a new
 * one.
 */
export class Readings implements AsyncDisposable {
  /** The latest reading of each cache. */
  latest: readonly Reading[] = [];
  readonly #seen = new Map<string, { readonly reading: Reading; readonly seenAt: number }>();
  readonly #stopping = new AbortController();
  readonly #running: Promise<void>;

  constructor(sidecar: Sidecar, everyMs: number) {
    this.#running = this.#follow(sidecar, everyMs);
    this.#running.catch(() => undefined); // `stop` reports the error
  }

  /** Returns the readings that first appeared in [from, to), wall time in milliseconds. */
  between(from: number, to: number): Reading[] {
    return [...this.#seen.values()].filter(({ seenAt }) => seenAt >= from && seenAt < to).map(({ reading }) => reading);
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async #follow(sidecar: Sidecar, everyMs: number): Promise<void> {
    while (!this.#stopping.signal.aborted) {
      const { caches } = await sidecar.api<{ caches: readonly Reading[] }>("caches");
      this.latest = caches;
      const seenAt = Date.now();
      for (const reading of caches) {
        const {
          target,
          name,
          group,
          version,
          resource,
          state,
          observedAt,
          lagLowerBoundSeconds,
          lagUpperBoundSeconds,
        } = reading;
        const cache = [target, name, group, version, resource];
        const result = [...cache, state, observedAt, lagLowerBoundSeconds, lagUpperBoundSeconds].join(" ");
        if (!this.#seen.has(result)) this.#seen.set(result, { reading, seenAt });
      }
      await pause(everyMs);
    }
  }
}

/** Range of the true lag in seconds. Commit times are known to within a few milliseconds. */
export interface Truth {
  readonly least: number;
  readonly most: number;
}

/** `observedAt` and the clock are both rounded down to milliseconds. */
const CUT_MS = 2;

/** Requires a write after the reading. */
export function truthOf(reading: Reading, events: EventRecord, commits: CommitTimes): Truth {
  const version = Number(reading.storeResourceVersion);
  // The first revision that the watch cache of an API server lacks may be of any type.
  const missed = reading.name === "watch-cache" ? version + 1 : events.firstAbove(reading, version);
  if (missed === undefined) return { least: 0, most: 0 };
  if (reading.observedAt === null) return { least: 0, most: Number.POSITIVE_INFINITY };
  const at = Date.parse(reading.observedAt);
  const { from, to } = commits.of(missed);
  return { least: Math.max(0, at - to) / 1_000, most: Math.max(0, at + CUT_MS - from) / 1_000 };
}

/** Returns whether the reported range can contain the true lag. */
export function contains({ lagLowerBoundSeconds, lagUpperBoundSeconds }: Reading, truth: Truth): boolean {
  return (lagLowerBoundSeconds ?? 0) <= truth.most && truth.least <= (lagUpperBoundSeconds ?? Number.POSITIVE_INFINITY);
}
