// The Prometheus rules (rules/) and Alertmanager routes (alertmanager/), as data. `npm run generate` writes them to the
// top-level alerts/ folder and the chart, and `stalewatch rules` prints them with the user's settings.
//
// Start with rules/definition.ts and rules/jobs.ts. The dashboards build their queries from the same PromQL helpers and
// definitions.
//
// A "program" is a workload that runs controllers, and a "target" is one that the sidecar scrapes. "The library" means
// either of Stalewatch's own, in TypeScript or in Go.
export * from "./alertmanager/config.ts";
export { slackMessage } from "./alertmanager/slack.ts";
export * from "./rules/rule-file.ts";
export { templateProblem } from "./rules/template.ts";
export { selectorProblem } from "./selector.ts";
export { TEST_ALERT, testAlertGroup } from "./rules/test-alert.ts";
export * from "./definitions.ts";
export { BUDGET_SECONDS, LATE_WRITE, LONGEST_WAIT, MISSING_WRITE, OWN_STATE, STALE_INFO } from "./own-staleness.ts";
export { copyLabel, relabel, type Relabeling, withLabel } from "./promql.ts";
export { SKIPS } from "./rules/cache-waits.ts";
export { SYMPTOM_AND_CAUSE } from "./rules/controller-findings.ts";
export { WATCHED } from "./rules/kept-alerts.ts";
export { LISTED, NAMES } from "./rules/identity.ts";
export { type AlertRule, type DashboardName } from "./rules/definition.ts";
export { adaptQuery, type MixinSettings, renameLabels } from "./settings.ts";
