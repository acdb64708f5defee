import { parseDuration, StalewatchError } from "../../library/base/index.ts";
import { isSecret, NEVER_READS_SECRETS, parseFieldSelector, type Resource } from "../../library/kube/index.ts";
import { matcherOf } from "../expressions/index.ts";
import { builtInProfiles, profileByConventions } from "./built-in.ts";
import type { Digest } from "./digest.ts";
import { POLICIES, type TypePolicy, type TypeOrigin } from "./policy.ts";
import type { Profile } from "./profile.ts";
import { type DigestReader, digestReader, isAssumed, type KeptLabels } from "./read-digest.ts";

/** A resource type as the API server serves it. A dump does not know the plural. */
export type ServedApiType = Pick<Resource, "group" | "version" | "kind" | "resource" | "namespaced">;

/** A resource type with its profile. */
export interface ProfiledType extends ServedApiType {
  readonly profile: Profile;
  readonly origin: TypeOrigin;
  readonly policy: TypePolicy;
  readonly controller: string;
  /** Whether no profile says how its objects show a reconcile, so the conventions apply. */
  readonly isAssumed: boolean;
  readonly deletionMs: number;
  readonly digestOf: DigestReader;
}

/** Returns the user's profiles and then the built-in ones, so that the user's take precedence. */
export function allProfiles(own: readonly Profile[] = []): readonly Profile[] {
  return [...own, ...builtInProfiles];
}

/** Returns the first profile for a type. Without a plural, the kind decides. */
export function profileFor(
  profiles: readonly Profile[],
  type: Pick<ServedApiType, "group" | "kind"> & { readonly resource?: string },
): Profile | undefined {
  return profiles.find(({ group, kind, resource }) => {
    if (!matcherOf(group)(type.group) || (type.group === "" && type.kind === "Secret")) return false;
    if (resource === "*") return true;
    if (type.resource !== undefined) return resource === type.resource;
    return kind === undefined ? isPluralOf(type.kind, resource) : kind.toLowerCase() === type.kind.toLowerCase();
  });
}

/** What a singular may lose at its end, and what the plural has instead. Some kinds are their own plural, such as Endpoints. */
const PLURAL_ENDINGS = [
  [/$/, ""],
  [/$/, "s"],
  [/(?:is)?$/, "es"],
  [/s$/, "ses"],
  [/y$/, "ies"],
  [/fe?$/, "ves"],
  [/z$/, "zzes"],
] as const;

/** Guesses the plural of a kind, which a dump does not have. */
export function usualPluralOf(kind: string): string {
  const singular = kind.toLowerCase();
  if (/[^aeiou]y$/.test(singular)) return `${singular.slice(0, -1)}ies`;
  if (/(?:[sui]s|x|z|ch|sh)$/.test(singular)) return `${singular}es`;
  return singular.endsWith("s") ? singular : `${singular}s`;
}

function isPluralOf(kind: string, resource: string): boolean {
  return PLURAL_ENDINGS.some(([ending, plural]) => kind.toLowerCase().replace(ending, plural) === resource);
}

/** Compiles the profile of a type, or the conventions if `own` is undefined. Throws like `checkProfile`. */
export function profiledType(
  type: ServedApiType,
  own?: Profile,
  origin: TypeOrigin = own ? (builtInProfiles.includes(own) ? "built-in" : "user") : "named",
): ProfiledType {
  const profile = own ?? profileByConventions(type);
  const controller = profile.controller ?? type.kind.toLowerCase();
  const deletionMs = parseDuration(profile.deletionTakes ?? "0");
  return {
    ...servedFields(type),
    profile,
    origin,
    policy: POLICIES[origin],
    controller,
    isAssumed: isAssumed(profile),
    deletionMs,
    digestOf: digestReader(profile, type.group),
  };
}

/** Throws `BAD_PROFILE`, `BAD_DURATION` or `BAD_SELECTOR` for a mistake that shows without a cluster. */
export function checkProfile(profile: Profile): void {
  const { group, resource, version = "v1", kind = "", fieldSelector = "" } = profile;
  const type = { group, version, kind, resource, namespaced: true };
  if (isSecret(type)) throw new StalewatchError("BAD_PROFILE", "the type is Secret", NEVER_READS_SECRETS);
  if (resource === "*" && matcherOf(group)("")) {
    throw new StalewatchError("BAD_PROFILE", "the profile matches all core types, including Secrets", "name a group");
  }
  parseFieldSelector(fieldSelector);
  profiledType(type, profile);
}

/** Returns a `Resource` whose lists and watches deliver digests in place of whole objects. */
export function digestResource(type: ProfiledType, labels: KeptLabels): Resource<Digest> {
  return { ...servedFields(type), protobuf: false, read: (json) => type.digestOf(json, labels) };
}

function servedFields({ group, version, kind, resource, namespaced }: ServedApiType): ServedApiType {
  return { group, version, kind, resource, namespaced };
}
