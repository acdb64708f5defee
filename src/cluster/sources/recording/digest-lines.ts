// Parses and validates the digest lines in a recording.
//
// Recordings move between releases in both directions. So a field that was added later must be optional here, and an
// unknown value should get a fallback. If one digest in a list is invalid, it counts as undecodable, and the rest of
// the list is still replayed.
import { isRecord, type Json, messageOf } from "../../../library/base/index.ts";
import {
  type Digest,
  type Profile,
  profiledType,
  type ProfiledType,
  type ApiRefusal,
  type TypeOrigin,
} from "../../profiles/index.ts";
import { type RbacLinks, noLinks, type StatusRights } from "../links/links.ts";
import { type Unchecked, UNCHECKED_REASONS, type UnreadableType } from "../unchecked.ts";
import type { Unread } from "../unread.ts";

/**
 * A line of a recording about digests (docs/reference/files.md). Earlier releases skip these lines, because they do not know their types.
 *
 * PROFILES lists the `types`, each with its `origin` and `profile`, so that a replay needs no `--controllers`. DIGESTS is a complete list
 * in `object.items`. DIGEST has a digest in `object`, and a `change` of ADDED, MODIFIED or DELETED. An `undecodable` object has only its
 * UID, and makes its controller `unknown`. The `problem` of DIGEST_WATCH lasts until the next line about its resource. In the file, a
 * digest has a `refusal` with the cause `denied` in the field `denial`.
 */
export type DigestLine =
  | {
      readonly type: "PROFILES";
      readonly types: readonly ProfiledType[];
      readonly namespaces: readonly string[];
      readonly unread: readonly Unread[];
      readonly unchecked: readonly Unchecked[];
      readonly unreadable: readonly UnreadableType[];
      readonly links: RbacLinks;
    }
  | (DigestScope &
      (
        | { readonly type: "DIGESTS"; readonly items: readonly Digest[]; readonly undecodable: number }
        | { readonly type: "DIGEST"; readonly isDeleted: boolean; readonly uid: string; readonly digest?: Digest }
        /** The state of a watch. Without a problem, it works. */
        | { readonly type: "DIGEST_WATCH"; readonly problem: string | undefined }
      ));

interface DigestScope {
  /** The resource type, such as `deployments.v1.apps`. */
  readonly resource: string;
  readonly namespace: string | undefined;
}

/** Returns undefined for a line of another type. Throws an error that says in a few words what is wrong. */
export function parseDigestLine(json: Json): DigestLine | undefined {
  const { type, object, undecodable } = json;
  if (type === "PROFILES") return parseProfiles(json);
  if (type !== "DIGESTS" && type !== "DIGEST" && type !== "DIGEST_WATCH") return undefined;
  check(json, "the line", { resource: "string", namespace: "string?", problem: "string?" });
  const { resource, namespace, problem } = json as Json & DigestScope & { readonly problem?: string };
  if (type === "DIGEST_WATCH") return { type, resource, namespace, problem };
  check(object, '"object"', {});
  if (type === "DIGESTS") {
    const all = requireList(object, "items");
    const items = all.flatMap((item) => validDigest(item) ?? []);
    const skipped = (Array.isArray(undecodable) ? undecodable.length : 0) + all.length - items.length;
    return { type, resource, namespace, items, undecodable: skipped };
  }
  const { metadata } = object;
  check(metadata, "the metadata", { uid: "string" });
  const digest = undecodable === undefined ? validDigest(object) : undefined;
  return {
    type,
    resource,
    namespace,
    isDeleted: json["change"] === "DELETED",
    uid: String(metadata["uid"]),
    ...(digest && { digest }),
  };
}

function parseProfiles(json: Json): DigestLine {
  const unread = requireList(json, "unread").map((part) => {
    check(part, "an unread part", { what: "string", required: "boolean", message: "string" });
    return { namespace: null, ...part } as unknown as Unread;
  });
  const namespaces = requireTexts(json, "namespaces");
  const unchecked = json["unchecked"] === undefined ? [] : requireList(json, "unchecked").map(uncheckedIn);
  return {
    type: "PROFILES",
    types: requireList(json, "types").map(typeIn),
    namespaces,
    unread,
    unchecked,
    unreadable: json["unreadable"] === undefined ? [] : requireList(json, "unreadable").map(unreadableIn),
    links: linksIn(json),
  };
}

