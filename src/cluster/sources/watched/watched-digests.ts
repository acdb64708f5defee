import { pause, pauseUntilTick } from "../../../library/base/index.ts";
import {
  type Discovery,
  groupVersionOf,
  type KubeClient,
  parseLabelSelector,
  resourceName,
  type ServedTypes,
} from "../../../library/kube/index.ts";
import type { ThresholdRules } from "../../findings/index.ts";
import type { CoverageGap } from "../../../problems/index.ts";
import type { HeadWatch } from "../../../lag/index.ts";
import { type Digest, profiledType, type ProfiledType } from "../../profiles/index.ts";
import { ListedDetails } from "../details/listed-details.ts";
import type { ObjectLimit } from "../discovered/exclusions.ts";
import type { DiscoveredDigests } from "../discovered/discovered-digests.ts";
import { LinkReader } from "../links/link-reader.ts";
import type { RbacLinks } from "../links/links.ts";
import { findProfiledTypes, noLongerServed, type WantedTypes } from "../profiled-types.ts";
import type { DigestCoverage, DigestObserver, DigestSource } from "../source.ts";
import { StatusSchemas } from "../status-schemas.ts";
import { gapsAmong, sortedByType, type Unchecked, type UnreadableType } from "../unchecked.ts";
import { pluralOf, type Unread } from "../unread.ts";
import { DigestCache, type DigestCacheOptions } from "./digest-cache.ts";

/** Which objects to read for controllers. */
export interface DigestFilter extends Partial<Pick<WantedTypes, "profiles" | "isOnlyControlPlane">>, ObjectLimit {
  /** The user's thresholds. Digests keep the labels that these and `selector` select by. */
  readonly thresholds?: ThresholdRules | undefined;
  /** Digests keep these labels too, so that the alert about a failing object can reach its team. */
  readonly ownerLabels?: readonly string[];
  readonly selector?: string | undefined;
}

interface WatchedDigestsOptions
  extends DigestFilter, Pick<DigestCacheOptions, "namespaces" | "jobPods" | "env">, Pick<DigestSource, "headOf"> {
  readonly client: KubeClient;
  readonly discovery: Discovery;
  /** The reader of the discovered types. The caller runs it. */
  readonly discovered: DiscoveredDigests | undefined;
  /** Whether the requests of a type's informers are being forbidden. */
  readonly isForbidden?: (type: ProfiledType) => boolean;
  /** Returns the requested types that may lack a profile. Called repeatedly, because there may be more later. */
  readonly others?: () => WantedTypes["others"];
}

/**
 * How often we confirm waits, follow API discovery, and check whether any roles, Events or pods are due to be listed.
 */
const CONFIRM_INTERVAL_MS = 5_000;
const SYNC_POLL_MS = 10;

/**
 * Runs a `DigestCache` for each requested type that the cluster serves, and follows API discovery.
 *
 * If cert-manager is installed after the sidecar starts, the next discovery starts a cache for Certificates. If its CRD
 * is deleted later, that cache is removed. A type that fails doesn't affect the others.
 */
