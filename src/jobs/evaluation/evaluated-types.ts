import { type DeepReadonly, type KubeObject, type Resource, resources } from "../../library/kube/index.ts";
import {
  cronJobOrder,
  jobOrder,
  leaseOrder,
  ownerOrder,
  podOrder,
  type CheckStage,
  workloadOrder,
} from "../../checks/index.ts";
import {
  isDeleting,
  lookupResources,
  NODE_LEASES,
  ownerResource,
  type OwnerRules,
} from "../../cluster/objects/index.ts";

const { jobs, pods, cronJobs, leases } = resources;
const { workloads } = lookupResources;

/** A resource type whose objects can have findings. */
export interface EvaluatedType<T extends KubeObject = KubeObject> {
  readonly resource: Resource<T>;
  /** Checks in the order in which they run. */
  readonly order: readonly CheckStage<T>[];
  /** Types that must be listed before an evaluation makes sense. */
  readonly reads: readonly Resource[];
  /** Whether this object can have a finding. Defaults to all objects. */
  select?(object: DeepReadonly<T>): boolean;
}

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

/** Returns the type of a custom resource that controls Jobs. */
export function ownerType(rules: OwnerRules): EvaluatedType {
  return { resource: ownerResource(rules), order: ownerOrder(rules), reads: [jobs] };
}
