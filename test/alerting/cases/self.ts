import { type RuleCase, series, sidecar } from "../rule-case.ts";

export const selfCases: readonly RuleCase[] = [
  {
    alert: "StalewatchDown",
    series: { sidecar: { ...sidecar, value: undefined } },
    minutes: [13, 25, 31],
    labels: { severity: "critical" },
    summary: "Stalewatch is not running or not scraped",
    description:
      "You won't get alerts about stuck Jobs or stale caches until Prometheus receives its metrics again. Those that are firing will resolve even if their problems remain. Next: kubectl get pods -A -l app.kubernetes.io/name=stalewatch",
    silent: {
      "a restart takes 8 minutes": { sidecar: { until: 13 } },
      "another replica is scraped": { replica: { ...sidecar, labels: { instance: "b" } } },
    },
  },
  {
    alert: "StalewatchTargetDown",
    series: { up: series("stalewatch_target_up", { target: "kueue" }, 0, 1) },
    minutes: [20, 35, 41],
    labels: { severity: "warning", target: "kueue" },
    summary: "Stalewatch cannot scrape kueue",
    description:
      "You won't get alerts about this target's stale caches until the scrape works again. Next: stalewatch explain StalewatchTargetDown",
    silent: {
      "the target is up": { up: { value: 1 } },
      "another replica scrapes it": { replica: series("stalewatch_target_up", { target: "kueue", instance: "b" }, 1) },
      "the target is removed after 9 minutes": { up: { until: 14, healthy: undefined } },
    },
  },
  {
    alert: "StalewatchSeriesDropped",
    series: { dropped: series("stalewatch_series_dropped_total", { family: "stalewatch_finding_info" }, 1, 0) },
    minutes: [10, 40, 60],
    labels: { severity: "warning" },
    summary: "Stalewatch is leaving objects out of its metrics",
    description:
      "Stalewatch has reached the limit of --max-series. You won't get alerts about the objects that it leaves out. Next: stalewatch jobs",
    silent: {
      "no series is dropped": { dropped: { value: 0 } },
    },
    firing: { "one series is dropped": { dropped: { until: 6 } } },
  },
  {
    alert: "StalewatchCollectorFailing",
    series: { success: series("stalewatch_scrape_collector_success", { collector: "controllers" }, 0, 1) },
    minutes: [10, 40, 46],
    labels: { severity: "warning" },
    summary: "Stalewatch is exporting old values",
    description:
      "A collector is failing on every scrape, so some alerts can neither fire nor resolve. Next: Search the process log for Collector failed.",
    silent: {
      "the collector succeeds": { success: { value: 1 } },
      "it recovers after four minutes": { success: { until: 9 } },
    },
  },
];
