import { isDeepStrictEqual } from "node:util";
import { Deadline, type Json } from "../../../library/base/index.ts";
import {
  discoveryErrorOf,
  isForbidden,
  isNotFound,
  isOfKubernetes,
  type KubeObject,
  type ListerWatcher,
  metadataOf,
  type Resource,
  resourceName,
  type ServedTypes,
  whyFailed,
} from "../../../library/kube/index.ts";
import { type ServedApiType } from "../../profiles/index.ts";
import { noResponse } from "../discovered/exclusions.ts";
import { eachNamespace, type QuietListOptions } from "../scopes.ts";
import { DEFINITION_TYPE, typesWithoutSubresource } from "../status-schemas.ts";
import { type LinkedType, linkKey, type RbacLinks, noLinks, type StatusRights } from "./links.ts";
import { RBAC_GROUP, RoleIndex } from "./roles.ts";
import { withRevoked } from "./status-rights.ts";

/** The shortest time between two reads of the roles. */
const MIN_INTERVAL_MS = 10 * 60_000;
/** The same while a controller is in trouble, so that we soon notice a revoked or restored permission. */
const TROUBLE_INTERVAL_MS = 90_000;
/** The time limit for all the lists of one read together. */
const TIMEOUT_MS = 60_000;
/** Kept small because roles can be large, and a whole page is in memory at once. */
const PAGE_SIZE = 200;

const ROLE_TYPES: readonly ServedApiType[] = ["ClusterRoleBinding", "ClusterRole", "RoleBinding", "Role"].map(
  (kind) => ({
    group: RBAC_GROUP,
    version: "v1",
    kind,
    resource: `${kind.toLowerCase()}s`,
    namespaced: !kind.startsWith("Cluster"),
  }),
);

const DEFINITIONS: Resource = metadataOf(DEFINITION_TYPE);

/** The types that `LinkReader` lists. */
export const linkTypes: readonly Pick<Resource, "group" | "resource" | "namespaced">[] = [...ROLE_TYPES, DEFINITIONS];

/**
 * Finds out from RBAC which ServiceAccounts may write each custom type's status. That links a type to its controller:
 * whichever workload may update `certificates/status` is probably the one that reconciles Certificates.
 *
 * We list roles, bindings and CRDs instead of watching them, and keep only the links. A change to the custom types or
 * the workloads triggers another read, at most every ten minutes, or every 90 seconds while a controller is in trouble.
 * Each read replaces the links, except that a transient error leaves good links in place.
 */
export class LinkReader {
  readonly #options: QuietListOptions;
  #client: ListerWatcher | undefined;
  #types: readonly LinkedType[] = [];
  #links: RbacLinks = noLinks("they have not been listed yet");
  /** Whether an API group may be served. Undefined until the types are known. */
  #isServed: ((group: string) => boolean) | undefined;
  #isOutdated = false;
  /** On the monotonic clock. */
  #troubleAt: number = Number.NEGATIVE_INFINITY;
  #reading: Promise<void> | undefined;
  /** On the monotonic clock. */
  #readAt: number = Number.NEGATIVE_INFINITY;

  constructor(options: QuietListOptions) {
    this.#options = options;
  }

  get links(): RbacLinks {
    return this.#links;
  }

