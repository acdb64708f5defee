import { withLabel } from "../promql.ts";
import { SIDECAR_CUT_OFF } from "./api-server-faults.ts";
import type { Hold, Overrides, Records, RuleGroup } from "./definition.ts";

/** Alerts for problems of Stalewatch itself that keep other alerts from firing. */
export const selfRules: RuleGroup = {
  name: "stalewatch.self",
  alerts: [
    {
      name: "StalewatchDown",
      severity: "critical",
      expr: `group by (cluster) (last_over_time(cluster:stalewatch_installed:timestamp[1d]))
  unless on (cluster) cluster:stalewatch_installed:timestamp
or absent_over_time(cluster:stalewatch_installed:timestamp[1d])`,
      for: "5m",
      when: "no metrics have arrived from a cluster's sidecar for 3 minutes",
      why: "The rule doesn't use `up`, because a cluster that remote-writes its metrics may stop sending anything at all.",
      summary: "Stalewatch is not running or not scraped",
      description:
        "You won't get alerts about stuck Jobs or stale caches until Prometheus receives its metrics again. Those that are already firing stay open for up to a day.",
      next: "kubectl get pods -A -l app.kubernetes.io/name=stalewatch",
    },
    {
      name: "StalewatchTargetDown",
      severity: "warning",
      expr: `(
  max by (cluster, target) (stalewatch_target_up)
  or max by (cluster, target) (last_over_time(stalewatch_target_up[5m]))
) == 0`,
      for: "15m",
      heldBy: [SIDECAR_CUT_OFF],
      kept: { labels: "cluster, target", needsSidecar: true },
      when: "the sidecar cannot scrape a target",
      why: "If the sidecar itself stops, the rule keeps using the last value until StalewatchDown fires.",
      summary: "Stalewatch cannot scrape {{ $labels.target }}",
      description: "You won't get alerts about this target's stale caches until the scrape works again.",
      page: "show=targets",
    },
    {
      name: "StalewatchSeriesDropped",
      severity: "warning",
      expr: "sum by (cluster) (increase(stalewatch_series_dropped_total[15m])) > 0",
      for: "5m",
      kept: { labels: "cluster", needsSidecar: true },
      when: "there are more findings or CronJobs than `--max-series`",
      why: "The `for` duration is shorter than the query window, because the counter only increases once per dropped finding.",
      summary: "Stalewatch is leaving objects out of its metrics",
      description:
        "Stalewatch has reached the limit of --max-series. You won't get alerts about the objects that it leaves out.",
      next: "stalewatch jobs",
      dashboard: "jobs",
    },
  ],
};

const FAILED_SAVES = "store:stalewatch_internal_failed_saves:count";

function failedSaves(range: string, offset?: string): string {
  return `sum by (cluster, store) (increase(stalewatch_state_save_errors_total[${range}]${offset ? ` offset ${offset}` : ""}))`;
}

function failingParts({ controllerOnly }: Overrides = {}): string {
  const collectors = "min by (cluster) (last_over_time(stalewatch_scrape_collector_success[3m])) == 0";
  return controllerOnly ? collectors : `${collectors}\nor max by (cluster, store) (${FAILED_SAVES})`;
}

const SAVE_RECORDS: Records = {
  [FAILED_SAVES]: `# The stores in which saving the sidecar's state keeps failing. The sidecar retries at least once a minute, except that
# it only tries a forbidden or missing ConfigMap every 10 minutes.
${failedSaves("15m")} > 10
  and ${failedSaves("3m")} > 0
or ${failedSaves("15m")} > 0
  and ${failedSaves("15m", "15m")} > 0 < 5
  and ${failedSaves("15m", "30m")} > 0`,
};

/** Saves fail during every outage, however short, and those failures count for 15 minutes. */
const AFTER_OUTAGE: Hold = {
  on: "cluster, store",
  series: withLabel("store", "configmap", "max_over_time(stalewatch_api_server_unreachable_seconds[15m]) > 0"),
  fault: "max_over_time(stalewatch_api_server_unreachable_seconds[15m]) > 0",
};

export const collectorRules: RuleGroup = {
  name: "stalewatch.collectors",
  alerts: [
    {
      name: "StalewatchCollectorFailing",
      severity: "warning",
      records: SAVE_RECORDS,
      recordsWith: ({ controllerOnly }) => (controllerOnly ? {} : SAVE_RECORDS),
      expr: failingParts(),
      exprWith: failingParts,
      for: "5m",
      heldBy: [AFTER_OUTAGE],
      kept: { labels: "cluster, store", needsSidecar: true, only: 'store!=""' },
      when: "a collector in the sidecar or the TypeScript library keeps failing, or the sidecar keeps failing to save its state",
      why: "That collector's gauges keep their last values, and a lost state only shows after the next restart, so neither would be visible otherwise.",
      summary:
        "Stalewatch {{ with $labels.store }}cannot save its state to its {{ . }}{{ else }}is exporting old values{{ end }}",
      description:
        "{{ if $labels.store }}After a restart, it may forget open alerts and how long problems have lasted.{{ else }}A collector is failing on every scrape, so some alerts can neither fire nor resolve.{{ end }}",
      next: "Search the process log for {{ if $labels.store }}Cannot save state{{ else }}Collector failed{{ end }}.",
    },
  ],
};
