import { Deadline, type Env, pauseUntilTick } from "../../../library/base/index.ts";
import {
  type KubeObject,
  type ListerWatcher,
  type ListPage,
  metadataOf,
  resourceName,
} from "../../../library/kube/index.ts";
import { profiledType, type ProfiledType, refusalIn, type ServedApiType } from "../../profiles/index.ts";
import { eachNamespace, type QuietListOptions } from "../scopes.ts";
import type { Unchecked, UnreadableType } from "../unchecked.ts";
import { pluralOf } from "../unread.ts";
import { GuardedClient, MAX_FAILING_MS } from "./guarded-client.ts";
import {
  failedRequest,
  isBeyondLimit,
  MAX_WATCHED_TYPES,
  noResponse,
  NOT_LISTED_YET,
  type ObjectLimit,
  type Exclusion,
  whyExcluded,
  TOO_MANY_TYPES,
} from "./exclusions.ts";
import { runInParallel } from "./parallel.ts";
import { PermissionWatch, type RulesReviewer } from "./permission-watch.ts";

/** The average time until we count an unwatched type's objects again. */
const ASK_AGAIN_MS = 3_600_000;
/**
 * The first retry delay for an unreadable type. It doubles, up to `ASK_AGAIN_MS`, with each failure that cost a full
 * list, unless a webhook was to blame. It resets once the type has been watched for that long.
 */
const FIRST_RETRY_MS = 35_000;
/** The average gap between any two retries, so that many unreadable types don't add up to a flood of requests. */
const RETRY_GAP_MS = 2_000;
/** The time limit for one counting request, starting when it's first sent. */
const ASK_TIMEOUT_MS = 10_000;
/** How often `run` reconsiders the slots if nothing wakes it. */
const INTERVAL_MS = 5_000;
/** The shorter interval while counts are in flight, so that one slow request doesn't hold up the other types. */
const BUSY_INTERVAL_MS = 1_000;

export interface WatchSlotsOptions extends QuietListOptions, ObjectLimit {
  readonly client: QuietListOptions["client"] & RulesReviewer;
  readonly env: Pick<Env, "clock" | "random">;
}

/** One discovered type's claim on the limited number of watches. */
export interface WatchSlot {
  readonly type: ProfiledType;
  /** The client for all requests of this type. */
  readonly client: GuardedClient;
  /** Aborts when the type loses its slot. */
  readonly signal: AbortSignal;
  exclude(exclusion: Exclusion): void;
}

/** A discovered type, with or without a slot. Times are monotonic. */
interface SlotCandidate {
  readonly type: ServedApiType;
  /** Created for its first slot, and used for all. */
  watched?: Pick<WatchSlot, "type" | "client">;
  /** Why it has no slot. */
  exclusion: Exclusion;
  askAt: number;
  /** How many objects it has. Only set if the last count found that it may be watched. */
  objects: number | undefined;
  retryMs: number;
  /** Why it's unreadable, and since when in wall time. This survives retries, so that the failure keeps its age. */
  failure?: { readonly message: string; readonly since: number } | undefined;
  watch: { readonly slot: WatchSlot; readonly stop: AbortController; readonly since: number } | undefined;
}

/**
 * Decides which discovered types are watched: at most 200, preferring those that have objects.
 *
 * Suppose that a cloud provider's operator installs 900 CRDs, of which a dozen are in use. We count each type's objects
 * with a `limit=1` list, and give the slots to that dozen first. Empty types get the rest, and give way when another
 * type turns out to have objects. A type that is forbidden, too large or left without a slot is counted again about
 * hourly. An unreadable one is retried sooner, and a forbidden one as soon as our permissions change. A type is forgotten when `setCandidates` omits it.
 */
export class WatchSlots {
  readonly #options: WatchSlotsOptions;
  /** By `resourceName`. */
  readonly #candidates: Map<string, SlotCandidate> = new Map();
  readonly #asking: Set<SlotCandidate> = new Set();
  readonly #permissions: PermissionWatch;
  #quiet: ListerWatcher | undefined;
  #wake: AbortController = new AbortController();
  #lastSent: Promise<void> | undefined;
  #isSettled = true;

  constructor(options: WatchSlotsOptions) {
    this.#options = options;
    this.#permissions = new PermissionWatch(options.client, options.namespaces, options.env.clock);
  }

