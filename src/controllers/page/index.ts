// The index for the status page. Unlike the folder's own index, it also works in a browser.
export { cutControllers } from "./search.ts";
export { brokenControllersSection, controllersSection } from "./section.ts";
export { joinStopped } from "./stopped.ts";
export { failingObjectsSection } from "./failing.ts";
