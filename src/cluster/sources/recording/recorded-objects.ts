import { isRecord, type Json, oneLine, StalewatchError } from "../../../library/base/index.ts";
import type { InformerEvent } from "../../../library/cache/index.ts";
import {
  apiVersionOf,
  asUndecodable,
  type DeepReadonly,
  groupVersionOf,
  JsonObjects,
  type KubeObject,
  type Resource,
  resourceName,
  resources,
} from "../../../library/kube/index.ts";
import type { OwnerRules, ClusterSnapshot } from "../../objects/index.ts";
import { itemTypeOf, type Recording, TypeIndex } from "../dump/format.ts";
import { OwnerCandidates } from "../dump/owner-candidates.ts";
import type { UnreadParts } from "../unread.ts";
import { type RecordedLine, readRecording } from "./format.ts";

/** The failures that leave a gap in the recording. After any other failure, the watch catches up. */
const DENIED: ReadonlySet<string | undefined> = new Set(["Forbidden", "Unauthorized"]);

const ONLY_METADATA = "the recording has only its metadata";

/** An object that was added, updated or deleted. For an update, there is one for the old state and one for the new. */
export type ChangedObject = readonly [Resource, DeepReadonly<KubeObject>];

type RecordedEventHandler = (type: Resource, event: InformerEvent<KubeObject>) => void;

/**
 * Applies a recording's lines to a snapshot, the way an informer applies lists and watch events to its cache.
 *
 * Suppose that a Job was deleted while the recorder's watch was down. There's no DELETED line for it, but the next list
 * doesn't contain it, so we delete it then and emit a tombstone.
 */
export class RecordedObjects {
  readonly #snapshot: ClusterSnapshot;
  readonly #types: TypeIndex;
  readonly #unread: UnreadParts;
  /** Why each type's watch last ended. A denial is never overwritten, so that `end` can report the gap. */
  readonly #failures: Map<Resource, string> = new Map();
  readonly #objects: JsonObjects = new JsonObjects();
  readonly #onChange: RecordedEventHandler;
  /** The types that the API server didn't serve. A later list removes its type from here. */
  readonly #notServed: Set<Resource> = new Set();
  #cause: "list" | "watch" = "list";

  /** Ignores objects of other types. */
  constructor(
    snapshot: ClusterSnapshot,
    types: readonly Resource[],
    unread: UnreadParts,
    onChange: RecordedEventHandler,
  ) {
    this.#onChange = onChange;
    this.#unread = unread;
    this.#snapshot = snapshot;
    this.#types = new TypeIndex(types);
  }

  /** Returns what changed. Throws an error that says in a few words why the line cannot be used. */
  apply(line: RecordedLine): readonly ChangedObject[] {
    this.#cause = line.type === "LISTED" ? "list" : "watch";
    switch (line.type) {
      case "LISTED":
        return this.#replace(line);
      case "ADDED":
      case "MODIFIED":
        return this.#set(this.#decode(line.object), line.isUndecodable);
      case "DELETED":
        return this.#delete(this.#decode(line.object));
      case "WATCH_ENDED":
        this.#noteEnd(line);
        return [];
      default:
        return [];
    }
  }

  /** Whether the recorder has tried to list a type, and has not succeeded so far. */
  isUnlisted(resource: Resource): boolean {
    return this.#failures.has(resource) && !this.#snapshot.knows(resource);
  }

  isServed(type: Resource): boolean {
    return !this.#notServed.values().some((other) => resourceName(other) === resourceName(type));
  }