  /** Sets the types to link: `types`, which are checked, and all served custom types without the `status` subresource. */
  setTypes(types: readonly ServedApiType[], served: ServedTypes): void {
    const known = fingerprint(this.#types);
    const custom = [...types.filter(({ group }) => !isOfKubernetes(group)), ...typesWithoutSubresource(served)];
    this.#types = [...new Map(custom.map((type) => [linkKey(type), type])).values()];
    this.#isOutdated ||= fingerprint(this.#types) !== known;
    // The previous list had no types to link, so the next one need not wait.
    if (known === "" && this.#types.length > 0) this.#readAt = Number.NEGATIVE_INFINITY;
    const groups = new Set(served.types.map(({ group }) => group));
    const isServed = (group: string): boolean =>
      isOfKubernetes(group) || groups.has(group) || discoveryErrorOf(served, group) !== undefined;
    this.#isServed = isServed;
    const lost = Object.entries(this.#links.lostTypes ?? {});
    const stillLost = lost.filter(([, type]) => !isServed(type.slice(type.indexOf(".") + 1)));
    if (stillLost.length < lost.length) this.#links = { ...this.#links, lostTypes: Object.fromEntries(stillLost) };
  }

  /** Marks the links as outdated. Call it for a workload that is new, or has another ServiceAccount. */
  noteWorkload(): void {
    this.#isOutdated = true;
  }

  /**
   * Shortens the interval. Call it while a custom type's controller is in trouble, because a change to its roles may be
   * the cause or the fix.
   */
  noteTrouble(): void {
    // A list that was forbidden would be forbidden again.
    if (this.#links.problem === undefined) this.#troubleAt = this.#options.env.clock.monotonic();
  }

  /** Lists the roles if that is due, or joins the list that is in progress. Never rejects. */
  async refresh(signal: AbortSignal): Promise<void> {
    const now = this.#options.env.clock.monotonic();
    const age = now - this.#readAt;
    const isDue =
      (this.#isOutdated && age >= MIN_INTERVAL_MS) || (this.#troubleAt > this.#readAt && age >= TROUBLE_INTERVAL_MS);
    if (isDue && this.#isServed) {
      this.#readAt = now;
      this.#isOutdated = false;
      this.#reading = this.#read(this.#isServed, signal);
    }
    await this.#reading;
  }

  async #read(isServed: (group: string) => boolean, stop: AbortSignal): Promise<void> {
    using deadline = new Deadline(this.#options.env.clock, stop).set(TIMEOUT_MS, () => noResponse(TIMEOUT_MS));
    const roles = new RoleIndex();
    const errors: unknown[] = [];
    const problems: string[] = [];
    for (const type of ROLE_TYPES) {
      await this.#list(feedingResource(type, roles), deadline.signal, () => {}).catch((error: unknown) => {
        errors.push(error);
        problems.push(whyUnlisted(type, error));
      });
    }
    // CRDs only add the weakest evidence, so a failed list is ignored.
    await this.#list(DEFINITIONS, deadline.signal, (object) => roles.add(DEFINITIONS, { ...object })).catch(() => {});
    this.#isOutdated ||= errors.length > 0;
    // Keep the old links, so that an outage doesn't change which operator a type is attributed to.
    const keepsOld = this.#links.problem === undefined && errors.some((error) => !isForbidden(error));
    if (keepsOld) return;
    // A role that was not read may name a type that is served.
    const lostTypes = errors.length === 0 ? roles.lostTypes(isServed) : {};
    const links = {
      ...roles.linksOf(this.#types, problems[0]),
      ...(Object.keys(lostTypes).length > 0 && { lostTypes }),
      ...(errors.length === 0 && { statusRights: this.#asListed(roles.statusRightsOf(this.#types)) }),
    };
    this.#links = withRevoked(links, this.#links, this.#types);
  }

  /** Adds where the roles were listed, and since when they've been like this. */
  #asListed(rights: StatusRights): StatusRights {
    const old = this.#links.statusRights;
    const since = isDeepStrictEqual(old?.grants, rights.grants) ? old?.since : undefined;
    const { namespaces, env } = this.#options;
    return { ...rights, ...(namespaces.length > 0 && { namespaces }), since: since ?? env.clock.now() };
  }

  async #list(resource: Resource, signal: AbortSignal, add: (object: KubeObject) => void): Promise<void> {
    this.#client ??= this.#options.client.quiet();
    for (const namespace of eachNamespace(this.#options.namespaces, resource)) {
      for await (const { items } of this.#client.list(resource, {
        ...(namespace && { namespace }),
        limit: PAGE_SIZE,
        signal,
      }))
        for (const item of items) add(item as KubeObject);
    }
  }
}

function fingerprint(types: readonly LinkedType[]): string {
  return types.map((type) => `${resourceName(type)} ${type.hasStatus}`).join();
}

function whyUnlisted({ resource }: ServedApiType, error: unknown): string {
  if (isNotFound(error)) return `the API server does not serve ${resource}`;
  return isForbidden(error) ? `listing ${resource} is forbidden` : `listing ${resource} fails: ${whyFailed(error)}`;
}

/** Returns a resource whose decoder hands each object to `roles`, so that no page is kept. */
function feedingResource(type: ServedApiType, roles: RoleIndex): Resource {
  const read = (json: Json): KubeObject => {
    roles.add(type, json);
    const { name, uid, resourceVersion } = json["metadata"] as KubeObject["metadata"];
    return { metadata: { name, uid, resourceVersion } };
  };
  return { ...type, protobuf: false, read };
}
