import { pause } from "../../../runtime/base/index.ts";
import {
  type Discovery,
  type Outage,
  parseLabelSelector,
  resourceName,
  type ServedTypes,
} from "../../../runtime/kube/index.ts";
import { pluralOf, type Unread, unreadIn } from "../../jobs/index.ts";
import type { ControllersAnswer } from "../../controllers/answer.ts";
import { Controllers, type ControllersOptions, type ControllersQuery } from "../../controllers/shares.ts";
import { findProfiledTypes, type WantedTypes } from "../profiled-types.ts";
import type { Profile } from "../../profiles/profile.ts";
import { profiledType } from "../../profiles/profiled-type.ts";
import { TypeCache, type TypeCacheOptions } from "./type-cache.ts";

export interface WatchedControllersOptions
  extends
    Pick<TypeCacheOptions, "client" | "namespaces" | "jobPods" | "env">,
    Omit<ControllersOptions, "env" | "startedAt"> {
  readonly profiles: readonly Profile[];
  readonly discovery: Discovery;
  /** Called repeatedly, because there may be more. */
  readonly others?: () => WantedTypes["others"];
}

/** What keeps the API server from sending changes at once. */
interface ServerState {
  /** The lag of its watch cache. */
  readonly atMostMs: number;
  readonly problem?: string | undefined;
  readonly outage?: Outage | undefined;
}

const CONFIRM_INTERVAL_MS = 5_000;

/** Watches all types with a profile that a cluster serves. A type that cannot be read affects no other. */
export class WatchedControllers {
  readonly #options: WatchedControllersOptions;
  readonly #controllers: Controllers;
  /** By `resourceName`. */
  readonly #caches: Map<string, TypeCache> = new Map();
  #unserved: readonly Unread[] = [
    { what: "profiles", namespace: null, required: true, message: "the resource types have not been discovered yet" },
  ];
  /** Types whose definition was deleted while they were watched. */
  readonly #removed: Set<string> = new Set();
  #hasStarted = false;

  constructor(options: WatchedControllersOptions) {
    this.#options = options;
    this.#controllers = new Controllers({ ...options, startedAt: options.env.clock.now() });
  }

  /** Resolves after the abort. The state of the cluster never makes it reject. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const { discovery, env } = this.#options;
    let applied: ServedTypes | undefined;
    let wanted = "";
    try {
      do {
        const served = await discovery.next(signal);
        const others = (this.#options.others?.() ?? []).map(resourceName).join();
        if (served && (served !== applied || others !== wanted)) {
          [applied, wanted] = [served, others];
          await this.update(served, signal);
          this.#hasStarted = true;
        }
        await this.confirm(signal);
      } while (await pause(env.clock, CONFIRM_INTERVAL_MS, signal));
    } finally {
      await this.close();
    }
  }

  /**
   * Starts and stops caches, as the served types require, and tries those again that were forbidden. A caller without `run` calls this,
   * `confirm` and `close` itself.
   */
  async update(served: ServedTypes, signal: AbortSignal): Promise<void> {
    const { profiles, namespaces, others, thresholds = [], selector = "" } = this.#options;
    const { types, unread } = findProfiledTypes(served, { profiles, namespaces, others: others?.() ?? [] });
    const names = new Set(types.map(({ type }) => resourceName(type)));
    for (const [name, cache] of this.#caches) {
      if (names.has(name)) continue;
      this.#caches.delete(name);
      this.#removed.add(pluralOf(cache.type));
      await cache.close();
    }
    const keptLabels = [
      ...thresholds.flatMap(({ labels }) => labels?.keys ?? []),
      ...parseLabelSelector(selector).keys,
    ];
    for (const { type, profile } of types) {
      this.#removed.delete(pluralOf(type));
      if (this.#caches.has(resourceName(type))) continue;
      const options = { ...this.#options, controllers: this.#controllers, keptLabels };
      this.#caches.set(resourceName(type), new TypeCache(profiledType(type, profile), options));
    }
    this.#unserved = unread;
    for (const cache of this.#caches.values()) await cache.open(signal);
  }

  /** `run` has tried to discover the types, and has started their caches. */
  get hasStarted(): boolean {
    return this.#hasStarted;
  }

  /** Each cache has its first list, or has failed. */
  get isSettled(): boolean {
    return [...this.#caches.values()].every((cache) => cache.isSettled);
  }

  /** No finding appears before this has confirmed it. */
  async confirm(signal: AbortSignal): Promise<void> {
    await Promise.all(Array.from(this.#caches.values(), (cache) => cache.confirm(signal)));
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#caches.values(), (cache) => cache.close()));
  }

  get lastWriteAt(): number {
    return this.#controllers.lastWriteAt;
  }

  hasPendingLoop(now: number, until: number): boolean {
    return this.#controllers.hasPendingLoop(now, until);
  }

  /** A controller cannot answer a change before the API server has sent it, so the lag of the API server does not count as waiting. */
  answer(
    query: Omit<ControllersQuery, "coverageOf">,
    server: ServerState = { atMostMs: 0 },
  ): Omit<ControllersAnswer, "at" | "namespaces"> {
    const { namespaces = [], now } = query;
    const { outage } = server;
    const problem = outage?.until === null ? "the API server is unavailable" : server.problem;
    const coverageOf: ControllersQuery["coverageOf"] = (type) => {
      const own = this.#caches.get(resourceName(type))?.coverage(namespaces);
      return { knownUntil: (own?.knownUntil ?? now) - server.atMostMs, problem: problem ?? own?.problem };
    };
    const { controllers, notes } = this.#controllers.answer({ ...query, coverageOf });
    const unread = [...this.#unserved, ...[...this.#caches.values()].flatMap((cache) => cache.unread())];
    const removed = Array.from(
      this.#removed,
      (name) => `the API server no longer serves ${name}, so its controller is not checked`,
    );
    return { controllers, notes: [...notes, ...removed], unread: unreadIn(unread, namespaces), outage };
  }
}
