// Describes a namespace in lines that can be compared between clusters, and lists those in which the simulation differs
// on purpose.
import { type Api, pathOf } from "../../../src/race/trial/index.ts";
import type { Json } from "../harness/index.ts";

const core = (resource: string) => ({ group: "", version: "v1", resource });
const apps = (resource: string) => ({ group: "apps", version: "v1", resource });

export const TYPES = {
  pods: core("pods"),
  services: core("services"),
  configmaps: core("configmaps"),
  serviceaccounts: core("serviceaccounts"),
  persistentvolumeclaims: core("persistentvolumeclaims"),
  deployments: apps("deployments"),
  replicasets: apps("replicasets"),
  statefulsets: apps("statefulsets"),
  daemonsets: apps("daemonsets"),
  controllerrevisions: apps("controllerrevisions"),
  jobs: { group: "batch", version: "v1", resource: "jobs" },
  endpointslices: { group: "discovery.k8s.io", version: "v1", resource: "endpointslices" },
};

export type TypeName = keyof typeof TYPES;

/**
 * `lines` matches as in "embedded lacks pods/a status.phase=Running". `reference` is a part of the sentence in
 * docs/reference/race.md.
 */
export const DIFFERENCES: readonly { readonly lines: RegExp; readonly reference: string }[] = [
  { lines: / lacks (?:replicasets|controllerrevisions)\//, reference: "no ReplicaSets or ControllerRevisions" },
  {
    lines: / pods\/(?:web|gated)-\* is owned by a (?:Deployment|ReplicaSet)$/,
    reference: "A Deployment owns its pods",
  },
  {
    lines: / lacks pods\/\S+-\* label (?:pod-template-\w+|controller-revision-hash)/,
    reference: "`pod-template-hash`",
  },
  {
    lines: / lacks pods\/\S+ status\S*\.(?:imageID|containerID|volumeMounts|observedGeneration)/,
    reference: "the IDs of images and containers, their mounts and `observedGeneration`",
  },
  { lines: / lacks persistentvolumeclaims\/data spec\.volumeName/, reference: "no PersistentVolume" },
  { lines: / lacks endpointslices\//, reference: "no EndpointSlices" },
  { lines: / lacks persistentvolumeclaims\/files-store-0/, reference: "A StatefulSet gets no claims" },
  { lines: / has jobs\/expiring/, reference: "`ttlSecondsAfterFinished`" },
  { lines: / has \S+ label simulation\.stalewatch\.dev\//, reference: "`simulation.stalewatch.dev/`" },
];

/** The fields whose values differ between any two clusters, so that only their presence counts. */
const OWN_VALUE = /(?:Time|At|IPs?|\.ip|ID|Revision|hash|uid|\.image|nodeName|\/revision)$/;

export async function linesOf(api: Api, namespace: string): Promise<readonly string[]> {
  const { status, body } = await api.send("GET", `/api/v1/namespaces/${namespace}`);
  const lists = Object.values(TYPES).map(async (type) => {
    const { items = [] } = (await api.require("GET", pathOf(type, namespace), undefined, 404)) as Json;
    return items.flatMap((object: Json) => {
      const subject = `${type.resource}/${nameOf(object)}`;
      return [subject, ...describe(object).map((line) => `${subject} ${line}`)];
    });
  });
  const phase = status === 404 ? "is gone" : (body as Json)["status"].phase;
  const lines = [`namespace ${phase}`, ...(await Promise.all(lists)).flat()];
  // Equal lines are numbered, so that a pod too many shows.
  return [...Map.groupBy(lines, (line) => line).values()].flatMap((same) =>
    same.map((line, index) => (index > 0 ? `${line} #${index + 1}` : line)),
  );
}

/** Only the pods of a StatefulSet have the same names in each cluster. */
function nameOf({ metadata: { name, generateName, labels, ownerReferences } }: Json): string {
  const kind = ownerReferences?.[0].kind;
  if (["Deployment", "ReplicaSet", "DaemonSet"].includes(kind)) return `${labels?.["app"]}-*`;
  return generateName && kind !== "StatefulSet" ? `${generateName}*` : name;
}

function describe({ metadata, spec = {}, status = {}, data = {} }: Json): readonly string[] {
  const { conditions = [], ...others } = status;
  const { nodeName, hostname, subdomain, volumeName } = spec;
  return [
    metadata.ownerReferences?.length ? `is owned by a ${metadata.ownerReferences[0].kind}` : "has no owner",
    ...(metadata.deletionTimestamp ? ["is being deleted"] : []),
    ...Object.keys(data).map((key) => `data ${key}`),
    ...Object.entries(metadata.labels ?? {}).flatMap(([key, value]) => leaves(`label ${key}`, value)),
    ...leaves("spec", { nodeName, hostname, subdomain, volumeName }),
    ...conditions.map((each: Json) => `${each["type"]}=${each["status"]} ${each["reason"] ?? ""}`.trim()),
    ...leaves("status", others),
  ];
}

/** A zero counts as unset, as it does for a client in Go. */
function leaves(field: string, value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((item) => leaves(`${field}[${item.name ?? ""}]`, item));
  if (!value) return [];
  if (typeof value === "object") return Object.entries(value).flatMap(([key, item]) => leaves(`${field}.${key}`, item));
  return [OWN_VALUE.test(field) ? field : `${field}=${value as string}`];
}
