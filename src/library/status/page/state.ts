import type { Outage } from "../../kube/index.ts";
import type { Recommendation } from "../../tuning/index.ts";
import type { CacheView, IntervalView, LateRequeuesView, QueueView } from "../reports.ts";
import { isWatchCache } from "../watch-cache.ts";

/** What every page shows; parts add fields. Its size is limited, whatever the size of the cluster. Only the page may rely on its fields. */
export interface PageState {
  readonly at: string;
  readonly process: ProcessInfo;
  /** If some list was too long to send whole: the search (see `searchOf`) whose matches it includes. */
  readonly cutFor: string | null;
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
  /** How the user starts Stalewatch in a shell, such as `npx stalewatch`. */
  readonly program?: string;
  /** The lag above which a cache is stale. */
  readonly lagBudgetSeconds?: number;
  /** False if nothing has read the metrics for some minutes. */
  readonly isScraped: boolean;
  /** Whether a Prometheus selects the ServiceMonitor. Empty while the process is scraped. */
  readonly scrapeNotes: readonly string[];
}

export interface PageCache extends Pick<
  CacheView,
  "target" | "resource" | "state" | "message" | "reason" | "remedy" | "history"
> {
  readonly lower: number | null;
  readonly upper: number | null;
  /** The API server's watch cache, which is listed only while it is behind etcd. */
  readonly isServer?: boolean;
  /** A cache of Secrets whose state is unknown. */
  readonly isUnmeasurable?: boolean;
  /** Only for caches of this process. */
  readonly own?: {
    readonly synced: boolean;
    readonly lastError: string | null;
    /** Empty before the first list. */
    readonly version: string;
    readonly objects: number;
  };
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

/** What the page of a Manager shows. */
export interface ManagerState extends PageState {
  readonly ownControllers: readonly OwnController[];
}

/** A controller in this process. Reconciles are counted since its start. */
export interface OwnController {
  readonly name: string;
  /** Includes those that were skipped. */
  readonly reconciles: number;
  readonly skipped: number;
  readonly waitsForOwnWrites: boolean;
  /** Number of objects that wait now, for any cache. */
  readonly waitingForCache: number;
  /** The types whose cache has caused a skip. `waitSeconds` is the longest wait in progress, or 0. */
  readonly skips: readonly { readonly resource: string; readonly count: number; readonly waitSeconds: number }[];
  readonly intervals: readonly IntervalView[];
}

/** Such as `jobs.batch`. */
export function resourceText({ group, resource }: Pick<CacheView, "group" | "resource">): string {
  return group ? `${resource}.${group}` : resource;
}

export function pageCache(cache: CacheView): PageCache {
  const { target, state, message, reason, remedy, informer, storeResourceVersion: version } = cache;
  return {
    target,
    resource: resourceText(cache),
    state,
    message,
    ...(reason && remedy && { reason, remedy }),
    lower: cache.lagLowerBoundSeconds,
    upper: cache.lagUpperBoundSeconds,
    history: state === "lagging" || state === "stalled" ? cache.history : [],
    ...(isWatchCache(cache) && { isServer: true }),
    ...(informer && {
      own: { synced: informer.synced, lastError: informer.lastError, version, objects: informer.objects },
    }),
  };
}

export function pageQueue({ controller, totals, processing }: QueueView): PageQueue {
  return { controller, target: null, ...totals, longestSeconds: processing[0]?.ageSeconds ?? 0 };
}
