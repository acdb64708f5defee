import { type Clock, type Random, seededRandom, type Transport } from "../library/base/index.ts";
import { isOfKubernetes } from "../library/kube/index.ts";
import { parsePath, type TrialCluster, typeName } from "../race/trial/index.ts";
import { backendOf, EmbeddedCluster } from "./embedded-cluster.ts";
import { builtInResources } from "./resources/built-in.ts";
import { fieldsOf } from "./resources/fields.ts";
import { NAMESPACES, type ResourceDefinition } from "./storage/served-resource.ts";

/** A program can do its work if a type of these built-in groups is missing, such as the review of a token. */
const OPTIONAL_GROUP =
  /^(?:apiregistration|.+\.apiserver|auth(?:entication|orization)|coordination|events|storagemigration)\.k8s\.io$/;

/** How controller-runtime reports a type that discovery lacks. It then sends no request. */
const NO_MATCH = /no matches for kind \\?"(\w+)\\?" in (?:version|group) \\?"(?:([\w.-]+)\/)?v\w+\\?"/;

/** The same, if discovery lacks the whole group. */
const NO_GROUP = /no matches for ([\w.-]+)\/v\w+, Resource=/;

/**
 * Starts an embedded API server for one run of a trial. The runs must share their `random`, and so get different UIDs: a name that is made
 * of a UID would otherwise look fixed, until one harmless create more has shifted the sequence.
 */
export async function openEmbedded(
  types: readonly ResourceDefinition[],
  clock: Clock,
  random: Random = seededRandom(1),
): Promise<TrialCluster> {
  const cluster = await EmbeddedCluster.start({ clock, random, garbageCollector: false });
  for (const type of types) cluster.register(type);
  const inner = cluster.transport();
  let lacking: string | undefined;
  const transport: Transport = {
    async exchange(request) {
      const response = await inner.exchange(request);
      const path = parsePath(request.path);
      // A program works on without its Events.
      if (!path || path.resource === "events") return response;
      const type = typeName(path);
      if (type === "namespaces" && path.name && request.method !== "GET") removeIfFinalized(cluster, path.name);
      const isServed = builtInResources.some(({ id }) => id === type);
      if (response.status === 415) lacking ??= `${type} in the format ${request.headers["content-type"]}`;
      if (response.status === 404 && !isServed && isNeededBuiltIn(path.group)) lacking ??= type;
      return response;
    },
    close: () => inner.close(),
  };
  return {
    transport,
    namespace: "default",
    isShared: false,
    lacks: (log) => lacking ?? builtInTypeMissedIn(log.join("\n")),
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}

/** Removes a deleted namespace with its last finalizer, as kube-apiserver does. The simulation of the trial has emptied it. */
function removeIfFinalized(cluster: EmbeddedCluster, name: string): void {
  const { resources, store } = backendOf(cluster);
  const namespaces = resources.require(NAMESPACES);
  const namespace = store.table(namespaces).get(name);
  if (namespace?.metadata.deletionTimestamp === undefined) return;
  const finalizers = [namespace.metadata.finalizers ?? [], fieldsOf(namespace["spec"])["finalizers"] ?? []].flat();
  if (finalizers.length === 0) store.remove(namespaces, namespace);
}

function builtInTypeMissedIn(log: string): string | undefined {
  const [, kind, groupOfKind = ""] = NO_MATCH.exec(log) ?? [];
  if (kind !== undefined && isNeededBuiltIn(groupOfKind)) return kind;
  const [, group] = NO_GROUP.exec(log) ?? [];
  return group !== undefined && isNeededBuiltIn(group) ? `the API group ${group}` : undefined;
}

function isNeededBuiltIn(group: string): boolean {
  return isOfKubernetes(group) && !OPTIONAL_GROUP.test(group);
}
