import { yamlOf } from "../../src/cli/rules-yaml.ts";
import { operatorRules, ruleFile, type RuleSettings } from "../../src/alerting/index.ts";

export const MIXIN_HEADER = "# Generated from src/alerting: npm run generate. Changes made here are lost.\n";
const HEADER: string = `${MIXIN_HEADER}# These rules work with any Alertmanager. If you load inhibitions.yaml too, a cause also hides its symptoms.
# Gauges are read with last_over_time, so that a lost scrape doesn't restart "for".
`;

/** The rule files by their path. A release writes them again, with links to its runbooks. */
export function ruleFiles(settings: RuleSettings = {}): Readonly<Record<string, () => string>> {
  return {
    "alerts/stalewatch.rules.yaml": () => HEADER + yamlOf(ruleFile(settings)),
    "alerts/controller.rules.yaml": () => HEADER + yamlOf(ruleFile({ ...settings, controllerOnly: true })),
    "alerts/stalewatch.prometheusrule.yaml": () => HEADER + yamlOf(operatorRules(settings)),
  };
}
