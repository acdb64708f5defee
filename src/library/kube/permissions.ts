import { oneLine } from "../base/index.ts";
import type { Resource } from "./resource.ts";

/** A request that RBAC allows or denies. */
export type Access =
  | {
      readonly verb: string;
      readonly group: string;
      readonly resource: string;
      readonly subresource?: string;
      /** Unset for all namespaces and for cluster-scoped resources. */
      readonly namespace?: string;
      readonly name?: string;
    }
  | { readonly verb: string; readonly nonResourcePath: string };

/** Verbs on one resource type, in one namespace or cluster-wide. */
export interface Permission extends Pick<Resource, "group" | "resource"> {
  readonly verbs: readonly string[];
  /** Undefined for all namespaces and for cluster-scoped resources. */
  readonly namespace: string | undefined;
}

interface AccessReviewer {
  review(access: Access, signal?: AbortSignal): Promise<{ allowed: boolean }>;
}

/** Returns the verbs of this permission that the API server would deny. */
export async function deniedVerbs(
  client: AccessReviewer,
  { verbs, group, resource, namespace }: Permission,
  signal?: AbortSignal,
): Promise<readonly string[]> {
  const where = namespace === undefined ? {} : { namespace };
  const [type = resource, subresource] = resource.split("/");
  const what = { group, resource: type, ...(subresource !== undefined && { subresource }) };
  const reviews = await Promise.all(verbs.map((verb) => client.review({ verb, ...what, ...where }, signal)));
  return verbs.filter((_, index) => !reviews[index]?.allowed);
}

/** `may not list events in shop: add to a Role in shop: {apiGroups: ...}` */
export function describeMissingPermission(missing: Permission): string {
  const { verbs, group, resource, namespace } = missing;
  const type = group === "" ? resource : `${resource}.${group}`;
  const where = namespace === undefined ? "" : ` in ${oneLine(namespace)}`;
  return `may not ${verbs.join(" or ")} ${type}${where}: ${ruleToAdd(missing)}`;
}

/** Returns, on one line, the rule that grants the permission and the kind of role to add it to. */
export function ruleToAdd({ verbs, group, resource, namespace }: Permission): string {
  const role = namespace === undefined ? "a ClusterRole" : `a Role in ${oneLine(namespace)}`;
  const quoted = verbs.map((verb) => `"${verb}"`).join(", ");
  return `add to ${role}: {apiGroups: ["${group}"], resources: ["${resource}"], verbs: [${quoted}]}`;
}
