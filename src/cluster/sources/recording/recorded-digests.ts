import { resourceName } from "../../../library/kube/index.ts";
import type { Digest, ProfiledType } from "../../profiles/index.ts";
import type { DetailReader } from "../details/details.ts";
import { NOT_LISTED_YET, type Exclusion, asUnreadable } from "../discovered/exclusions.ts";
import { type RbacLinks, noLinks } from "../links/links.ts";
import { noLongerServed } from "../profiled-types.ts";
import { eachNamespace } from "../scopes.ts";
import type { DigestCoverage, DigestObserver, DigestSource } from "../source.ts";
import { sortedByType, type Unchecked, type UnreadableType } from "../unchecked.ts";
import { pluralOf, type Unread, unreadIn } from "../unread.ts";
import type { DigestLine } from "./digest-lines.ts";

const NO_DETAILS = { items: [], problem: "a recording has none" };

/** What one list and its watch have delivered. */
interface RecordedScope {
  /** By UID. */
  readonly objects: Map<string, Digest>;
  /** The UIDs of the undecodable objects, with "" for any that were in the list. The next list resets this. */
  readonly undecodable: Set<string>;
  /** Since when its changes have been missing, and why. The next line without a problem clears this. */
  failure: { readonly at: number; readonly problem: string } | undefined;
  isListed: boolean;
}

interface RecordedType {
  readonly type: ProfiledType;
  /** By namespace. */
  readonly scopes: Map<string | undefined, RecordedScope>;
  /**
   * Whether the observer knows about the type. A discovered type is only delivered while all of its objects are known.
   */
  isDelivered: boolean;
}

/**
 * Replays a recording's digest lines to an observer, as a sidecar's caches would, and tracks what's missing.
 *
 * Suppose that the recorder's Certificate watch failed at 09:00. The controller may have reacted to an edit after that
 * without our seeing it, so `coverageOf` reports that the type is only known until 09:00. A type and its objects are
 * forgotten when a PROFILES line no longer lists it.
 */
