import { oneLine, similarName } from "../library/base/index.ts";
import { resources } from "../library/kube/index.ts";
import {
  captfOwners,
  inOtherCase,
  ownerResource,
  type OwnerRules,
  ownerTypesOf,
  typeKey,
} from "../cluster/objects/index.ts";
import { type Profile, profileFor } from "../cluster/profiles/index.ts";
import { type ReportBase, type Dump, type DumpedDigests, pluralOf, type Unread } from "../cluster/sources/index.ts";
import type { Reports } from "./reports.ts";

interface UserTypes {
  readonly profiles?: readonly Profile[];
  readonly ownerRules?: readonly OwnerRules[];
}

/**
 * Adds a remark for each of the user's profiles and owner types that matches no object in the dump, which may be a typo. The remarks change
 * no exit code: unlike an API server, a dump cannot show that a type does not exist.
 */
export function withUnmatched(reports: Reports, dump: Dump, digests: DumpedDigests, wanted: UserTypes): Reports {
  const { profiles = [], ownerRules = [] } = wanted;
  return {
    ...reports,
    jobs: (query) => withRemarks(reports.jobs(query), "owners", unmatchedOwners(ownerRules, dump)),
    controllers: (query) => withRemarks(reports.controllers(query), "profiles", unmatchedProfiles(profiles, digests)),
  };
}

function withRemarks<A extends ReportBase>(report: A, what: string, messages: readonly string[]): A {
  const remarks: readonly Unread[] = messages.map((message) => {
    return { what, namespace: null, required: false, message: oneLine(message) };
  });
  return { ...report, unread: [...report.unread, ...remarks] };
}

function unmatchedProfiles(profiles: readonly Profile[], digests: DumpedDigests): readonly string[] {
  if (profiles.length === 0) return [];
  const types = digests.list().types.map(({ type }) => type);
  return profiles
    .filter((profile) => !types.some(({ group, kind }) => profileFor([profile], { group, kind })))
    .map((profile) => {
      const name = pluralOf(profile);
      const kind = profile.kind === undefined ? "" : ` with kind ${profile.kind}`;
      const remedy = suggestion(name, types.map(pluralOf)) ?? "check its group, resource and kind";
      return `the profile of ${name}${kind} matches no type in the dump: ${remedy}`;
    });
}

function unmatchedOwners(ownerRules: readonly OwnerRules[], { snapshot }: Dump): readonly string[] {
  const missing = ownerRules.filter(
    (rules) => !captfOwners.includes(rules) && [...snapshot.list(ownerResource(rules))].length === 0,
  );
  if (missing.length === 0) return [];
  const owners = ownerTypesOf(snapshot.list(resources.jobs));
  return missing.flatMap(({ resource }) => {
    const name = typeKey(resource);
    // The Jobs report already mentions a kind that differs only in case.
    if (inOtherCase(name, owners) !== undefined) return [];
    const remedy = suggestion(name, owners) ?? `check its group and kind, or add ${pluralOf(resource)} to the dump`;
    return `the owner ${name} matches no type in the dump: ${remedy}`;
  });
}

function suggestion(typed: string, names: readonly string[]): string | undefined {
  const similar = similarName(typed, names);
  return similar === undefined || similar === typed ? undefined : `did you mean ${similar}?`;
}
