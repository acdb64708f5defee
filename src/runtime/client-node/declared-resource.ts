import { type Log, StalewatchError } from "../base/index.ts";
import {
  defineResource,
  groupVersionOf,
  keyOf,
  type KubeObject,
  type LabelMatcher,
  parseLabelSelector,
  type Resource,
  resourceName,
} from "../kube/index.ts";
import type { InformerSource, SourceByKind } from "./api.ts";

/** Returns the source with a whole resource type. The plural follows the rules of English, as nearly all do. */
export function withResource<S extends Pick<InformerSource, "resource">>(source: S | SourceByKind<S>): S {
  const declared: Partial<SourceByKind<unknown>["resource"]> = source?.resource ?? {};
  const { apiVersion, kind, resource } = declared;
  if (typeof apiVersion !== "string" || typeof kind !== "string") return source as S;
  return {
    ...source,
    resource: { ...groupVersionOf(apiVersion), ...declared, resource: resource ?? pluralOf(kind) },
  } as S;
}

function pluralOf(kind: string): string {
  const singular = kind.toLowerCase();
  if (singular.endsWith("endpoints")) return singular;
  if (/[^aeiou]y$/.test(singular)) return `${singular.slice(0, -1)}ies`;
  return /(s|x|z|ch|sh)$/.test(singular) ? `${singular}es` : `${singular}s`;
}

/**
 * What an application says that its informer contains. The gate matches writes with that, so a mistake turns it off. Each kind of
 * difference from the real objects is logged once.
 */
export class DeclaredResource {
  readonly #resource: Resource & { namespaced: boolean };
  readonly #controller: string;
  readonly #namespace: string | undefined;
  readonly #matchesSelector: LabelMatcher;
  readonly #log: Log;
  readonly #reported: Set<string> = new Set();

  /** Throws `BAD_CONTROLLER` for names that no resource type can have. */
  constructor(controller: string, { resource: declared, scope = {} }: InformerSource, log: Log) {
    const { group, version, kind, resource, namespaced = true } = declared;
    this.#resource = defineResource({ group, version, kind, resource, namespaced });
    this.#controller = controller;
    this.#namespace = scope.namespace;
    this.#matchesSelector = parseLabelSelector(scope.labelSelector ?? "");
    this.#log = log;
    if (/^[a-z\d.-]*$/.test(group) && /^[a-z\d-]+$/.test(resource)) return;
    throw new StalewatchError(
      "BAD_CONTROLLER",
      `a source of controller ${controller} has an invalid group ${JSON.stringify(group)} or plural ${JSON.stringify(resource)}`,
      'pass resource: { apiVersion, kind } as in a manifest, or names as in a URL, such as group: "batch" and resource: "jobs"',
    );
  }

  get resource(): Resource {
    return this.#resource;
  }

  /** Call it for an object in the informer. Whether the type has namespaces follows from it. */
  arrived(object: KubeObject): void {
    const { metadata } = object;
    this.#resource.namespaced = Boolean(metadata.namespace);
    // The items in a list of a built-in type have neither field.
    const { apiVersion, kind } = typeOf(object);
    if (apiVersion && kind && !this.#isType(groupVersionOf(apiVersion).group, kind))
      this.#report("type", object, `declare resource: { apiVersion: "${apiVersion}", kind: "${kind}" }`);
    const isOutside = this.#namespace && metadata.namespace && metadata.namespace !== this.#namespace;
    if (isOutside || !this.#matchesSelector(metadata.labels))
      this.#report("scope", object, "declare the informer's own namespace and selectors in scope");
  }

  /** Call it for the response to any write. Only the URL of a write shows the plural. */
  written({ group, resource }: Resource, object: KubeObject): void {
    if (resource !== this.#resource.resource && this.#isType(group, typeOf(object).kind))
      this.#report("plural", object, `declare its plural as resource: "${resource}"`);
  }

  #isType(group: string, kind: string | undefined): boolean {
    return group === this.#resource.group && kind === this.#resource.kind;
  }

  #report(wrong: "type" | "plural" | "scope", { metadata }: KubeObject, remedy: string): void {
    if (this.#reported.has(wrong)) return;
    this.#reported.add(wrong);
    this.#log.error(
      `Informer is declared with the wrong ${wrong}, so reconciles may miss its events and their own writes`,
      {
        controller: this.#controller,
        resource: resourceName(this.#resource),
        kind: this.#resource.kind,
        object: keyOf(metadata),
        remedy,
      },
    );
  }
}

function typeOf(object: KubeObject): { readonly apiVersion?: string; readonly kind?: string } {
  return object as { apiVersion?: string; kind?: string };
}
