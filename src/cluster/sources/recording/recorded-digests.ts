import { resourceName } from "../../../library/kube/index.ts";
import type { Digest, ProfiledType } from "../../profiles/index.ts";
import type { DetailReader } from "../details/details.ts";
import type { CoverageGap } from "../../../problems/index.ts";
import { asUnreadable } from "../discovered/exclusions.ts";
import { type RbacLinks, noLinks } from "../links/links.ts";
import { noLongerServed } from "../profiled-types.ts";
import { eachNamespace } from "../scopes.ts";
import type { DigestCoverage, DigestObserver, DigestSource } from "../source.ts";
import { gapsAmong, sortedByType, type Unchecked, type UnreadableType } from "../unchecked.ts";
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
}

interface RecordedType {
  readonly type: ProfiledType;
  /** By namespace. */
  readonly scopes: Map<string | undefined, RecordedScope>;
}

/**
 * Replays a recording's digest lines to an observer, as a sidecar's caches would, and tracks what's missing.
 *
 * Suppose that the recorder's Certificate watch failed at 09:00. The controller may have reacted to an edit after that
 * without our seeing it, so `coverageOf` reports that the type is only known until 09:00. A type and its objects are
 * forgotten when a PROFILES line no longer lists it, unless that's only because the recorder can't read it.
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
    const requested = [...this.#types.values()].filter(({ type }) => type.policy.isRequested);
    return [...this.#unserved, ...requested.flatMap(unreadOf)];
  }

  unchecked(): readonly Unchecked[] {
    const named = new Set(this.#unchecked.map(({ type }) => type));
    const outdated = [...this.#types.values()].flatMap((recorded) => {
      const type = pluralOf(recorded.type);
      const [first] = recorded.type.policy.isRequested || named.has(type) ? [] : unreadOf(recorded);
      return first ? { type, ...asUnreadable(first.message) } : [];
    });
    return sortedByType(this.#unchecked, outdated);
  }

  gaps(): readonly CoverageGap[] {
    const failing = [...this.#types.values()].flatMap(({ type, scopes }) =>
      [...scopes].flatMap(([namespace, { failure }]) => (failure ? { part: pluralOf(type), namespace } : [])),
    );
    return [...failing, ...gapsAmong(this.#unchecked)];
  }

  unreadable(): readonly UnreadableType[] {
    const failing = [...this.#types.values()].flatMap(({ type, scopes }) => {
      const failure = [...scopes.values()].find((watched) => watched.failure)?.failure;
      return failure && type.policy.isRequested ? { type, message: failure.problem, since: failure.at } : [];
    });
    // The PROFILES line that ends a failure arrives a few seconds after the list, so trust the list.
    const isCurrent = ({ type }: UnreadableType): boolean => {
      const recorded = this.#types.get(resourceName(type));
      return recorded !== undefined && unreadOf(recorded).length === 0;
    };
    return [...failing, ...this.#unreadable.filter((one) => !isCurrent(one))];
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
    for (const [name, { type, scopes }] of this.#types) {
      if (origins.get(name) === type.origin) continue;
      const why = unchecked.find((one) => one.type === pluralOf(type));
      if (why?.reason === "unreadable" || why?.reason === "forbidden") {
        for (const watched of scopes.values())
          watched.failure = { at: watched.failure?.at ?? at, problem: why.message };
        continue;
      }
      this.#types.delete(name);
      this.#removed.set(name, type.policy.isRequested);
      this.#observer?.removeType(type);
    }
    for (const type of types.filter((other) => !this.#types.has(resourceName(other)))) {
      const scopes = new Map(eachNamespace(namespaces, type).map((name) => [name, unlisted(at)]));
      this.#types.set(resourceName(type), { type, scopes });
      this.#removed.delete(resourceName(type));
      this.#observer?.addType(type);
    }
  }

  #replace({ type }: RecordedType, watched: RecordedScope, line: DigestLine & { type: "DIGESTS" }, at: number): void {
    const { objects, undecodable } = watched;
    const observer = this.#observer;
    const observation = { at, isLive: false };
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

  #change({ type }: RecordedType, watched: RecordedScope, line: DigestLine & { type: "DIGEST" }, at: number): void {
    const { uid, digest, isDeleted } = line;
    const { objects, undecodable } = watched;
    const observer = this.#observer;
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
  };
}

function unreadOf({ type, scopes }: RecordedType): readonly Unread[] {
  return [...scopes].flatMap(([namespace = null, { failure, undecodable }]) => {
    const problem = failure?.problem ?? (undecodable.size > 0 ? "some objects could not be decoded" : undefined);
    const message = `the recording of ${resourceName(type)} is incomplete: ${problem}`;
    return problem === undefined ? [] : { what: pluralOf(type), namespace, required: true, message };
  });
}
