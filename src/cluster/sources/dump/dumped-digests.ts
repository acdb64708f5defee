import { isRecord, type Json } from "../../../library/base/index.ts";
import { isOfKubernetes, JsonObjects, keyOf, parseFieldSelector, type Resource } from "../../../library/kube/index.ts";
import { nameOf } from "../../findings/index.ts";
import type { OwnerType } from "../../objects/index.ts";
import {
  type Digest,
  digestResource,
  type Profile,
  profiledType,
  type ProfiledType,
  profileFor,
  usualPluralOf,
} from "../../profiles/index.ts";
import { type LinkedType, linkKey, type RbacLinks } from "../links/links.ts";
import { RBAC_GROUP, RoleIndex } from "../links/roles.ts";
import { lacksSubresource } from "../status-schemas.ts";
import { hasOwnChecks, type Unchecked, type UnreadableType, whyNotByConventions } from "../unchecked.ts";
import { pluralOf, type Unread } from "../unread.ts";
import { usableDigest } from "./damage.ts";
import type { DumpOrigin } from "./dump.ts";
import { compareWithKnown, type ObjectVersion, MANIFEST, type ObjectProblem } from "./duplicates.ts";

interface DumpedDigest {
  readonly object: Digest;
  readonly file: string;
}

/** The objects of one profiled type in a dump. */
export interface DumpedType {
  readonly type: ProfiledType;
  readonly resource: Resource<Digest>;
  /** The digests, by namespace and name. */
  readonly objects: Map<string, DumpedDigest>;
  /** The UID and version of each object, including those outside the profile's `fieldSelector`. */
  readonly known: Map<string, ObjectVersion>;
  /**
   * For each controller, the newest object that no longer matches the profile's `fieldSelector`, such as a pod that has
   * been scheduled. It proves that the controller was working.
   */
  readonly handled: Map<string | undefined, DumpedDigest>;
  /** The namespaces of its objects, with "" for cluster-scoped ones. */
  readonly namespaces: Set<string>;
  hasStatus: boolean;
}

interface DumpedTypes {
  readonly types: readonly DumpedType[];
  readonly unread: readonly Unread[];
  readonly unchecked: readonly Unchecked[];
  readonly unreadable: readonly UnreadableType[];
  readonly links: RbacLinks;
}

/**
 * Collects a digest of each object in a dump whose type has a profile. With `findsOthers`, it also covers other types
 * that may have a status.
 *
 * A dump has no API discovery, so we learn about each type from its objects. If no Widget has a status, for example,
 * the type may simply have no controller. So `add` keeps everything, and `list` decides what to check once the whole
 * dump has been read.
 */
export class DumpedDigests {
  readonly #profiles: readonly Profile[];
  readonly #findsOthers: boolean;
  /** By group and kind. */
  readonly #skipped: Map<string, Unchecked | undefined> = new Map();
  readonly #decoder: JsonObjects = new JsonObjects();
  /** By group and kind. */
  readonly #types: Map<string, DumpedType> = new Map();
  readonly #unread: Map<DumpedType, Unread> = new Map();
  readonly #undecodable: Set<DumpedType> = new Set();
  /**
   * The types, by group and kind, that own a workload whose status was cut off. We drop such a workload, so its owner
   * would wrongly appear to have none.
   */
  readonly #ownersOfCutWorkloads: Set<string | undefined> = new Set();
  readonly #roles: RoleIndex = new RoleIndex();
  #hasCutRoles = false;
  /** The types that the definitions in the dump describe, by group and kind. */
  readonly #defined: Map<string, LinkedType> = new Map();

  constructor(profiles: readonly Profile[], findsOthers: boolean = false) {
    this.#findsOthers = findsOthers;
    this.#profiles = profiles;
  }

  add(origin: DumpOrigin, kind: OwnerType, json: Json): ObjectProblem | undefined {
    if (!origin.isDeleted) this.#roles.add(kind, json);
    this.#hasCutRoles ||= kind.group === RBAC_GROUP && origin.damage !== undefined;
    if (kind.kind === "CustomResourceDefinition") this.#addDefinition(json);
    const dumped = this.#typeOf(kind, json);
    return dumped && this.#addTo(dumped, origin, json);
  }

