import { type Env, messageOf, pause, resolveEnv, unlessAborted } from "../base/index.ts";
import { type DiscoveryOptions, DiscoveryReader, type VersionResult } from "./discovery-reader.ts";
import { ApiError } from "./errors.ts";
import { apiVersionOf, type Resource, resourceName } from "./resource.ts";
import { type DiscoveredResource, findServed, type ServedTypes } from "./served-types.ts";

/** We keep reading, because a CRD can be added or removed at any time. */
const INTERVAL_MS = 60_000;
/** The shorter interval until the first read succeeds. */
const RETRY_MS = 5_000;
/** The minimum time between reads, however often `readAgain` is called. */
const MIN_INTERVAL_MS = 1_000;
/**
 * An API server that has just started may omit types, so a type only counts as removed once every read has lacked it
 * for this long.
 */
const REMOVED_AFTER_MS = 2 * INTERVAL_MS;
/** Without aggregated discovery, each API version costs a request, so we reuse its result for this long. */
const REUSE_MS = 10 * INTERVAL_MS;

/**
 * Keeps track of a cluster's resource types for the whole process. A long-running process calls `run`, and a command
 * calls `read` once.
 *
 * Suppose that the API server restarts, and briefly lists no CRDs. Believing that would stop their caches, so we keep a
 * missing type until `REMOVED_AFTER_MS` has passed. An API version whose discovery fails keeps its last known types for
 * as long as it fails, and doesn't affect the others.
 */
export class Discovery {
  readonly #env: Env;
  readonly #reader: DiscoveryReader;
  #nextRead: PromiseWithResolvers<void> = Promise.withResolvers<void>();
  /** The API versions that the last read found complete. */
  #versions: ReadonlyMap<string, { readonly result: VersionResult; readonly readAt: number }> = new Map();
  /**
   * When each known type first went missing, by `resourceName`. An entry ends when the type returns or is removed, or
   * when a read fails.
   */
  #absences: ReadonlyMap<string, number> = new Map();
  #latest: ServedTypes | undefined;
  #isFailing = false;
  #isReading = false;
  /** Aborted by `readAgain`. */
  #wake: AbortController = new AbortController();

  constructor(options: DiscoveryOptions) {
    this.#env = resolveEnv(options.env);
    this.#reader = new DiscoveryReader(options);
  }

  /** A new object after each read. Undefined before the first one ends. */
  get latest(): ServedTypes | undefined {
    return this.#latest;
  }

  /** Reads once a minute. Resolves after the abort. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const { clock } = this.#env;
    while (!signal.aborted) {
      this.#wake = new AbortController();
      const { failure } = await this.read(signal);
      const delayMs = failure === undefined ? INTERVAL_MS : RETRY_MS;
      await pause(clock, MIN_INTERVAL_MS, signal);
      await pause(clock, delayMs - MIN_INTERVAL_MS, AbortSignal.any([signal, this.#wake.signal]));
    }
  }

  /** Never rejects: after an error or an abort, what was known stays. */
  async read(signal: AbortSignal): Promise<ServedTypes> {
    const last = this.#latest;
    let served: ServedTypes;
    this.#isReading = true;
    try {
      served = this.#merge(await this.#reader.readAll(signal, this.#reusable()));
      this.#isFailing = false;
    } catch (failure) {
      // Don't warn if the API server doesn't respond at all, because the caches already report that.
      const isOutage = failure instanceof ApiError && failure.status === 0 && failure.reason !== "InvalidResponse";
      if (!this.#isFailing && !isOutage && !signal.aborted) {
        this.#env.log.warn("Discovery of resource types failed", { error: messageOf(failure) });
      }
      this.#isFailing = true;
      // Restart the countdowns, because the next response may come from an API server that has just started.
      this.#absences = new Map();
      served = last && last.failure === undefined ? { ...last } : { types: [], unread: [], failure };
    }
    this.#isReading = false;
    this.#latest = served;
    this.#nextRead.resolve();
    this.#nextRead = Promise.withResolvers<void>();
    return served;
  }

