import { type DeepReadonly, isOfKubernetes, type Job, type Resource } from "../../../library/kube/index.ts";
import {
  genericOwner,
  MAX_DISCOVERED_TYPES,
  type OwnerObject,
  ownerResource,
  type OwnerRules,
  type OwnerType,
  ownerTypeOf,
  typeKey,
} from "../../objects/index.ts";

interface OwnerCandidate<O> {
  readonly rules: OwnerRules;
  readonly resource: Resource<OwnerObject>;
  readonly objects: O[];
}

/**
 * Finds the custom types in a dump or a recording that control Jobs.
 *
 * A Backup may come earlier in the file than the Job that it owns, so we can't tell yet whether it matters. We
 * therefore keep every custom resource as a candidate, and `owners` picks among them after the last Job has been seen.
 */
export class OwnerCandidates<O> {
  readonly #known: ReadonlySet<string>;
  readonly #candidates: Map<string, OwnerCandidate<O>> = new Map();
  readonly #owners: Set<string> = new Set();

  /** `known` types are evaluated anyway. */
  constructor(known: Iterable<OwnerType>) {
    this.#known = new Set([...known].map(typeKey));
  }

  /** Returns how to read objects of this type. Undefined if the type is known or built in. */
  resourceOf(kind: OwnerType, namespaced: boolean): Resource<OwnerObject> | undefined {
    const key = typeKey(kind);
    if (this.#known.has(key) || isOfKubernetes(kind.group)) return undefined;
    const known = this.#candidates.get(key)?.resource;
    if (known) return known;
    const { group, version, kind: name } = kind;
    const rules = genericOwner({ group, version, kind: name, resource: guessPlural(name), namespaced });
    const resource = ownerResource(rules);
    this.#candidates.set(key, { rules, resource, objects: [] });
    return resource;
  }

  /** Keeps an object. Call `resourceOf` for its type first. */
  add(kind: OwnerType, object: O): void {
    this.#candidates.get(typeKey(kind))?.objects.push(object);
  }

  observe(job: DeepReadonly<Job>): void {
    const kind = ownerTypeOf(job);
    if (kind) this.#owners.add(typeKey(kind));
  }

  /** Returns the types that control an observed Job, in the order of the file. `excess` are those beyond the limit for a live cluster. */
  owners(): { readonly found: readonly OwnerCandidate<O>[]; readonly excess: readonly OwnerCandidate<O>[] } {
    const owners = [...this.#candidates].flatMap(([key, candidate]) => (this.#owners.has(key) ? [candidate] : []));
    return { found: owners.slice(0, MAX_DISCOVERED_TYPES), excess: owners.slice(MAX_DISCOVERED_TYPES) };
  }
}

/** Guesses the plural as kubectl does for regular names. Objects do not contain it. */
function guessPlural(kind: string): string {
  const singular = kind.toLowerCase();
  if (/(?:s|x|ch|sh)$/.test(singular)) return `${singular}es`;
  return /[^aeiou]y$/.test(singular) ? `${singular.slice(0, -1)}ies` : `${singular}s`;
}
