// Summarizes each CronJob for `stalewatch cronjobs`, the HTTP API and the metrics: its state, its last runs, its next
// run and the runs that it missed. Its alerts don't come from here, but from src/checks/cronjobs.
//
// Start with cronjob-summary.ts. cronjob-history.ts keeps the summaries current, and page/ shows them on the status
// page.
export type { CronJobSummary } from "./cronjob-summary.ts";
export { CronJobs, type CronJobsReport, cronJobTypes } from "./cronjobs.ts";
export { cronJobMetrics } from "./metrics.ts";
