// mixin/: alert rules and dashboards as data. `npm run generate` writes them to alerts/ and dashboards/. Start with rules/jobs.ts.
export type { AlertRule } from "./alert-rule.ts";
export { dashboardFiles } from "./dashboards.ts";
export { alerts, operatorRules, type PrometheusRule, type RuleFile, ruleFile, type RuleSettings } from "./rules.ts";
export { isSelector, type MixinSettings } from "./settings.ts";
