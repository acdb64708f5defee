// Exports for the status page. Unlike the folder's own index, they also work in a browser.
export { cronJobsSection, type CronJobsState, cronJobsState, cutCronJobs } from "./section.ts";
