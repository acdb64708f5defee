import { type Resource, resources } from "../../library/kube/index.ts";
import { lookupResources, type OwnerOptions, ownerResource, type OwnerRules } from "../objects/index.ts";

const { jobs, pods, cronJobs, leases, events } = resources;
const { workloads, nodes, namespaces } = lookupResources;

/** The resource types that the checks of Jobs always evaluate. */
export const requiredTypes: readonly Resource[] = [jobs, pods, cronJobs, leases];

/** Returns the types that are evaluated if they are installed: Kueue's Workloads, and the custom resources that control Jobs. */
export function optionalTypes(ownerRules: readonly OwnerRules[] = []): readonly Resource[] {
  return [workloads, ...ownerRules.map(ownerResource)];
}

/** The types that are not cached, but read on demand when an object looks wrong. */
export const lookupTypes: readonly Resource[] = [events, nodes, namespaces];

/** Returns the types that a dump or recording must contain for the same findings as in the cluster. */
export function recordedTypes({
  ownerRules = [],
  discoverOwners = false,
}: Partial<OwnerOptions> = {}): readonly Resource[] {
  const withOwners = ownerRules.length > 0 || discoverOwners;
  return [...requiredTypes, ...optionalTypes(ownerRules), events, nodes, ...(withOwners ? [namespaces] : [])];
}
