/**
 * Why a type is checked. built-in, user: it has such a profile. named: it has none, but is in `--watch-resource` or `--owners`.
 * discovered: it has a status, and only the conventions apply.
 */
export type TypeOrigin = "built-in" | "user" | "named" | "discovered";

/** How far Stalewatch trusts what it knows about a type. */
export interface Policy {
  /** Someone has asked for the type. It is watched, has a row without objects, and counts as unread if it cannot be read. */
  readonly isRequested: boolean;
  /** Someone has described the type, so its fields mean what the profile says. */
  readonly hasProfile: boolean;
  /** The controller acknowledges each change of each object at once. Otherwise it may take its time, or leave objects alone. */
  readonly answersAtOnce: boolean;
  /** The profile comes with Stalewatch, so it is not wrong, and silence can be critical without `tested`. */
  readonly isBuiltIn: boolean;
  /** Fields that only a convention names are evidence against the controller. A user's profile names all that it relies on. */
  readonly trustsConventions: boolean;
}

export const POLICIES: Readonly<Record<TypeOrigin, Policy>> = {
  "built-in": { isRequested: true, hasProfile: true, answersAtOnce: true, isBuiltIn: true, trustsConventions: true },
  user: { isRequested: true, hasProfile: true, answersAtOnce: true, isBuiltIn: false, trustsConventions: false },
  named: { isRequested: true, hasProfile: false, answersAtOnce: true, isBuiltIn: false, trustsConventions: true },
  discovered: {
    isRequested: false,
    hasProfile: false,
    answersAtOnce: false,
    isBuiltIn: false,
    trustsConventions: true,
  },
};
