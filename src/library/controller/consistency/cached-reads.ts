import type { Meter } from "../../base/index.ts";
import type { Informer, Lister } from "../../cache/index.ts";
import type { KubeObject } from "../../kube/index.ts";
import type { CachedResource } from "../caches.ts";
import { correctedReads } from "../metrics.ts";

export interface CachedReadsOptions {
  readonly controller: string;
  /** False if the controller's feature gate is off. It then reads the caches alone. */
  readonly seesPendingWrites: boolean;
  readonly meter: Meter;
}

/** Provides the listers behind `cached`, and counts the reads that the process's pending writes have corrected. */
export class CachedReads {
  /** Since the owner last reset it. */
  corrected = 0;
  readonly #options: CachedReadsOptions;
  readonly #listers: Map<Informer, Lister<KubeObject>> = new Map();

  constructor(options: CachedReadsOptions) {
    this.#options = options;
  }

  lister<T extends KubeObject>(cached: CachedResource): Lister<T> {
    return (this.#listers.get(cached.cache) ?? this.#add(cached)) as Lister<T>;
  }

  #add({ cache, resource: { group, resource } }: CachedResource): Lister<KubeObject> {
    const { controller, seesPendingWrites, meter } = this.#options;
    const count = (): void => {
      this.corrected += 1;
      meter.counter(correctedReads).labels({ controller, group, resource }).inc();
    };
    const lister = seesPendingWrites ? cache.overlay(count) : cache.lister;
    this.#listers.set(cache, lister);
    return lister;
  }
}
