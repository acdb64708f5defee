import { type Env, Supervisor } from "../../../runtime/base/index.ts";
import type { ProfiledType, ServedType } from "../../profiles/index.ts";
import { Admissions, type AdmissionsOptions } from "../found/admissions.ts";
import type { Delivery, FoundDigests } from "../found/found-digests.ts";
import { NOT_LISTED_YET } from "../found/refusals.ts";
import type { Coverage } from "../source.ts";
import type { Unchecked } from "../unchecked.ts";
import { pluralOf } from "../unread.ts";
import { FoundCache } from "./found-cache.ts";

interface WatchedFoundOptions extends AdmissionsOptions {
  readonly env: Env;
}

/** Watches the found types that are admitted. Nothing else waits for it. */
export class WatchedFound implements FoundDigests {
  readonly #options: WatchedFoundOptions;
  readonly #admissions: Admissions;
  readonly #caches: Map<ProfiledType, FoundCache> = new Map();
  #delivery: Delivery | undefined;

  constructor(options: WatchedFoundOptions) {
    this.#options = options;
    this.#admissions = new Admissions(options);
  }

  update(candidates: readonly ServedType[], delivery: Delivery): void {
    this.#delivery = delivery;
    this.#admissions.setCandidates(candidates);
  }

  /** Resolves after the abort. The state of the cluster never makes it reject. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const tasks = new Supervisor(signal);
    const apply = (): void => {
      const delivery = this.#delivery;
      for (const admission of this.#admissions.admitted()) {
        if (!delivery || this.#caches.has(admission.type)) continue;
        const cache = new FoundCache(admission, { ...this.#options, ...delivery });
        this.#caches.set(admission.type, cache);
        tasks.start(() => cache.run().finally(() => this.#caches.delete(admission.type)));
      }
      tasks.start(() => this.confirm());
    };
    tasks.start((stop) => this.#admissions.run(stop, apply));
    await tasks.ended();
  }

  /** Each type is delivered, or has failed. */
  get isSettled(): boolean {
    return this.#admissions.isSettled && this.#unlisted().length === 0;
  }

  /** No finding appears before this has confirmed it. */
  async confirm(): Promise<void> {
    await Promise.all(Array.from(this.#caches.values(), (cache) => cache.confirm()));
  }

  coverageOf(type: ProfiledType): Coverage {
    return { knownUntil: this.#caches.get(type)?.confirmedAt ?? Number.NEGATIVE_INFINITY };
  }

  unchecked(): readonly Unchecked[] {
    const unlisted = this.#unlisted().map((type) => ({ type: pluralOf(type), ...NOT_LISTED_YET }));
    return [...this.#admissions.unchecked(), ...unlisted];
  }

  #unlisted(): readonly ProfiledType[] {
    return this.#admissions.admitted().flatMap(({ type }) => (this.#caches.get(type)?.isDelivered ? [] : type));
  }
}
