// cronjobs/: the status and the history of each CronJob.
// Start with cronjob-status.ts.
export type { CronJobStatus } from "./cronjob-status.ts";
export { CronJobs, type CronJobsAnswer, cronJobTypes } from "./cronjobs.ts";
export { cronJobMetrics } from "./metrics.ts";
export { withStuckRuns } from "./stuck-runs.ts";
