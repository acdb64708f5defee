import { type RuleCase, series, sidecar } from "../rule-case.ts";

export const selfCases: readonly RuleCase[] = [
  {
    alert: "StalewatchDown",
    series: { sidecar: { ...sidecar, value: undefined } },
    minutes: [13, 25, 27],
    labels: { severity: "critical" },
    summary: "Stalewatch is not running or not scraped",
    description:
      "Until its metrics arrive, no alert reports stuck Jobs or stale caches. Next: kubectl get pods -A -l app.kubernetes.io/name=stalewatch",
    silent: {
      "a restart takes 8 minutes": { sidecar: { until: 13 } },
      "another replica is scraped": { replica: { ...sidecar, labels: { instance: "b" } } },
    },
  },
  {
    alert: "StalewatchTargetDown",
    series: { up: series("stalewatch_target_up", { target: "kueue" }, 0, 1) },
    minutes: [20, 35, 40],
    labels: { severity: "warning", target: "kueue" },
    summary: "Stalewatch cannot scrape kueue",
    description:
      "If the caches of this target are stale, no alert reports it. Next: stalewatch explain StalewatchTargetDown",
    silent: {
      "the target is up": { up: { value: 1 } },
      "another replica scrapes it": { replica: series("stalewatch_target_up", { target: "kueue", instance: "b" }, 1) },
    },
  },
  {
    alert: "StalewatchSeriesDropped",
    series: { dropped: series("stalewatch_series_dropped_total", { family: "stalewatch_finding_info" }, 1, 0) },
    minutes: [10, 40, 64],
    labels: { severity: "warning" },
    summary: "Stalewatch exports only some objects",
    description:
      "It has more series than --max-series allows. Objects without a series raise no alert. Next: stalewatch jobs",
    silent: {
      "no series is dropped": { dropped: { value: 0 } },
    },
    firing: { "one series is dropped": { dropped: { until: 6 } } },
  },
];
