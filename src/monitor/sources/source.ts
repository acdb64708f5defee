import type { InformerHandler } from "../../runtime/cache/index.ts";
import type { DeepReadonly, KubeObject, Lease, Outage, Pod, Resource } from "../../runtime/kube/index.ts";
import type { OwnerRules } from "../objects/index.ts";
import type { HeadWatch } from "../lag/index.ts";
import type { Digest, Observation, ProfiledType } from "../profiles/index.ts";
import type { Details } from "./details/details.ts";
import type { Links } from "./links/links.ts";
import type { Unread, UnreadParts } from "./unread.ts";
import type { Unchecked } from "./unchecked.ts";

/**
 * Where objects come from: a list of a cluster, its watches, a dump or a recording. Features read nothing else, so each of them answers in
 * the same way for all four. Times are wall time in milliseconds, and an empty list of namespaces means all.
 */
export interface Source {
  /** The namespaces that it has read. */
  readonly namespaces: readonly string[];
  /** It saw each object once, and no change. */
  readonly isOnce: boolean;
  /** From when on it knows the changes. */
  readonly startedAt: number;
  /** The objects of the types that have a profile. */
  readonly digests: DigestSource;
  /** Include the owners that the user has named. */
  readonly ownerRules: readonly OwnerRules[];

  now(): number;
  /** Until when it would have seen a change of these types. With `object`, also of that object, and only in its namespace. */
  knownUntil(types: readonly Resource[], object?: DeepReadonly<KubeObject>): number;

  /** The types whose objects it has for the checks. There may be more later. */
  types(): readonly Resource[];
  /** An object that cannot be decoded has only its metadata. */
  list<T extends KubeObject>(type: Resource<T>): readonly DeepReadonly<T>[];
  /** Undefined if it does not know the type. */
  count(type: Resource, namespaces: readonly string[]): number | undefined;
  podsOf(uid: string, namespace?: string): readonly DeepReadonly<Pod>[];
  /** Calls the handler for each object, and then for each change. Skips states that cannot be decoded. */
  follow<T extends KubeObject>(type: Resource<T>, handler: InformerHandler<T>): void;

  /** Also those of other namespaces if it may read them, because a controller usually runs in another namespace than its objects. */
  leases(): Leases;
  /** The targets that respond, without those on standby. */
  processes(): readonly ScrapedProcess[];
  serverLag(): ServerLag;

  unread(): UnreadParts;
  /** What it could not read of these types or of all, and how to fix that: one line each. */
  notes(types?: readonly Resource[]): readonly string[];
  describe(): SourceInfo;
}

/** What answers say about their source. */
export interface SourceInfo {
  /** As of when objects in the oldest file were evaluated. Only for dumps. */
  readonly oldestAt?: string;
  /** Those of the notes that change no exit code. Only for dumps. */
  readonly remarks?: readonly string[];
  /** What `at` comes from. Only for files. */
  readonly atSource?: string;
  /** Only during an outage of the API server, which explains what is unread. */
  readonly outage?: Outage | undefined;
  /** Only from watches or a recording of some namespaces, and from a command that may read only its own. */
  readonly namespaces?: readonly string[];
}

export interface Leases {
  readonly items: readonly DeepReadonly<Lease>[];
  /** Until when it would have seen a renewal. Defaults to now. */
  readonly knownUntil?: number | undefined;
  /** Why those of some namespaces are missing. */
  readonly problem?: string | undefined;
}

export interface ScrapedProcess {
  readonly name: string;
  readonly queues: readonly { readonly name: string; readonly depth: number; readonly longestRunningSeconds: number }[];
  /** Its workers are known to wait for the client's rate limiter. */
  readonly isThrottled: boolean;
  readonly caches: readonly {
    readonly name: string;
    readonly group: string;
    readonly resource: string;
    readonly state: string;
  }[];
}

/** How far the API server's watch cache is behind etcd. Controllers receive each change that late, and so does Stalewatch. */
export interface ServerLag {
  /** 0 if it is not behind, and infinite if there is no upper bound. */
  readonly atMostMs: number;
  /** Set if the lag may exceed the budget. */
  readonly problem?: string | undefined;
}

/** Delivers the objects of profiled types, each reduced to what its profile reads. */
export interface DigestSource {
  /** A source reads these types only if it has an observer, and has at most one. */
  follow(observer: DigestObserver): void;
  coverageOf(type: ProfiledType, namespaces: readonly string[]): Coverage;
  unread(): readonly Unread[];
  /** The types without a profile that it does not deliver. */
  unchecked(): readonly Unchecked[];
  notes(): readonly string[];
  links(): Links;
  readonly details: Details;
  /** The head of an object's type and scope, if one is watched anyway. Its bounds hold even if Stalewatch's own watch is late. */
  headOf?(type: ProfiledType, object: Digest): Pick<HeadWatch, "table" | "doubt"> | undefined;
}

export interface DigestObserver {
  addType(type: ProfiledType): void;
  removeType(type: ProfiledType): void;
  /** For each new or updated object, in the order of the changes. */
  set(type: ProfiledType, object: Digest, observation: Observation): void;
  /** `object` is the final state if a watch delivered it, and otherwise the last known one. */
  remove(type: ProfiledType, object: Digest, observation: Observation): void;
  /** The objects that a cluster should be asked about, because a finding depends on them. */
  suspects(type: ProfiledType, now: number, knownUntil: number): readonly Suspect[];
}

export interface Suspect {
  readonly object: Digest;
  /** The finding would differ from the one at `knownUntil`. */
  readonly isNew: boolean;
}

/** How well the objects of a type are known. */
export interface Coverage {
  /** Until when a missing answer is certain. */
  readonly knownUntil: number;
  /** Why they may be missing or old. */
  readonly problem?: string | undefined;
}
