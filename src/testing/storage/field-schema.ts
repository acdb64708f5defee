import { isRecord } from "../../library/base/index.ts";

/** The resource types whose lists and maps the tables below describe. */
export const TYPES_WITH_SCHEMA: readonly string[] = [
  "configmaps",
  "cronjobs.batch",
  "daemonsets.apps",
  "deployments.apps",
  "jobs.batch",
  "leases.coordination.k8s.io",
  "namespaces",
  "persistentvolumeclaims",
  "pods",
  "replicasets.apps",
  "secrets",
  "serviceaccounts",
  "services",
  "statefulsets.apps",
];

/** The fields that identify an item, by path or name of the list. None in a set of strings. Any other list is one value. */
const LIST_KEYS: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    "Service.spec.ports": ["port", "protocol"],
    "ServiceAccount.secrets": ["name"],
    claims: ["name"],
    conditions: ["type"],
    containers: ["name"],
    env: ["name"],
    ephemeralContainers: ["name"],
    finalizers: [],
    hostAliases: ["ip"],
    imagePullSecrets: ["name"],
    initContainers: ["name"],
    ownerReferences: ["uid"],
    podIPs: ["ip"],
    ports: ["containerPort", "protocol"],
    resourceClaims: ["name"],
    resourceClaimStatuses: ["name"],
    schedulingGates: ["name"],
    topologySpreadConstraints: ["topologyKey", "whenUnsatisfiable"],
    volumeDevices: ["devicePath"],
    volumeMounts: ["mountPath"],
    volumes: ["name"],
  }),
);

/** Maps that are one value, and exceptions from `LIST_KEYS`, by path or name. */
const ATOMIC: ReadonlySet<string> = new Set([
  "Job.status.conditions",
  "Namespace.spec.finalizers",
  "ServiceAccount.imagePullSecrets",
  "configMapKeyRef",
  "fieldRef",
  "labelSelector",
  "nodeSelector",
  "ownerReferences[]",
  "resourceFieldRef",
  "secretKeyRef",
  "selector",
]);

/**
 * Splits a value into the parts that can have different managers, by their key in managedFields. Returns undefined if it is one value.
 * `path` starts with the kind: `Pod.spec.containers[].env`.
 */
export function partsOf(value: unknown, path: string): Map<string, unknown> | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const name = path.slice(path.lastIndexOf(".") + 1);
  if (ATOMIC.has(name) || ATOMIC.has(path)) return undefined;
  if (!Array.isArray(value)) return new Map(Object.entries(value).map(([key, part]) => [`f:${key}`, part]));
  const keys = LIST_KEYS.get(path) ?? LIST_KEYS.get(name);
  return keys && new Map(value.map((item) => [itemKey(item, keys), item]));
}

/** The reverse of `partsOf`. Returns a list if `like` is one. */
export function fromParts(parts: ReadonlyMap<string, unknown>, like: unknown): unknown {
  if (Array.isArray(like)) return [...parts.values()];
  return Object.fromEntries([...parts].map(([key, part]) => [key.slice(2), part]));
}

export function pathOfPart(path: string, key: string): string {
  return key.startsWith("f:") ? `${path}.${key.slice(2)}` : `${path}[]`;
}

function itemKey(item: unknown, keys: readonly string[]): string {
  if (!isRecord(item)) return `v:${JSON.stringify(item)}`;
  // The protocol of a port is the only key with a default.
  return `k:${JSON.stringify({ protocol: "TCP", ...item }, [...keys])}`;
}