  #addTo(dumped: DumpedType, origin: DumpOrigin, json: Json): ObjectProblem | undefined {
    const { file, isDeleted } = origin;
    const { type, objects, known } = dumped;
    const object = this.#read(dumped, origin, json);
    if (!object) return undefined;
    const { metadata } = object;
    if (!metadata.uid) return !type.policy.isRequested ? undefined : MANIFEST;
    dumped.hasStatus ||= json["status"] !== undefined || object.handled !== undefined || object.finalizer !== undefined;
    dumped.namespaces.add(metadata.namespace ?? "");
    const key = keyOf(metadata);
    if (isDeleted) {
      if (known.get(key)?.uid === metadata.uid) for (const map of [known, objects]) map.delete(key);
      return undefined;
    }
    const { isOlder, problem } = compareWithKnown(metadata, known.get(key));
    if (!isOlder) keep(dumped, { object, file }, json);
    return !type.policy.isRequested ? undefined : problem;
  }

  /** Returns what is known of an object, and notes what is not. */
  #read(dumped: DumpedType, { file, damage, isDetached }: DumpOrigin, json: Json): Digest | undefined {
    const { type } = dumped;
    const result = this.#decoder.read(dumped.resource, json);
    const why = "why" in result ? result.why : damage;
    if (why !== undefined) {
      const name = result.object ? nameOf(type.kind, result.object) : `a ${type.kind}`;
      const message = `${name} in ${file} cannot be decoded: ${why}`;
      this.#unread.set(dumped, { what: pluralOf(type), namespace: null, required: true, message });
    }
    if ("why" in result) return void this.#undecodable.add(dumped);
    // Copy the digest, because its substrings would otherwise keep the file's text in memory.
    const whole = (isDetached ? result.object : structuredClone(result.object)) as Digest;
    return damage === undefined ? whole : this.#usablePart(dumped, whole);
  }

  /** Returns what is usable of an object that has lost its status, unless the dump has a whole copy. */
  #usablePart({ known }: DumpedType, object: Digest): Digest | undefined {
    if (known.has(keyOf(object.metadata))) return undefined;
    this.#ownersOfCutWorkloads.add(object.workload?.owner?.type);
    return usableDigest(object);
  }

  /**
   * Returns the types to check, and why the others are not. A type that only a wildcard profile matches needs an object with a status:
   * without API discovery, a type that has no controller looks like one whose controller has never reacted.
   */
  list(): DumpedTypes {
    const all = [...this.#types.values()].filter((dumped) => dumped.namespaces.size > 0 || this.#unread.has(dumped));
    const unread: Unread[] = [];
    const unchecked = [...this.#skipped.values()].filter((one) => one !== undefined);
    const unreadable: UnreadableType[] = [];
    const owners = ownersOfWorkloads(all, this.#ownersOfCutWorkloads);
    const types = all.filter((dumped) => {
      const { type, hasStatus, namespaces } = dumped;
      const [what, problem] = [pluralOf(type), this.#unread.get(dumped)];
      if (!type.policy.isRequested) {
        const why = whyNotByConventions({ ...type, hasStatus: hasStatus || owners.has(linkKey(type)) });
        // A status that was cut from one object does not hide the others.
        const isUnreadable =
          problem !== undefined && (why !== undefined || namespaces.size === 0 || this.#undecodable.has(dumped));
        const reason = isUnreadable ? ({ type: what, reason: "unreadable", message: problem.message } as const) : why;
        if (isUnreadable) unreadable.push({ type, message: problem.message });
        if (reason) unchecked.push(reason);
        else if (problem) unread.push(problem);
        return reason === undefined;
      }
      if (problem) unread.push(problem);
      if (namespaces.size === 0 || hasStatus || type.profile.resource !== "*") return namespaces.size > 0;
      const message = `no ${type.kind} has a status, so the type is not checked: name it in --controllers`;
      unread.push({ what, namespace: null, required: false, message });
      return false;
    });
    const served = this.#servedAmong(all);
    const links = this.#roles.linksOf(served, this.#roles.hasBindings ? undefined : "the dump has none");
    const statusRights = this.#hasCutRoles ? undefined : this.#roles.statusRightsInDump(served);
    return { types, unread, unchecked, unreadable, links: { ...links, ...(statusRights && { statusRights }) } };
  }

  /** Returns the types of these objects, and those of which the dump has only the CRD. */
  #servedAmong(all: readonly DumpedType[]): readonly LinkedType[] {
    const served = new Map(this.#defined);
    for (const { type } of all)
      served.set(linkKey(type), { ...type, ...this.#defined.get(linkKey(type)), namespaced: type.namespaced });
    return [...served.values()];
  }

  #addDefinition(json: Json): void {
    const group = jsonAt(json, ["spec", "group"]);
    const kind = jsonAt(json, ["spec", "names", "kind"]);
    const plural = jsonAt(json, ["spec", "names", "plural"]);
    if (typeof group !== "string" || typeof kind !== "string" || typeof plural !== "string") return;
    const namespaced = jsonAt(json, ["spec", "scope"]) !== "Cluster";
    const hasStatus = !lacksSubresource(json);
    this.#defined.set(linkKey({ group, kind }), { group, version: "", kind, resource: plural, namespaced, hasStatus });
  }

  #typeOf({ group, version, kind }: OwnerType, json: Json): DumpedType | undefined {
    const key = linkKey({ group, kind });
    if (this.#skipped.has(key)) return undefined;
    const known = this.#types.get(key);
    if (known) return known;
    const profile = profileFor(this.#profiles, { group, kind });
    const { metadata } = json;
    const resource =
      profile && profile.resource !== "*"
        ? profile.resource
        : (this.#defined.get(key)?.resource ?? usualPluralOf(kind));
    if (!profile) {
      // Kubernetes' own types with a status always have one.
      const why = whyNotByConventions({ group, resource, hasStatus: !isOfKubernetes(group) || "status" in json });
      const isOthers = !this.#findsOthers || hasOwnChecks({ group, resource });
      if (why || isOthers) return void this.#skipped.set(key, isOthers ? undefined : why);
    }
    const namespaced = isRecord(metadata) && metadata["namespace"] !== undefined;
    const origin = profile ? undefined : "discovered";
    const type = profiledType({ group, version, kind, resource, namespaced }, profile, origin);
    const dumped: DumpedType = {
      type,
      resource: digestResource(type, "all"),
      objects: new Map(),
      known: new Map(),
      handled: new Map(),
      namespaces: new Set(),
      hasStatus: false,
    };
    this.#types.set(key, dumped);
    return dumped;
  }
}

/** Returns the types that own workloads. Their workloads show a reaction of the controller even without a status. */
function ownersOfWorkloads(
  types: readonly DumpedType[],
  except: ReadonlySet<string | undefined>,
): ReadonlySet<string | undefined> {
  const workloads = types.filter(({ type }) => type.profile.replicas !== undefined);
  const owners = workloads.flatMap(({ objects }) =>
    [...objects.values()].map(({ object }) => object.workload?.owner?.type),
  );
  return new Set(owners.filter((owner) => !except.has(owner)));
}

function keep({ type, objects, known, handled }: DumpedType, digest: DumpedDigest, json: Json): void {
  const { metadata, controller, createdAt = 0 } = digest.object;
  const key = keyOf(metadata);
  known.set(key, { uid: metadata.uid, resourceVersion: metadata.resourceVersion });
  if (isSelected(type, json)) return void objects.set(key, digest);
  objects.delete(key);
  const newest = handled.get(controller)?.object.createdAt ?? 0;
  if (createdAt > newest && !wasCreatedOnNode(json)) handled.set(controller, digest);
}

function isSelected({ profile: { fieldSelector = "" } }: ProfiledType, json: Json): boolean {
  return parseFieldSelector(fieldSelector).every(({ path, op, value }) => {
    const found = jsonAt(json, path.split(".")) ?? "";
    return ((typeof found === "string" ? found : JSON.stringify(found)) === value) === (op === "=");
  });
}

/** Whether a pod got its node without the scheduler, because it mirrors a static pod or its author set `nodeName`. */
function wasCreatedOnNode(json: Json): boolean {
  const writes = jsonAt(json, ["metadata", "managedFields"]);
  return (
    jsonAt(json, ["metadata", "annotations", "kubernetes.io/config.mirror"]) !== undefined ||
    (Array.isArray(writes) && writes.some((write) => jsonAt(write, ["fieldsV1", "f:spec", "f:nodeName"])))
  );
}

function jsonAt(json: unknown, path: readonly string[]): unknown {
  return path.reduce((value, name) => (isRecord(value) ? value[name] : undefined), json);
}
