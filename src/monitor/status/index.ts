// status/: what the monitor adds to the HTTP API and the status page.
// Start with answers.ts for the API, and with layout.ts for the page.
export type { CronJobsAnswer, JobsAnswer, TargetsAnswer, TargetView } from "../jobs/answer.ts";
export { pageFindings } from "../jobs/page-state.ts";
export { monitorLayout, type RankedSection } from "../sidecar/page/layout.ts";
export { pageAssets } from "../sidecar/page/page-assets.ts";
export { controllersState, type ControllersState, MAX_CONTROLLER_OBJECTS } from "../controllers/page-state.ts";
export type { JobsState } from "../findings/page/problems.ts";
export { sections as controllersSections } from "../controllers/page/section.ts";
export { sections as cronJobsSections, cronJobsState, type CronJobsState } from "../cronjobs/page/section.ts";
export { sections as jobsSections } from "../jobs/page/section.ts";
export { sections as targetsSections, targetsState, type TargetsState } from "../targets/page/section.ts";
export { delayView, lagView, targetCacheView, targetView } from "../targets/views.ts";
