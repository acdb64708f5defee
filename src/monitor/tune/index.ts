// tune/: measures the load of a controller from the history of its metrics, for `stalewatch tune`.
// Start with history.ts.
export { measureHistory } from "./history.ts";
export { controllerNames, measureWithPrometheus, type QueryOptions } from "./queries.ts";
export { rankControllers, type RankedController, type Ranking } from "./ranking.ts";
export type { Query } from "./series.ts";
export type { Scrape } from "./steps.ts";
