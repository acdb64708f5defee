// Simulates the namespace controller.
import { recordsIn } from "../../../library/base/index.ts";
import { type Api, fieldsAt, isObject, type WholeObject } from "../cluster/api.ts";
import type { MirrorEntry } from "../cluster/mirror.ts";
import { type ApiType, pathOf, typeName } from "../cluster/paths.ts";
import { type SimulatedController, pathTo, type SimulatedCluster, START_MS } from "./controller.ts";

const NAMESPACES = "namespaces";
const FINALIZER = "kubernetes";

interface NamespaceContent {
  readonly type: ApiType;
  readonly object: WholeObject;
}

/** Empties a deleted namespace and then lets it go, unless the program is the controller of namespaces. */
export function namespaceController(simulation: SimulatedCluster): SimulatedController {
  return (entry) => {
    if (typeName(entry.type) !== NAMESPACES || entry.deletedAt === undefined) return;
    const conditions = recordsIn(fieldsAt(entry.object, "status")["conditions"]);
    if (conditions.some(({ type }) => type === "NamespaceContentRemaining"))
      simulation.options.managedTypes.add(NAMESPACES);
    simulation.once(`${entry.object.metadata.uid} content`, () => finish(simulation, entry));
  };
}

async function finish(simulation: SimulatedCluster, namespace: MirrorEntry): Promise<void> {
  const { api, options } = simulation;
  let types = await namespacedTypes(api);
  while ((await simulation.pause(START_MS)) && namespace.removedAt === undefined) {
    if (options.managedTypes.has(NAMESPACES)) return;
    await deleteAll(simulation, await contentOf(api, namespace.object, types));
    // The API server accepts no new content, so an empty type stays empty.
    types = [...new Set((await contentOf(api, namespace.object, types)).map(({ type }) => type))];
    if (types.length === 0 && (await finalize(api, namespace))) return;
  }
}

/**
 * Deletes the youngest first. Children then go before their owner, so a program's own cleanup finds the same in each
 * run.
 */
async function deleteAll({ api, mirror }: SimulatedCluster, content: readonly NamespaceContent[]): Promise<void> {
  const createdAt = ({ object }: NamespaceContent): bigint => mirror.entries.get(object.metadata.uid)?.createdAt ?? 0n;
  const remaining = content.filter(({ object }) => object.metadata.deletionTimestamp === undefined);
  for (const { type, object } of remaining.toSorted((a, b) => Number(createdAt(b) - createdAt(a))))
    await api.send("DELETE", pathTo(type, object), { propagationPolicy: "Background" });
}

async function contentOf(
  api: Api,
  namespace: WholeObject,
  types: readonly ApiType[],
): Promise<readonly NamespaceContent[]> {
  const lists = types.map(async (type) => {
    const { body } = await api.send("GET", pathOf(type, namespace.metadata.name));
    return recordsIn(body["items"]).flatMap((object) => (isObject(object) ? { type, object } : []));
  });
  return (await Promise.all(lists)).flat();
}

async function namespacedTypes(api: Api): Promise<readonly ApiType[]> {
  const { body } = await api.send("GET", "/apis");
  const groups = recordsIn(body["groups"]).flatMap(({ name, versions }) =>
    recordsIn(versions).map(({ version }) => api.typesOf(String(name), String(version))),
  );
  const types = (await Promise.all([api.typesOf("", "v1"), ...groups])).flat().filter(({ namespaced }) => namespaced);
  // The preferred version of a group comes first, but need not have each type.
  return [...Map.groupBy(types, typeName).values()].flatMap((versions) => versions.slice(0, 1));
}

/** Removes the finalizer of Kubernetes. Returns false if the namespace has changed meanwhile. */
async function finalize(api: Api, { type, object }: MirrorEntry): Promise<boolean> {
  const { finalizers } = fieldsAt(object, "spec");
  const spec = { finalizers: [finalizers ?? []].flat().filter((each) => each !== FINALIZER) };
  const path = pathTo(type, object);
  const { status } = await api.send("PUT", `${path}/finalize`, { ...object, spec });
  // The embedded API server lacks that subresource.
  if (status === 404) await api.send("PATCH", path, { spec });
  return status !== 409;
}