function linksIn({ links }: Json): RbacLinks {
  if (links === undefined) return noLinks("the recording has no links");
  check(links, "the links", { problem: "string?" });
  const { types, problem, lostTypes, statusRights } = links;
  check(types, "the types of the links", {});
  const entries = Object.entries(types).map(([key, type]) => {
    check(type, "a link", { name: "string?", lacksSubresource: "boolean?" });
    const clusterWide = type["clusterWide"] === undefined ? [] : requireTexts(type, "clusterWide");
    return [
      key,
      {
        ...(typeof type["name"] === "string" && { name: type["name"] }),
        ...(type["lacksSubresource"] === true && { lacksSubresource: true as const }),
        byName: requireTexts(type, "byName"),
        byGroup: requireTexts(type, "byGroup"),
        clusterWide,
        releases: requireTexts(type, "releases"),
        ...(type["revoked"] !== undefined && { revoked: requireTexts(type, "revoked") }),
      },
    ] as const;
  });
  return {
    types: Object.fromEntries(entries),
    admins: requireTexts(links, "admins"),
    ...(lostTypes !== undefined && { lostTypes: lostTypesIn(lostTypes) }),
    ...(statusRights !== undefined && { statusRights: statusRightsIn(statusRights) }),
    problem: problem as string | undefined,
  };
}

function statusRightsIn(json: unknown): StatusRights {
  check(json, "the permissions", { since: "time?" });
  for (const grant of requireList(json, "grants")) {
    check(grant, "a grant", {});
    for (const key of ["statuses", "subjects"]) requireList(grant, key);
  }
  for (const key of ["leaseWriters", "namespaces"]) if (json[key] !== undefined) requireList(json, key);
  check(json["types"], "the types of the permissions", {});
  for (const type of Object.values(json["types"])) {
    check(type, "the permissions for a type", { resource: "string" });
    for (const key of ["watchers", "finalizers"]) requireList(type, key);
  }
  return json as unknown as StatusRights;
}

function lostTypesIn(value: unknown): Readonly<Record<string, string>> {
  check(value, "the lost types", {});
  return Object.fromEntries(Object.entries(value).map(([account, type]) => [account, String(type)]));
}

function requireTexts(json: Json, key: string): readonly string[] {
  return requireList(json, key).map(String);
}

/** Parses an unchecked type. A later release may write a reason that we don't know, which becomes `skipped`. */
function uncheckedIn(json: unknown): Unchecked {
  check(json, "an unchecked type", { type: "string", reason: "string", message: "string" });
  const reason = UNCHECKED_REASONS.find((known) => known === json["reason"]) ?? "skipped";
  return { type: String(json["type"]), reason, message: String(json["message"]) };
}

function unreadableIn(json: unknown): UnreadableType {
  check(json, "an unreadable type", { message: "string", since: "time?" });
  check(json["type"], "a type", { group: "string", resource: "string", kind: "string", namespaced: "boolean" });
  return json as unknown as UnreadableType;
}

/** The word in the file for each origin. */
export const RECORDED_ORIGINS: Readonly<Record<TypeOrigin, string>> = {
  "built-in": "built-in",
  user: "user",
  named: "named",
  discovered: "found",
};

/** An origin that only a later release knows gets a fallback. */
function resolveTypeOrigin(origin: unknown, profile: Profile | undefined): ProfiledType["origin"] {
  const written = (Object.keys(RECORDED_ORIGINS) as TypeOrigin[]).find((known) => RECORDED_ORIGINS[known] === origin);
  return written ?? (profile ? "user" : "named");
}

function typeIn(json: unknown): ProfiledType {
  const names = { group: "string", resource: "string" };
  check(json, "a type", { ...names, version: "string", kind: "string", namespaced: "boolean" });
  const { profile } = json;
  if (profile !== undefined) {
    check(profile, "a profile", { ...names, controller: "string?", program: "string?" });
    check(profile, "a profile", { lease: "string?", workload: "string?", queue: "string?" });
  }
  try {
    const own = profile as Profile | undefined;
    return profiledType(json as unknown as ProfiledType, own, resolveTypeOrigin(json["origin"], own));
  } catch (cause) {
    throw new Error(`the profile of ${String(json["resource"])} is invalid: ${messageOf(cause)}`, { cause });
  }
}

/** Releases 0.5.0 to 0.10.0 stored a denial in a field of its own. */
function withDenialAsRefusal(json: unknown): unknown {
  if (!isRecord(json) || json["denial"] === undefined) return json;
  const { denial: refusal, ...others } = json;
  return { ...others, refusal };
}

