// mixin/: Prometheus rules (rules/), Grafana dashboards (dashboards/) and Alertmanager routes (alertmanager/), as data.
// `npm run generate` writes them to alerts/ and dashboards/. Start with rules/definition.ts and rules/jobs.ts.
// - The "sidecar" is the process `stalewatch run`. It exports "findings": problems that a "check" reports, such as a stuck Job.
// - A "program" is a process that runs controllers, and a "target" is one that the sidecar scrapes. A controller "answers" when it reacts
//   to an object, for example in its status. "The library" is Stalewatch's controller library. An "owner", such as a CronJob, creates Jobs.
// - A cache's "lag" is how long it has been missing a change, and the "budget" is the tolerated lag. A controller "skips" a reconcile while
//   its cache lacks its own writes. A "sync period" is the time between two reconciles of all objects ("resyncs").
export * from "./alertmanager/config.ts";
export type { AlertRule } from "./rules/definition.ts";
export { dashboardFiles, SELECTOR_VARIABLES, USES_VARIABLE } from "../dashboards/files.ts";
export * from "./rules/rule-file.ts";
export { templateProblem } from "./rules/template.ts";
export { selectorProblem } from "./selector.ts";
export type { MixinSettings } from "./settings.ts";
export { TEST_ALERT, testAlertGroup } from "./rules/test-alert.ts";
