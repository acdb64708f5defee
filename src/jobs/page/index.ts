// Exports for the status page. Unlike the folder's own index, they also work in a browser.
export { detail } from "./lists.ts";
export { cutFindings, spansNamespaces } from "./search.ts";
export { jobsSection } from "./section.ts";
export type { JobsState } from "./state.ts";
