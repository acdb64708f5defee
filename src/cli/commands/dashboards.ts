import { stringify } from "yaml";
import { dashboardFiles, type MixinSettings } from "../../monitor/mixin/index.ts";
import type { Command } from "./definition.ts";
import { EXIT, unknownName } from "../errors.ts";
import { mixinFlags, ruleFlags } from "../flags/mixin.ts";

export const command: Command<MixinSettings> = {
  argument: [
    "[NAME]",
    "the dashboard to print as JSON: jobs, controllers or sync-period. Without NAME, the command prints a " +
      "ConfigMap with all dashboards",
  ],
  flags: mixinFlags,
  fileFlags: ruleFlags,
  examples: ["stalewatch dashboards jobs", "stalewatch dashboards --cluster-label k8s_cluster_name"],
  async run(settings, { terminal, argument: name }) {
    const files = dashboardFiles(settings);
    const text = name === undefined ? configMapOf(files) : files[`stalewatch-${name}.json`];
    if (text === undefined) {
      const names = Object.keys(files).map((file) => file.replaceAll(/^stalewatch-|\.json$/g, ""));
      throw unknownName("unknown dashboard", name ?? "", names, `use ${names.join(", ")}`);
    }
    terminal.out(text);
    return EXIT.success;
  },
};

/** Grafana's Helm chart loads ConfigMaps with this label. */
function configMapOf(data: Readonly<Record<string, string>>): string {
  const metadata = { name: "stalewatch-dashboards", labels: { grafana_dashboard: "1" } };
  return stringify({ apiVersion: "v1", kind: "ConfigMap", metadata, data }, { lineWidth: 0 });
}
