// Finds the custom types that have a status, but not the subresource. Discovery shows only the subresource.
import { Deadline, type Json, recordsIn } from "../../library/base/index.ts";
import {
  type DiscoveredResource,
  isForbidden,
  isOfKubernetes,
  isWatchable,
  type KubeObject,
  type Resource,
  type ServedTypes,
} from "../../library/kube/index.ts";
import { mapIn, type ServedApiType } from "../profiles/index.ts";
import { noResponse } from "./discovered/exclusions.ts";
import { runInParallel } from "./discovered/parallel.ts";
import type { QuietListOptions } from "./scopes.ts";
import { pluralOf } from "./unread.ts";

export const DEFINITION_TYPE: ServedApiType = {
  group: "apiextensions.k8s.io",
  version: "v1",
  kind: "CustomResourceDefinition",
  resource: "customresourcedefinitions",
  namespaced: false,
};

interface CrdSummary extends KubeObject {
  readonly hasStatusField: boolean;
}

/** Decodes a CRD. Its schema can be large, so only whether it allows a status is kept. */
const DEFINITIONS: Resource<CrdSummary> = {
  ...DEFINITION_TYPE,
  protobuf: false,
  read(json: Json): CrdSummary {
    const { name, uid, resourceVersion } = json["metadata"] as KubeObject["metadata"];
    return { metadata: { name, uid, resourceVersion }, hasStatusField: servedVersionsIn(json).some(allowsStatus) };
  },
};

/** The timeout for reading all CRDs together. */
const TIMEOUT_MS = 10_000;

/** Reads the CRD of each custom type without the `status` subresource once, to learn whether its schema allows a status. */
export class StatusSchemas {
  readonly #options: Omit<QuietListOptions, "namespaces">;
  /** Whether a type has a status, by `pluralOf`. A type that loses the subresource keeps its status. */
  readonly #hasStatus: Map<string, boolean> = new Map();
  #isForbidden = false;

  constructor(options: Omit<QuietListOptions, "namespaces">) {
    this.#options = options;
  }

  /** Returns the types that are known to have a status, as `pluralOf` names them. Never rejects. */
  async typesWithStatus(served: ServedTypes, signal: AbortSignal): Promise<ReadonlySet<string>> {
    const { clock } = this.#options.env;
    for (const type of served.types) if (type.hasStatus) this.#hasStatus.set(pluralOf(type), true);
    const unknown = typesWithoutSubresource(served)
      .map(pluralOf)
      .filter((name) => !this.#hasStatus.has(name));
    if (unknown.length > 0) {
      using deadline = new Deadline(clock, signal).set(TIMEOUT_MS, () => noResponse(TIMEOUT_MS));
      await runInParallel(unknown, clock, (name) => this.#read(name, deadline.signal));
    }
    return new Set(this.#hasStatus.keys().filter((name) => this.#hasStatus.get(name)));
  }

  /** Uses a list, because the role of the sidecar has no other verb for definitions. After a failure, the next call tries again. */
  async #read(name: string, signal: AbortSignal): Promise<void> {
    if (this.#isForbidden) return;
    const client = this.#options.client.quiet();
    try {
      for await (const { items } of client.list(DEFINITIONS, { fieldSelector: `metadata.name=${name}`, signal })) {
        const definition = items.find(({ metadata }) => metadata.name === name) as CrdSummary | undefined;
        this.#hasStatus.set(name, definition?.hasStatusField ?? false);
      }
    } catch (error) {
      this.#isForbidden ||= isForbidden(error);
    }
  }
}

/** Returns one version of each custom type that can be watched, and has the `status` subresource in no version. */
export function typesWithoutSubresource({ types }: ServedTypes): readonly DiscoveredResource[] {
  const custom = types.filter((type) => !isOfKubernetes(type.group) && isWatchable(type));
  return [...Map.groupBy(custom, pluralOf).values()].flatMap((versions) =>
    versions.some(({ hasStatus }) => hasStatus) ? [] : versions.slice(0, 1),
  );
}

/** Whether no served version of a CRD has the `status` subresource. False if it lists no served version. */
export function lacksSubresource(definition: Json): boolean {
  const versions = servedVersionsIn(definition);
  return versions.length > 0 && !versions.some((version) => "status" in mapIn(version, "subresources"));
}

function servedVersionsIn(definition: Json): readonly Json[] {
  return recordsIn(mapIn(definition, "spec")["versions"]).filter(({ served }) => served === true);
}

function allowsStatus(version: Json): boolean {
  const schema = mapIn(mapIn(version, "schema"), "openAPIV3Schema");
  return "status" in mapIn(schema, "properties") || schema["x-kubernetes-preserve-unknown-fields"] === true;
}
