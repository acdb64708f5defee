import { oneLine } from "../../library/base/index.ts";
import {
  describeDiscoveryError,
  type DiscoveredResource,
  discoveryErrorOf,
  isSecret,
  isWatchable,
  metadataOf,
  NEVER_READS_SECRETS,
  type Resource,
  resourceName,
  type ServedTypes,
} from "../../library/kube/index.ts";
import type { ExportedCache } from "./scraped-metrics.ts";

/** The labels of an exported cache that name its resource type. */
type ExportedType = Pick<ExportedCache, "group" | "version" | "resource">;

export type FoundType = { readonly resource: Resource } | { readonly problem: string };

/** Returns the resource type that a target names in its metrics, or why it cannot be watched. */
export function findExportedType(type: ExportedType, served: ServedTypes | undefined): FoundType {
  if (isSecret(type)) return { problem: NEVER_READS_SECRETS };
  const found = findServedType(type, served?.types ?? []);
  if (found && isWatchable(found)) return { resource: metadataOf(found) };
  if (found) return { problem: `the API server does not support list and watch for ${resourceName(found)}` };
  const error = served && discoveryErrorOf(served, type.group);
  if (error !== undefined) return { problem: describeDiscoveryError(error) };
  return { problem: `the API server does not serve ${oneLine(resourceName(type))}` };
}

/** Finds the type by its plural, or by the label that client-go derives from the kind: lower case with an "s", as in "networkpolicys". */
function findServedType(
  { group, version, resource }: ExportedType,
  types: ServedTypes["types"],
): DiscoveredResource | undefined {
  const candidates = types.filter((served) => served.group === group && served.version === version);
  return (
    candidates.find((served) => served.resource === resource) ??
    candidates.find(({ kind }) => `${kind.toLowerCase()}s` === resource)
  );
}
