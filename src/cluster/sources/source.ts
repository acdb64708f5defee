import type { InformerHandler } from "../../library/cache/index.ts";
import type { DeepReadonly, KubeObject, Lease, Outage, Pod, Resource } from "../../library/kube/index.ts";
import type { OwnerRules } from "../objects/index.ts";
import type { HeadWatch } from "../../lag/index.ts";
import type { CoverageGap } from "../../problems/index.ts";
import type { Digest, ObjectArrival, ProfiledType } from "../profiles/index.ts";
import type { DetailReader } from "./details/details.ts";
import type { RbacLinks } from "./links/links.ts";
import type { Unread, UnreadParts } from "./unread.ts";
import type { Unchecked, UnreadableType } from "./unchecked.ts";

/** The objects of a cluster, from a list, watches, a dump or a recording. Code that reads only this interface works alike for all four. */
export interface ObjectSource {
  /** The namespaces that the source has read. */
  readonly namespaces: readonly string[];
  /** True if the source saw each object once, and no change. */
  readonly isOnce: boolean;
  /** The time since which the source has seen changes. */
  readonly startedAt: number;
  /** The objects of the types that have a profile. */
  readonly digests: DigestSource;
  /** The rules for the owners of Jobs, including those that the user has configured. */
  readonly ownerRules: readonly OwnerRules[];

  now(): number;
  /** Returns the time until which the source knows all changes of these types. With `object`: in its namespace, and of that object too. */
  knownUntil(types: readonly Resource[], object?: DeepReadonly<KubeObject>): number;

  /** The types whose objects the checks can read. The source may add types later. */
  types(): readonly Resource[];
  /** Returns all objects of a type. One that cannot be decoded has only its metadata. */
  list<T extends KubeObject>(type: Resource<T>): readonly DeepReadonly<T>[];
  /** Returns the number of objects, or undefined if the source does not know the type. */
  count(type: Resource, namespaces: readonly string[]): number | undefined;
  podsOf(uid: string, namespace?: string): readonly DeepReadonly<Pod>[];
  /** Calls the handler for each object, and then for each change. Skips states that cannot be decoded. */
  follow<T extends KubeObject>(type: Resource<T>, handler: InformerHandler<T>): void;

  /** The Leases of all namespaces that the source may read, because a controller usually runs in another namespace than its objects. */
  leases(): KnownLeases;
  /** Returns the targets that respond to scrapes, except standby replicas. */
  processes(): readonly ScrapedProcess[];
  serverLag(): ServerLag;

  unread(): UnreadParts;
  /** What the source could not read of these types or of all, and how to fix that: one line each. */
  notes(types?: readonly Resource[]): readonly string[];
  describe(): SourceInfo;
}

/** What the result of a command says about its source. */
export interface SourceInfo {
  /** The time as of which the objects in the oldest file were evaluated. Only for dumps. */
  readonly oldestAt?: string;
  /** The notes that change no exit code. Only for dumps. */
  readonly remarks?: readonly string[];
  /** Where the time of the evaluation comes from. Only for files. */
  readonly atSource?: string;
  /** The current outage of the API server, which explains what is unread. */
  readonly outage?: Outage | undefined;
  /** The namespaces that were read. Only set for watches or a recording of some namespaces, and if a command may read only its own. */
  readonly namespaces?: readonly string[];
}

export interface KnownLeases {
  readonly items: readonly DeepReadonly<Lease>[];
  /** Until when the source would have seen a renewal. Defaults to now. */
  readonly knownUntil?: number | undefined;
  /** Why the Leases of some namespaces are missing. */
  readonly problem?: string | undefined;
}

export interface ScrapedProcess {
  readonly name: string;
  readonly queues: readonly { readonly name: string; readonly depth: number; readonly longestRunningSeconds: number }[];
  /** The workers of the process are known to wait for the client's rate limiter. */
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
  /** The upper bound of the lag: 0 if the watch cache is up to date and has been for a while, and infinite if there is no upper bound. */
  readonly atMostMs: number;
  /** Set if the lag may exceed the budget, or did until a moment ago. */
  readonly problem?: string | undefined;
}

/** Delivers the objects of profiled types, each reduced to what its profile reads. */
export interface DigestSource {
  /** Sets the only observer. Without one, a source does not read these types. */
  follow(observer: DigestObserver): void;
  coverageOf(type: ProfiledType, namespaces: readonly string[]): DigestCoverage;
  unread(): readonly Unread[];
  /** The types without a profile that the source does not deliver. */
  unchecked(): readonly Unchecked[];
  /** The types whose objects are missing or out of date. A source that reads only once has no earlier state to outdate. */
  gaps?(): readonly CoverageGap[];
  /** The types whose lists fail. Each is also in `unread` or in `unchecked`. */
  unreadable(): readonly UnreadableType[];
  notes(): readonly string[];
  links(): RbacLinks;
  /** Makes a source that watches list the RBAC roles again soon, because a controller may lack a permission. */
  relistRolesSoon?(): void;
  readonly details: DetailReader;
  /** Returns the tracker of the latest resourceVersion of the object's type, if one runs anyway. Its bounds hold even if our watch lags. */
  headOf?(type: ProfiledType, object: Digest): Pick<HeadWatch, "table" | "unreliableReason"> | undefined;
}

export interface DigestObserver {
  addType(type: ProfiledType): void;
  /** The type was uninstalled, or has exceeded a limit. One that merely can't be read stays, with its last known objects. */
  removeType(type: ProfiledType): void;
  /** Called for each new or updated object, in the order of the changes. */
  set(type: ProfiledType, object: Digest, observation: ObjectArrival): void;
  /** `object` is the final state if a watch delivered it, and otherwise the last known one. */
  remove(type: ProfiledType, object: Digest, observation: ObjectArrival): void;
  /** Returns the waiting objects on which a finding depends, so that the source can confirm them with a live read. */
  suspects(type: ProfiledType, now: number, knownUntil: number): readonly ObjectToConfirm[];
}

export interface ObjectToConfirm {
  readonly object: Digest;
  /** True if the finding of the object has changed since `knownUntil`, so that no earlier read confirms it. */
  readonly isNew: boolean;
}

/** How current and complete the digests of a type are. */
export interface DigestCoverage {
  /** The time until which the source would have seen any reaction of the controller. */
  readonly knownUntil: number;
  /** Why the objects may be missing or old. */
  readonly problem?: string | undefined;
}
