import { messageOf } from "../../library/base/index.ts";
import {
  describeDiscoveryError,
  describeNotServed,
  type DiscoveredResource,
  groupVersionOf,
  isSecret,
  isWatchable,
  NEVER_READS_SECRETS,
  type Resource,
  resourceName,
  type ServedTypes,
  type UnreadVersion,
} from "../../library/kube/index.ts";
import { matcherOf } from "../expressions/index.ts";
import { allProfiles, controlPlaneProfiles, type Profile, profileFor, type ServedApiType } from "../profiles/index.ts";
import { hasOwnChecks, type Unchecked, whyNotByConventions, whyNotInNamespaces } from "./unchecked.ts";
import { pluralOf, type Unread } from "./unread.ts";

/** Each type costs the API server a watch. */
const MAX_TYPES = 100;

export interface WantedTypes {
  /** The user's profiles. */
  readonly profiles: readonly Profile[];
  /** Further types to check, as from `--watch-resource`. The conventions apply to those without a profile. */
  readonly others: readonly Pick<Resource, "group" | "version" | "resource">[];
  /** With namespaces, the built-in profiles of cluster-scoped types are left out: a Role cannot grant them. */
  readonly namespaces: readonly string[];
  /** Whether to check only the types whose controllers Jobs depend on. */
  readonly isOnlyControlPlane?: boolean;
  /** The types with a status, from `StatusSchemas`. Without it, only a type with the subresource has a status. */
  readonly withStatus?: ReadonlySet<string> | undefined;
}

/** Why the type of a profile is not checked. */
interface ProfileProblem {
  readonly what: string;
  readonly message: string;
  readonly remedy: string;
}

export interface TypesToCheck {
  readonly types: readonly { readonly type: ServedApiType; readonly profile: Profile | undefined }[];
  /** The user's profiles that match no served type, and the types beyond the limit. */
  readonly problems: readonly ProfileProblem[];
  /** These problems, and what discovery could not read. */
  readonly unread: readonly Unread[];
  /** The discovered types: the others to which the conventions apply. They are checked if they can be read. */
  readonly candidates: readonly DiscoveredResource[];
  /** All remaining types that have objects to list, except Jobs and CronJobs. */
  readonly unchecked: readonly Unchecked[];
}

/** Sorts the served types: requested ones to watch (one version each, at most 100), discovered candidates, and unchecked ones. */
export function findProfiledTypes(discovered: ServedTypes, wanted: WantedTypes): TypesToCheck {
  const { profiles: own, others, namespaces, isOnlyControlPlane = false } = wanted;
  const { types: served, failure } = discovered;
  if (failure !== undefined) {
    const message = describeDiscoveryError(failure);
    return {
      types: [],
      problems: [],
      unread: [{ what: "profiles", namespace: null, required: true, message }],
      candidates: [],
      unchecked: [],
    };
  }
  const profiles = isOnlyControlPlane ? controlPlaneProfiles : allProfiles(own);
  const otherNames = new Set(isOnlyControlPlane ? [] : others.map(resourceName));
  const readable = served.filter((type) => isWatchable(type) && !isSecret(type));
  const found = [...Map.groupBy(readable, pluralOf).values()].flatMap((versions) => {
    const profile = versions[0] && profileFor(profiles, versions[0]);
    if (namespaces.length > 0 && versions[0]?.namespaced === false && profile && !own.includes(profile)) return [];
    const type = profile
      ? versions.find(({ version }) => version === (profile.version ?? version))
      : versions.find((version) => version.hasStatus && otherNames.has(resourceName(version)));
    // A wildcard also matches types that no controller reconciles, such as the settings of a provider.
    return type && (profile?.resource !== "*" || type.hasStatus) ? { type, profile } : [];
  });
  // A wildcard must not displace a type that has a name.
  const types = found.toSorted((a, b) => Number(a.profile?.resource === "*") - Number(b.profile?.resource === "*"));
  const excess = types.splice(MAX_TYPES);
  const hiding = discovered.unread.filter((version) => mayHideProfiledTypes(version, wanted));
  const harmless = discovered.unread.filter((version) => !hiding.includes(version));
  const missing = own.filter(
    (profile) => !found.some(({ type }) => profileFor([profile], type)) && !hiding.some((one) => inGroup(one, profile)),
  );
  const problems = [...missing.map((profile) => notServed(profile, served)), ...tooMany(excess)];
  const unread = [...problems.map(asUnread), ...discoveryProblems(hiding, true), ...discoveryProblems(harmless, false)];
  const taken = new Set(found.map(({ type }) => pluralOf(type)));
  const rest = isOnlyControlPlane ? [] : served.filter((type) => !taken.has(pluralOf(type)));
  return { types, problems, unread, ...withoutProfile(rest, wanted) };
}

