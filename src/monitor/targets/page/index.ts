// What the status page needs. Unlike the folder's own index, it also works in a browser.
export { targetsSection, type TargetsState, targetsState } from "./section.ts";
