import type { MetricDefinition } from "../base/index.ts";

export const lagSources = ["active_job", "run_lease"] as const;

/** Where `LagGuard` found a reference to a Job: in the object's status, or in its run lease. */
export type LagSource = (typeof lagSources)[number];

export const lagLookupResults = ["stale_cache", "not_found", "no_reference"] as const;

/** `stale_cache`: the cache lacks the Job. `not_found`: the Job no longer exists. `no_reference`: nothing refers to a Job. */
export type LagLookupResult = (typeof lagLookupResults)[number];

export const lagChecksTotal: MetricDefinition<"controller" | "source" | "result"> = {
  name: "stalewatch_lag_guard_checks_total",
  type: "counter",
  help: "Total checks for Jobs that are missing from the cache, by where the reference was found and by result.",
  labels: { controller: "open", source: lagSources, result: lagLookupResults },
  stability: "BETA",
};

export const patternsMetrics: readonly MetricDefinition[] = [lagChecksTotal];
