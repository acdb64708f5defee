// status/: the HTTP API and the status page.
// Start with status-app.ts.
export type {
  CachesAnswer,
  CacheView,
  CronJobsAnswer,
  DelayView,
  JobsAnswer,
  LateRequeuesView,
  QueuesAnswer,
  RequeuesAnswer,
  SyncPeriodAnswer,
  TargetsAnswer,
  TargetView,
} from "./answers.ts";
export {
  type ClusterSources,
  type ControllerSources,
  type QueueSource,
  type RequeuesSource,
  statusApp,
} from "./status-app.ts";
export {
  cacheView,
  delayView,
  lateRequeuesViews,
  queueSource,
  requeuesSource,
  targetCacheView,
  targetView,
} from "./views.ts";
