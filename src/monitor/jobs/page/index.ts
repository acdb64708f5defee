// What the status page needs. Unlike the folder's own index, it also works in a browser.
export { detail, headlineOf, stuckList } from "./lists.ts";
export { failedSection, stuckSection } from "./section.ts";
export type { JobsState } from "./state.ts";