  /** Returns the latest result, as soon as there is one other than `after`. Returns undefined after an abort. */
  async next(signal: AbortSignal, after?: ServedTypes): Promise<ServedTypes | undefined> {
    if (!signal.aborted && this.#latest === after) await unlessAborted(this.#nextRead.promise, signal).catch(() => {});
    return signal.aborted ? undefined : this.#latest;
  }

  /** Yields the latest result and each later one, until the abort. */
  async *follow(signal: AbortSignal): AsyncGenerator<ServedTypes, void, void> {
    for (let served = await this.next(signal); served; served = await this.next(signal, served)) yield served;
  }

  /** Makes `run` read soon, for a type that may have just been installed. Returns like `next`. */
  async readAgain(signal: AbortSignal): Promise<ServedTypes | undefined> {
    // A read in progress may have started before the installation.
    if (this.#isReading) await this.next(signal, this.#latest);
    this.#wake.abort();
    return await this.next(signal, this.#latest);
  }

  #reusable(): (apiVersion: string) => VersionResult | undefined {
    const oldest = this.#env.clock.monotonic() - REUSE_MS;
    return (apiVersion) => {
      const known = this.#versions.get(apiVersion);
      return known && known.readAt > oldest ? known.result : undefined;
    };
  }

  #merge(results: readonly VersionResult[]): ServedTypes {
    const now = this.#env.clock.monotonic();
    const failed = new Map(results.flatMap((result) => ("error" in result ? [[result.apiVersion, result.error]] : [])));
    const listed = results.flatMap((result) => ("types" in result ? result.types : []));
    const names = new Set(listed.map(resourceName));
    const absences = new Map<string, number>();
    const kept = (this.#latest?.types ?? []).filter((type) => {
      const name = resourceName(type);
      if (names.has(name)) return false;
      if (failed.has(apiVersionOf(type))) return true;
      const since = this.#absences.get(name) ?? now;
      if (now - since >= REMOVED_AFTER_MS) return false;
      absences.set(name, since);
      return true;
    });
    this.#absences = absences;
    const keptVersions = new Set(kept.map(apiVersionOf));
    const complete = results.filter(({ apiVersion }) => !failed.has(apiVersion) && !keptVersions.has(apiVersion));
    this.#versions = new Map(
      complete.map((result) => {
        const known = this.#versions.get(result.apiVersion);
        return [result.apiVersion, known?.result === result ? known : { result, readAt: now }];
      }),
    );
    return {
      types: kept.length === 0 ? listed : inOrderOf(this.#latest?.types ?? [], [...listed, ...kept]),
      unread: Array.from(failed, ([apiVersion, error]) => ({
        apiVersion,
        error,
        isKnown: keptVersions.has(apiVersion),
      })),
    };
  }
}

/**
 * Keeps the earlier order, because an incomplete result mustn't change the preferred version. That would replace the
 * caches of its types.
 */
function inOrderOf(earlier: readonly DiscoveredResource[], types: readonly DiscoveredResource[]): DiscoveredResource[] {
  const ranks = new Map(earlier.map((type, index) => [resourceName(type), index]));
  const rankOf = (type: DiscoveredResource): number => ranks.get(resourceName(type)) ?? ranks.size;
  return types.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/**
 * Returns a `startWhen` for a Manager: it delays the cache of an optional resource type until the API server serves the type.
 * An error of the API server never counts as a result. Rejects with the signal's reason.
 */
export function whenServed(
  discovery: Discovery,
  optional: readonly Resource[],
): (resource: Resource, signal: AbortSignal) => Promise<void> | undefined {
  const names = new Set(optional.map(resourceName));
  const wait = async (resource: Resource, signal: AbortSignal): Promise<void> => {
    for await (const { types } of discovery.follow(signal)) if (findServed(types, resource)) return;
    signal.throwIfAborted();
  };
  return (resource, signal) => (names.has(resourceName(resource)) ? wait(resource, signal) : undefined);
}
