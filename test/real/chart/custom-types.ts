import { onTestFinished } from "vitest";
import type { ClusterAccess } from "../harness/index.ts";

export const TYPES_GROUP = "types.example.com";
const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

interface Version {
  /** The root of its schema. */
  readonly root?: object;
  readonly subresources?: object;
  readonly served?: boolean;
}

/** Defines a custom type until the test ends. */
export async function addType(cluster: ClusterAccess, plural: string, { root, ...version }: Version): Promise<void> {
  const name = `${plural}.${TYPES_GROUP}`;
  const schema = { openAPIV3Schema: { type: "object", ...root } };
  const versions = [{ name: "v1", served: true, storage: true, schema, ...version }];
  const spec = { group: TYPES_GROUP, scope: "Namespaced", names: { plural, kind: `Of${plural}` }, versions };
  await cluster.raw.post(DEFINITIONS, { metadata: { name }, spec });
  onTestFinished(async () => void (await cluster.raw.delete(`${DEFINITIONS}/${name}`)));
}
