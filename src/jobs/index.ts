// Reports which Jobs, CronJobs, pods, Leases and Job-creating custom resources ("owners") are stuck or have failed. The
// reasons themselves are in src/checks. This folder decides when to run the checks, what to remember, and which alert
// to raise.
//
// Start with jobs.ts, which builds the report. In evaluation/, read evaluate-object.ts and then evaluator.ts. live.ts
// drives the evaluator from watches, once.ts from a list or a dump, and offline.ts from a recording. alerts/ decides
// which alert each workload raises, state/ saves what must survive a restart, cronjobs/ summarizes CronJobs, and page/
// renders the status page.
// - A "workload" is all the Jobs that do the same work, and each of them is a "run". A "stem" is what a Job's name
//   shares with its pods' names.
// - A "lookup" is an uncached list that a check needs, such as a Job's Events. A "gap" says why its result is missing.
// - An "observed state" has no timestamp in the API, so its age counts from when Stalewatch first saw it.
export { withOpenAlerts } from "./alerts/open-alerts.ts";
export type { WorkloadAlert } from "./alerts/workload-alert.ts";
export { CachedCounts } from "./cached-counts.ts";
export type { CronJobView, JobsReport, JobsQuery, JobView, PodView, PendingProblem } from "./report.ts";
export { evaluatedTypes } from "./evaluation/evaluated-types.ts";
export type { JobsEvaluation } from "./evaluation/evaluation.ts";
export type { CheckOptions } from "./evaluation/evaluator.ts";
export type { LiveOptions } from "./evaluation/namespace-evaluators.ts";
export { LiveEvaluation } from "./evaluation/live.ts";
export { OfflineEvaluation, pauseAfter } from "./evaluation/offline.ts";
export { evaluateCronJobs, evaluateDump, evaluateLeases, evaluateList, type OnceOptions } from "./evaluation/once.ts";
export { Triage } from "./evaluation/triage.ts";
export { publishJobActivity } from "./job-activity.ts";
export { Jobs } from "./jobs.ts";
export { alertInfo, alertSinceWith, findingLabelsWith, jobsMetrics } from "./metrics.ts";
export { isMissing } from "./selection.ts";
export type { OwnerName } from "./named-owner.ts";
export { lastPodIn } from "./last-events.ts";
