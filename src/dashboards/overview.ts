// The panels around the graph of lag, below the table of programs. The libraries' three metrics get small panels, because Grafana can't hide the ones that are
// empty for other controllers.
import { CONTROLLER, type PanelSpec, PER_MINUTE, PROCESS } from "./panels.ts";
import { highestOf, meanOf, rateOf } from "./programs.ts";
import { QUEUE, WAIT } from "./queues.ts";

function small(title: string, legend: string, description: string, perSecond: string): PanelSpec {
  const queries = [{ legend, expr: `round(60 * ${perSecond}, 0.01)` }];
  const noValue = "needs a Stalewatch library";
  return {
    type: "stat",
    title,
    description,
    unit: PER_MINUTE,
    width: 6,
    column: 0,
    hasSparkline: true,
    noValue,
    queries,
  };
}

/** The `max` keeps a second scrape of a process from counting twice. */
function total(rates: string): string {
  return `sum(max by (cluster, instance) (${rates}))`;
}

export const libraryMetrics: readonly PanelSpec[] = [
  small(
    "stale_sync_skips_total",
    "Skipped",
    "Reconciles that waited for a cache to receive the controller's own writes, in all selected programs. A few are normal after a burst of writes. The row below has a line for each cache.",
    total(rateOf("stale_sync_skips_total", CONTROLLER, "controller, group, resource")),
  ),
  small(
    "store_resource_version",
    "Slowest cache",
    "How fast the resourceVersion of the slowest cache grows. If it stays at 0 while objects are changing, a watch is dead. The row below has a line for each cache.",
    `clamp_min(min(deriv(store_resource_version{${PROCESS}}[$__rate_interval])), 0)`,
  ),
  small(
    "requeues_total",
    "Requeues",
    "Requeues in all selected programs, including those that an earlier event superseded. The row below has a line for each interval.",
    total(rateOf("requeues_total", CONTROLLER, "controller, interval, outcome")),
  ),
];

export const queueWait: PanelSpec = {
  type: "graph",
  title: "Queue wait",
  description: "Mean time that objects wait for a worker, in each program's slowest queue. Shows the worst programs.",
  unit: "s",
  width: 10,
  noValue: "Nothing has been dequeued, or no controller exports work queue metrics",
  queries: [{ expr: highestOf(meanOf(WAIT, QUEUE), "") }],
};