function withoutProfile(
  served: readonly DiscoveredResource[],
  { namespaces, withStatus }: WantedTypes,
): Pick<TypesToCheck, "candidates" | "unchecked"> {
  const candidates: DiscoveredResource[] = [];
  const unchecked: Unchecked[] = [];
  // Types that cannot be listed are requests, such as TokenReview.
  const listable = served.filter((type) => type.verbs.includes("list") && !hasOwnChecks(type));
  for (const versions of Map.groupBy(listable, pluralOf).values()) {
    const type = versions.find((version) => version.hasStatus) ?? versions[0];
    if (!type) continue;
    const hasStatus = type.hasStatus || withStatus?.has(pluralOf(type)) === true;
    const why = whyNotByConventions({ ...type, hasStatus }) ?? whySkipped(type, namespaces);
    if (why) unchecked.push(why);
    else candidates.push(type);
  }
  return { candidates, unchecked };
}

function whySkipped(type: DiscoveredResource, namespaces: readonly string[]): Unchecked | undefined {
  const skipped = (message: string): Unchecked => ({ type: pluralOf(type), reason: "skipped", message });
  if (isSecret(type)) return skipped(NEVER_READS_SECRETS);
  if (!isWatchable(type)) return skipped("it cannot be watched, so no controller can react to it");
  return whyNotInNamespaces(type, namespaces);
}

/** Whether a failed discovery may hide a wanted type. A version that was read before keeps its types, whose caches report failures. */
export function mayHideProfiledTypes(
  version: UnreadVersion,
  { profiles, others }: Omit<WantedTypes, "namespaces">,
): boolean {
  return !version.isKnown && [...allProfiles(profiles), ...others].some((wanted) => inGroup(version, wanted));
}

function inGroup({ apiVersion }: UnreadVersion, { group }: Pick<Profile, "group">): boolean {
  return matcherOf(group)(groupVersionOf(apiVersion).group);
}

function discoveryProblems([first, ...more]: readonly UnreadVersion[], required: boolean): readonly Unread[] {
  if (!first) return [];
  const problem = required ? describeDiscoveryError(first.error) : messageOf(first.error);
  const message = problem + (more.length > 0 ? ` (and ${more.length} more)` : "");
  return [{ what: first.apiVersion, namespace: null, required, message }];
}

function asUnread({ what, message, remedy }: ProfileProblem): Unread {
  return { what, namespace: null, required: true, message: `${message}: ${remedy}` };
}

function notServed({ group, version, resource }: Profile, served: readonly DiscoveredResource[]): ProfileProblem {
  const what = pluralOf({ group, resource });
  if (resource === "*") {
    const message = `the API server doesn't serve any type that has a status and matches ${what}`;
    return { what, message, remedy: "check the group" };
  }
  const type = { group, resource, version: version ?? served.find((other) => other.group === group)?.version ?? "v1" };
  const { message, remedy } = describeNotServed(type, served);
  return { what, message, remedy };
}

function tooMany(excess: TypesToCheck["types"]): readonly ProfileProblem[] {
  const [first] = excess;
  if (!first) return [];
  const message = `${MAX_TYPES + excess.length} types have a profile, but only ${MAX_TYPES} are watched, which leaves out ${pluralOf(first.type)} and those after it`;
  return [{ what: "profiles", message, remedy: "list fewer types in --controllers" }];
}

export function noLongerServed(type: string): string {
  return `the API server no longer serves ${type}, so its controller is not checked`;
}
