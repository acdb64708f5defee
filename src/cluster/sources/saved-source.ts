import type { InformerEvent, InformerHandler } from "../../library/cache/index.ts";
import { type DeepReadonly, type KubeObject, type Pod, type Resource, resources } from "../../library/kube/index.ts";
import type { OwnerRules, ClusterSnapshot } from "../objects/index.ts";
import { skipUndecodable } from "./skip-undecodable.ts";
import { lookupTypes, optionalTypes, requiredTypes } from "./checked-types.ts";
import { isInNamespaces } from "./scopes.ts";
import type { DigestSource, KnownLeases, ScrapedProcess, ServerLag, ObjectSource, SourceInfo } from "./source.ts";
import type { UnreadParts } from "./unread.ts";

/** The base class of the sources that keep all their objects in memory, in a `ClusterSnapshot`: a list, a dump or a recording. */
export abstract class SavedSource implements ObjectSource {
  abstract readonly namespaces: readonly string[];
  abstract readonly isOnce: boolean;
  abstract readonly startedAt: number;
  abstract readonly digests: DigestSource;
  abstract readonly ownerRules: readonly OwnerRules[];
  readonly snapshot: ClusterSnapshot;
  readonly #unread: UnreadParts;
  readonly #handlers: Map<Resource, InformerHandler<KubeObject>[]> = new Map();

  constructor(snapshot: ClusterSnapshot, unread: UnreadParts) {
    this.snapshot = snapshot;
    this.#unread = unread;
  }

  abstract now(): number;
  abstract notes(types?: readonly Resource[]): readonly string[];
  abstract describe(): SourceInfo;

  knownUntil(_types: readonly Resource[], _object?: DeepReadonly<KubeObject>): number {
    return this.now();
  }

  types(): readonly Resource[] {
    return [...requiredTypes, ...optionalTypes(this.ownerRules), ...lookupTypes].filter((type) =>
      this.snapshot.knows(type),
    );
  }

  list<T extends KubeObject>(type: Resource<T>): readonly DeepReadonly<T>[] {
    return [...this.snapshot.list(type)];
  }

  count(type: Resource, namespaces: readonly string[]): number | undefined {
    if (!this.snapshot.knows(type)) return undefined;
    return this.list(type).filter(({ metadata }) => isInNamespaces(namespaces, metadata.namespace)).length;
  }

  podsOf(uid: string): readonly DeepReadonly<Pod>[] {
    return this.snapshot.podsOf(uid);
  }

  follow<T extends KubeObject>(type: Resource<T>, handler: InformerHandler<T>): void {
    for (const object of this.snapshot.listDecodable(type)) handler({ type: "add", object, cause: "list" });
    this.#handlers.getOrInsertComputed(type, () => []).push(skipUndecodable(handler) as InformerHandler<KubeObject>);
  }

  /** Notifies the handlers of `follow`. Call it after the snapshot has changed. */
  protected announce(type: Resource, event: InformerEvent<KubeObject>): void {
    for (const handler of this.#handlers.get(type) ?? []) handler(event);
  }

  leases(): KnownLeases {
    return { items: this.snapshot.listDecodable(resources.leases) };
  }

  processes(): readonly ScrapedProcess[] {
    return [];
  }

  serverLag(): ServerLag {
    return { atMostMs: 0 };
  }

  unread(): UnreadParts {
    return this.#unread;
  }
}
