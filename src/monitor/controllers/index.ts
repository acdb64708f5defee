// controllers/: which controllers have stopped answering, and how long the others take (docs/controllers.md).
// Start with controllers.ts, then followed/waits.ts and problems/assess.ts.
export { CONTROLLER_STATUSES, type ControllersAnswer, type ControllerView, hasProblem } from "./answer.ts";
export { Controllers, type ControllersOptions, type ControllersQuery } from "./controllers.ts";
export { Delays } from "./delays/delays.ts";
export { controllerMetrics } from "./metrics.ts";
export { type ControllersState, controllersState, MAX_CONTROLLER_OBJECTS } from "./page-state.ts";
export { withShownName } from "./shown-name.ts";
export { checksOf } from "./page/stopped.ts";
export { publishControllers } from "./publish.ts";
export { FollowedObjects } from "./followed/followed-objects.ts";
export { splitType, type TypeCoverage, typeCoverage } from "./type-coverage.ts";
export { LOOP_WINDOW_MS } from "./followed/write-loops.ts";
export { Inspection } from "./causes/inspection.ts";
export { type ProgramMetrics, readProgramMetrics } from "./causes/program-metrics.ts";
