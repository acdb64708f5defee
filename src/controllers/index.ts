// Finds the controllers that have stopped working, says why, and measures how fast the others are
// (docs/controllers.md).
//
// Suppose that someone edits a Certificate, and its observedGeneration doesn't follow. The object is now "waiting", and
// its wait is "due" once it passes a threshold. Each controller is one "row" in the report. Its "problems" are the
// candidates for the row's single finding, and a "remark" is one with severity info. A "refusal" is an API server error
// that names a permission, a webhook or a type.
//
// Start with controllers.ts. followed/ tracks the waits, process/ finds a controller's workload and Lease, diagnoses/
// rates what is wrong and whose fault it is, and causes/ explains it from pods, logs, Events, RBAC and metrics. judge.ts
// tells the table of problems about each row, and failing/ about the objects and schedules that aren't succeeding.
// delays/ measures response times, and page/ renders the status page.
//
// The sidecar keeps watching the cluster, whereas a command usually reads it once (`isOnce`).
export {
  CONTROLLER_STATUSES,
  type ControllersReport,
  type ControllerView,
  type FailingGroupView,
  type FailingObjectView,
  groupKeyOf,
  hasProblem,
  needsRepair,
} from "./report.ts";
export { Controllers, type ControllersOptions, type ControllersQuery, type JudgedControllers } from "./controllers.ts";
export { Delays } from "./delays/delays.ts";
export { routedFailingMetrics } from "./failing/metrics.ts";
export { controllerMetrics } from "./metrics.ts";
export { type ControllersState, controllersState } from "./page-state.ts";
export { withShownName } from "./shown-name.ts";
export { quoteOfLog, ruledOutLines } from "./page/stopped.ts";
export { publishControllers } from "./publish.ts";
export { FollowedObjects } from "./followed/followed-objects.ts";
export { isCustomType, splitType, type TypeCoverage, typeCoverage } from "./type-coverage.ts";
export { LOOP_WINDOW_MS } from "./followed/write-loops.ts";
export { CommandInputs } from "./causes/command-inputs.ts";
export { type ProgramMetrics, readProgramMetrics } from "./causes/program-metrics.ts";
export { isPodOf } from "./process/elections.ts";
export { forNamedControllers } from "./unread.ts";
