// controllers/: finds the controllers that have stopped working, says why, and measures how fast the others are (docs/controllers.md).
// A controller "answers" a change by reacting to it, as with a new observedGeneration. Until then the object "waits"; a wait is "due" past
// its threshold. A "digest" is what is kept of an object, and a "profile" says how a type shows an answer. A "row" is one controller in the
// output, and its "program" is the process that runs it. A "problem" is a candidate for the row's one finding, and a "remark" has severity
// info. A "refusal" is an API server error that names a permission, a webhook or a type. A "silence" is an annotation that mutes a finding.
// Start with controllers.ts. followed/ tracks the waits, process/ finds the workload and Lease of a controller, problems/ rates what is
// wrong, causes/ explains that from "evidence" (pods, logs, Events, RBAC, metrics), delays/ measures, and page/ renders the status page.
// The "sidecar" (`stalewatch run`) watches the cluster, whereas a "command" usually reads it once (`isOnce`).
export { CONTROLLER_STATUSES, type ControllersReport, type ControllerView, hasProblem } from "./report.ts";
export { Controllers, type ControllersOptions, type ControllersQuery } from "./controllers.ts";
export { Delays } from "./delays/delays.ts";
export { controllerMetrics } from "./metrics.ts";
export { type ControllersState, controllersState, MAX_CONTROLLER_OBJECTS } from "./page-state.ts";
export { withShownName } from "./shown-name.ts";
export { quoteOfLog, ruledOutLines } from "./page/stopped.ts";
export { publishControllers } from "./publish.ts";
export { FollowedObjects } from "./followed/followed-objects.ts";
export { splitType, type TypeCoverage, typeCoverage } from "./type-coverage.ts";
export { LOOP_WINDOW_MS } from "./followed/write-loops.ts";
export { CommandInputs } from "./causes/command-inputs.ts";
export { type ProgramMetrics, readProgramMetrics } from "./causes/program-metrics.ts";
