import type { Outage } from "../../kube/index.ts";
import type { Recommendation } from "../../tuning/index.ts";
import type { CacheView, LateRequeuesView, QueueView } from "../answers.ts";
import { isWatchCache } from "../watch-cache.ts";

/** What every page shows; parts add fields. Its size is limited, whatever the size of the cluster. Only the page may rely on its fields. */
export interface PageState {
  readonly at: string;
  readonly process: ProcessInfo;
  /** The page says it once, instead of each thing that it could not read. */
  readonly outage: Outage | null;
  readonly caches: readonly PageCache[];
  readonly queues: readonly PageQueue[];
  /** Queues of other processes. */
  readonly otherQueues?: readonly PageQueue[];
  readonly lateRequeues: readonly LateRequeuesView[];
  readonly syncPeriods: readonly Recommendation[];
}

export interface ProcessInfo {
  /** Such as "All namespaces". */
  readonly scope: string;
  /** Undefined if the process measures no lag. */
  readonly lagBudgetSeconds?: number;
  /** False if nothing has read the metrics for some minutes. */
  readonly isScraped: boolean;
  /** Whether a Prometheus selects the ServiceMonitor. Empty while the process is scraped. */
  readonly scrapeNotes: readonly string[];
}

export interface PageCache extends Pick<CacheView, "target" | "resource" | "state" | "message" | "history"> {
  readonly lower: number | null;
  readonly upper: number | null;
  /** The API server's watch cache, which is listed only while it is behind etcd. */
  readonly isServer?: boolean;
  /** Only for caches of this process. */
  readonly own?: { readonly synced: boolean; readonly lastError: string | null };
}

export interface PageQueue {
  readonly controller: string;
  /** Null for this process. The metrics of a target have no numbers of running and delayed keys. */
  readonly target: string | null;
  readonly depth: number;
  readonly processing: number | null;
  readonly waiting: number | null;
  readonly longestSeconds: number;
}

export function pageCache(cache: CacheView): PageCache {
  const { target, group, resource, state, message, informer } = cache;
  return {
    target,
    resource: group ? `${resource}.${group}` : resource,
    state,
    message,
    lower: cache.lagLowerBoundSeconds,
    upper: cache.lagUpperBoundSeconds,
    history: state === "lagging" || state === "stalled" ? cache.history : [],
    ...(isWatchCache(cache) && { isServer: true }),
    ...(informer && { own: { synced: informer.synced, lastError: informer.lastError } }),
  };
}

export function pageQueue({ controller, totals, processing }: QueueView): PageQueue {
  return { controller, target: null, ...totals, longestSeconds: processing[0]?.ageSeconds ?? 0 };
}
