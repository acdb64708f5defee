// Installs the CustomResourceDefinitions of a trial in the cluster of a run. A definition that the cluster has already stays as it is.
import { type Json, recordsIn, StalewatchError } from "../../library/base/index.ts";
import type { ResourceDefinition } from "../../testing/index.ts";
import { type Api, fieldsAt, GENERATION_FIELD, isSuccess, statusMessage } from "../trial/index.ts";

export const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

/** Creates the definitions and waits until they are served. Returns the names of those that existed. Rejects with `RACE_SAMPLE`. */
export async function installTypes(api: Api, definitions: readonly Json[]): Promise<readonly string[]> {
  const kept: string[] = [];
  await Promise.all(
    definitions.map(async (definition) => {
      const name = String(fieldsAt(definition, "metadata")["name"]);
      if (isSuccess(await api.send("GET", `${DEFINITIONS}/${encodeURIComponent(name)}`))) {
        kept.push(name);
        return;
      }
      const response = await api.send("POST", DEFINITIONS, withGenerationField(definition));
      if (!isSuccess(response)) {
        const message = `the API server rejected the CustomResourceDefinition ${name}: ${statusMessage(response)}`;
        throw new StalewatchError("RACE_SAMPLE", message, "fix its manifest");
      }
      await api.whenServed(embeddedTypeOf(definition));
    }),
  );
  return kept.toSorted();
}

/** Adds a meaningless field next to `spec`. The trial changes it to raise `metadata.generation`, which triggers a reconcile. */
function withGenerationField(definition: Json): Json {
  const copy = structuredClone(definition);
  for (const version of recordsIn(fieldsAt(copy, "spec")["versions"])) {
    const schema = fieldsAt(fieldsAt(version, "schema"), "openAPIV3Schema");
    Object.assign(fieldsAt(schema, "properties"), { [GENERATION_FIELD]: { type: "integer" } });
  }
  return copy;
}

/** Converts a definition for the embedded API server, which serves one version of a type: the stored one, or else the first served. */
export function embeddedTypeOf(definition: Json): ResourceDefinition {
  const spec = fieldsAt(definition, "spec");
  const { kind, plural } = fieldsAt(spec, "names");
  const served = recordsIn(spec["versions"]).filter((version) => version["served"] !== false);
  const version = served.find(({ storage }) => storage === true) ?? served[0] ?? {};
  return {
    group: String(spec["group"]),
    version: String(version["name"]),
    kind: String(kind),
    resource: String(plural),
    namespaced: spec["scope"] !== "Cluster",
    subresources: "status" in fieldsAt(version, "subresources") ? ["status"] : [],
  };
}
