import { SIDECAR_CUT_OFF } from "./api-server-faults.ts";
import type { RuleGroup } from "./definition.ts";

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
      // Fires before the sidecar's other alerts end for lack of data.
      for: "5m",
      when: "no metrics have arrived from a cluster's sidecar for 3 minutes",
      why: "The rule doesn't use `up`, because a cluster that remote-writes its metrics may stop sending anything at all.",
      summary: "Stalewatch is not running or not scraped",
      description:
        "You won't get alerts about stuck Jobs or stale caches until Prometheus receives its metrics again. Those that are firing will resolve even if their problems remain.",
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

export const collectorRules: RuleGroup = {
  name: "stalewatch.collectors",
  alerts: [
    {
      name: "StalewatchCollectorFailing",
      severity: "warning",
      expr: "min by (cluster) (last_over_time(stalewatch_scrape_collector_success[3m])) == 0",
      for: "5m",
      when: "a collector in the sidecar or the TypeScript library keeps failing",
      why: "That collector's gauges keep their last values, so the failure wouldn't be visible otherwise.",
      summary: "Stalewatch is exporting old values",
      description: "A collector is failing on every scrape, so some alerts can neither fire nor resolve.",
      next: "Search the process log for Collector failed.",
    },
  ],
};
