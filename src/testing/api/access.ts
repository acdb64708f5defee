import { StatusError } from "../errors.ts";

/** The attributes of a request that authorization sees, named as in a SubjectAccessReview. */
export interface AccessAttributes {
  readonly verb: string;
  readonly group?: string | undefined;
  readonly resource?: string | undefined;
  readonly subresource?: string | undefined;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  readonly nonResourcePath?: string | undefined;
  readonly user: string;
}

/** Denies requests that match every field given. `*` matches any value. */
export type Denial = Partial<AccessAttributes>;

/** Allows every request that no denial matches. */
export class AccessRules {
  readonly #denials: Set<Denial> = new Set();

  /** Returns a function that removes the denial. */
  forbid(denial: Denial): () => void {
    this.#denials.add(denial);
    return () => this.#denials.delete(denial);
  }

  allows(attributes: AccessAttributes): boolean {
    for (const denial of this.#denials) if (fits(denial, attributes)) return false;
    return true;
  }

  /** Throws 403 with the message of the RBAC authorizer. */
  check(attributes: AccessAttributes): void {
    if (!this.allows(attributes)) throw forbidden(attributes);
  }
}

function fits(denial: Denial, attributes: AccessAttributes): boolean {
  return Object.entries(denial).every(
    ([field, value]) => value === undefined || value === "*" || attributes[field as keyof AccessAttributes] === value,
  );
}

function forbidden(attributes: AccessAttributes): StatusError {
  const { user, verb, group, resource, namespace, name, subresource, nonResourcePath } = attributes;
  if (resource === undefined) {
    const message = `forbidden: User "${user}" cannot ${verb} path "${nonResourcePath ?? "/"}"`;
    return new StatusError(403, "Forbidden", message, {});
  }
  const what = subresource ? `${resource}/${subresource}` : resource;
  const where = namespace ? `in the namespace "${namespace}"` : "at the cluster scope";
  const message =
    `${resource}${group ? `.${group}` : ""}${name ? ` "${name}"` : ""} is forbidden: User "${user}" cannot ${verb} resource "${what}" ` +
    `in API group "${group ?? ""}" ${where}`;
  const details = { ...(name && { name }), ...(group && { group }), kind: resource };
  return new StatusError(403, "Forbidden", message, details);
}
