import { resources } from "../../library/kube/index.ts";
import type { ClusterMonitor } from "../../sidecar/index.ts";
import type { AwaitedJobs } from "./awaited-jobs.ts";

/** Notices each change of what a look reads, at a fraction of its cost. */
export class Changes {
  readonly #monitor: ClusterMonitor;
  readonly #awaited: AwaitedJobs;
  readonly #namespace: string;
  /** Undefined if they may have changed unnoticed. */
  #inputs: readonly unknown[] | undefined;

  constructor(monitor: ClusterMonitor, awaited: AwaitedJobs, namespace: string) {
    this.#monitor = monitor;
    this.#awaited = awaited;
    this.#namespace = namespace;
  }

  /** Returns whether anything may have changed since the last call. */
  take(): boolean {
    const before = this.#inputs;
    const inputs = (this.#inputs = this.#currentInputs());
    return !before || inputs?.length !== before.length || inputs.some((input, index) => input !== before[index]);
  }

  /** Undefined while a list is delivered or a log is read, because nothing shows their progress. */
  #currentInputs(): readonly unknown[] | undefined {
    const { source, features, logs } = this.#monitor;
    const caches = [...source.caches.of(resources.jobs), ...source.caches.of(resources.pods)];
    if (logs?.isIdle === false || caches.some((cache) => cache.isDelivering())) return undefined;
    return [
      // Unlike an event handler, the version does not wait for an event that is held.
      ...caches.map((cache) => cache.lastStoreSyncResourceVersion()),
      source.caches.haveDelivered,
      ...this.#awaited.list(),
      source.outage()?.message,
      // A cache becomes stale without any event.
      ...this.#monitor.unread().map(({ message }) => message),
      // A finding remains the same object until it is evaluated again, unless another feature explains it.
      ...features.findings({ all: true, areAged: false, namespaces: [this.#namespace] }),
    ];
  }
}
