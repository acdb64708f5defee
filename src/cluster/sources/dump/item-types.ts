// Finds the type of an object that does not name it, as in a support bundle, and the objects in a wrapper.
import { isRecord, type Json } from "../../../library/base/index.ts";
import { scalarText } from "../../expressions/index.ts";
import { itemTypeOf } from "./format.ts";

export interface ItemType {
  readonly apiVersion: string;
  readonly kind: string;
}

const KINDS: Readonly<Record<string, readonly string[]>> = {
  v1: ["Pod", "Event", "Node", "Namespace", "PersistentVolumeClaim"],
  "batch/v1": ["Job", "CronJob"],
  "apps/v1": ["Deployment", "ReplicaSet", "StatefulSet", "DaemonSet"],
  "autoscaling/v2": ["HorizontalPodAutoscaler"],
  "coordination.k8s.io/v1": ["Lease"],
  "rbac.authorization.k8s.io/v1": ["Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"],
  "apiextensions.k8s.io/v1": ["CustomResourceDefinition"],
};

/** The built-in types that a check reads, by their kind in lower case. */
const TYPES: ReadonlyMap<string, ItemType> = new Map(
  Object.entries(KINDS).flatMap(([apiVersion, kinds]) =>
    kinds.map((kind) => [kind.toLowerCase(), { apiVersion, kind }]),
  ),
);

/** Returns the type of an object from its own fields, its list, its shape or the path of its file. Undefined if none shows it. */
export function inferType(json: Json, list: unknown, file: string): ItemType | undefined {
  const listItemType = itemTypeOf(list);
  const apiVersion = scalarText(json["apiVersion"]) || listItemType?.apiVersion;
  const kind = scalarText(json["kind"]) || listItemType?.kind;
  const known = TYPES.get(kind?.toLowerCase() ?? "");
  if (apiVersion && kind) return known?.apiVersion === apiVersion ? known : { apiVersion, kind };
  if (kind || !isRecord(json["metadata"]) || json["metadata"]["name"] === undefined) return undefined;
  return typeByShape(json) ?? typeByPath(file);
}

function typeByShape({ spec, involvedObject }: Json): ItemType | undefined {
  if (isRecord(spec) && Array.isArray(spec["containers"]) && spec["dnsPolicy"] !== undefined) return TYPES.get("pod");
  return isRecord(involvedObject) ? TYPES.get("event") : undefined;
}

/** A support bundle has a file or a folder for each type. */
const IN_BUNDLE = /(?:^|[\\/])cluster-resources[\\/]([a-z-]+?)(-errors)?(?:[\\/][^\\/]+)?\.(?:json|yaml)$/;

function typeByPath(file: string): ItemType | undefined {
  const plural = IN_BUNDLE.exec(file)?.[1] ?? /([a-z]+)\.(?:json|ya?ml)$/.exec(file)?.[1] ?? "";
  const singular = plural === "pvcs" ? "persistentvolumeclaim" : plural.replaceAll("-", "").replace(/s$/, "");
  return plural.endsWith("s") ? TYPES.get(singular) : undefined;
}

/** Whether the path shows that the file has a type that no check reads. */
export function isOtherTypeInBundle(file: string): boolean {
  return IN_BUNDLE.test(file) && typeByPath(file) === undefined;
}

/** Returns the kind that the collector of a support bundle could not list, if the file has its errors. */
export function uncollectedKindOf(file: string): string | undefined {
  return IN_BUNDLE.exec(file)?.[2] === undefined ? undefined : typeByPath(file)?.kind;
}

/** Returns the items of a List, or of another wrapper, such as a collection of Rancher. Undefined for anything else. */
export function itemsOf(json: Json): readonly unknown[] | undefined {
  const { items, kind, metadata } = json;
  if (Array.isArray(items)) return items;
  const isObject = isRecord(metadata) && metadata["name"] !== undefined;
  if (isObject) return undefined;
  if (items === null) return [];
  const arrays = kind === undefined ? Object.values(json).filter((value) => Array.isArray(value)) : [];
  const wrapped = arrays.filter(([first]) => isRecord(first) && isRecord(first["metadata"]));
  return wrapped.length > 0 ? wrapped.flat() : undefined;
}
