import type { NamespaceScope } from "../../profiles/index.ts";
import type { Process } from "./processes.ts";

/** The setting that keeps a program from watching a namespace. Undefined if any instance of the program may watch it. */
export function settingThatExcludes({ workload, link }: Process, namespace: string): NamespaceScope | undefined {
  if (!workload || namespace === "") return undefined;
  const instances = [workload, ...(link?.workloads ?? [])].filter(({ isDeleted }) => !isDeleted);
  const isExcluded = instances.every(({ object }) => object.workload?.scope?.namespaces.includes(namespace) === false);
  return isExcluded ? workload.object.workload?.scope : undefined;
}
