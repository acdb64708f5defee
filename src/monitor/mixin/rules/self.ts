import type { RuleGroup } from "./definition.ts";

/** Problems of Stalewatch itself that keep other alerts from firing. */
export const selfRules: RuleGroup = {
  name: "stalewatch.self",
  alerts: [
    {
      name: "StalewatchDown",
      severity: "critical",
      // Does not use `up`: a cluster that writes to a remote Prometheus may send nothing at all.
      expr: `(
  group by (cluster) (last_over_time(cluster:stalewatch_installed:timestamp[1d]))
  unless on (cluster)
  cluster:stalewatch_installed:timestamp
)
or
absent_over_time(cluster:stalewatch_installed:timestamp[1d])`,
      // Fires before the other alerts end for lack of data, and inhibits them.
      for: "5m",
      keepFiringFor: "2m",
      when: "no metrics of a cluster's sidecar have arrived for 3 minutes",
      summary: "Stalewatch is not running or not scraped",
      description: "Until its metrics arrive, no alert reports stuck Jobs or stale caches.",
      next: "kubectl get pods -A -l app.kubernetes.io/name=stalewatch",
      dashboard: "controllers",
    },
    {
      name: "StalewatchTargetDown",
      severity: "warning",
      expr: "max by (cluster, target) (stalewatch_target_up) == 0",
      for: "15m",
      keepFiringFor: "5m",
      when: "the sidecar cannot scrape a target",
      summary: "Stalewatch cannot scrape {{ $labels.target }}",
      description: "If the caches of this target are stale, no alert reports it.",
      dashboard: "controllers",
      page: "show=targets",
    },
    {
      name: "StalewatchSeriesDropped",
      severity: "warning",
      expr: "sum by (cluster) (increase(stalewatch_series_dropped_total[15m])) > 0",
      // Shorter than the range, because the counter increases only once for a dropped finding.
      for: "5m",
      when: "there are more findings or CronJobs than `--max-series`",
      summary: "Stalewatch exports only some objects",
      description: "It has more series than --max-series allows. Objects without a series raise no alert.",
      next: "stalewatch jobs",
      dashboard: "jobs",
    },
  ],
};
