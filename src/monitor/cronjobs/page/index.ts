// What the status page needs. Unlike the folder's own index, it also works in a browser.
export { cronJobsSection, type CronJobsState, cronJobsState } from "./section.ts";
