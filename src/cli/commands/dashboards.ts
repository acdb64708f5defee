import { stringify } from "yaml";
import { type MixinSettings } from "../../alerting/index.ts";
import { dashboardFiles } from "../../dashboards/index.ts";
import type { Command } from "./definition.ts";
import { EXIT, unknownName } from "../errors.ts";
import { mixinFlags, ruleFlags } from "../flags/mixin.ts";

export const command: Command<MixinSettings> = {
  argument: [
    "[NAME]",
    "the dashboard to print as JSON: jobs, controllers or sync-period. Without NAME, the command prints a " +
      "ConfigMap for each dashboard",
  ],
  flags: mixinFlags,
  fileFlags: ruleFlags,
  examples: ["stalewatch dashboards jobs", "stalewatch dashboards --cluster-label k8s_cluster_name"],
  async run(settings, { terminal, argument: name }) {
    const files = dashboardFiles(settings);
    const text = name === undefined ? configMapsOf(files) : files[`stalewatch-${name}.json`];
    if (text === undefined) {
      const names = Object.keys(files).map(dashboardName);
      throw unknownName("unknown dashboard", name ?? "", names, `use ${names.join(", ")}`);
    }
    terminal.out(text);
    return EXIT.success;
  },
};

function dashboardName(file: string): string {
  return file.replaceAll(/^stalewatch-|\.json$/g, "");
}

/**
 * Gives each dashboard its own ConfigMap, because `kubectl apply` copies an object into an annotation of at most 256 KiB.
 * The first one keeps the name of the ConfigMap that used to hold all dashboards, so applying it removes the old copies without `--prune`.
 */
function configMapsOf(files: Readonly<Record<string, string>>): string {
  const documents = Object.entries(files).map(([file, text], index) => {
    const name = index === 0 ? "stalewatch-dashboards" : `stalewatch-dashboards-${dashboardName(file)}`;
    const metadata = {
      name,
      // Grafana's Helm chart loads ConfigMaps with this label.
      labels: { grafana_dashboard: "1" },
      // A Flux Kustomization with postBuild would take Grafana's variables for its own.
      annotations: { "kustomize.toolkit.fluxcd.io/substitute": "disabled" },
    };
    return stringify({ apiVersion: "v1", kind: "ConfigMap", metadata, data: { [file]: text } }, { lineWidth: 0 });
  });
  return documents.join("---\n");
}
