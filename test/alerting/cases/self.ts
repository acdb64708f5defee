import { type RuleCase, series, sidecar } from "../rule-case.ts";

const saveErrors = { ...series("stalewatch_state_save_errors_total", { store: "configmap" }, 1, 0), until: 60 };
const HEALTHY = { success: { value: 1 } };

export const selfCases: readonly RuleCase[] = [
  {
    alert: "StalewatchDown",
    series: { sidecar: { ...sidecar, value: undefined } },
    minutes: [13, 25, 31],
    labels: { severity: "critical" },
    summary: "Stalewatch is not running or not scraped",
    description:
      "You won't get alerts about stuck Jobs or stale caches until Prometheus receives its metrics again. Those that are already firing stay open for up to a day. Next: kubectl get pods -A -l app.kubernetes.io/name=stalewatch",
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
      "saving fails for 10 minutes": { ...HEALTHY, saves: { ...saveErrors, until: 15 } },
      "two saves fail 15 minutes apart": {
        ...HEALTHY,
        saves: { ...saveErrors, until: 21, isBreak: (minute) => minute % 15 !== 5 },
      },
      "saving fails in each of many short outages": {
        ...HEALTHY,
        saves: { ...saveErrors, isBreak: (minute) => minute % 10 !== 5 },
        blips: {
          ...series("stalewatch_api_server_unreachable_seconds", {}, 30, 0),
          until: 60,
          isBreak: (minute) => minute % 10 !== 5,
        },
      },
    },
    timed: {
      "each save is rejected": [{ ...HEALTHY, saves: { ...saveErrors, until: 30 } }, 20, 38],
      "the ConfigMap is forbidden": [
        { ...HEALTHY, saves: { ...saveErrors, until: 46, isBreak: (minute) => minute % 10 !== 5 } },
        40,
        66,
      ],
    },
  },
];