/** An invalid digest counts as undecodable, so that it hides no other object. */
function validDigest(json: unknown): Digest | undefined {
  try {
    return digestIn(withDenialAsRefusal(json));
  } catch {
    return undefined;
  }
}

function digestIn(json: unknown): Digest {
  check(json, "a digest", {
    state: "string",
    isReconciled: "boolean",
    hasFinalizer: "boolean",
    controller: "string?",
    createdAt: "time?",
    deletedAt: "time?",
    finalizer: "string?",
    obstacle: "string?",
    refersTo: "string?",
    downSince: "time?",
    finalizerIndex: "number?",
    succeededAt: "time?",
    message: "string?",
  });
  if (json["parent"] !== undefined)
    check(json["parent"], "a parent", { name: "string", kind: "string", domain: "string", uid: "string?" });
  const { metadata, run, work, request, specWrite, otherWrite, statusWrite } = json;
  check(metadata, "the metadata", { name: "string", uid: "string", namespace: "string?" });
  if (run !== undefined) check(run, "a run", { name: "string", dueAt: "time", lastAt: "time?", field: "string?" });
  if (work !== undefined) check(work, "the work", { name: "string", at: "time?", timeoutMs: "time?" });
  if (request !== undefined) check(request, "a request", { at: "time?" });
  for (const write of [specWrite, otherWrite, statusWrite]) {
    if (write !== undefined) check(write, "a write", { managers: "string", at: "time?" });
  }
  if (json["workload"] !== undefined) checkWorkload(json["workload"]);
  if (json["fault"] !== undefined) check(json["fault"], "a fault", { reason: "string", at: "time?" });
  checkRareFields(json);
  return json as unknown as Digest;
}

/** The fields to validate for each cause of a refusal. */
const REFUSALS: Readonly<Record<ApiRefusal["cause"], Readonly<Record<string, string>>>> = {
  forbidden: { account: "string", verb: "string", resource: "string", group: "string", namespace: "string?" },
  denied: { rule: "string", account: "string?" },
  "webhook-failed": { webhook: "string", service: "string?", problem: "string?" },
  "type-not-served": { name: "string", group: "string" },
};

function checkRareFields({ refusal, lastRun, copies, counts, error, failure, failureHashes, failedAt }: Json): void {
  check({ failure, failedAt }, "a digest", { failure: "string?", failedAt: "time?" });
  if (failureHashes !== undefined) requireList({ failureHashes }, "failureHashes");
  if (counts !== undefined) check(counts, "the counts", { wanted: "number", current: "number", ready: "number" });
  if (error !== undefined) check(error, "an error", { condition: "string", message: "string", at: "time" });
  if (lastRun !== undefined) check(lastRun, "the last run", { field: "string", at: "time", intervalMs: "time" });
  if (copies !== undefined) {
    check(copies, "the copies", {});
    for (const key of Object.keys(copies)) requireList(copies, key);
  }
  if (refusal === undefined) return;
  check(refusal, "a refusal", { cause: "string", at: "time?" });
  const fields = Object.entries(REFUSALS).find(([cause]) => cause === refusal["cause"])?.[1];
  if (!fields) throw new Error("the cause of a refusal is unknown");
  check(refusal, "a refusal", fields);
}

function checkWorkload(json: unknown): void {
  check(json, "a workload", { account: "string", selector: "string?" });
  if (json["owner"] !== undefined) check(json["owner"], "an owner", { type: "string", uid: "string" });
  if (json["releases"] !== undefined) requireList(json, "releases");
  if (json["scope"] === undefined) return;
  check(json["scope"], "a scope", { setting: "string" });
  requireList(json["scope"], "namespaces");
}

/** Throws unless the fields have these types: a result of `typeof`, or `time` for milliseconds, with `?` if the field is optional. */
function check(json: unknown, what: string, types: Readonly<Record<string, string>>): asserts json is Json {
  if (!isRecord(json)) throw new Error(`${what} is not an object`);
  for (const [key, type] of Object.entries(types)) {
    const value = json[key];
    const isTime = typeof value === "number" && !Number.isNaN(new Date(value).getTime());
    const isValid =
      value === undefined ? type.endsWith("?") : type.startsWith("time") ? isTime : type.startsWith(typeof value);
    if (!isValid) throw new Error(`"${key}" of ${what} is missing or invalid`);
  }
}

function requireList(json: Json, key: string): readonly unknown[] {
  const list = json[key];
  if (!Array.isArray(list)) throw new Error(`"${key}" is not a list`);
  return list;
}