export class RecordedDigests implements DigestSource {
  /** The namespaces that the recorder has watched. */
  namespaces: readonly string[] = [];
  readonly details: DetailReader = { events: () => NO_DETAILS, pods: () => NO_DETAILS };
  #links: RbacLinks = noLinks("the recording has no links");
  readonly #knownUntil: () => number;
  #observer: DigestObserver | undefined;
  /** By `resourceName`. */
  readonly #types: Map<string, RecordedType> = new Map();
  /** The types that are no longer recorded, by `resourceName`. The value is false if the API server may still serve the type. */
  readonly #removed: Map<string, boolean> = new Map();
  #unchecked: readonly Unchecked[] = [];
  #unreadable: readonly UnreadableType[] = [];
  #unserved: readonly Unread[] = [
    {
      what: "profiles",
      namespace: null,
      required: false,
      message:
        "the recording doesn't include any resource types that have a controller profile, so it only covers the Job and CronJob controllers",
    },
  ];

  constructor(knownUntil: () => number) {
    this.#knownUntil = knownUntil;
  }

  follow(observer: DigestObserver): void {
    this.#observer = observer;
  }

  get isEmpty(): boolean {
    return this.#types.size === 0;
  }

  /** Applies the next line. Throws an error that says in a few words why the line cannot be used. */
  apply(line: DigestLine, at: number): void {
    if (line.type === "PROFILES") return this.#setTypes(line, at);
    const recorded = this.#types.get(line.resource);
    if (!recorded) {
      // The last events of a type may follow its removal.
      if (this.#removed.has(line.resource)) return undefined;
      throw new Error("no earlier line defines a profile for its resource type");
    }
    const watched = recorded.scopes.getOrInsertComputed(line.namespace, () => unlisted(at));
    const problem = line.type === "DIGEST_WATCH" ? line.problem : undefined;
    watched.failure = problem === undefined ? undefined : { at: watched.failure?.at ?? at, problem };
    if (line.type === "DIGESTS") this.#replace(recorded, watched, line, at);
    if (line.type === "DIGEST") this.#change(recorded, watched, line, at);
    this.#deliver(recorded, at);
    return undefined;
  }

  /** Returns until when the recorder's watches worked. After that, a missed reaction would make the controller look stuck. */
  coverageOf(type: ProfiledType, namespaces: readonly string[]): DigestCoverage {
    const recorded = this.#types.get(resourceName(type));
    const failures = [...(recorded?.scopes.values() ?? [])].flatMap(({ failure, objects }) =>
      failure && objects.size > 0 ? failure.at : [],
    );
    const [first] = unreadIn(recorded ? unreadOf(recorded) : [], namespaces);
    return { knownUntil: Math.min(this.#knownUntil(), ...failures), problem: first?.message };
  }

  unread(): readonly Unread[] {
    return [...this.#unserved, ...[...this.#types.values()].flatMap(unreadOf)];
  }

  unchecked(): readonly Unchecked[] {
    const excluded = [...this.#types.values()].flatMap((recorded) => {
      const exclusion = findExclusion(recorded);
      return exclusion ? { type: pluralOf(recorded.type), ...exclusion } : [];
    });
    return sortedByType(this.#unchecked, excluded);
  }

  unreadable(): readonly UnreadableType[] {
    const failing = [...this.#types.values()].flatMap(({ type, scopes }) => {
      const failure = [...scopes.values()].find((watched) => watched.failure)?.failure;
      return failure && type.policy.isRequested ? { type, message: failure.problem, since: failure.at } : [];
    });
    // The PROFILES line that ends a failure arrives a few seconds after the list, so trust the list.
    const isDelivered = ({ type }: UnreadableType): boolean =>
      this.#types.get(resourceName(type))?.isDelivered === true;
    return [...failing, ...this.#unreadable.filter((one) => !isDelivered(one))];
  }

  links(): RbacLinks {
    return this.#links;
  }

  notes(): readonly string[] {
    return [...this.#removed].flatMap(([name, isGone]) => (isGone ? noLongerServed(name) : []));
  }

  #setTypes(
    { types, namespaces, unread, unchecked, unreadable: failing, links }: DigestLine & { type: "PROFILES" },
    at: number,
  ): void {
    this.namespaces = namespaces;
    this.#unserved = unread;
    this.#unchecked = unchecked;
    this.#unreadable = failing;
    this.#links = links;
    const origins = new Map(types.map((type) => [resourceName(type), type.origin]));
    for (const [name, { type, isDelivered }] of this.#types) {
      if (origins.get(name) === type.origin) continue;
      this.#types.delete(name);
      this.#removed.set(name, type.policy.isRequested);
      if (isDelivered) this.#observer?.removeType(type);
    }
    for (const type of types.filter((other) => !this.#types.has(resourceName(other)))) {
      const scopes = new Map(eachNamespace(namespaces, type).map((name) => [name, unlisted(at)]));
      const recorded = { type, scopes, isDelivered: false };
      this.#types.set(resourceName(type), recorded);
      this.#removed.delete(resourceName(type));
      this.#deliver(recorded, at);
    }
  }

  #deliver(recorded: RecordedType, at: number): void {
    const { type, scopes, isDelivered: was } = recorded;
    recorded.isDelivered = findExclusion(recorded) === undefined;
    if (was && !recorded.isDelivered) this.#observer?.removeType(type);
    if (was || !recorded.isDelivered) return;
    this.#observer?.addType(type);
    for (const { objects } of scopes.values())
      for (const object of objects.values()) this.#observer?.set(type, object, { at, isLive: false });
  }

  #replace(
    { type, isDelivered }: RecordedType,
    watched: RecordedScope,
    line: DigestLine & { type: "DIGESTS" },
    at: number,
  ): void {
    const { objects, undecodable } = watched;
    const observer = isDelivered ? this.#observer : undefined;
    const observation = { at, isLive: false };
    watched.isListed = true;
    const uids = new Set(line.items.map(({ metadata }) => metadata.uid));
    for (const [uid, object] of objects) {
      if (uids.has(uid)) continue;
      objects.delete(uid);
      observer?.remove(type, object, observation);
    }
    for (const object of line.items) {
      objects.set(object.metadata.uid, object);
      observer?.set(type, object, observation);
    }
    undecodable.clear();
    if (line.undecodable > 0) undecodable.add("");
  }

  #change(
    { type, isDelivered }: RecordedType,
    watched: RecordedScope,
    line: DigestLine & { type: "DIGEST" },
    at: number,
  ): void {
    const { uid, digest, isDeleted } = line;
    const { objects, undecodable } = watched;
    const observer = isDelivered ? this.#observer : undefined;
    if (digest || isDeleted) undecodable.delete(uid);
    else undecodable.add(uid);
    if (digest && !isDeleted) {
      objects.set(uid, digest);
      observer?.set(type, digest, { at, isLive: true });
      return;
    }
    const last = digest ?? objects.get(uid);
    objects.delete(uid);
    if (last) observer?.remove(type, last, { at, isLive: digest !== undefined });
  }
}

function unlisted(at: number): RecordedScope {
  return {
    objects: new Map(),
    undecodable: new Set(),
    failure: { at, problem: "it was not listed yet" },
    isListed: false,
  };
}

/**
 * Returns why a discovered type isn't checked. A failed watch doesn't count, because the recorder itself drops the type
 * if the failure lasts.
 */
function findExclusion({ type, scopes }: RecordedType): Exclusion | undefined {
  if (type.policy.isRequested) return undefined;
  for (const { isListed, undecodable } of scopes.values()) {
    if (!isListed) return NOT_LISTED_YET;
    if (undecodable.size > 0) return asUnreadable("some of its objects could not be decoded");
  }
  return undefined;
}

function unreadOf({ type, scopes }: RecordedType): readonly Unread[] {
  if (!type.policy.isRequested) return [];
  return [...scopes].flatMap(([namespace = null, { failure, undecodable }]) => {
    const problem = failure?.problem ?? (undecodable.size > 0 ? "some objects could not be decoded" : undefined);
    const message = `the recording of ${resourceName(type)} is incomplete: ${problem}`;
    return problem === undefined ? [] : { what: pluralOf(type), namespace, required: true, message };
  });
}
