// The key of a workload is `NAMESPACE/KIND/NAME`, followed by `/WORK` if several workloads share that. objects/job/workload.ts defines it for Jobs.
import type { Finding } from "./finding.ts";

type OfWorkload = Pick<Finding, "owner" | "workload" | "workloadKey"> & {
  readonly object: { readonly namespace: string };
};

export interface WorkloadName {
  readonly namespace: string;
  readonly kind: string;
  readonly name: string;
  /** What tells it from the other workloads with this name, such as `repo-name=wiki`. Empty if there is nothing. */
  readonly work: string;
}

/** Returns the key of the workload that a finding belongs to. */
export function workloadKeyOf({ object, owner, workload = owner.name, workloadKey }: OfWorkload): string {
  return workloadKey ?? `${object.namespace}/${owner.kind}/${workload}`;
}

export function parseWorkloadKey(key: string): WorkloadName {
  const [namespace = "", kind = "", name = "", ...work] = key.split("/");
  return { namespace, kind, name, work: work.join("/") };
}
