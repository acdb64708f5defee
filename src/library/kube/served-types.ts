import { messageOf, similarName } from "../base/index.ts";
import { apiVersionOf, groupVersionOf, type Resource, resourceName } from "./resource.ts";

/** A resource type as the API server serves it. */
export interface DiscoveredResource {
  /** "" for the core group. */
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly resource: string;
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  /** The resource type has a `status` subresource. */
  readonly hasStatus: boolean;
}

/** An API version whose discovery has failed. */
export interface UnreadVersion {
  readonly apiVersion: string;
  readonly error: unknown;
  /** An earlier discovery has read it, and its types are still those of that time. */
  readonly isKnown: boolean;
}

/** What is known about the resource types of a cluster. */
export interface ServedTypes {
  /** Without subresources. The preferred version of a group comes first. */
  readonly types: readonly DiscoveredResource[];
  readonly unread: readonly UnreadVersion[];
  /** Why nothing is known. Undefined from the first discovery that succeeds. */
  readonly failure?: unknown;
}

/** Returns the error that may hide a type of this group. Without one, a type that is missing is not served. */
export function discoveryErrorOf({ failure, unread }: ServedTypes, group: string): unknown {
  return failure ?? unread.find(({ apiVersion }) => groupVersionOf(apiVersion).group === group)?.error;
}

export function describeDiscoveryError(error: unknown): string {
  return `cannot discover resource types: ${messageOf(error)}`;
}

type ResourceType = Pick<Resource, "group" | "version" | "resource" | "fallback">;

/** Returns the resource type as the API server serves it, or undefined if it does not. */
export function findServed(served: readonly DiscoveredResource[], type: ResourceType): DiscoveredResource | undefined {
  const found = served.find((other) => resourceName(other) === resourceName(type));
  return found ?? (type.fallback && findServed(served, type.fallback));
}

/** Returns true if the API server supports the verbs that a cache needs. */
export function isWatchable({ verbs }: DiscoveredResource): boolean {
  return verbs.includes("list") && verbs.includes("watch");
}

/** Explains a resource type that the API server does not serve. Suggests one with the same name or with a similar plural. */
export function describeNotServed(
  type: ResourceType,
  served: readonly DiscoveredResource[],
): { readonly message: string; readonly remedy: string } {
  const name = type.resource.toLowerCase();
  const sameGroupVersion = served.filter((other) => apiVersionOf(other) === apiVersionOf(type));
  const nearest = similarName(
    name,
    sameGroupVersion.map(({ resource }) => resource),
  );
  const similar =
    served.find((other) => other.resource === name || other.kind.toLowerCase() === name) ??
    sameGroupVersion.find(({ resource }) => resource === nearest);
  const remedy = similar ? `did you mean ${apiVersionOf(similar)}/${similar.resource}?` : "install it";
  return { message: `the API server does not serve ${resourceName(type)}`, remedy };
}