export class WatchedDigests implements DigestSource {
  readonly details: ListedDetails;
  readonly #options: WatchedDigestsOptions;
  readonly #linkReader: LinkReader;
  readonly #schemas: StatusSchemas;
  /** By `resourceName`. */
  readonly #caches: Map<string, DigestCache> = new Map();
  #unserved: readonly Unread[] = [
    { what: "profiles", namespace: null, required: true, message: "the resource types have not been discovered yet" },
  ];
  #unchecked: readonly Unchecked[] = [];
  /** Types whose CRD was deleted while we watched them. A type is removed from here when it's served again. */
  readonly #removed: Set<string> = new Set();
  #observer: DigestObserver | undefined;
  #hasStarted = false;
  #served: ServedTypes | undefined;

  constructor(options: WatchedDigestsOptions) {
    this.#options = options;
    this.#linkReader = new LinkReader(options);
    this.#schemas = new StatusSchemas(options);
    this.details = new ListedDetails(options);
  }

  follow(observer: DigestObserver): void {
    this.#observer = observer;
  }

  /**
   * Keeps the caches in line with API discovery, and confirms waits every five seconds. Nothing that happens in the
   * cluster makes it reject.
   */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const { discovery, env } = this.#options;
    let applied: ServedTypes | undefined;
    let wanted = "";
    const reading = this.#keepReading(signal);
    try {
      do {
        const served = await discovery.next(signal);
        const others = (this.#options.others?.() ?? []).map(resourceName).join();
        if (served && (served !== applied || others !== wanted)) {
          applied = served;
          wanted = others;
          await this.update(served, signal);
          this.#hasStarted = true;
          void this.readLinks(signal);
        }
        await this.confirm(signal);
        await Promise.all(Array.from(this.#caches.values(), (cache) => cache.recover(signal)));
      } while (await pauseUntilTick(env.clock, CONFIRM_INTERVAL_MS, signal));
    } finally {
      await this.close();
    }
    await reading;
  }

  /** Refreshes the roles, Events and pods in a loop of its own, because their slow lists must not delay a confirmation. */
  async #keepReading(signal: AbortSignal): Promise<void> {
    while (await pauseUntilTick(this.#options.env.clock, CONFIRM_INTERVAL_MS, signal))
      await Promise.all([this.readLinks(signal), this.details.refresh(signal)]);
  }

  /** Lists the roles if that is due. Never rejects. */
  async readLinks(signal: AbortSignal): Promise<void> {
    if (!this.#options.isOnlyControlPlane) await this.#linkReader.refresh(signal);
  }

  relistRolesSoon(): void {
    this.#linkReader.noteTrouble();
  }

  links(): RbacLinks {
    return this.#linkReader.links;
  }

  /**
   * Starts and stops caches to match the served types, and retries those that were forbidden. A caller that doesn't use
   * `run` calls this, `confirm` and `close` itself.
   */
  async update(served: ServedTypes, signal: AbortSignal): Promise<void> {
    const observer = this.#observer;
    if (!observer) return;
    const { profiles = [], others, thresholds = [], selector = "" } = this.#options;
    const withStatus = await this.#typesWithStatus(served, signal);
    const wanted = { ...this.#options, profiles, others: others?.() ?? [], withStatus };
    const { types, unread, candidates, unchecked } = findProfiledTypes(served, wanted);
    const names = new Set(types.map(({ type }) => resourceName(type)));
    for (const [name, cache] of this.#caches) {
      if (names.has(name)) continue;
      this.#caches.delete(name);
      this.#removed.add(pluralOf(cache.type));
      await cache.remove();
    }
    const keptLabels = [
      ...(this.#options.ownerLabels ?? []),
      ...thresholds.flatMap(({ labels }) => labels?.keys ?? []),
      ...parseLabelSelector(selector).keys,
    ];
    for (const { type, profile } of types) {
      this.#removed.delete(pluralOf(type));
      if (this.#caches.has(resourceName(type))) continue;
      const options = { ...this.#options, observer, keptLabels, onNewAccount: () => this.#linkReader.noteWorkload() };
      this.#caches.set(resourceName(type), new DigestCache(profiledType(type, profile), options));
    }
    this.#served = served;
    this.#unserved = unread;
    this.#unchecked = unchecked;
    this.#linkReader.setTypes([...types.map(({ type }) => type), ...candidates], served);
    for (const type of candidates) this.#removed.delete(pluralOf(type));
    this.#options.discovered?.update(candidates, { observer, keptLabels });
    for (const cache of this.#caches.values()) await cache.open(signal);
  }

  /** Reads no definition unless the types without a profile are checked. */
  async #typesWithStatus(served: ServedTypes, signal: AbortSignal): Promise<WantedTypes["withStatus"]> {
    const { discovered, isOnlyControlPlane } = this.#options;
    return discovered && !isOnlyControlPlane ? await this.#schemas.typesWithStatus(served, signal) : undefined;
  }

  /** Whether `run` has tried to discover the types, and has started their caches. */
  get hasStarted(): boolean {
    return this.#hasStarted;
  }

  /** Resolves when `isSettled`, or after the abort. */
  async whenSettled(signal: AbortSignal): Promise<void> {
    while (!this.isSettled && !signal.aborted) await pause(this.#options.env.clock, SYNC_POLL_MS, signal);
  }

  /** Whether each cache has synced or failed. */
  get isSettled(): boolean {
    return [...this.#caches.values()].every((cache) => cache.isSettled);
  }

  /** Compares the waiting objects with a live read. A finding appears only after that, because the watch may have missed a change. */
  async confirm(signal: AbortSignal): Promise<void> {
    await Promise.all(Array.from(this.#caches.values(), (cache) => cache.confirm(signal)));
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#caches.values(), (cache) => cache.close()));
  }

  coverageOf(type: ProfiledType, namespaces: readonly string[]): DigestCoverage {
    const { discovered } = this.#options;
    if (discovered && !type.policy.isRequested) return discovered.coverageOf(type);
    return this.#caches.get(resourceName(type))?.coverage(namespaces) ?? { knownUntil: this.#options.env.clock.now() };
  }

  unread(): readonly Unread[] {
    return [...this.#unserved, ...[...this.#caches.values()].flatMap((cache) => cache.unread())];
  }

  /** An aggregated API that is down is in most clusters, so its types count as skipped, and not as unreadable. */
  unchecked(): readonly Unchecked[] {
    const broken = this.#brokenGroups();
    const discovered = (this.#options.discovered?.unchecked() ?? []).map((one): Unchecked => {
      const isBroken = one.reason === "unreadable" && broken.some((group) => one.type.endsWith(`.${group}`));
      return isBroken ? { ...one, reason: "skipped", message: "its API is unavailable" } : one;
    });
    return sortedByType(this.#unchecked, discovered);
  }

  /** Returns the API groups whose discovery fails, although that of the others works. */
  #brokenGroups(): readonly string[] {
    return (this.#served?.unread ?? []).map(({ apiVersion }) => groupVersionOf(apiVersion).group);
  }

  gaps(): readonly CoverageGap[] {
    const { discovered, isForbidden } = this.#options;
    if (!this.#served || this.#served.failure !== undefined) return [{}];
    const requested = [...this.#caches.values()].flatMap((cache) => cache.gaps(isForbidden?.(cache.type) === true));
    return [...requested, ...gapsAmong(discovered?.unchecked() ?? [])];
  }

  unreadable(): readonly UnreadableType[] {
    const requested = [...this.#caches.values()].flatMap((cache) => cache.unreadable());
    return [...requested, ...(this.#options.discovered?.unreadable() ?? [])];
  }

  /** Whether the role leaves out a type with a built-in profile. One that the user has named must be readable. */
  isOutsideRole({ what, namespace }: Unread): boolean {
    return [...this.#caches.values()].some(
      ({ type, forbiddenIn }) =>
        type.policy.isBuiltIn && pluralOf(type) === what && forbiddenIn.has(namespace ?? undefined),
    );
  }

  notes(): readonly string[] {
    return Array.from(this.#removed, noLongerServed);
  }

  headOf(type: ProfiledType, object: Digest): Pick<HeadWatch, "table" | "unreliableReason"> | undefined {
    return this.#options.headOf?.(type, object);
  }
}
