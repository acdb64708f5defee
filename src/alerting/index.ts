// mixin/: Prometheus rules (rules/), Grafana dashboards (dashboards/) and Alertmanager routes (alertmanager/), as data.
// `npm run generate` writes them to alerts/ and dashboards/. Start with rules/definition.ts and rules/jobs.ts.
// - The "sidecar" is the process `stalewatch run`. It exports "findings": problems that a "check" reports, such as a stuck Job.
// - A "program" is a process that runs controllers, and a "target" is one that the sidecar scrapes. A controller "answers" when it reacts
//   to an object, for example in its status. "The library" is Stalewatch's controller library. An "owner", such as a CronJob, creates Jobs.
// - A cache's "lag" is how long it has been missing a change, and the "budget" is the tolerated lag. A controller "skips" a reconcile while
//   its cache lacks its own writes. A "sync period" is the time between two reconciles of all objects ("resyncs").
export * from "./alertmanager/config.ts";
export * from "./rules/rule-file.ts";
export { templateProblem } from "./rules/template.ts";
export { selectorProblem } from "./selector.ts";
export { TEST_ALERT, testAlertGroup } from "./rules/test-alert.ts";
export * from "./definitions.ts";
export { LATE_WRITE, LONGEST_WAIT, MISSING_WRITE, OWN_STATE, STALE_INFO } from "./own-staleness.ts";
export { copyLabel, relabel, type Relabeling, withLabel } from "./promql.ts";
export { type AlertRule, type DashboardName } from "./rules/definition.ts";
export { adaptQuery, type MixinSettings, renameLabels } from "./settings.ts";
export { adviceFor } from "./stale-reasons.ts";
