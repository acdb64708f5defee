// The panels around the table of programs. The graphs work for any controller. The libraries' three metrics get small panels, because
// Grafana can't hide the ones that are empty for other controllers.
import { INSTANCE, PROGRAM, PROGRAM_INFO, RECONCILES } from "../alerting/index.ts";
import { CONTROLLER, type PanelSpec, PER_MINUTE, PROCESS, SCRAPE_JOB } from "./panels.ts";
import { identify, withProgramName } from "./program-names.ts";
import { CERTIFICATE_QUEUES, exceptForeign, labeled, meanOf, rateOf } from "./programs.ts";
import { SELECTED_QUEUE, WAIT } from "./queues.ts";
import { SKIPS_OF_PROCESSES } from "./skips.ts";
import { everSeen } from "./worst-lines.ts";

const NEEDS_LIBRARY = "needs a Stalewatch library";

function small(title: string, legend: string, description: string, perSecond: string): PanelSpec {
  const queries = [{ legend, expr: `round(60 * ${perSecond}, 0.01)` }];
  return {
    type: "stat",
    title,
    description,
    unit: PER_MINUTE,
    width: 6,
    hasSparkline: true,
    noValue: NEEDS_LIBRARY,
    queries,
  };
}

const VERSIONS = `store_resource_version{${PROCESS}}`;

/** The `max` keeps a second scrape of a process from counting twice. */
export const libraryMetrics: readonly PanelSpec[] = [
  small(
    "stale_sync_skips_total",
    "Skipped reconciles",
    "Reconciles that waited for a cache to receive the controller's own writes, in all selected programs. A few are normal after a burst of writes. The row below has a line for each cache.",
    `sum(max by (cluster, instance, counter) (${SKIPS_OF_PROCESSES}))`,
  ),
  small(
    "store_resource_version",
    "Slowest cache",
    "How fast the resourceVersion of the slowest cache grows. If it stays at 0 while objects are changing, a watch is dead. The row below has a line for each cache.",
    `clamp_min(min(deriv(${VERSIONS}[$__rate_interval])), 0)`,
  ),
  small(
    "requeues_total",
    "Requeues",
    "Requeues in all selected programs, including those that an earlier event superseded. The row below has a line for each interval.",
    `sum(max by (cluster, instance) (${rateOf("requeues_total", CONTROLLER, "controller, interval, outcome")}))`,
  ),
];

const QUEUES = `${SELECTED_QUEUE}, name!~"${CERTIFICATE_QUEUES}"`;

/** client-go has no metrics about reconciles, so its lines come from its queues. */
function orOfQueues(ofReconciles: string, result: string, counter: string): string {
  const ofQueues = `${labeled("result", { [result]: rateOf(counter, QUEUES, "name, controller") })} unless on (${INSTANCE}) ${everSeen(`${RECONCILES}{${PROCESS}, result="error"}`)}`;
  return `${ofReconciles} or ${ofQueues}`;
}

/** These graphs are low, so their legends have room for few lines. */
const MAX_PROCESSES = 5;

/** Omits the sidecars and API servers of the time range. */
function exceptForeignProcesses(series: string): string {
  return exceptForeign(`(${series})`, everSeen);
}

const PROCESSES = identify(everSeen(`${PROGRAM_INFO}{${PROCESS}}`), everSeen(`workqueue_adds_total{${PROCESS}}`));
const NAMES = withProgramName(PROCESSES, everSeen(`workqueue_adds_total{${SCRAPE_JOB}}`));

/**
 * Returns a line for each program with one of the worst processes, named as in the table. It ranks them by their rates over the whole time
 * range, which Prometheus evaluates only once, like the names.
 */
function worstPrograms(rates: string, by: string = PROGRAM): string {
  const scores = exceptForeignProcesses(rates.replaceAll("[$__rate_interval]", "[$__range] @ end()"));
  const worst = `${NAMES} and on (${INSTANCE}) topk(${MAX_PROCESSES}, max by (${INSTANCE}) (${scores}))`;
  return `max by (${by}) ((${rates}) * on (${INSTANCE}) group_left (program) (${worst}))`;
}

const WAITS = meanOf(WAIT, QUEUES);
const ERRORS = orOfQueues(
  rateOf(RECONCILES, `${CONTROLLER}, result="error"`, "controller"),
  "retries",
  "workqueue_retries_total",
);

const GRAPH = { type: "graph", height: 6 } as const;

export const workGraphs: readonly PanelSpec[] = [
  {
    ...GRAPH,
    title: "Queue wait",
    description: "Mean time that objects wait for a worker, in each program's slowest queue. Shows the worst programs.",
    unit: "s",
    noValue: "Nothing has been dequeued, or no controller exports work queue metrics",
    queries: [{ expr: worstPrograms(WAITS), isBounded: true }],
  },
  {
    ...GRAPH,
    title: "Errors",
    description:
      "Reconciles that returned an error, in the programs with the most. client-go doesn't count errors, so its lines show retries, which include planned requeues.",
    unit: PER_MINUTE,
    noValue: "No controller exports its errors or retries",
    queries: [{ expr: `60 * ${worstPrograms(ERRORS, `${PROGRAM}, result`)}`, isBounded: true }],
  },
  {
    ...GRAPH,
    title: "Reconciles by result",
    description:
      "All selected programs together. Errors are retried with backoff. client-go doesn't export results, so its reconciles only count as finished.",
    unit: PER_MINUTE,
    legendOrder: "names",
    lineColors: { error: "red", success: "green", requeue: "yellow", requeue_after: "blue", finished: "text" },
    noValue: "No controller exports its reconciles",
    queries: [
      {
        expr: `60 * sum by (result) (max by (cluster, instance, result) (${exceptForeignProcesses(orOfQueues(rateOf(RECONCILES, CONTROLLER, "controller"), "finished", "workqueue_work_duration_seconds_count"))}))`,
      },
    ],
  },
];
