import { setImmediate } from "node:timers/promises";
import { isRecord, type Json, messageOf, oneLine } from "../../../library/base/index.ts";
import {
  type DeepReadonly,
  groupVersionOf,
  JsonObjects,
  type KubeObject,
  type Resource,
  resources,
} from "../../../library/kube/index.ts";
import { scalarText } from "../../expressions/index.ts";
import {
  lookupResources,
  noteScheduleWrite,
  type OwnerObject,
  type OwnerOptions,
  type OwnerRules,
  type OwnerType,
  ClusterSnapshot,
  typeKey,
} from "../../objects/index.ts";
import { recordedTypes } from "../checked-types.ts";
import { UnreadParts } from "../unread.ts";
import { type DecodeResult, UidRepairer, lacksStatus, NO_STATUS, usablePart, withDamage } from "./damage.ts";
import { DumpLogs } from "./dump-logs.ts";
import { DumpTimes } from "./dump-times.ts";
import { compareWithKnown, MANIFEST, type ObjectProblem } from "./duplicates.ts";
import { CREATE_DUMP, type FileObject, itemTypeOf, type Parsed, SHORTENED, TypeIndex } from "./format.ts";
import { isOtherTypeInBundle, itemsOf, type ItemType, inferType, uncollectedKindOf } from "./item-types.ts";
import { keptFields } from "./kept-fields.ts";
import { describeNote, type DumpNote, DumpNotes } from "./notes.ts";
import { OwnerCandidates } from "./owner-candidates.ts";
import { withApiKeys } from "./spelling.ts";

export interface DumpSettings extends Partial<OwnerOptions> {
  /** Evaluate the objects as of this wall time in milliseconds. Defaults to when the files were made. */
  readonly at?: number;
  /** Receives the objects of all types. */
  readonly digests?: { add(origin: DumpOrigin, type: OwnerType, json: Json): ObjectProblem | undefined };
  /** How to create a dump with the types that the command needs. Defaults to those for Jobs. */
  readonly remedy?: string;
}

/** The file in which an object was found, and what the dump says about its state. */
export interface DumpOrigin {
  readonly file: string;
  /** This or an earlier watch event has deleted it. */
  readonly isDeleted: boolean;
  /** Why the state of the object is unknown, such as a status that was cut. */
  readonly damage?: string | undefined;
  /** See `FileObject`. */
  readonly isDetached?: boolean;
}

/** A file on disk or in an archive, or standard input. */
export interface DumpFile {
  /** How notes refer to the file. */
  readonly name: string;
  /** When the file was last written, wall time in milliseconds. Undefined for standard input. */
  readonly modifiedMs: number | undefined;
  /** Whether the user named it. Directories and archives also have files that were never meant to contain objects. */
  readonly isNamed?: boolean;
}

/** Clocks of a cluster differ by less. */
const MAX_SKEW_MS = 5 * 60_000;
/** kubectl does not nest Lists at all. */
const MAX_LIST_DEPTH = 3;
/** Limits the memory for items whose kind is not known yet. */
const MAX_UNTYPED_BYTES = 512 << 20;
const MIN_ITEM_BYTES = 1_024;
/** A file can have another problem in each of its objects. */
const MAX_NOTES = 100;
const MAX_INCOMPLETE = 10 * MAX_NOTES;

const NO_UID = "has no unique UID, so it is matched with its pods, owners and Events by name";
const API_ERROR = "is an API server error, so objects may be missing: fix the cause, and create the dump again";

interface DumpPosition {
  readonly file: string;
  readonly line: number;
  /** The object is in a DELETED event. */
  readonly isDeletion?: boolean;
  /** See `FileObject`. */
  readonly isDetached: boolean;
}

interface DecodedItem<T> {
  readonly position: DumpPosition;
  readonly name: string;
  readonly result: DecodeResult<T>;
}

