// Watches the whole namespace and the control plane, and explains the Jobs in it as `stalewatch jobs` would.
//
// That's needed to explain a problem: a failed Job is compared with its earlier runs, and a pod without a node may be
// the scheduler's fault. This file pulls in most of the sidecar, so observer.ts loads it on demand.
import { version } from "../../library/base/index.ts";
import { type DeepReadonly, type Job, resources } from "../../library/kube/index.ts";
import type { ThresholdRules } from "../../cluster/findings/index.ts";
import { pluralOf, type WatchedSource } from "../../cluster/sources/index.ts";
import type { JobsReport, Triage } from "../../jobs/index.ts";
import { ClusterMonitor } from "../../sidecar/index.ts";
import type { WaitContext, WaitRequest } from "./request.ts";

export class Diagnosis {
  readonly monitor: ClusterMonitor;
  readonly source: WatchedSource;
  readonly #namespaces: readonly string[];

  constructor(
    { namespace, logs, thresholds, terminationMessages = true }: WaitRequest & { thresholds: ThresholdRules },
    { cluster, env }: WaitContext,
    triage: Triage | undefined,
  ) {
    const namespaces = (this.#namespaces = [namespace]);
    const options = { cluster, namespaces, thresholds, terminationMessages, version, triage };
    this.monitor = new ClusterMonitor({ ...options, keepsDeletedFailures: true, showsLogs: logs }, env, "jobs");
    this.source = this.monitor.source;
  }

  /** Whether the first list of Jobs is complete. */
  hasListed(): boolean {
    const { caches } = this.source;
    return caches.of(resources.jobs).some((cache) => cache.hasSynced()) && caches.haveDelivered;
  }

  jobs(): readonly DeepReadonly<Job>[] {
    return this.source.list(resources.jobs);
  }

  lacksJobs(): boolean {
    const gaps = this.source.unread().list();
    return gaps.some(({ what }) => what === pluralOf(resources.jobs));
  }

  report(): JobsReport {
    return this.monitor.features.jobs({ all: true, namespaces: this.#namespaces });
  }

  /**
   * Returns everything here that a look depends on, to be compared by identity. If a look starts to read something else,
   * add that, or its changes won't be printed. Undefined while a list is being delivered, because nothing shows its progress.
   */
  inputs(): readonly unknown[] | undefined {
    const { source, features } = this.monitor;
    const caches = [...source.caches.of(resources.jobs), ...source.caches.of(resources.pods)];
    if (caches.some((cache) => cache.isDelivering())) return undefined;
    return [
      // Use the versions rather than an event handler, which wouldn't be called for an event that's being held back.
      ...caches.map((cache) => cache.lastStoreSyncResourceVersion()),
      source.caches.haveDelivered,
      source.outage()?.message,
      // A cache becomes stale without any event.
      ...this.monitor.unread().map(({ message }) => message),
      // A finding remains the same object until it is evaluated again, unless another feature explains it.
      ...features.findings({ all: true, areAged: false, namespaces: this.#namespaces }),
    ];
  }
}
