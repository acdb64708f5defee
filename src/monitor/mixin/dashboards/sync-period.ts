import { CONTROLLER, controllerVariables, type DashboardSpec, queuedObjects, rateOf } from "./panels.ts";

const BY = "cluster, job, controller";

function gauge(name: string): string {
  return `max by (${BY}) (${name}{${CONTROLLER}})`;
}

const PERIOD = gauge("stalewatch_sync_period_seconds");
const WORKERS = gauge("controller_runtime_max_concurrent_reconciles");
const OBJECTS = gauge("stalewatch_sync_period_objects");
const WORK = `${OBJECTS} * ${gauge("stalewatch_sync_period_reconcile_seconds")} / ${WORKERS}`;

const RECONCILING = rateOf("controller_runtime_reconcile_time_seconds_sum", CONTROLLER, "job, controller");
const ACTIVE = `sum by (${BY}) (avg_over_time(controller_runtime_active_workers{${CONTROLLER}}[$__rate_interval]))`;

/** The number of active workers misses short reconciles between scrapes, so it is only for a Prometheus without the classic histogram. */
const BUSY = `(${RECONCILING} or ${ACTIVE}) / ${WORKERS}`;

export const syncPeriodDashboard: DashboardSpec = {
  name: "sync-period",
  title: "Sync period",
  question: "Does each resync end before the next one begins, and what should --sync-period be?",
  variables: controllerVariables,
  rows: {
    "Which period is too short?": [
      {
        type: "table",
        title: "Controllers",
        description:
          "A resync must be much shorter than the period. Go controllers do not export their period: run stalewatch tune CONTROLLER --prometheus URL",
        unit: "s",
        queries: [
          { name: "Busy workers", unit: "percentunit", expr: BUSY },
          { name: "Queued", unit: "short", expr: `sum by (${BY}) (workqueue_depth{${CONTROLLER}, controller!=""})` },
          { name: "Period", expr: PERIOD },
          { name: "Work per resync", expr: WORK },
          { name: "Recommended", expr: gauge("stalewatch_sync_period_recommended_seconds") },
          { name: "Objects", unit: "short", expr: OBJECTS },
          { name: "Workers", unit: "short", expr: WORKERS },
        ],
      },
    ],
    "How much does a resync cost?": [
      queuedObjects,
      {
        type: "graph",
        title: "Busy workers",
        description: "Share of workers that run a reconcile. If it stays near 100%, objects wait in the queue.",
        unit: "percentunit",
        queries: [{ expr: BUSY }],
      },
      {
        type: "graph",
        title: "Duration of a resync, as a share of the period",
        description: "Includes the changes that the workers process meanwhile. From 100%, the queue never drains.",
        unit: "percentunit",
        queries: [{ expr: `${gauge("stalewatch_sync_period_drain_seconds")} / (${PERIOD} > 0)` }],
      },
    ],
    "Do resyncs find anything?": [
      {
        type: "graph",
        title: "Triggers of reconciles",
        description: "If most reconciles come from resyncs, a longer period saves most of the work.",
        unit: "ops",
        width: 12,
        queries: [
          { expr: `${rateOf("stalewatch_reconcile_triggers_total", CONTROLLER, "job, controller, trigger")} > 0` },
        ],
      },
      {
        type: "graph",
        title: "Recovered triggers",
        description:
          "Resyncs that acted on a change whose event was lost. If there are none, a longer period loses nothing.",
        unit: "ops",
        width: 12,
        queries: [
          { expr: rateOf("stalewatch_recovered_triggers_total", `${CONTROLLER}, trigger="resync"`, "job, controller") },
        ],
      },
    ],
  },
};
