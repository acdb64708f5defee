// tune/: measures a controller from its work queue metrics in Prometheus, so that `stalewatch tune` can advise on sync period and workers.
// Start with measurement.ts, which reads the metrics. waits.ts and calls.ts measure the outcomes, and history.ts derives the model's inputs.
// A step is the increase of the counters between two scrapes. A life is the scrapes of one process up to a restart or a gap. Adds are keys
// added to the queue, and a jump is a step with many. The first list is the initial sync, which adds every key. `known` values come from
// flags and gauges. "The library" is Stalewatch's own controller runtime, which spreads its resyncs; Go controllers add all keys together.
export { measureHistory } from "./history.ts";
export { controllerNames, type QueryOptions } from "./processes.ts";
export { measureWithPrometheus } from "./queries.ts";
export { rankControllers, type RankedController, type Ranking, recommendInProcess } from "./ranking.ts";
export type { PromQuery } from "./reader.ts";
export type { QueueScrape } from "./steps.ts";
