import { type Env, messageOf, oneLine } from "../../runtime/base/index.ts";
import {
  type DiscoveredResource,
  isSecret,
  isWatchable,
  type KubeClient,
  metadataOf,
  NEVER_READS_SECRETS,
  type Resource,
  resourceName,
} from "../../runtime/kube/index.ts";
import type { ExportedCache } from "./scraped-metrics.ts";

/** The labels of an exported cache that name its resource type. */
type ExportedType = Pick<ExportedCache, "group" | "version" | "resource">;

/** Interval between discoveries while a type is unknown. */
const DISCOVERY_INTERVAL_MS = 60_000;

/**
 * Finds the resource types that targets name in their metrics.
 *
 * client-go derives the label `resource` from the kind: lower case with an "s", such as "networkpolicys". Only the API server knows the
 * real plural.
 */
export class ResourceTypes {
  readonly #client: Pick<KubeClient, "discover">;
  readonly #env: Env;
  #served: readonly DiscoveredResource[] = [];
  #problem: string | undefined;
  #discoveredAt = Number.NEGATIVE_INFINITY;

  constructor(client: Pick<KubeClient, "discover">, env: Env) {
    this.#client = client;
    this.#env = env;
  }

  /** Discovers the types of the API server if one of `types` is unknown, at most once a minute. `find` reports failures. */
  async discover(types: readonly ExportedType[], signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#env;
    if (clock.monotonic() - this.#discoveredAt < DISCOVERY_INTERVAL_MS) return;
    if (types.every((type) => isSecret(type) || this.#match(type))) return;
    this.#discoveredAt = clock.monotonic();
    try {
      this.#served = await this.#client.discover(signal);
      this.#problem = undefined;
    } catch (thrown) {
      if (signal.aborted) return;
      const problem = messageOf(thrown);
      if (problem !== this.#problem) log.warn("Discovery of resource types failed", { error: problem });
      this.#problem = problem;
    }
  }

  /** Returns the resource type, or why it cannot be watched. */
  find(type: ExportedType): { readonly resource: Resource } | { readonly problem: string } {
    if (isSecret(type)) return { problem: NEVER_READS_SECRETS };
    const found = this.#match(type);
    if (found && isWatchable(found)) return { resource: metadataOf(found) };
    if (found) return { problem: `the API server does not support list and watch for ${resourceName(found)}` };
    if (this.#problem !== undefined) return { problem: `cannot discover resource types: ${this.#problem}` };
    return { problem: `the API server does not serve ${oneLine(resourceName(type))}` };
  }

  #match({ group, version, resource }: ExportedType): DiscoveredResource | undefined {
    const candidates = this.#served.filter((served) => served.group === group && served.version === version);
    return (
      candidates.find((served) => served.resource === resource) ??
      candidates.find(({ kind }) => `${kind.toLowerCase()}s` === resource)
    );
  }
}
