import type { OwnerOptions } from "../objects/index.ts";
import type { ThresholdRules } from "../findings/index.ts";
import type { Profile } from "../controllers/index.ts";
import type { Cluster } from "../../runtime/kube/index.ts";
import { LAG_BUDGET_MS } from "../lag/index.ts";
import type { Target, TargetGroup } from "../targets/index.ts";

/** A resource type as it appears in API paths. */
export interface WatchedResource {
  /** "" is the core group. */
  readonly group: string;
  readonly version: string;
  /** Plural, such as `deployments`. */
  readonly resource: string;
}

/** What to watch in a cluster, and how. */
export interface MonitorOptions extends Partial<OwnerOptions> {
  /** The caller closes its connections after `run` has returned. */
  readonly cluster: Pick<Cluster, "server" | "transport">;
  /** Defaults to all namespaces. */
  readonly namespaces?: readonly string[];
  /** Types to cache in addition to those that the checks need. Only their metadata is cached. */
  readonly watchResources?: readonly WatchedResource[];
  readonly syncPeriodMs?: number;
  /** Interval between probes of the API server. 0 disables probes; lag then has no upper bound. Defaults to probes on demand. */
  readonly probeIntervalMs?: number | undefined;
  /** Lag up to which a cache counts as fresh. */
  readonly lagBudgetMs?: number;
  /** Processes whose caches are monitored too. Closed when `run` returns. */
  readonly targets?: readonly (Target | TargetGroup)[];
  readonly targetIntervalMs?: number;
  /** Number of Jobs that are evaluated concurrently. */
  readonly concurrency?: number;
  /** Requests per second to the API server. Defaults to no limit. */
  readonly qps?: number;
  readonly burst?: number;
  readonly featureGates?: string;
  /** Overrides the thresholds of checks. */
  readonly thresholds?: ThresholdRules;
  /** Profiles of more resource types. They replace built-in ones for the same type. */
  readonly profiles?: readonly Profile[];
  /** A label selector for the objects that count for controllers. */
  readonly selector?: string | undefined;
  /** The zone of CronJobs without `timeZone`. Defaults to what their runs show. */
  readonly cronTimeZone?: string;
  /** Shows what failed containers wrote at their end, which may contain secrets. Defaults to true. */
  readonly terminationMessages?: boolean;
  /** A folder that survives a restart of the process. Keeps ages for which the API has no timestamp. Defaults to none. */
  readonly stateDir?: string;
  /** Also measures the delays of objects that existed before the start, if they are younger than this. Defaults to 0. */
  readonly delayHistoryMs?: number;
  /** If true, /readyz fails while a cache is stale. Defaults to false. */
  readonly strictReadiness?: boolean;
  /** Sent in the user agent and exported as `stalewatch_build_info`. */
  readonly version: string;
}

/** Values of unset options, here and on the command line. */
export const defaults: Readonly<
  Record<"syncPeriodMs" | "lagBudgetMs" | "targetIntervalMs" | "concurrency" | "maxSeries", number>
> = {
  // As in controller-runtime. Requeues cover what changes with time.
  syncPeriodMs: 10 * 60 * 60_000,
  lagBudgetMs: LAG_BUDGET_MS,
  targetIntervalMs: 15_000,
  concurrency: 2,
  maxSeries: 5_000,
};

/** The `name` label of the caches of a namespace. Several namespaces need several names, because their caches have the same types. */
export function cacheName(namespaces: readonly string[], namespace: string | undefined): string {
  return namespaces.length > 1 && namespace !== undefined ? `stalewatch-${namespace}` : "stalewatch";
}

/** The field of an answer that says that it does not cover all namespaces. */
export function scopeOf({ namespaces = [] }: MonitorOptions): Pick<MonitorOptions, "namespaces"> {
  return namespaces.length > 0 ? { namespaces } : {};
}
