// Exports for the status page. Unlike the folder's own index, they also work in a browser.
export { detail, problemHeadline, problemList } from "./lists.ts";
export { failedSection, stuckSection } from "./section.ts";
export type { JobsState } from "./state.ts";
