import type { Resource } from "../../../library/kube/index.ts";
import { type OwnerOptions, type OwnerRules, ClusterSnapshot } from "../../objects/index.ts";
import { recordedTypes } from "../checked-types.ts";
import { SavedSource } from "../saved-source.ts";
import { isInNamespaces } from "../scopes.ts";
import type { ScrapedProcess, SourceInfo } from "../source.ts";
import { pluralOf, type Unread, type UnreadParts } from "../unread.ts";
import type { DigestLine } from "./digest-lines.ts";
import type { RecordedLine } from "./format.ts";
import { RecordedCaches } from "./recorded-caches.ts";
import { RecordedDigests } from "./recorded-digests.ts";
import { type ChangedObject, RecordedObjects } from "./recorded-objects.ts";

/** The source that replays a recording. The caller applies it line by line, and the source shows the cluster as of the last one. */
export class RecordedSource extends SavedSource {
  readonly isOnce = false;
  readonly startedAt: number;
  readonly digests: RecordedDigests;
  readonly ownerRules: readonly OwnerRules[];
  readonly caches: RecordedCaches = new RecordedCaches();
  readonly #objects: RecordedObjects;
  #now: number;
  /**
   * When the recording ends. We can't see what controllers did after that, so they would all look stuck if we judged
   * them.
   */
  #endedAt: number = Number.POSITIVE_INFINITY;

  /** Several recordings in one file share `unread`. */
  constructor(startedAt: number, owners: Partial<OwnerOptions>, unread: UnreadParts) {
    super(new ClusterSnapshot(), unread);
    this.startedAt = this.#now = startedAt;
    this.ownerRules = owners.ownerRules ?? [];
    this.digests = new RecordedDigests(() => Math.min(this.#now, this.#endedAt));
    this.#objects = new RecordedObjects(this.snapshot, recordedTypes(owners), unread, (type, event) =>
      this.announce(type, event),
    );
  }

  get namespaces(): readonly string[] {
    return this.digests.namespaces;
  }

  now(): number {
    return this.#now;
  }

  /** Sets the time of the replay, which does not advance by itself. */
  setTime(now: number): void {
    this.#now = now;
  }

  /** Returns the objects that have changed. Throws an error that says in a few words why the line cannot be used. */
  apply(line: RecordedLine): readonly ChangedObject[] {
    if (isDigestLine(line)) {
      this.digests.apply(line, line.at);
      return [];
    }
    this.caches.apply(line);
    return this.#objects.apply(line);
  }

  /** Ends the replay. `isCut` means that the recording goes on, but nothing changes before the time of the report. */
  end(isCut: boolean): void {
    this.#objects.end();
    if (!isCut) this.#endedAt = this.#now;
  }

  /** Whether the recorder has tried to list a type, and has not succeeded so far. */
  isUnlisted(type: Resource): boolean {
    return this.#objects.isUnlisted(type);
  }

  /** Returns which of these types and namespaces are missing from the recording, except those already in `unread`. */
  lacks(types: readonly Resource[], namespaces: readonly string[]): readonly Unread[] {
    const known = new Set(
      this.unread()
        .list()
        .map(({ what }) => what),
    );
    const unlisted = types
      .filter((type) => !this.snapshot.knows(type))
      .map(pluralOf)
      .filter((what) => !known.has(what));
    const until = new Date(this.#now).toISOString();
    return [
      ...unlisted.map((what) => ({ what, namespace: null, message: `the recording has no ${what} until ${until}` })),
      ...namespaces
        .filter((namespace) => !isInNamespaces(this.namespaces, namespace))
        .map((namespace) => ({ what: "files", namespace, message: `the recording lacks namespace ${namespace}` })),
    ].map((part) => ({ ...part, required: true }));
  }

  override types(): readonly Resource[] {
    return super.types().filter((type) => this.#objects.isServed(type));
  }

  override processes(): readonly ScrapedProcess[] {
    return this.caches.processes(this.#now);
  }

  notes(): readonly string[] {
    return [];
  }

  describe(): SourceInfo {
    const { namespaces } = this;
    return namespaces.length > 0 ? { namespaces } : {};
  }
}

export function isDigestLine(line: RecordedLine): line is RecordedLine & DigestLine {
  return line.type === "PROFILES" || "resource" in line;
}

/** Returns the name of the namespace whose deletion the line shows. Recordings have namespaces only as digests. */
export function deletedNamespaceIn(line: RecordedLine): string | undefined {
  const isDeletion = line.type === "DIGEST" && line.resource === "namespaces.v1" && line.isDeleted;
  return isDeletion ? line.digest?.metadata.name : undefined;
}