  /** Sets the discovered types, and immediately ends the slots of all others. */
  setCandidates(types: readonly ServedApiType[]): void {
    const names = new Set(types.map(resourceName));
    for (const [name, { watch }] of this.#candidates) {
      if (names.has(name)) continue;
      this.#candidates.delete(name);
      watch?.stop.abort();
    }
    for (const type of types.filter((other) => !this.#candidates.has(resourceName(other)))) {
      const unknown = { exclusion: NOT_LISTED_YET, objects: undefined, watch: undefined };
      this.#candidates.set(resourceName(type), { type, askAt: -Infinity, retryMs: FIRST_RETRY_MS, ...unknown });
      this.#isSettled = false;
    }
    this.wake();
  }

  /** Makes `run` call `apply` now. */
  wake(): void {
    this.#wake.abort();
  }

  /** Calls `apply` after changes, and every few seconds. Resolves after the abort, and rejects only like `apply`. */
  async run(signal: AbortSignal, apply: () => Promise<void> | void): Promise<void> {
    const { clock } = this.#options.env;
    let round: Promise<void> | undefined;
    while (!signal.aborted) {
      this.#wake = new AbortController();
      round ??= this.#askDue(signal)?.then(() => {
        round = undefined;
        this.#wake.abort();
      });
      void this.#retryIfGranted(signal);
      this.#admit();
      this.#isSettled ||= this.#all().every(
        ({ exclusion, watch }) => watch !== undefined || exclusion !== NOT_LISTED_YET,
      );
      await apply();
      await pauseUntilTick(clock, round ? BUSY_INTERVAL_MS : INTERVAL_MS, AbortSignal.any([signal, this.#wake.signal]));
    }
    for (const { watch } of this.#all()) watch?.stop.abort();
    await round;
  }

  /** Whether each type has a slot, or a reason why not. */
  get isSettled(): boolean {
    return this.#isSettled;
  }

  admitted(): readonly WatchSlot[] {
    return this.#all().flatMap(({ watch }) => watch?.slot ?? []);
  }

  /** Returns why a type has no slot now. */
  exclusionOf(type: ProfiledType): Exclusion | undefined {
    const candidate = this.#candidates.get(resourceName(type));
    return candidate?.watch ? undefined : candidate?.exclusion;
  }

  /** Whether a type's last known objects are worth keeping: it's still served, and within the limits. */
  keeps(type: ProfiledType): boolean {
    const isServed = this.#candidates.get(resourceName(type))?.watched?.type === type;
    return isServed && !isBeyondLimit(this.exclusionOf(type));
  }

  unchecked(): readonly Unchecked[] {
    return this.#all().flatMap(({ type, exclusion, watch }) => (watch ? [] : { type: pluralOf(type), ...exclusion }));
  }

  unreadable(): readonly UnreadableType[] {
    return this.#all().flatMap(({ type, failure, watch }) =>
      failure && watch?.slot.client.objects === undefined ? { type, ...failure } : [],
    );
  }

  #all(): readonly SlotCandidate[] {
    return [...this.#candidates.values()];
  }

  #client(): ListerWatcher {
    return (this.#quiet ??= this.#options.client.quiet());
  }

  async #retryIfGranted(signal: AbortSignal): Promise<void> {
    const forbidden = (): readonly SlotCandidate[] =>
      this.#all().filter(({ watch, exclusion }) => !watch && exclusion.reason === "forbidden");
    if (forbidden().length === 0 || !(await this.#permissions.hasChanged(signal))) return;
    for (const candidate of forbidden()) candidate.askAt = -Infinity;
    this.wake();
  }

  #askDue(signal: AbortSignal): Promise<void> | undefined {
    const { clock } = this.#options.env;
    const due = this.#all().filter(({ watch, askAt }) => !watch && askAt <= clock.monotonic());
    if (due.length === 0) return undefined;
    for (const candidate of due) {
      candidate.objects = undefined;
      this.#asking.add(candidate);
    }
    return runInParallel(due, clock, async (candidate) => {
      const result = await this.#count(candidate.type, signal);
      this.#asking.delete(candidate);
      if (typeof result !== "number") return this.#exclude(candidate, result);
      candidate.objects = result;
      candidate.askAt = this.#after(ASK_AGAIN_MS);
      return undefined;
    });
  }

  async #count(type: ServedApiType, signal: AbortSignal): Promise<number | Exclusion> {
    let count = 0;
    for (const namespace of eachNamespace(this.#options.namespaces, type)) {
      try {
        const page = await this.#firstPage(type, namespace, signal);
        const exclusion = page && whyExcluded(type, page, count, this.#options);
        if (exclusion) return exclusion;
        count += (page?.items.length ?? 0) + (page?.remainingItemCount ?? 0);
      } catch (error) {
        return failedRequest(error, "list", namespace);
      }
    }
    return count;
  }

  /**
   * Lists one object. Only one of these requests queues at the rate limiter at a time, so that hundreds of them can't
   * delay the client's other requests.
   */
  async #firstPage(
    type: ServedApiType,
    namespace: string | undefined,
    stop: AbortSignal,
  ): Promise<ListPage<KubeObject> | undefined> {
    const before = this.#lastSent;
    const sent = Promise.withResolvers<void>();
    this.#lastSent = sent.promise;
    await before;
    using deadline = new Deadline(this.#options.env.clock, stop);
    // The timeout starts once the rate limiter lets the request through, and covers its retries.
    let isSent = false;
    const beforeSend = (): void => {
      sent.resolve();
      if (!isSent) deadline.set(ASK_TIMEOUT_MS, () => noResponse(ASK_TIMEOUT_MS));
      isSent = true;
    };
    const options = { ...(namespace && { namespace }), limit: 1, beforeSend, signal: deadline.signal };
    try {
      for await (const page of this.#client().list(metadataOf(type), options)) return page;
      return undefined;
    } finally {
      sent.resolve();
    }
  }

  /** Hands out the slots. Types with objects go first, and evict empty ones if there's no room. */
  #admit(): void {
    const waiting = this.#all().filter(({ watch, objects }) => !watch && objects !== undefined);
    if (waiting.length === 0) return;
    const watched = this.#all().filter(({ watch }) => watch);
    const empty = watched.filter(({ watch, objects }) => (watch?.slot.client.objects ?? objects) === 0);
    let room = MAX_WATCHED_TYPES - watched.length;
    for (const candidate of waiting.toSorted((a, b) => Number(a.objects === 0) - Number(b.objects === 0))) {
      const displaced = room === 0 && candidate.objects !== 0 ? empty.pop() : undefined;
      if (displaced) {
        this.#exclude(displaced, TOO_MANY_TYPES);
        displaced.objects = 0;
        room += 1;
      }
      // An empty type must leave a slot for each type that is still being counted, since that one may have objects.
      const reserved = candidate.objects === 0 ? this.#asking.size : 0;
      if (room > reserved) {
        this.#start(candidate);
        room -= 1;
      } else if (room === 0) {
        candidate.exclusion = TOO_MANY_TYPES;
        candidate.failure = undefined;
      }
    }
  }

  #start(candidate: SlotCandidate): void {
    const { clock } = this.#options.env;
    const stop = new AbortController();
    const endSlot = (exclusion: Exclusion): void => {
      if (stop.signal.aborted) return;
      this.#exclude(candidate, exclusion);
      this.#wake.abort();
    };
    const { type, client } = (candidate.watched ??= this.#guard(candidate));
    client.reset();
    candidate.watch = { slot: { type, client, signal: stop.signal, exclude: endSlot }, stop, since: clock.monotonic() };
  }

  #guard(candidate: SlotCandidate): Pick<WatchSlot, "type" | "client"> {
    const { maxObjects, env } = this.#options;
    const type = profiledType(candidate.type, undefined, "discovered");
    const onExclude = (exclusion: Exclusion): void => candidate.watch?.slot.exclude(exclusion);
    return {
      type,
      client: new GuardedClient({ client: this.#client(), type, maxObjects, clock: env.clock, onExclude }),
    };
  }

  #exclude(candidate: SlotCandidate, exclusion: Exclusion): void {
    const { clock } = this.#options.env;
    const { watch } = candidate;
    const watchedMs = watch?.slot.client.objects === undefined ? 0 : clock.monotonic() - watch.since;
    if (watchedMs > ASK_AGAIN_MS) candidate.retryMs = FIRST_RETRY_MS;
    const isUnreadable = exclusion.reason === "unreadable";
    const since = watchedMs < MAX_FAILING_MS ? candidate.failure?.since : undefined;
    candidate.failure = isUnreadable ? { message: exclusion.message, since: since ?? clock.now() } : undefined;
    candidate.askAt = this.#after(isUnreadable ? this.#nextRetryMs(candidate, exclusion) : ASK_AGAIN_MS);
    candidate.exclusion = exclusion;
    candidate.objects = candidate.watch = undefined;
    watch?.stop.abort();
  }

  #nextRetryMs(candidate: SlotCandidate, { message }: Exclusion): number {
    const { watch, retryMs } = candidate;
    const isCostly = watch !== undefined && refusalIn(message)?.cause !== "webhook-failed";
    if (isCostly) candidate.retryMs = Math.min(2 * retryMs, ASK_AGAIN_MS);
    return Math.max(isCostly ? retryMs : FIRST_RETRY_MS, RETRY_GAP_MS * this.unreadable().length);
  }

  /** Returns a due time with jitter, which spreads the requests of types that were excluded together. */
  #after(meanMs: number): number {
    const { clock, random } = this.#options.env;
    return clock.monotonic() + meanMs * (0.5 + random());
  }
}