  /** Reports the types that could not be recorded as unread. Call it after the last line. */
  end(): void {
    for (const [resource, reason] of this.#failures) {
      if (!DENIED.has(reason) && this.#snapshot.knows(resource)) continue;
      this.#unread.addType(resource, undefined, `${resourceName(resource)} could not be recorded: ${oneLine(reason)}`);
    }
  }

  #noteEnd({ apiVersion, kind, reason }: RecordedLine & { type: "WATCH_ENDED" }): void {
    const resource = this.#types.find(apiVersion, kind)?.resource;
    if (!resource) return;
    // The API server does not serve the type, so no objects exist.
    if (reason === "NotFound") {
      if (!this.#snapshot.knows(resource)) this.#notServed.add(resource);
      this.#snapshot.declare(resource);
    } else if (!DENIED.has(this.#failures.get(resource))) this.#failures.set(resource, reason);
  }

  /**
   * Applies a list, and deletes the objects that aren't in it. If the list had undecodable objects without a name,
   * nothing is deleted, because any missing object could be one of those.
   */
  #replace({ object: list, namespace, undecodable }: RecordedLine & { type: "LISTED" }): readonly ChangedObject[] {
    const itemType = itemTypeOf(list);
    const items = Array.isArray(list["items"]) ? (list["items"] as unknown[]) : [];
    const objects = items.map((item) => this.#decode({ ...itemType, ...(isRecord(item) ? item : {}) }));
    const named = undecodable.flatMap((object) => (object ? [this.#decode({ ...itemType, ...object })] : []));
    const uids = new Map<Resource, Set<string>>();
    const listed = itemType && this.#types.find(itemType.apiVersion, itemType.kind)?.resource;
    if (listed) uids.set(listed, new Set());
    if (listed && named.length < undecodable.length)
      this.#unread.addObject(listed, { object: undefined, why: "the recording lacks it" });
    for (const decoded of [...objects, ...named]) {
      if (!decoded) continue;
      const [resource, { metadata }] = decoded;
      uids.set(resource, (uids.get(resource) ?? new Set()).add(metadata.uid));
    }
    const missing = [...uids].flatMap(([resource, known]) => this.#missing(resource, known, namespace));
    return [
      ...(named.length === undecodable.length ? missing.flatMap((change) => this.#delete(change)) : []),
      ...objects.flatMap((decoded) => this.#set(decoded, false)),
      ...named.flatMap((decoded) => this.#set(decoded, true)),
    ];
  }

  #missing(resource: Resource, uids: ReadonlySet<string>, namespace: string | undefined): readonly ChangedObject[] {
    this.#snapshot.declare(resource);
    this.#notServed.delete(resource);
    return [...this.#snapshot.list(resource)].flatMap((object): ChangedObject[] => {
      const { metadata } = object;
      const isInScope = namespace === undefined || metadata.namespace === namespace;
      return isInScope && !uids.has(metadata.uid) ? [[resource, object]] : [];
    });
  }

  #set(decoded: ChangedObject | undefined, hasOnlyMetadata: boolean): readonly ChangedObject[] {
    if (!decoded) return [];
    const [resource, read] = decoded;
    const object = hasOnlyMetadata ? asUndecodable({ metadata: read.metadata }) : read;
    const before = this.#snapshot.find(resource, object.metadata);
    if (hasOnlyMetadata) this.#unread.addObject(resource, { object, why: ONLY_METADATA });
    this.#snapshot.set(resource, object);
    const event = before ? ({ type: "update", old: before } as const) : ({ type: "add" } as const);
    this.#onChange(resource, { ...event, object, cause: this.#cause });
    return (before ? [before, object] : [object]).map((state) => [resource, state]);
  }

  #delete(change: ChangedObject | undefined): readonly ChangedObject[] {
    if (!change) return [];
    const [[resource, object], cause] = [change, this.#cause];
    this.#snapshot.delete(resource, object.metadata);
    this.#onChange(resource, { type: "delete", object, tombstone: cause === "list", cause });
    return [change];
  }

  /** Returns undefined for other types, and for an object without a name. */
  #decode(json: Json): ChangedObject | undefined {
    const { apiVersion, kind } = json;
    if (typeof apiVersion !== "string" || typeof kind !== "string") {
      throw new Error("an object has no apiVersion or no kind");
    }
    const resource = this.#types.find(apiVersion, kind)?.resource;
    if (!resource) return undefined;
    const result = this.#objects.read(resource, json);
    if ("why" in result) this.#unread.addObject(resource, result);
    return result.object && [resource, result.object];
  }
}

/** Returns the custom types in a recording that control Jobs, except `known` ones. Reads the file up to its first invalid line. */
export async function recordedOwners(
  recording: Recording,
  known: readonly OwnerRules[],
): Promise<readonly OwnerRules[]> {
  const candidates = new OwnerCandidates<never>(known.map(({ resource }) => resource));
  const decoder = new JsonObjects();
  const { jobs } = resources;
  const observe = (json: unknown, itemType?: { apiVersion: string; kind: string }): void => {
    if (!isRecord(json)) return;
    const { apiVersion = itemType?.apiVersion, kind = itemType?.kind, metadata } = json;
    if (typeof apiVersion !== "string" || typeof kind !== "string") return;
    if (kind === jobs.kind && apiVersion === apiVersionOf(jobs)) {
      const result = decoder.read(jobs, json);
      if (!("why" in result)) candidates.observe(result.object);
      return;
    }
    const isNamespaced = isRecord(metadata) && metadata["namespace"] !== undefined;
    candidates.resourceOf({ ...groupVersionOf(apiVersion), kind }, isNamespaced);
  };
  try {
    for await (const line of readRecording(recording)) {
      if (line.type === "ADDED" || line.type === "MODIFIED") observe(line.object);
      if (line.type !== "LISTED" || !Array.isArray(line.object["items"])) continue;
      for (const item of line.object["items"] as unknown[]) observe(item, itemTypeOf(line.object));
    }
  } catch (error) {
    if (!(error instanceof StalewatchError)) throw error; // the replay reports it
  }
  return candidates.owners().found.map(({ rules }) => rules);
}
