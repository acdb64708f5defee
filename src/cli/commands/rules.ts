import {
  alertmanagerFile,
  alertmanagerNotes,
  operatorAlertmanagerConfig,
  operatorRules,
  ruleFile,
  type RuleSettings,
} from "../../alerting/index.ts";
import type { Command } from "./definition.ts";
import { EXIT, UsageError } from "../errors.ts";
import { toggle } from "../flags/definition.ts";
import { ruleFlags } from "../flags/mixin.ts";
import { refuseLabelCollisions } from "../flags/owner-labels.ts";
import { yamlOf } from "../rules-yaml.ts";

/** The Operator copies the rules into a ConfigMap, which cannot be larger. */
const MAX_OBJECT_BYTES = 1 << 20;

export const command: Command<RuleSettings & { readonly operator: boolean; readonly alertmanager: boolean }> = {
  flags: {
    ...ruleFlags,
    controllerOnly: toggle(
      "--controller-only",
      "print only the rules that work with the controllers' own metrics, without the sidecar (stalewatch run)",
      { only: "flag" },
    ),
    operator: toggle(
      "--operator",
      "print a PrometheusRule for the Prometheus Operator, or with --alertmanager an AlertmanagerConfig",
      {
        only: "flag",
      },
    ),
    alertmanager: toggle("--alertmanager", "print the routes and inhibitions for Alertmanager instead of the rules", {
      only: "flag",
    }),
  },
  fileFlags: ruleFlags,
  examples: [
    "stalewatch rules --severity StalewatchJobFailed=info --for StalewatchTargetDown=1h",
    "stalewatch rules --operator --namespace-label exported_namespace",
    "stalewatch rules --controller-only --operator",
    "stalewatch rules --alertmanager --cluster-label site",
  ],
  async run(settings, { terminal }) {
    refuseLabelCollisions(settings);
    if (settings.alertmanager) {
      const notes = alertmanagerNotes[settings.operator ? "operator" : "file"].map((line) => `# ${line}\n`);
      const config = settings.operator ? operatorAlertmanagerConfig(settings) : alertmanagerFile(settings);
      terminal.out(notes.join("") + yamlOf(config));
      return EXIT.success;
    }
    const rules = settings.operator ? operatorRules(settings) : ruleFile(settings);
    if (settings.operator && Buffer.byteLength(JSON.stringify(rules)) > MAX_OBJECT_BYTES) {
      throw new UsageError("the PrometheusRule would be larger than 1 MiB", "shorten --label or the selectors");
    }
    terminal.out(yamlOf(rules));
    return EXIT.success;
  },
};
