import { isRecord, omitUndefined } from "../base/index.ts";
import type { Draft, ModelDraft } from "./api.ts";
import type { Resource } from "./resource.ts";

/** The resource types in whose `spec` client-node renames fields. Elsewhere, such a name is data, for example a key of a ConfigMap. */
const HAS_RENAMED_FIELDS: ReadonlySet<string> = new Set([
  "/limitranges",
  "apiextensions.k8s.io/customresourcedefinitions",
  "networking.k8s.io/networkpolicies",
  "resource.k8s.io/resourceslices",
]);

/** Returns a model as the API server expects it. It would drop `_from`, and the NetworkPolicy would then allow all sources. */
export function toDraft({ group, resource }: Resource, model: Draft | ModelDraft): Draft {
  // An undefined `kind` must not replace that of the resource type.
  const draft = omitUndefined({ ...model }) as Draft;
  const isRenamed = "spec" in draft && HAS_RENAMED_FIELDS.has(`${group}/${resource}`);
  return isRenamed ? { ...draft, spec: withApiNames(draft["spec"]) } : draft;
}

function withApiNames(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withApiNames);
  if (!isRecord(value) || value instanceof Date) return value;
  const fields = Object.entries(value).map(([field, inner]) => {
    const name = apiName(field);
    // In a schema, these have the user's own values and names.
    if (name === "default" || name === "enum" || name === "example") return [name, inner];
    if (name !== "properties" || !isRecord(inner)) return [name, withApiNames(inner)];
    return [name, Object.fromEntries(Object.entries(inner).map(([own, schema]) => [own, withApiNames(schema)]))];
  });
  return Object.fromEntries(fields);
}

function apiName(field: string): string {
  if (field.startsWith("x_kubernetes_")) return field.replaceAll("_", "-");
  return /^_(?:default|enum|from|int)$/.test(field) ? field.slice(1) : field;
}
