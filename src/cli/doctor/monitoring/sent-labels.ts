import { parse } from "yaml";
import { isRecord } from "../../../library/base/index.ts";
import { keyOf } from "../../../library/kube/index.ts";
import type { SelectedObject, TitledReader } from "../../../sidecar/index.ts";
import type { PodApis } from "./pod-apis.ts";
import type { LabelMap } from "./routing.ts";

/** Returns the labels that may route Stalewatch's alerts: the external labels of a Prometheus, overridden by those of the rules. */
export async function sentLabels({ object }: SelectedObject, reader: TitledReader, apis: PodApis): Promise<LabelMap> {
  const rule = object.spec?.groups?.flatMap(({ rules = [] }) => rules).find(({ labels }) => labels?.["severity"]);
  const declared = declaredLabels(reader);
  const hasVariable = Object.values(declared).some((value) => value.includes("$"));
  const loaded = hasVariable ? await loadedLabels(reader, apis) : {};
  const external = Object.entries(declared).map(([name, value]) => [name, loaded[name] ?? value] as const);
  return { ...Object.fromEntries(external), ...rule?.labels };
}

/** Prometheus Operator adds a label that names the Prometheus, and drops that of the replica from alerts. */
function declaredLabels({ metadata, spec }: TitledReader): LabelMap {
  const own = spec?.prometheusExternalLabelName ?? "prometheus";
  const replica = spec?.replicaExternalLabelName ?? "prometheus_replica";
  const labels = { ...spec?.externalLabels, [own]: keyOf(metadata) };
  return Object.fromEntries(Object.entries(labels).filter(([name]) => name !== "" && name !== replica));
}

/** Only Prometheus knows the value of a variable such as `$(SHARD)`. Returns no labels if it cannot be asked. */
async function loadedLabels(reader: TitledReader, apis: PodApis): Promise<LabelMap> {
  const response = await apis.get("prometheus", reader, "api/v1/status/config");
  if (typeof response === "string" || !isRecord(response["data"])) return {};
  try {
    // The failsafe schema reads every value as a string.
    const config = parse(String(response["data"]["yaml"]), { logLevel: "error", schema: "failsafe" }) as {
      readonly global?: { readonly external_labels?: LabelMap };
    };
    return config.global?.external_labels ?? {};
  } catch {
    // The error would quote the configuration.
    return {};
  }
}
