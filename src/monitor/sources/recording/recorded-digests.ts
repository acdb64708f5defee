import { getOrCreate } from "../../../runtime/base/index.ts";
import { resourceName } from "../../../runtime/kube/index.ts";
import type { Digest, ProfiledType } from "../../profiles/index.ts";
import { noLongerServed } from "../profiled-types.ts";
import { eachNamespace } from "../scopes.ts";
import type { Coverage, DigestObserver, DigestSource } from "../source.ts";
import { pluralOf, type Unread, unreadIn } from "../unread.ts";
import type { DigestLine } from "./digest-lines.ts";
import type { Unchecked } from "../unchecked.ts";

/** What one list and its watch have delivered. */
interface Watched {
  /** By UID. */
  readonly objects: Map<string, Digest>;
  /** UIDs. "" represents those of the list. */
  readonly undecodable: Set<string>;
  /** Since when, and why, its changes are missing. */
  failure: { readonly at: number; readonly problem: string } | undefined;
}

interface RecordedType {
  readonly type: ProfiledType;
  /** By namespace. */
  readonly scopes: Map<string | undefined, Watched>;
}

/** Passes the digests of a recording to an observer, as the caches of a sidecar do, and knows which are missing. */
export class RecordedDigests implements DigestSource {
  /** Those that the recorder has watched. Empty means all. */
  namespaces: readonly string[] = [];
  readonly #knownUntil: () => number;
  #observer: DigestObserver | undefined;
  /** By `resourceName`. */
  readonly #types: Map<string, RecordedType> = new Map();
  readonly #removed: Set<string> = new Set();
  #unserved: readonly Unread[] = [
    {
      what: "profiles",
      namespace: null,
      required: false,
      message: "the recording contains no profiled types, so it shows only the Job and CronJob controllers",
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

  /** Throws an error that says in a few words why the line cannot be used. */
  apply(line: DigestLine, at: number): void {
    if (line.type === "PROFILES") return this.#setTypes(line, at);
    const { type, scopes } = this.#types.get(line.resource) ?? {};
    if (!type || !scopes) {
      // The last events of a type may follow its removal.
      if (this.#removed.has(line.resource)) return undefined;
      throw new Error("no earlier line has the profile of its resource");
    }
    const watched = getOrCreate(scopes, line.namespace, () => unlisted(at));
    const problem = line.type === "DIGEST_WATCH" ? line.problem : undefined;
    watched.failure = problem === undefined ? undefined : { at: watched.failure?.at ?? at, problem };
    if (line.type === "DIGESTS") this.#replace(type, watched, line, at);
    if (line.type === "DIGEST") this.#change(type, watched, line, at);
    return undefined;
  }

  /** An answer that the recorder has missed would look like silence. */
  coverageOf(type: ProfiledType, namespaces: readonly string[]): Coverage {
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
    return [];
  }

  notes(): readonly string[] {
    return Array.from(this.#removed, noLongerServed);
  }

  #setTypes({ types, namespaces, unread }: DigestLine & { type: "PROFILES" }, at: number): void {
    [this.namespaces, this.#unserved] = [namespaces, unread];
    const names = new Set(types.map(resourceName));
    for (const [name, { type }] of this.#types) {
      if (names.has(name)) continue;
      this.#types.delete(name);
      this.#removed.add(name);
      this.#observer?.removeType(type);
    }
    for (const type of types.filter((other) => !this.#types.has(resourceName(other)))) {
      const scopes = eachNamespace(namespaces, type);
      this.#types.set(resourceName(type), { type, scopes: new Map(scopes.map((name) => [name, unlisted(at)])) });
      this.#removed.delete(resourceName(type));
      this.#observer?.addType(type);
    }
  }

  #replace(type: ProfiledType, watched: Watched, line: DigestLine & { type: "DIGESTS" }, at: number): void {
    const { objects, undecodable } = watched;
    const sighting = { at, isLive: false };
    const uids = new Set(line.items.map(({ metadata }) => metadata.uid));
    for (const [uid, object] of objects) {
      if (uids.has(uid)) continue;
      objects.delete(uid);
      this.#observer?.remove(type, object, sighting);
    }
    for (const object of line.items) {
      objects.set(object.metadata.uid, object);
      this.#observer?.set(type, object, sighting);
    }
    undecodable.clear();
    if (line.undecodable > 0) undecodable.add("");
  }

  #change(type: ProfiledType, watched: Watched, line: DigestLine & { type: "DIGEST" }, at: number): void {
    const { uid, digest, isDeleted } = line;
    const { objects, undecodable } = watched;
    if (digest || isDeleted) undecodable.delete(uid);
    else undecodable.add(uid);
    if (digest && !isDeleted) {
      objects.set(uid, digest);
      this.#observer?.set(type, digest, { at, isLive: true });
      return;
    }
    const last = digest ?? objects.get(uid);
    objects.delete(uid);
    if (last) this.#observer?.remove(type, last, { at, isLive: digest !== undefined });
  }
}

function unlisted(at: number): Watched {
  return { objects: new Map(), undecodable: new Set(), failure: { at, problem: "it was not listed yet" } };
}

function unreadOf({ type, scopes }: RecordedType): readonly Unread[] {
  return [...scopes].flatMap(([namespace = null, { failure, undecodable }]) => {
    const problem = failure?.problem ?? (undecodable.size > 0 ? "some objects could not be decoded" : undefined);
    const message = `the recording of ${resourceName(type)} is incomplete: ${problem}`;
    return problem === undefined ? [] : { what: pluralOf(type), namespace, required: true, message };
  });
}
