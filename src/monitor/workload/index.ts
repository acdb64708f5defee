// workload/: measures the load of a controller from the history of its metrics, for `stalewatch tune`.
// Start with history.ts.
export { measureHistory, type Scrape } from "./history.ts";
export { controllerNames, measureWithPrometheus, type Query } from "./queries.ts";
