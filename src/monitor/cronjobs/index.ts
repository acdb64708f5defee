// cronjobs/: the status and the history of each CronJob.
// Start with cronjob-status.ts.
export type { CronJobStatus } from "./cronjob-status.ts";
export { type CronJobList, CronJobs, cronJobsIn, selectCronJobs } from "./cronjobs.ts";
export { cronJobMetrics } from "./metrics.ts";
