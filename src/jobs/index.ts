// jobs/: reports which Jobs, CronJobs, pods, Leases and owners (CronJobs or custom resources that create Jobs) are stuck or have failed.
// Start with jobs.ts, which builds the report (answer). evaluation/ runs the checks: start with evaluate-object.ts, then evaluator.ts.
// alerts/ decides which alert each workload raises, from the records in evaluation/workloads.ts.
// page/ renders the status page. A source supplies the objects: a cluster, a dump (`kubectl get -o yaml`) or a recording of watch events.
// - finding: what a check reports about an object. It is pending (young), and raises no alert, until its age reaches a threshold.
// - lookup: an uncached list that a check needs, such as of Events. A gap says why its result is missing. Unread: could not be read.
// - run: a Job of an owner. A workload is the Jobs that do the same work. A stem is what a Job's name shares with those of its pods.
// - observed state: a state without an API timestamp. Its age counts from when Stalewatch first saw it.
export { CachedCounts } from "./cached-counts.ts";
export type { CronJobView, JobsReport, JobsQuery, JobView, PodView, PendingProblem } from "./report.ts";
export { evaluatedTypes } from "./evaluation/evaluated-types.ts";
export type { JobsEvaluation } from "./evaluation/evaluation.ts";
export type { CheckOptions } from "./evaluation/evaluator.ts";
export type { LiveOptions } from "./evaluation/namespace-evaluators.ts";
export { LiveEvaluation } from "./evaluation/live.ts";
export { OfflineEvaluation, pauseAfter } from "./evaluation/offline.ts";
export { evaluateDump, evaluateLeases, evaluateList, type OnceOptions } from "./evaluation/once.ts";
export { publishJobActivity } from "./job-activity.ts";
export { Jobs } from "./jobs.ts";
export { alertInfo, alertSinceWith, findingLabelsWith, jobsMetrics } from "./metrics.ts";
export { isMissing, isNarrow } from "./selection.ts";
export type { OwnerName } from "./named-owner.ts";
export { lastPodIn } from "./last-events.ts";
