// cronjobs/: a summary of each CronJob (its state, last runs, next run and missed runs) for `stalewatch cronjobs`, the API and metrics.
// Start with cronjob-summary.ts. cronjob-history.ts keeps the summaries current, and page/ shows them on the status page.
// A "run" is one Job of a CronJob. A "source" is a live cluster, a recording, or a dump of `kubectl get`. Alerts come from ../checks/.
export type { CronJobSummary } from "./cronjob-summary.ts";
export { CronJobs, type CronJobsReport, cronJobTypes } from "./cronjobs.ts";
export { cronJobMetrics } from "./metrics.ts";
