import type { Log } from "../base/index.ts";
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

const GROUP = /^[a-z\d.-]*$/;
const PLURAL = /^[a-z\d-]+$/;

/**
 * Completes a source's resource type from its `apiVersion` and `kind`. We guess the plural by English rules, which
 * nearly all types follow.
 */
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

/** Returns `batch` for `Batch`, `batch/v1` or `/apis/batch`. */
function groupMeantBy(text: string): string {
  const parts = text.toLowerCase().match(/[a-z\d.-]+/g) ?? [];
  return parts.find((part) => !/^(?:apis?|v\d+(?:(?:alpha|beta)\d+)?)$/.test(part)) ?? "";
}

/** Returns `jobs` for `Jobs`, `jobs.batch` or `Job`. */
function pluralMeantBy({ kind, resource }: InformerSource["resource"]): string {
  const [name = ""] = resource.toLowerCase().split(".");
  return PLURAL.test(name) && name !== kind.toLowerCase() ? name : pluralOf(kind);
}

/**
 * Checks what an application says that its informer contains against the objects that really arrive.
 *
 * Suppose that it declares `resource: "job"` instead of "jobs". The gate matches writes by that name, so reconciles
 * would silently stop waiting for their own Jobs. We log each kind of mistake once, with the corrected declaration.
 */
export class DeclaredResource {
  readonly #resource: Resource & { namespaced: boolean };
  readonly #controller: string;
  readonly #namespace: string | undefined;
  readonly #matchesSelector: LabelMatcher;
  readonly #log: Log;
  readonly #reported: Set<string> = new Set();

  /** Logs names that no resource type can have. The informer has its own URL, so the controller still gets its objects. */
  constructor(controller: string, { resource: declared, scope = {} }: InformerSource, log: Log) {
    const { group, version, kind, resource, namespaced = true } = declared;
    this.#resource = defineResource({ group, version, kind, resource, namespaced });
    this.#controller = controller;
    this.#namespace = scope.namespace;
    this.#matchesSelector = parseLabelSelector(scope.labelSelector ?? "");
    this.#log = log;
    if (!GROUP.test(group)) this.#report("type", `declare its group as group: "${groupMeantBy(group)}"`);
    if (!PLURAL.test(resource)) this.#report("plural", `declare its plural as resource: "${pluralMeantBy(declared)}"`);
  }

  get resource(): Resource {
    return this.#resource;
  }

  /** Call this for each object in the informer. It also tells us whether the type is namespaced. */
  arrived(object: KubeObject): void {
    const { metadata } = object;
    this.#resource.namespaced = Boolean(metadata.namespace);
    // The items in a list of a built-in type have neither field.
    const { apiVersion, kind } = typeOf(object);
    if (apiVersion && kind && !this.#isType(groupVersionOf(apiVersion).group, kind))
      this.#report("type", `declare resource: { apiVersion: "${apiVersion}", kind: "${kind}" }`, object);
    const isOutside = this.#namespace && metadata.namespace && metadata.namespace !== this.#namespace;
    if (isOutside || !this.#matchesSelector(metadata.labels))
      this.#report("scope", "declare the informer's own namespace and selectors in scope", object);
  }

  /** Call this with the response to any write, because only a write's URL reveals the real plural. */
  written({ group, resource }: Resource, object: KubeObject): void {
    if (resource !== this.#resource.resource && this.#isType(group, typeOf(object).kind))
      this.#report("plural", `declare its plural as resource: "${resource}"`, object);
  }

  #isType(group: string, kind: string | undefined): boolean {
    return group === this.#resource.group && kind === this.#resource.kind;
  }

  #report(wrong: "type" | "plural" | "scope", remedy: string, object?: KubeObject): void {
    if (this.#reported.has(wrong)) return;
    this.#reported.add(wrong);
    this.#log.error(
      `Informer is declared with the wrong ${wrong}, so reconciles may miss its events and their own writes`,
      {
        controller: this.#controller,
        resource: resourceName(this.#resource),
        kind: this.#resource.kind,
        ...(object && { object: keyOf(object.metadata) }),
        remedy,
      },
    );
  }
}

function typeOf(object: KubeObject): { readonly apiVersion?: string; readonly kind?: string } {
  return object as { apiVersion?: string; kind?: string };
}
