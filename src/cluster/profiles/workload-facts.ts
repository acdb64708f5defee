import { type Json, omitUndefined, recordsIn } from "../../library/base/index.ts";
import { scalarText } from "../expressions/index.ts";
import { mapIn } from "./conditions.ts";
import type { WorkloadFacts } from "./digest.ts";
import { namespaceScopeIn } from "./namespace-scope.ts";
import { ownerIn } from "./parent.ts";

/** Reads what links a workload to the controller that it may run: its ServiceAccount, owner, releases and watched namespaces. */
export function workloadFactsIn(json: Json): WorkloadFacts {
  const metadata = mapIn(json, "metadata");
  const spec = mapIn(json, "spec");
  const pod = mapIn(mapIn(spec, "template"), "spec");
  const owner = ownerIn(metadata);
  const releases = releasesIn(metadata);
  const isStalewatch = [metadata["name"], mapIn(metadata, "labels")["app.kubernetes.io/name"]].includes("stalewatch");
  const scope = namespaceScopeIn(mapIn(spec, "template"), scalarText(metadata["namespace"]) ?? "");
  return {
    account: scalarText(pod["serviceAccountName"]) || scalarText(pod["serviceAccount"]) || "default",
    ...omitUndefined({ selector: selectorText(mapIn(spec, "selector")) || undefined }),
    ...(owner && { owner: { type: `${owner.group}/${owner.kind}`, uid: owner.uid } }),
    ...(releases.length > 0 && { releases }),
    ...(isStalewatch && { isStalewatch }),
    ...(scope && { scope }),
  };
}

const OLM_LABEL = "operators.coreos.com/";

/** The installations that an object is part of, such as `Helm release ops/backup`. */
export function releasesIn(metadata: Json): readonly string[] {
  const annotations = mapIn(metadata, "annotations");
  const name = scalarText(annotations["meta.helm.sh/release-name"]);
  const namespace = scalarText(annotations["meta.helm.sh/release-namespace"]);
  const olmLabels = Object.keys(mapIn(metadata, "labels")).filter((key) => key.startsWith(OLM_LABEL));
  return [
    ...(name && namespace ? [`Helm release ${namespace}/${name}`] : []),
    ...olmLabels.map((key) => `OLM operator ${key.slice(OLM_LABEL.length)}`),
  ];
}

/** Writes a `LabelSelector` as in `kubectl -l`. */
export function selectorText(selector: Json): string {
  const labels = Object.entries(mapIn(selector, "matchLabels")).map(([key, value]) => `${key}=${scalarText(value)}`);
  return [...labels, ...recordsIn(selector["matchExpressions"]).map(expressionText)].join(",");
}

function expressionText({ key, operator, values }: Json): string {
  const name = scalarText(key) ?? "";
  if (operator === "Exists") return name;
  if (operator === "DoesNotExist") return `!${name}`;
  return `${name} ${operator === "In" ? "in" : "notin"} (${Array.isArray(values) ? values.map(scalarText).join(",") : ""})`;
}
