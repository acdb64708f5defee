import {
  controllerOf,
  type DeepReadonly,
  groupVersionOf,
  isOfKubernetes,
  type Job,
  type OwnerReference,
  type Resource,
} from "../../../library/kube/index.ts";

/** A resource type as an owner reference names it. */
export type OwnerType = Pick<Resource, "group" | "version" | "kind">;

/** The most owner types that are discovered from the owner references of Jobs. Each needs a cache. */
export const MAX_DISCOVERED_TYPES = 20;

/** Names that a CustomResourceDefinition may have. An owner reference may contain anything. */
const KIND = /^[A-Za-z][-A-Za-z0-9]{0,62}$/;
const GROUP = /^[a-z0-9][-a-z0-9.]{0,252}$/;
const VERSION = /^[a-z][-a-z0-9]{0,62}$/;

/** Returns the type of the Job's controller, unless it is built in (CronJob) or invalid. */
export function ownerTypeOf(job: DeepReadonly<Job>): OwnerType | undefined {
  const owner = controllerOf(job);
  if (!owner) return undefined;
  const { group, version } = groupVersionOf(owner.apiVersion);
  const { kind } = owner;
  const isValid = KIND.test(kind) && GROUP.test(group) && VERSION.test(version);
  return isValid && !isOfKubernetes(group) ? { group, version, kind } : undefined;
}

/** Returns the same key for all versions of a type. */
export function typeKey({ group, kind }: Pick<OwnerType, "group" | "kind">): string {
  return `${kind}.${group}`;
}

export function typeOfOwner({ apiVersion, kind }: DeepReadonly<OwnerReference>): Pick<Resource, "group" | "kind"> {
  return { group: groupVersionOf(apiVersion).group, kind };
}
