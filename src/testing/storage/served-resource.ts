import { typeName } from "../../race/trial/index.ts";
import { StalewatchError } from "../../library/base/index.ts";
import { apiVersionOf, type ObjectMeta, type Shape } from "../../library/kube/index.ts";
import type { FieldCause } from "../causes.ts";

/** A stored object, without `apiVersion` and `kind`. Immutable once stored. */
export interface StoredObject {
  readonly metadata: StoredMeta;
  readonly [field: string]: unknown;
}

export interface StoredMeta extends ObjectMeta {
  managedFields?: object[];
}

/** Behavior that differs between resource types. */
export interface ResourceRules {
  /** Applies defaults on create. May change `object`, which is not stored yet. */
  prepareCreate?(object: Record<string, unknown>, uid: string): void;
  /** Returns the validation errors of a created or updated object. `previous` is undefined on create. */
  validate?(object: StoredObject, previous: StoredObject | undefined): FieldCause[];
  /** Supported field selectors, in addition to metadata.name and metadata.namespace. */
  selectable?: Readonly<Record<string, (object: StoredObject) => string>>;
  /** Returns the grace period in seconds. Objects without this rule are deleted immediately. */
  graceSeconds?(object: StoredObject, asked: number | undefined): number;
  /** Returns the object as it looks during deletion. Only a controller removes such objects (Namespaces). */
  terminating?(object: StoredObject): StoredObject;
  /** A delete without a propagationPolicy orphans the dependents (Jobs in batch/v1). */
  orphansByDefault?: boolean;
  /** A delete returns the object instead of a Status (Pods). */
  returnsDeleted?: boolean;
  /** An update requires a resourceVersion. */
  conditionalUpdate?: boolean;
  /** Columns of `kubectl get` between NAME and AGE. */
  columns?: readonly Column[];
}

export interface Column {
  readonly name: string;
  cell(object: StoredObject, now: number): string | number;
}

/** A resource type that this server serves. */
export interface ServedResource {
  /** Group and resource: `jobs.batch`. */
  readonly id: string;
  readonly group: string;
  readonly version: string;
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  readonly shortNames: readonly string[];
  readonly namespaced: boolean;
  /** Has a status subresource. */
  readonly status: boolean;
  /** A subresource with a kind of its own. */
  readonly subresource?: "scale" | "eviction" | "token";
  /** A custom resource: JSON only, no strategic merge patch, and list items include their kind. */
  readonly custom: boolean;
  /** Objects have a generation. */
  readonly generation: boolean;
  /** Served from the watch cache: watches get bookmarks, and reads at version "0" return no pages. Events have no cache. */
  readonly cached: boolean;
  /** Fields to send as protobuf. Undefined if only JSON is served. */
  readonly shape: Shape<unknown> | undefined;
  readonly rules: ResourceRules;
}

/** Defines an additional resource type. */
export interface ResourceDefinition {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly resource: string;
  /** Defaults to true. */
  readonly namespaced?: boolean;
  /** With "status", only the subresource can change the status. */
  readonly subresources?: readonly "status"[];
  readonly shortNames?: readonly string[];
}

/** Names a resource type. Every `Resource` is one. */
export interface ResourceRef {
  readonly group: string;
  readonly resource: string;
}

export const NAMESPACES: ResourceRef = { group: "", resource: "namespaces" };

/** The resource types that this server serves. */
export class ResourceRegistry {
  readonly #byId: Map<string, ServedResource> = new Map();

  constructor(resources: readonly ServedResource[]) {
    for (const resource of resources) this.#byId.set(resource.id, resource);
  }

  /**
   * Adds a custom resource type. A second identical registration has no effect. Throws `RESOURCE_CONFLICT` if the type is served with another
   * version or kind.
   */
  register({ subresources = [], ...definition }: ResourceDefinition): void {
    const resource = servedResource({
      ...definition,
      status: subresources.includes("status"),
      custom: true,
      generation: true,
      rules: { conditionalUpdate: true },
    });
    const known = this.#byId.get(resource.id) ?? resource;
    if (known.apiVersion !== resource.apiVersion || known.kind !== resource.kind) {
      throw new StalewatchError(
        "RESOURCE_CONFLICT",
        `cannot register ${resource.id} as ${resource.apiVersion} ${resource.kind}: it is ${known.apiVersion} ${known.kind}`,
        "use the registered version and kind",
      );
    }
    this.#byId.set(resource.id, known);
  }

  all(): MapIterator<ServedResource> {
    return this.#byId.values();
  }

  /** Returns undefined if the type has another version. */
  find(group: string, version: string, plural: string): ServedResource | undefined {
    const resource = this.#byId.get(typeName({ group, resource: plural }));
    return resource?.version === version ? resource : undefined;
  }

  byKind(apiVersion: string, kind: string): ServedResource | undefined {
    return this.all().find((candidate) => candidate.kind === kind && candidate.apiVersion === apiVersion);
  }

  /** Throws `RESOURCE_NOT_SERVED` if the type is unknown. */
  require(ref: ResourceRef): ServedResource {
    const id = typeName(ref);
    const resource = this.#byId.get(id);
    if (resource) return resource;
    throw new StalewatchError(
      "RESOURCE_NOT_SERVED",
      `the embedded cluster does not serve ${id}`,
      "register() it first",
    );
  }
}

/** The properties of a resource type. All but the kind default to those of most built-in types. */
type Declaration = { readonly resource?: string; readonly kind: string } & Partial<
  Omit<ServedResource, "id" | "apiVersion" | "plural">
>;

export function servedResource(declaration: Declaration): ServedResource {
  const { group = "", version = "v1", kind, resource: plural = `${kind.toLowerCase()}s` } = declaration;
  return {
    shortNames: [],
    namespaced: true,
    status: false,
    custom: false,
    generation: false,
    cached: true,
    shape: undefined,
    rules: {},
    ...declaration,
    id: typeName({ group, resource: plural }),
    group,
    version,
    apiVersion: apiVersionOf({ group, version }),
    plural,
  };
}
