import { WATCH_CACHE } from "../../../runtime/status/index.ts";
import { withLabel } from "../promql.ts";
import { listTemplate, lookUp, type RuleGroup } from "./definition.ts";

export const API_SERVER_STALE = "StalewatchApiServerStale";
export const API_SERVER_UNREACHABLE = "StalewatchApiServerUnreachable";

/** The resource types in which the sidecar sees the API server lag. */
export const LAGGING_API_SERVER: string = `stalewatch_cache_state{name="${WATCH_CACHE.name}", state="lagging"} == 1`;

const STALE = "resource:apiserver_stale_cache:group";
const READS = "apiserver_watch_cache_consistent_read_total";
const CHECKS = "apiserver_storage_consistency_checks_total";
const FAILED = `${CHECKS}{status="failure"}`;
const LAG = `max(stalewatch_cache_lag_lower_bound_seconds{cluster=%q, name="${WATCH_CACHE.name}"})`;

/** Counts reads per replica of the API server, because one can be stale while the others answer most reads. */
function readsOf(selector: string): string {
  return `sum by (cluster, instance, resource) (increase(${selector}[2m]))`;
}

/** Alerts for an API server that is unreachable, or whose watch cache, which feeds all other caches, is stale. */
export const apiServerRules: RuleGroup = {
  name: "stalewatch.apiserver",
  records: {
    // A consistent read falls back to etcd, or is rejected, after it has waited 3 s for the cache. The counter of failed checks appears
    // with the value 1, which is not an increase.
    [STALE]: `group by (cluster, resource, problem) (
  ${withLabel("problem", "lags", LAGGING_API_SERVER)}
  or
  ${withLabel("problem", "lags", `(${readsOf(`${READS}{fallback=~"true|skipped"}`)} > 5) / ${readsOf(READS)} > 0.5`)}
  or
  ${withLabel(
    "problem",
    "differs from etcd",
    `increase(${FAILED}[10m]) > 0
  or
  (${FAILED} unless last_over_time(${CHECKS}[1h] offset 10m)) and ignoring (status) ${CHECKS} offset 10m`,
  )}
)`,
  },
  alerts: [
    {
      name: API_SERVER_STALE,
      severity: "critical",
      expr: `group by (cluster) (${STALE})`,
      // Fires before the alerts that it inhibits, and ends after them.
      for: "2m",
      keepFiringFor: "20m",
      when: "the watch cache of the API server lags, or differs from etcd",
      summary: `The API server has a stale cache of ${listTemplate(`group by (resource) (${STALE}{cluster=%q})`, "resource")}`,
      description: `Its cache of ${listTemplate(`${STALE}{cluster=%q}`, "resource", "{{ $s.Labels.resource }} {{ $s.Labels.problem }}")}.{{ with ${lookUp(LAG)} }} Changes arrive at least {{ . | first | value | humanizeDuration }} late.{{ end }} All controllers that watch these objects are affected, and restarting them does not help.`,
      dashboard: "controllers",
      page: "show=caches",
    },
    {
      name: API_SERVER_UNREACHABLE,
      severity: "critical",
      // One replica of the sidecar that gets answers is enough.
      expr: "min by (cluster) (stalewatch_api_server_unreachable_seconds) > 0",
      for: "5m",
      when: "the sidecar gets no answers from the API server, or only server errors",
      summary: "The API server does not answer Stalewatch",
      description:
        "Requests have failed for {{ $value | humanizeDuration }}. If the API server is down, no controller works and no Job starts. You get no alerts about Jobs or controllers until it answers.",
      next: "kubectl get --raw '/readyz?verbose'",
      dashboard: "controllers",
      page: "show=caches",
    },
  ],
};
