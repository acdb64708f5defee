// The bottom of the Controllers dashboard's first screen. Each panel names the controller or cache that stands out. They are small, because
// Grafana can't hide the ones that are empty without a Stalewatch library.
import { BUDGET_SECONDS, copyLabel, MISSING_WRITE, PROGRAM, relabel } from "../alerting/index.ts";
import { CONTROLLER, type PanelQuery, type PanelSpec, PER_MINUTE, PROCESS } from "./panels.ts";
import { highestOf, perMinute, rateOf, shortlistOf, withProgram } from "./programs.ts";
import { MEASURED_LAG, OWN_LAG } from "./stale-caches.ts";

function small(title: string, width: number, description: string, query: PanelQuery): PanelSpec {
  const noValue = "needs a library";
  return { type: "stat", title, description, unit: PER_MINUTE, width, height: 4, noValue, queries: [query] };
}

function busiestController(rates: string): PanelQuery {
  return { legend: "{{controller}}", expr: `round(topk(1, ${perMinute(rates, "controller")}), 0.01)` };
}

const SKIPS = rateOf("stale_sync_skips_total", CONTROLLER, "group, resource");
/** A controller only exports this counter once it has corrected a read. */
const CORRECTIONS = `${rateOf("stalewatch_corrected_reads_total", CONTROLLER, "group, resource")} or 0 * ${SKIPS}`;

const VERSIONS = withProgram(`deriv(store_resource_version{${PROCESS}}[$__rate_interval])`, {
  metric: "store_resource_version",
});

export const cacheOverview: readonly PanelSpec[] = [
  {
    ...small("Cache lag", 4, "The highest lag of the last 5 minutes, as a lower bound, and the program that has it.", {
      legend: "{{program}}",
      expr: `topk(1, ${highestOf(shortlistOf(OWN_LAG), "", { metric: MISSING_WRITE })}\nor ${relabel(MEASURED_LAG, copyLabel("target", "program"))})`,
    }),
    unit: "s",
    redFrom: BUDGET_SECONDS,
    noValue: "not measured",
  },
  small(
    "stale_sync_skips_total",
    5,
    "Needs a Stalewatch library. The controller whose reconciles most often wait for a cache to receive its own writes. A few skips are normal after a burst of writes.",
    busiestController(SKIPS),
  ),
  small(
    "Corrected reads",
    5,
    "Needs a Stalewatch library. The controller whose cached reads most often get one of its own writes added, because the cache didn't have it yet. That's harmless, and saves a skip.",
    busiestController(CORRECTIONS),
  ),
  small(
    "store_resource_version",
    6,
    "Needs a Stalewatch library. The cache whose resourceVersion grows the slowest. If it stays at 0 while objects are changing, its watch is dead.",
    {
      legend: "{{program}}: {{resource}}",
      expr: `round(60 * clamp_min(bottomk(1, min by (${PROGRAM}, resource) (${VERSIONS})), 0), 0.01)`,
    },
  ),
  small(
    "requeues_total",
    4,
    "Needs a Stalewatch library. The controller with the most requeues, including those that an earlier event superseded.",
    busiestController(rateOf("requeues_total", CONTROLLER, "interval, outcome")),
  ),
];
