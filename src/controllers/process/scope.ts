import type { NamespaceScope } from "../../cluster/profiles/index.ts";
import { instancesOf, type ControllerProcess } from "./processes.ts";

/** Returns the setting in the pod template that keeps a program from watching a namespace. Undefined if any instance may watch it. */
export function settingThatExcludes(process: ControllerProcess, namespace: string): NamespaceScope | undefined {
  const { workload } = process;
  if (!workload || namespace === "") return undefined;
  const instances = instancesOf(process);
  const isExcluded = instances.every(({ object }) => object.workload?.scope?.namespaces.includes(namespace) === false);
  return isExcluded ? workload.object.workload?.scope : undefined;
}
