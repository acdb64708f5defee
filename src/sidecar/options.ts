import type { FeatureOptions } from "../reports/index.ts";
import type { LiveOptions } from "../jobs/index.ts";
import { LAG_BUDGET_MS } from "../lag/index.ts";
import type { WatchedOptions } from "../cluster/sources/index.ts";

/** What to watch in a cluster, and how. */
export interface MonitorOptions
  extends
    Omit<
      WatchedOptions,
      keyof typeof defaults | "thresholds" | "isOnlyControlPlane" | "triesAllLeases" | "skipsDiscoveredTypes"
    >,
    Omit<LiveOptions, "logLineOf" | "table">,
    FeatureOptions {
  readonly lagBudgetMs?: number;
  readonly targetIntervalMs?: number;
  /** If true, /readyz fails while a cache is stale. Defaults to false. */
  readonly strictReadiness?: boolean;
  /** Saves the last lines of containers that fail or are stopped, in memory. Defaults to false. */
  readonly keepLogs?: boolean;
  /** Exports the line of a kept log that names the cause, so that alerts can quote it. Implies `keepLogs`. Defaults to false. */
  readonly alertLogLine?: boolean;
  /** Reads what is new in the logs of the workloads that run controllers, and keeps their errors in memory. Defaults to false. */
  readonly controllerLogs?: boolean;
  /** The namespaces in which `controllerLogs` reads. Defaults to all. */
  readonly controllerLogsNamespaces?: readonly string[];
}

/** Values of unset options, here and on the command line. */
export const defaults: Readonly<Record<"syncPeriodMs" | "lagBudgetMs" | "targetIntervalMs" | "maxSeries", number>> = {
  // As in controller-runtime. Requeues cover what changes with time.
  syncPeriodMs: 10 * 60 * 60_000,
  lagBudgetMs: LAG_BUDGET_MS,
  targetIntervalMs: 15_000,
  maxSeries: 5_000,
};
