// status/: what the monitor adds to the HTTP API and the status page.
// Start with answers.ts for the API, and with layout.ts for the page.
export type { CronJobsAnswer, JobsAnswer, TargetsAnswer, TargetView } from "./answers.ts";
export { pageFindings } from "./group-findings.ts";
export { monitorLayout, type RankedSection } from "./layout.ts";
export { pageAssets } from "./page-assets.ts";
export { controllersState, type ControllersState, MAX_CONTROLLER_OBJECTS } from "./page-controllers.ts";
export type { JobsState } from "./problems.ts";
export { sections as controllersSections } from "./sections/controllers.ts";
export { sections as cronJobsSections, cronJobsState, type CronJobsState } from "./sections/cronjobs.ts";
export { sections as jobsSections } from "./sections/jobs.ts";
export { sections as targetsSections, targetsState, type TargetsState } from "./sections/targets.ts";
export { delayView, lagView, targetCacheView, targetView } from "./views.ts";
