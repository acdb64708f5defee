// Exports for the status page. Unlike the folder's own index, they also work in a browser.
export { errorFirst, logSentence, WHY_NO_LOG, withLogLine } from "../log.ts";
export { logLines } from "./log-lines.ts";
export { packFindings, unpackFindings } from "./packing.ts";
export * from "./problems.ts";
export { parseWorkloadKey, workloadKeyOf } from "../workload-key.ts";
