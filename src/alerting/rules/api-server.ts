import { WATCH_CACHE } from "../../library/status/index.ts";
import { promql, recentIncrease, relabel } from "../promql.ts";
import { API_SERVER_LAGS, holdRecords, STALE_ALERT, UNREACHABLE_ALERT, UNREACHABLE_FOR } from "./api-server-faults.ts";
import { listTemplate, type RuleGroup } from "./definition.ts";
import { fromSidecar } from "./lost-scrapes.ts";

/** The resource types in which the sidecar sees the API server lag. */
export const LAGGING_API_SERVER: string = `${fromSidecar(API_SERVER_LAGS)} == 1`;

const STALE = "resource:apiserver_stale_cache:group";
const READS = "apiserver_watch_cache_consistent_read_total";
const CHECKS = "apiserver_storage_consistency_checks_total";
const FAILED = `${CHECKS}{status="failure"}`;
const LATE_READS = "resource:apiserver_late_reads:group";
const FAILED_CHECKS = "resource:apiserver_failed_checks:group";

function readsOf(counter: string): string {
  return promql`max by (cluster, instance, resource) (sum without (group, success, fallback) (\n  ${recentIncrease(counter, 2)}\n))`;
}

/** Alerts for an API server that is unreachable, or whose watch cache, which feeds all other caches, is stale. */
export const apiServerRules: RuleGroup = {
  name: "stalewatch.apiserver",
  records: {
    [LATE_READS]: promql`# The types for which most consistent reads gave up on the watch cache after 3 s. It counts per replica of the
# API server, because one can be stale while the others answer most reads.
group by (cluster, resource) (
  (${readsOf(`${READS}{fallback=~"true|skipped"}`)} > 5)
  / ${readsOf(READS)}
  > 0.5
)`,
    [FAILED_CHECKS]: `# The types whose watch cache has failed a comparison with etcd. The counter appears with the value 1, which is
# not an increase, so a new series counts too.
group by (cluster, resource) (
  increase(${FAILED}[10m]) > 0
  or ${FAILED}
    unless last_over_time(${CHECKS}[1h] offset 10m)
    and ignoring (status) ${CHECKS} offset 10m
)`,
    [STALE]: promql`# The types whose watch cache is stale, according to the sidecar or to the API server itself.
group by (cluster, resource, problem) (
  ${relabel(`${LAGGING_API_SERVER} or ${LATE_READS}`, ["problem", "lags", "", ""])}
  or ${relabel(FAILED_CHECKS, ["problem", "differs from etcd", "", ""])}
)`,
  },
  alerts: [
    {
      ...STALE_ALERT,
      severity: "critical",
      expr: `max by (cluster) (
  stalewatch_cache_lag_lower_bound_seconds{name="${WATCH_CACHE.name}"} and on (cluster) ${STALE}
  or ${STALE}
)`,
      kept: { labels: "cluster", needsSidecar: true },
      when: "the API server's watch cache is lagging or doesn't match etcd",
      why: "The watch cache feeds every other cache, so there is one alert per cluster. Its value is the lag, or 1 if the lag is unknown.",
      summary: `The API server has a stale cache${listTemplate(`max_over_time(${STALE}{cluster=%q}[2m])`, "resource", { before: " of ", item: '{{ .Labels.resource }}{{ if ne .Labels.problem "lags" }} ({{ .Labels.problem }}){{ end }}' })}`,
      description:
        "{{ if gt $value 1.0 }}Changes arrive at least {{ $value | humanizeDuration }} late. {{ end }}All controllers that watch these objects are affected, and restarting them does not help.",
      page: "show=caches",
    },
    {
      ...UNREACHABLE_ALERT,
      severity: "critical",
      records: holdRecords(),
      recordsWith: holdRecords,
      expr: `${UNREACHABLE_FOR} > 0`,
      kept: { labels: "cluster", needsSidecar: true },
      when: "the API server isn't responding to the sidecar, or only returns server errors",
      why: "It doesn't fire as long as at least one sidecar replica gets responses.",
      summary: "Stalewatch cannot reach the API server",
      description:
        "Requests have failed for {{ $value | humanizeDuration }}. If the API server is down, controllers can't work and Jobs can't start. Alerts about Jobs, and about the controllers that it affects, wait until it responds.",
      next: "kubectl get --raw '/readyz?verbose'",
      page: "show=caches",
    },
  ],
};
