// mixin/: alert rules and dashboards as data. `npm run generate` writes them to alerts/ and dashboards/. Start with rules/jobs.ts.
export * from "./alertmanager/config.ts";
export type { AlertRule } from "./rules/definition.ts";
export { dashboardFiles } from "./dashboards/files.ts";
export * from "./rules/rule-file.ts";
export { templateProblem } from "./rules/template.ts";
export { selectorProblem } from "./selector.ts";
export type { MixinSettings } from "./settings.ts";
export { TEST_ALERT, testAlertGroup } from "./rules/test-alert.ts";
export { stackInhibitionValues } from "./alertmanager/config.ts";
