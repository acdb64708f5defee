/**
 * Why a type is checked. built-in, user: it has such a profile. named: it has none, but is in `--watch-resource` or `--owners`.
 * discovered: it has a status, and only the conventions apply.
 */
export type TypeOrigin = "built-in" | "user" | "named" | "discovered";

/** How far Stalewatch trusts what it knows about a type. */
export interface TypePolicy {
  /** Whether a profile or a flag names the type. It is then watched, listed even without objects, and reported if it cannot be read. */
  readonly isRequested: boolean;
  /** Whether a profile describes the type, so the meaning of its fields is not a guess. */
  readonly hasProfile: boolean;
  /** Whether the controller acknowledges every change immediately. Otherwise it may take its time, or leave objects alone. */
  readonly reactsAtOnce: boolean;
  /** Whether the profile comes with Stalewatch. It is trusted, so a missing reaction can be critical even without `Profile.tested`. */
  readonly isBuiltIn: boolean;
  /** Whether fields that only a convention names are evidence against the controller. A user's profile names all that it relies on. */
  readonly trustsConventions: boolean;
}

export const POLICIES: Readonly<Record<TypeOrigin, TypePolicy>> = {
  "built-in": { isRequested: true, hasProfile: true, reactsAtOnce: true, isBuiltIn: true, trustsConventions: true },
  user: { isRequested: true, hasProfile: true, reactsAtOnce: true, isBuiltIn: false, trustsConventions: false },
  named: { isRequested: true, hasProfile: false, reactsAtOnce: true, isBuiltIn: false, trustsConventions: true },
  discovered: {
    isRequested: false,
    hasProfile: false,
    reactsAtOnce: false,
    isBuiltIn: false,
    trustsConventions: true,
  },
};
