import type { Resource, Scope } from "../../library/kube/index.ts";

const UNFINISHED_PODS: Scope = { fieldSelector: "status.phase!=Succeeded,status.phase!=Failed" };

/** Returns which objects of a type kube-scheduler or kube-controller-manager caches (`{}` is all). Undefined for other informers. */
export function knownScope(name: string, { group, resource }: Pick<Resource, "group" | "resource">): Scope | undefined {
  if (name === "kube-scheduler" && group === "" && resource === "pods") return UNFINISHED_PODS;
  return name === "kube-scheduler" || name === "kube-controller-manager" ? {} : undefined;
}
