// Exports for the status page. Unlike the folder's own index, they also work in a browser.
export { targetsSection, type TargetsState, targetsState } from "./section.ts";
