import {
  type DeepReadonly,
  JOB_NAME_LABEL,
  type KubeObject,
  type Resource,
  resources,
  type Scope,
} from "../../../runtime/kube/index.ts";
import {
  cronJobOrder,
  jobOrder,
  leaseOrder,
  ownerOrder,
  podOrder,
  type Stage,
  workloadOrder,
} from "../../checks/index.ts";
import {
  isDeleting,
  lookupResources,
  NODE_LEASES,
  type OwnerOptions,
  ownerResource,
  type OwnerRules,
} from "../../objects/index.ts";

const { jobs, pods, cronJobs, leases, events } = resources;
const { workloads, nodes, namespaces } = lookupResources;

/** A resource type whose objects can have findings. */
export interface EvaluatedType<T extends KubeObject = KubeObject> {
  readonly resource: Resource<T>;
  /** Checks in the order in which they run. */
  readonly order: readonly Stage<T>[];
  /** Types that must be listed before an evaluation makes sense. */
  readonly reads: readonly Resource[];
  /** Objects that can have findings. Defaults to all. */
  select?(object: DeepReadonly<T>): boolean;
}

/** Types that are always evaluated. */
const builtInTypes: readonly EvaluatedType[] = [
  { resource: jobs, order: jobOrder, reads: [pods, jobs] },
  // The Job's finding covers its pods until they are deleted.
  { resource: pods, order: podOrder, reads: [jobs], select: isDeleting },
  { resource: cronJobs, order: cronJobOrder, reads: [jobs] },
  {
    resource: leases,
    order: leaseOrder,
    reads: [jobs, pods],
    select: ({ metadata }) => metadata.namespace !== NODE_LEASES,
  },
];

export function evaluatedTypes(ownerRules: readonly OwnerRules[]): readonly EvaluatedType[] {
  return [...builtInTypes, { resource: workloads, order: workloadOrder, reads: [jobs] }, ...ownerRules.map(ownerType)];
}

/** Custom resources that control Jobs. */
export function ownerType(rules: OwnerRules): EvaluatedType {
  return { resource: ownerResource(rules), order: ownerOrder(rules), reads: [jobs] };
}

export const requiredTypes: readonly Resource[] = builtInTypes.map(({ resource }) => resource);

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

/** The part of a type that a cache needs to hold. Without a namespace, that of all namespaces. */
export function cachedScope(resource: Resource, namespace: string | undefined): Scope {
  const scope = namespace === undefined || !resource.namespaced ? {} : { namespace };
  // The API server adds the label to the pod template (Kubernetes 1.27 and later), unless the Job has a manual selector.
  if (resource === pods) return { ...scope, labelSelector: JOB_NAME_LABEL };
  if (resource === leases && namespace === undefined) return { fieldSelector: `metadata.namespace!=${NODE_LEASES}` };
  return scope;
}
