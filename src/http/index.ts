// http/: the HTTP listeners for metrics, health checks, the API and the status page.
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
export { type AppEnv, metricsApp } from "./app.ts";
export { reviewLimits, reviewTypes } from "./authorizer.ts";
export { type CheckResult, healthApp, type HealthCheck, type HealthChecks, standardChecks } from "./health-app.ts";
export { isLoopback, Listener, type ListenerOptions, parseBindAddress } from "./listener.ts";
export { defaultMetricsAddress, isSecured, Listeners, type ListenerUrls, type MetricsSecurity } from "./listeners.ts";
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
