import { type Resource, resources } from "../../runtime/kube/index.ts";
import { lookupResources, type OwnerOptions, ownerResource, type OwnerRules } from "../objects/index.ts";

const { jobs, pods, cronJobs, leases, events } = resources;
const { workloads, nodes, namespaces } = lookupResources;

/** Types that are always evaluated. */
export const requiredTypes: readonly Resource[] = [jobs, pods, cronJobs, leases];

/** Types that are evaluated if they are installed. */
export function optionalTypes(ownerRules: readonly OwnerRules[] = []): readonly Resource[] {
  return [workloads, ...ownerRules.map(ownerResource)];
}

/** Types that are read only if an object looks wrong. */
export const lookupTypes: readonly Resource[] = [events, nodes, namespaces];

/** Types that a dump or recording must contain for the same findings as in the cluster. */
export function recordedTypes({
  ownerRules = [],
  discoverOwners = false,
}: Partial<OwnerOptions> = {}): readonly Resource[] {
  const withOwners = ownerRules.length > 0 || discoverOwners;
  return [...requiredTypes, ...optionalTypes(ownerRules), events, nodes, ...(withOwners ? [namespaces] : [])];
}
