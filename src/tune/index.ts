// Measures a controller from its work queue metrics in Prometheus, for `stalewatch tune`. The advice itself is decided
// in src/library/tuning.
//
// Start with measurement.ts. waits.ts and calls.ts measure the outcomes, and history.ts derives the model's inputs.
//
// A "step" is the increase of the counters between two scrapes, and a "life" is one process's scrapes up to a restart
// or a gap. "Adds" are keys added to the queue, and a "jump" is a step with many of them. The "first list" is the
// initial sync, which adds every key. `known` values come from flags and gauges. Our TypeScript library spreads its
// resyncs over the period, whereas Go controllers add all keys at once.
export { measureHistory } from "./history.ts";
export { controllerNames, type QueryOptions } from "./processes.ts";
export { measureWithPrometheus } from "./queries.ts";
export { rankControllers, type RankedController, type Ranking, recommendInProcess } from "./ranking.ts";
export type { PromQuery } from "./reader.ts";
export type { QueueScrape } from "./steps.ts";
