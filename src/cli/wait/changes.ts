import { resources } from "../../library/kube/index.ts";
import type { ClusterMonitor } from "../../sidecar/index.ts";
import type { AwaitedJobs } from "./awaited-jobs.ts";

/**
 * Tells cheaply whether anything has changed since the last look, so that waiting an hour for a Job costs almost no
 * CPU.
 *
 * We keep a list of everything that a look depends on, such as cache versions and findings, and compare it by identity.
 * If a look starts to read something else, add that here, or its changes won't be printed.
 */
export class Changes {
  readonly #monitor: ClusterMonitor;
  readonly #awaited: AwaitedJobs;
  readonly #namespace: string;
  /** The inputs at the last call. Undefined if they could have changed without our noticing. */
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

  /** Undefined while a list is being delivered or a log is being read, because nothing shows their progress. */
  #currentInputs(): readonly unknown[] | undefined {
    const { source, features, logs } = this.#monitor;
    const caches = [...source.caches.of(resources.jobs), ...source.caches.of(resources.pods)];
    if (logs?.isIdle === false || caches.some((cache) => cache.isDelivering())) return undefined;
    return [
      // Use the versions rather than an event handler, which wouldn't be called for an event that's being held back.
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
