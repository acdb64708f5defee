import { oneLine } from "../../runtime/base/index.ts";
import {
  describeDiscoveryError,
  type DiscoveredResource,
  type Discovery,
  discoveryErrorOf,
  isSecret,
  isWatchable,
  metadataOf,
  NEVER_READS_SECRETS,
  type Resource,
  resourceName,
} from "../../runtime/kube/index.ts";
import type { ExportedCache } from "./scraped-metrics.ts";

/** The labels of an exported cache that name its resource type. */
type ExportedType = Pick<ExportedCache, "group" | "version" | "resource">;

/**
 * Finds the resource types that targets name in their metrics.
 *
 * client-go derives the label `resource` from the kind: lower case with an "s", such as "networkpolicys". Only the API server knows the
 * real plural.
 */
export class ResourceTypes {
  readonly #discovery: Discovery;

  constructor(discovery: Discovery) {
    this.#discovery = discovery;
  }

  /** Waits until the first discovery has ended. `find` reports failures. */
  async whenDiscovered(signal: AbortSignal): Promise<void> {
    await this.#discovery.next(signal);
  }

  /** Returns the resource type, or why it cannot be watched. */
  find(type: ExportedType): { readonly resource: Resource } | { readonly problem: string } {
    if (isSecret(type)) return { problem: NEVER_READS_SECRETS };
    const found = this.#match(type);
    if (found && isWatchable(found)) return { resource: metadataOf(found) };
    if (found) return { problem: `the API server does not support list and watch for ${resourceName(found)}` };
    const served = this.#discovery.latest;
    const error = served && discoveryErrorOf(served, type.group);
    if (error !== undefined) return { problem: describeDiscoveryError(error) };
    return { problem: `the API server does not serve ${oneLine(resourceName(type))}` };
  }

  #match({ group, version, resource }: ExportedType): DiscoveredResource | undefined {
    const { types = [] } = this.#discovery.latest ?? {};
    const candidates = types.filter((served) => served.group === group && served.version === version);
    return (
      candidates.find((served) => served.resource === resource) ??
      candidates.find(({ kind }) => `${kind.toLowerCase()}s` === resource)
    );
  }
}
