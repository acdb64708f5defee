import { CLIENT_NODE_PREFIX } from "../../runtime/cache/index.ts";
import type { Resource, Scope } from "../../runtime/kube/index.ts";

const UNFINISHED_PODS: Scope = { fieldSelector: "status.phase!=Succeeded,status.phase!=Failed" };

/** Returns the objects of a type that the informers of this name cache, or undefined if that is not known. */
export function knownScope(name: string, { group, resource }: Pick<Resource, "group" | "resource">): Scope | undefined {
  if (name === "kube-scheduler" && group === "" && resource === "pods") return UNFINISHED_PODS;
  return name === "kube-scheduler" || name === "kube-controller-manager" ? {} : undefined;
}

/** The informers of client-node do not. They relist instead, which would look like a bookmark. */
export function requestsBookmarks(name: string): boolean {
  return !name.startsWith(CLIENT_NODE_PREFIX);
}
