// An API server that is down or stale sets off alerts in every program. These rules hold them back, so that the fault pages once with any
// Alertmanager configuration. They match on the cluster's own series, so they can't hide an alert from another cluster.
//
// Say the sidecar's requests start failing at 09:00. StalewatchApiServerUnreachable pages at 09:05, and nothing is held back before that,
// so a blip changes nothing. The sidecar may be the only one that is cut off, so programs are only held back if another process fails too,
// and none succeeds. If the API server returns at 09:20, the hold ends at 09:23, and whatever is still broken starts its own wait.
// An alert that was already firing at 09:05 keeps firing throughout (see kept-alerts.ts).
import { parseDuration } from "../../library/base/index.ts";
import { WATCH_CACHE } from "../../library/status/index.ts";
import { JOB } from "../definitions.ts";
import { STALE_INFO } from "../own-staleness.ts";
import { promql } from "../promql.ts";
import type { AlertRule, Hold, Overrides, Records } from "./definition.ts";
import { last } from "./lost-scrapes.ts";

export const STALE_ALERT = { name: "StalewatchApiServerStale", for: "2m" } as const;
export const UNREACHABLE_ALERT = { name: "StalewatchApiServerUnreachable", for: "5m" } as const;

const UNREACHABLE = "stalewatch_api_server_unreachable_seconds";
/** For how long no replica of the sidecar has reached the API server. */
export const UNREACHABLE_FOR: string = `min by (cluster) (${last(UNREACHABLE)})`;
/** 1 for each resource type in which the sidecar sees the API server lag. */
export const API_SERVER_LAGS: string = `stalewatch_cache_state{name="${WATCH_CACHE.name}", state="lagging"}`;

const CUT_OFF = "cluster:stalewatch_internal_cut_off:timestamp";
const OUTAGE = "cluster:stalewatch_internal_outage:timestamp";
const BEHIND = "cluster:stalewatch_internal_behind:group";
const FAULT = "cluster:stalewatch_internal_api_fault:group";
export const DAY_LONG_FAULT = "cluster:stalewatch_internal_day_long_fault:count";

type ClusterHold = Hold & { readonly fault: string };

/** Watches need a backoff and a scrape to show that they have recovered. The range also bridges a lost scrape. */
function untilRecovered(record: string): ClusterHold {
  const series = `last_over_time(${record}[3m])`;
  return { on: "cluster", series, fault: series };
}

/** For what the sidecar measures, which it can't do while it is cut off. */
export const SIDECAR_CUT_OFF: ClusterHold = untilRecovered(CUT_OFF);
/** For the sidecar's own watches. */
export const OWN_JOB_CUT_OFF: Hold = {
  on: JOB,
  series: `(${UNREACHABLE} and on (cluster) ${SIDECAR_CUT_OFF.series})`,
  sparesFiring: true,
};
/** Its value is the time at which the outage began. */
export const CLUSTER_CUT_OFF: ClusterHold = untilRecovered(OUTAGE);
/** For what follows from caches, all of which follow the API server's. */
export const CLUSTER_BEHIND: ClusterHold = untilRecovered(BEHIND);
/** Either of the last two. Most alerts about a program need just this. */
export const API_SERVER_FAULT: Hold = untilRecovered(FAULT);

/**
 * For the alerts that wait only a minute. An API server that freezes stalls every cache after 90 s, so they would page at the same time
 * as its own alert, before the usual hold begins. This one starts at a minute of lag, and lasts for the first 5 minutes at most.
 */
export const LAG_BEGINNING: Hold = {
  on: "cluster",
  series: `(
  stalewatch_cache_lag_lower_bound_seconds{name="${WATCH_CACHE.name}"} > 60
  and on (cluster) ${API_SERVER_LAGS} == 1
  unless on (cluster) max_over_time(${API_SERVER_LAGS}[10m] offset 5m) == 1
)`,
};

function outsideParentheses(expr: string): string {
  const shorter = expr.replaceAll(/\([^()]*\)/g, "");
  return shorter === expr ? expr : outsideParentheses(shorter);
}

/** Selects a rule's own alerts that are firing. `matcher` narrows them. */
export function firingAlerts(name: AlertRule["name"], matcher?: string): string {
  return `ALERTS{alertname="${name}", alertstate="firing"${matcher ? `, ${matcher}` : ""}}`;
}

/** Returns the expression of an alert without the series that are held back. */
export function withHolds(name: AlertRule["name"], expr: string, holds: readonly Hold[]): string {
  // `or` binds less tightly than `unless`.
  const operand =
    holds.length > 0 && /\bor\b/.test(outsideParentheses(expr)) ? `(\n  ${expr.replaceAll("\n", "\n  ")}\n)` : expr;
  const held = ({ on, series, sparesFiring }: Hold): string =>
    sparesFiring ? promql`(\n  ${series}\n  unless on (${on}) ${firingAlerts(name)}\n)` : series;
  return [operand, ...holds.map((hold) => `unless on (${hold.on}) ${held(hold)}`)].join("\n");
}

/**
 * Returns the seconds after which an alert notifies. The holds repeat that wait, because not every engine writes `ALERTS`. Undefined if the user
 * has silenced the alert with its severity, since then the symptoms are all that notifies.
 */
function waitOf(alert: Pick<AlertRule, "name" | "for">, { severities, durations }: Overrides): number | undefined {
  const severity = severities?.get(alert.name);
  if (severity === "off" || severity === "info") return undefined;
  return Math.ceil(parseDuration(durations?.get(alert.name) ?? alert.for) / 1_000);
}

/** The range has to reach back to the last scrape before the lag, at the usual interval of a minute. */
const SCRAPE_SECONDS = 30;

export function holdRecords(overrides: Overrides = {}): Records {
  const [outageWait, lagWait] = [UNREACHABLE_ALERT, STALE_ALERT].map((alert) => waitOf(alert, overrides));
  return {
    ...(outageWait !== undefined && {
      [CUT_OFF]: `# Since when the sidecar has been cut off, once StalewatchApiServerUnreachable has paged for it.
time() - (${UNREACHABLE_FOR} > ${outageWait})`,
    }),
    [OUTAGE]: `# The same, if the sidecar isn't the only one: another process reports failed requests, and none reports a success.
${CUT_OFF}
and on (cluster) (
  (${STALE_INFO}{reason=~"unreachable|server_error"} or rate(rest_client_requests_total{code=~"<error>|5.."}[3m]) > 0)
  unless on (cluster, job) ${UNREACHABLE}
)
unless on (cluster) rate(rest_client_requests_total{code=~"2.."}[3m]) > 0`,
    ...(lagWait !== undefined && {
      [BEHIND]: `# The clusters in which the sidecar has seen the API server lag for long enough that StalewatchApiServerStale has paged.
group by (cluster) (min_over_time(${API_SERVER_LAGS}[${lagWait + SCRAPE_SECONDS}s]) == 1)`,
    }),
    [FAULT]: `# The clusters whose API server has paged for a fault that affects every program. Their alerts wait until it's over.
${OUTAGE} or ${BEHIND}`,
    [DAY_LONG_FAULT]: `# The clusters in which one of these faults has lasted for a day, after which it no longer keeps alerts firing.
count_over_time((${CUT_OFF} or ${BEHIND})[1d:5m]) >= 288`,
  };
}
