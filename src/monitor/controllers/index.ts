// controllers/: how long controllers take to answer changes.
// Start with delays.ts.
export { type DelayAnswer, Delays, OBSERVED_GENERATION } from "./delays.ts";
export { delayMetrics } from "./metrics.ts";
