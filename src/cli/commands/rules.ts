import { stringify } from "yaml";
import { operatorRules, ruleFile, type RuleSettings } from "../../monitor/mixin/index.ts";
import type { Command } from "./definition.ts";
import { EXIT } from "../errors.ts";
import { toggle } from "../flags/definition.ts";
import { ruleFlags } from "../flags/mixin.ts";

export const command: Command<RuleSettings & { readonly operator: boolean }> = {
  flags: {
    ...ruleFlags,
    operator: toggle("--operator", "print a PrometheusRule for the Prometheus Operator", { only: "flag" }),
  },
  fileFlags: ruleFlags,
  examples: [
    "stalewatch rules --severity StalewatchJobFailed=info --for StalewatchTargetDown=1h",
    "stalewatch rules --operator --namespace-label exported_namespace",
  ],
  async run(settings, { terminal }) {
    terminal.out(stringify(settings.operator ? operatorRules(settings) : ruleFile(settings), { lineWidth: 0 }));
    return EXIT.success;
  },
};