/** Collects the parsed objects of a dump's files into a snapshot, decoded as in a cache. A problem becomes a note, and affects no other. */
export class Dump {
  readonly snapshot: ClusterSnapshot = new ClusterSnapshot();
  /** When each file was made. Complete after `end`. */
  readonly times: DumpTimes;
  readonly logs: DumpLogs = new DumpLogs(this.snapshot);
  /** The problems that may have cost an object. */
  readonly unread: UnreadParts;
  /** How to create a dump, for the note about a file that is not one. */
  readonly remedy: string;
  readonly #types: TypeIndex;
  readonly #now: number;
  readonly #digests: DumpSettings["digests"];
  readonly #objects: JsonObjects = new JsonObjects();
  /** The notes, the most important first. Each group has a limit, so that many notes about objects cannot hide a truncated file. */
  readonly #notes: Readonly<Record<"files" | "syntax" | "objects", DumpNotes>> = {
    files: new DumpNotes(Number.POSITIVE_INFINITY),
    syntax: new DumpNotes(MAX_NOTES),
    objects: new DumpNotes(MAX_NOTES),
  };
  /** Items without a kind, whose List may name it at its end. As bytes, they need much less memory. */
  #untyped: (Omit<FileObject, "json"> & { readonly bytes: Buffer })[] = [];
  #untypedBytes = 0;

  readonly #candidates: OwnerCandidates<DecodedItem<OwnerObject>> | undefined;
  /** UIDs in DELETED events. They are never used again, so the order of the files does not matter. */
  readonly #deleted: Set<unknown> = new Set();
  readonly #listed: Set<Resource | undefined> = new Set();
  readonly #identities: UidRepairer = new UidRepairer();
  /** The messages of the notes that make the report incomplete. */
  readonly #incomplete: Set<string> = new Set();
  /** The notes about content that is not an object. They are shown only if no file has an object. */
  readonly #asides: DumpNotes = new DumpNotes(MAX_NOTES);
  readonly #withRemedy: Set<string> = new Set();
  #ownerRules: readonly OwnerRules[];
  #kept = 0;
  #others = 0;
  #hasObjects = false;
  #isInNamedFile = false;

  /** Times in the dump after `at` or else `now` get a note. `at` also replaces the times of all files. */
  constructor(
    now: number,
    { at, ownerRules = [], discoverOwners = false, digests, remedy = CREATE_DUMP }: DumpSettings = {},
  ) {
    this.remedy = remedy;
    const { localQueues, clusterQueues } = lookupResources;
    const types = [...recordedTypes({ ownerRules, discoverOwners }), localQueues, clusterQueues];
    this.#types = new TypeIndex(types);
    this.#now = at ?? now;
    this.#digests = digests;
    this.times = new DumpTimes(now, at);
    this.unread = new UnreadParts(ownerRules);
    this.#ownerRules = ownerRules;
    this.#candidates = discoverOwners ? new OwnerCandidates(types) : undefined;
  }

  /** The number of objects that are relevant for Jobs. */
  get kept(): number {
    return this.#kept;
  }

  /** The number of objects that are not relevant for Jobs. */
  get others(): number {
    return this.#others;
  }

  /** Whether the files have an object of any type. */
  get hasObjects(): boolean {
    return this.#hasObjects;
  }

  /** Custom resources that control Jobs: the given types and, after `end`, the discovered ones. */
  get ownerRules(): readonly OwnerRules[] {
    return this.#ownerRules;
  }

  notes(): readonly DumpNote[] {
    const all = [...Object.values(this.#notes), ...(this.#hasObjects ? [] : [this.#asides])];
    return all.flatMap((notes) => notes.list());
  }

  /** Returns the notes that change no exit code. */
  remarks(): readonly DumpNote[] {
    return this.notes().filter(({ message }) => !this.#incomplete.has(message));
  }

  /** Notes something in a folder or an archive that is not an object. */
  noteAside(file: string, line: number | undefined, message: string): void {
    this.#asides.add(file, line, message);
  }

  note(file: string, line: number | undefined, message: string, object?: string): void {
    this.#notes[line === undefined ? "files" : "objects"].add(file, line, message, object);
  }

  /** Notes a problem because of which any object may be missing. */
  noteUnread(file: string, line: number | undefined, message: string): void {
    this.note(file, line, message);
    this.#addUnread(file, line, message);
  }

  /** Like `noteUnread`, for a message that ends with `remedy`. */
  noteWithRemedy(file: string, message: string): void {
    this.noteUnread(file, undefined, message);
    this.#withRemedy.add(message);
  }

  hasRemedy({ message }: DumpNote): boolean {
    return this.#withRemedy.has(message);
  }

  #addUnread(file: string, line: number | undefined, message: string): void {
    if (this.#incomplete.size < MAX_INCOMPLETE) this.#incomplete.add(message);
    this.unread.addFile(`${file}${line === undefined ? "" : ` line ${line}`}: ${message}`);
  }

  /** Call this before the first object of each file. */
  startFile({ name, modifiedMs, isNamed = false }: DumpFile): void {
    this.#isInNamedFile = isNamed;
    this.times.addFile(name, modifiedMs);
    const kind = uncollectedKindOf(name);
    const message = `contains collector errors, so ${kind} objects may be missing`;
    if (kind === "Job" || kind === "CronJob" || kind === "Pod") this.noteUnread(name, undefined, message);
    else if (kind !== undefined) this.note(name, undefined, message);
  }

  add(file: string, parsed: Parsed): void {
    if ("problem" in parsed) {
      this.#addUnread(file, parsed.line, parsed.problem);
      return this.#notes.syntax.add(file, parsed.line, parsed.problem);
    }
    const position = { file, line: parsed.line, isDetached: parsed.isDetached === true };
    try {
      if (!this.#defer(parsed)) this.#add(position, parsed.json, parsed.list, 0);
    } catch (error) {
      // Deeply nested JSON overflows the stack.
      if (!(error instanceof RangeError)) throw error;
      this.noteUnread(file, parsed.line, `cannot be decoded: ${messageOf(error)}`);
    }
  }

  /** Keeps an item without a kind until the end of its file. Returns false if its type is already known, or will never be. */
  #defer({ json, line, list }: FileObject): boolean {
    const isUntyped = isRecord(json) && !json["kind"] && isRecord(list) && list["kind"] === undefined;
    if (!isUntyped || this.#untypedBytes > MAX_UNTYPED_BYTES) return false;
    const bytes = Buffer.from(JSON.stringify(json));
    this.#untypedBytes += Math.max(bytes.length, MIN_ITEM_BYTES);
    this.#untyped.push({ line, list, bytes });
    return true;
  }

  /** Call this after the last object of each file. */
  async endFile(file: string): Promise<void> {
    const untyped = this.#untyped;
    this.#untyped = [];
    this.#untypedBytes = 0;
    for (const { line, list, bytes } of untyped) {
      this.add(file, { line, json: JSON.parse(bytes.toString()), list: itemTypeOf(list) && list });
      await setImmediate();
    }
  }

  /** Adds the discovered owners, and dates the files. Call it after the last file. */
  end(): void {
    this.#addOwners();
    this.times.end();
  }

  /** Whether the files have an object of this type, or a list that is only of this type. */
  covers(resource: Resource): boolean {
    return this.snapshot.knows(resource) || this.#listed.has(resource);
  }

  #addOwners(): void {
    if (!this.#candidates) return;
    for (const job of this.snapshot.list(resources.jobs)) this.#candidates.observe(job);
    const { found, excess } = this.#candidates.owners();
    for (const { resource, objects } of found) for (const object of objects) this.#keep(resource, object);
    const file = excess.flatMap(({ objects }) => objects.slice(0, 1)).at(0)?.position.file;
    if (file !== undefined) {
      const types = excess.map(({ resource }) => typeKey(resource)).join(", ");
      const message = `too many types control Jobs; these are not evaluated: ${oneLine(types)}`;
      this.note(file, undefined, message);
      this.unread.addOwners(message);
    }
    this.#ownerRules = [...this.#ownerRules, ...found.map(({ rules }) => rules)];
  }

  #add(position: DumpPosition, value: unknown, list: unknown, depth: number): void {
    if (!isRecord(value)) return this.#noteUnknown(position, value, "is not an object");
    const json = withApiKeys(value);
    const items = depth < MAX_LIST_DEPTH ? itemsOf(json) : undefined;
    if (items) return this.#addItems(position, items, json, depth);
    if (isRecord(json["object"]) && typeof json["type"] === "string" && json["kind"] === undefined) {
      return this.#addWatchEvent(position, json, depth);
    }
    const type = inferType(json, list, position.file);
    if (!type) return this.#noteUnknown(position, json, "has no apiVersion or no kind");
    if (type.kind === "Status" && json["status"] === "Failure")
      return this.noteUnread(position.file, position.line, API_ERROR);
    // Such as the version of a support bundle.
    if (json["metadata"] === undefined && !this.#isInNamedFile)
      return this.noteAside(position.file, position.line, "has no metadata");
    return this.#addObject(position, type, json);
  }

  #addItems(position: DumpPosition, items: readonly unknown[], list: Json, depth: number): void {
    const { apiVersion = "", kind = "" } = itemTypeOf(list) ?? {};
    const resource = this.#types.find(apiVersion, kind)?.resource;
    this.#listed.add(resource);
    // An empty JobList shows that there are no Jobs.
    if (resource === resources.jobs) this.snapshot.declare(resources.jobs);
    for (const item of items) this.#add(position, item, list, depth + 1);
  }

  #addObject(position: DumpPosition, itemType: ItemType, json: Json): void {
    const { apiVersion, kind } = itemType;
    const { file, line, isDetached } = position;
    const name = safeName(json);
    this.#hasObjects = true;
    this.times.addWrites(file, json);
    const type = this.#types.find(apiVersion, kind);
    const isCut = lacksStatus(itemType, json);
    if (this.#identities.repair(kind, json, isDetached) && type)
      this.note(file, line, NO_UID, oneLine(`${kind} ${name}`));
    if (position.isDeletion && isRecord(json["metadata"])) this.#deleted.add(json["metadata"]["uid"]);
    const isDeleted = isRecord(json["metadata"]) && this.#deleted.has(json["metadata"]["uid"]);
    const damage = !isDeleted && isCut ? NO_STATUS : undefined;
    const problem = this.#digests?.add(
      { file, isDeleted, damage, isDetached },
      { ...groupVersionOf(apiVersion), kind },
      json,
    );
    // `#keep` has the same notes for its types.
    if (problem && !type) this.#noteObject(position, problem, oneLine(`${kind} ${name}`));
    if (!type) return this.#addCandidate(position, { ...groupVersionOf(apiVersion), kind }, json);
    const { resource } = type;
    if (type.isOtherVersion)
      this.note(file, line, `${oneLine(kind)} of ${oneLine(apiVersion)} is read as ${resource.version}`);
    const result = this.#objects.read(resource, this.#keptFields(position, resource, json));
    noteWrites(resource, result, json);
    this.#keep(resource, { position, name, result: withDamage(result, damage) });
    return damage === undefined ? undefined : this.#keepUsablePart(resource, { position, name, result });
  }

  /** Keeps what is usable of an object that has lost its status, unless the dump has a whole copy. */
  #keepUsablePart(resource: Resource, { position, name, result }: DecodedItem<KubeObject>): void {
    if ("why" in result || this.snapshot.find(resource, result.object.metadata)) return;
    this.#keep(resource, { position, name, result: { object: usablePart(resource, result.object) } });
  }

  /** Keeps a custom resource until it is known whether its type controls Jobs. */
  #addCandidate(position: DumpPosition, kind: OwnerType, json: Json): void {
    const isNamespaced = isRecord(json["metadata"]) && json["metadata"]["namespace"] !== undefined;
    const resource = this.#candidates?.resourceOf(kind, isNamespaced);
    if (!resource) this.#others += 1;
    else this.#candidates?.add(kind, { position, name: safeName(json), result: this.#objects.read(resource, json) });
  }

  /** Adds a line of `kubectl get --watch --output-watch-events`. */
  #addWatchEvent(position: DumpPosition, json: Json, depth: number): void {
    if (json["at"] !== undefined)
      return this.noteUnread(position.file, position.line, "is a line of a recording: use stalewatch replay");
    const { type, object } = json;
    if (type === "BOOKMARK") return undefined;
    return this.#add({ ...position, isDeletion: type === "DELETED" }, object, undefined, depth + 1);
  }

  #keep<T extends KubeObject>(resource: Resource<T>, { position, name, result }: DecodedItem<T>): void {
    if ("why" in result) {
      const message = `${resource.kind} ${name} cannot be decoded: ${result.why}`;
      this.unread.addObject(resource, result, message);
      if (this.#incomplete.size < MAX_INCOMPLETE) this.#incomplete.add(message);
      return this.#noteAt(position, message);
    }
    const { object } = result;
    if (!object.metadata.uid) {
      return this.#noteObject(position, MANIFEST, describeObject(resource, object));
    }
    this.#kept += 1;
    const known = this.snapshot.find(resource, object.metadata);
    if (this.#deleted.has(object.metadata.uid)) {
      this.snapshot.declare(resource);
      if (known?.metadata.uid === object.metadata.uid) this.snapshot.delete(resource, object.metadata);
      return;
    }
    const { isOlder, problem } = compareWithKnown(object.metadata, known?.metadata);
    if (problem) this.#noteObject(position, problem, describeObject(resource, object));
    if (isOlder) return;
    this.snapshot.set(resource, object);
    this.times.addObject(position.file, resource, object);
  }

  #keptFields(position: DumpPosition, resource: Resource, json: Json): unknown {
    if (!resource.shape) return json;
    const kept = keptFields(resource.shape, json, {
      onEllipsis: () => this.noteUnread(position.file, position.line, SHORTENED),
      onTypo: (key, field) =>
        this.noteUnread(position.file, position.line, `has the unknown key ${oneLine(key)}: did you mean ${field}?`),
      onTime: (field, ms) => this.#observeTime(position, field, ms),
      onMissingZone: (field) => this.#noteAt(position, `${field} has no time zone, and is read as UTC`),
      onInvalidTime: (field) => this.#noteAt(position, `${field} is not a time, and is ignored`),
    });
    // The copy doesn't keep the text of the file in memory.
    return position.isDetached ? kept : JSON.parse(JSON.stringify(kept));
  }

  #observeTime(position: DumpPosition, field: string, ms: number): void {
    // The deletionTimestamp of a pod is the end of its grace period.
    if (field === "deletionTimestamp") return;
    if (ms <= this.#now) this.times.addTime(position.file, ms);
    else if (ms > this.#now + MAX_SKEW_MS) this.#noteAt(position, `${field} is in the future, and counts as age 0`);
  }

  #noteUnknown({ file, line }: DumpPosition, json: unknown, message: string): void {
    const mayBeObject = isRecord(json) && "metadata" in json && !isOtherTypeInBundle(file);
    if (this.#isInNamedFile || mayBeObject) this.noteUnread(file, line, message);
    else this.noteAside(file, line, message);
  }

  #noteObject({ file, line }: DumpPosition, { message, hidesObject }: ObjectProblem, object: string): void {
    this.note(file, line, message, object);
    if (!hidesObject) return;
    this.#incomplete.add(message);
    this.unread.addFile(describeNote({ file, line, object, message, times: 1, files: 1 }));
  }

  #noteAt({ file, line }: DumpPosition, message: string): void {
    this.note(file, line, message);
  }
}

/** Returns for example `Job shop/export-1`. */
function describeObject<T extends KubeObject>({ kind }: Resource<T>, { metadata }: DeepReadonly<T>): string {
  return oneLine(`${kind} ${metadata.namespace ? `${metadata.namespace}/` : ""}${metadata.name}`);
}

function safeName({ metadata }: Json): string {
  return oneLine((isRecord(metadata) && scalarText(metadata["name"])) || "without a name");
}

/** Decoding drops `managedFields`, which date the last change of a CronJob's schedule. */
function noteWrites(resource: Resource, result: DecodeResult<KubeObject>, { metadata }: Json): void {
  if (resource === resources.cronJobs && result.object && isRecord(metadata))
    noteScheduleWrite(result.object, metadata["managedFields"]);
}
