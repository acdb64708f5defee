import { WATCH_CACHE } from "../../library/status/index.ts";
import { promql, recentIncrease, relabel } from "../promql.ts";
import {
  behindRecords,
  cutOffRecords,
  SUSTAINED_LAG,
  SUSTAINED_OUTAGE,
  UNREACHABLE_SECONDS,
  whileNotifying,
} from "./api-server-faults.ts";
import { type Hold, listTemplate, type Overrides, type Records, type RuleGroup } from "./definition.ts";
import { fromSidecar, last } from "./lost-scrapes.ts";

/** The resource types in which the sidecar sees the API server lag. */
export const LAGGING_API_SERVER: string = `${fromSidecar(`stalewatch_cache_state{name="${WATCH_CACHE.name}", state="lagging"}`)} == 1`;

const STALE = "resource:apiserver_stale_cache:group";
const READS = "apiserver_watch_cache_consistent_read_total";
const CHECKS = "apiserver_storage_consistency_checks_total";
const FAILED = `${CHECKS}{status="failure"}`;
const LATE_READS = "resource:apiserver_late_reads:group";
const FAILED_CHECKS = "resource:apiserver_failed_checks:group";

/**
 * For the alerts that wait only a minute. An API server that freezes stalls every cache after 90 s, so they would page at the same time
 * as its own alert, before the usual hold begins. This one starts at a minute of lag, and lasts for the first 5 minutes at most.
 */
export const LAG_BEGINNING: Hold = {
  on: "cluster",
  series: `(
  stalewatch_cache_lag_lower_bound_seconds{name="${WATCH_CACHE.name}"} > 60
  and on (cluster) stalewatch_cache_state{name="${WATCH_CACHE.name}", state="lagging"} == 1
  unless on (cluster) last_over_time(${STALE}[10m] offset 5m)
)`,
};

function readsOf(counter: string): string {
  return promql`max by (cluster, instance, resource) (sum without (group, success, fallback) (\n  ${recentIncrease(counter, 2)}\n))`;
}

const STALE_ALERT = { name: "StalewatchApiServerStale", for: "2m" } as const;
const UNREACHABLE_ALERT = { name: "StalewatchApiServerUnreachable", for: "5m" } as const;

const OUTAGE: string = `min by (cluster) (${last(UNREACHABLE_SECONDS)}) > 0`;

/** A cache that differs from etcd is replaced at once, so it explains no lasting symptom. */
function sustainedLag(overrides?: Overrides): Records {
  const comment = "The clusters whose API server has lagged for long enough to raise the next alert.";
  const condition = `group by (cluster) (${STALE}{problem="lags"})`;
  return { ...whileNotifying(STALE_ALERT, { record: SUSTAINED_LAG, comment, condition }, overrides), ...behindRecords };
}

function sustainedOutage(overrides?: Overrides): Records {
  const comment = "When the outage began, once it has lasted long enough to raise the next alert.";
  const condition = `time() - (${OUTAGE})`;
  return {
    ...whileNotifying(UNREACHABLE_ALERT, { record: SUSTAINED_OUTAGE, comment, condition }, overrides),
    ...cutOffRecords,
  };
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
      records: sustainedLag(),
      recordsWith: sustainedLag,
      expr: `max by (cluster) (
  stalewatch_cache_lag_lower_bound_seconds{name="${WATCH_CACHE.name}"} and on (cluster) ${STALE}
  or ${STALE}
)`,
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
      records: sustainedOutage(),
      recordsWith: sustainedOutage,
      expr: OUTAGE,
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
