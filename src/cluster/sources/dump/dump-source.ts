import { omitUndefined } from "../../../library/base/index.ts";
import type { DeepReadonly, KubeObject, Resource } from "../../../library/kube/index.ts";
import type { OwnerRules } from "../../objects/index.ts";
import { detailsIn } from "../details/details.ts";
import { SavedSource } from "../saved-source.ts";
import type { DigestObserver, DigestSource, KnownLeases, SourceInfo } from "../source.ts";
import { pluralOf } from "../unread.ts";
import { DatedObjects } from "./dated-objects.ts";
import type { TimeBound } from "./dump-times.ts";
import type { Dump } from "./dump.ts";
import type { DumpedDigests, DumpedType } from "./dumped-digests.ts";
import { describeNote } from "./notes.ts";

/** The source for a dump. When its files were made is often uncertain, so `bound` selects the earliest or the latest possible time. */
export class DumpSource extends SavedSource {
  readonly namespaces: readonly string[] = [];
  readonly isOnce = true;
  readonly startedAt: number;
  readonly digests: DigestSource;
  readonly ownerRules: readonly OwnerRules[];
  /** The reader for the checks, which evaluates each object as of its own files. */
  readonly objects: DatedObjects;
  readonly #dump: Dump;
  readonly #bound: TimeBound;
  readonly #oldestAt: number;

  constructor(dump: Dump, digests: DumpedDigests, bound: TimeBound) {
    super(dump.snapshot, dump.unread);
    const { types, unread, unchecked, unreadable, links } = digests.list();
    const timeOf = (file: string): number => dump.times.fileTime(file, bound);
    const readAt = new Map(types.map((type) => [type.type, timesOf(type, timeOf)]));
    const otherTimes = dump.kept > 0 || types.length === 0 ? dump.times.range(bound) : [];
    const times = [...readAt.values(), otherTimes].flat().toSorted((a, b) => a - b);
    const now = times.at(-1) ?? dump.times.range(bound)[1];
    this.#dump = dump;
    this.#bound = bound;
    this.#oldestAt = times[0] ?? now;
    this.startedAt = now;
    this.ownerRules = dump.ownerRules;
    this.objects = new DatedObjects(dump, bound);
    this.digests = {
      follow: (observer) => types.forEach((type) => deliver(type, observer, timeOf)),
      coverageOf: (type) => ({
        knownUntil: readAt.get(type)?.[0] ?? now,
        problem: unread.find(({ what, required }) => required && what === pluralOf(type))?.message,
      }),
      unread: () => unread,
      unchecked: () => unchecked,
      unreadable: () => unreadable,
      notes: () => [],
      links: () => links,
      details: detailsIn(dump.snapshot),
    };
  }

  now(): number {
    return this.startedAt;
  }

  override knownUntil(types: readonly Resource[], object?: DeepReadonly<KubeObject>): number {
    if (!object) return this.now();
    const { times } = this.#dump;
    const typeTimes = types.map((type) => times.typeTime(type, object.metadata.namespace, this.#bound));
    return Math.min(times.objectTime(object, this.#bound), ...typeTimes);
  }

  /** Returns the Leases with each `renewTime` moved by the age of its file, so that a newer file does not make a Lease look expired. */
  override leases(): KnownLeases {
    const items = super.leases().items.map((lease) => {
      const ageMs = this.now() - this.#dump.times.objectTime(lease, this.#bound);
      const renewedAt = Date.parse(lease.spec.renewTime ?? "") + ageMs;
      if (Number.isNaN(renewedAt)) return lease;
      return { ...lease, spec: { ...lease.spec, renewTime: new Date(renewedAt).toISOString() } };
    });
    return { items };
  }

  notes(): readonly string[] {
    return this.#dump.notes().map(describeNote);
  }

  describe(): SourceInfo {
    const remarks = this.#dump.remarks().map(describeNote);
    return {
      ...(remarks.length > 0 && { remarks }),
      oldestAt: new Date(this.#oldestAt).toISOString(),
      ...omitUndefined({ atSource: this.#dump.times.source }),
    };
  }
}

/** The times of the files that contain a type, oldest first. */
function timesOf({ objects, handled }: DumpedType, timeOf: (file: string) => number): readonly number[] {
  const files = new Set([...objects.values(), ...handled.values()].map(({ file }) => file));
  return Array.from(files, timeOf).toSorted((a, b) => a - b);
}

function deliver(
  { type, objects, known, handled }: DumpedType,
  observer: DigestObserver,
  timeOf: (file: string) => number,
): void {
  // Watch events in the dump have deleted all objects of the type, so no `set` would announce it.
  if (known.size === 0) observer.addType(type);
  for (const { object, file } of objects.values()) observer.set(type, object, { at: timeOf(file), isLive: false });
  // A bound pod shows only that the scheduler has reacted to its creation. Its later writes are those of the kubelet.
  for (const { object, file } of handled.values()) {
    const observation = { at: timeOf(file), isLive: false };
    const writes = { specWrite: undefined, otherWrite: undefined, statusWrite: undefined, deletedAt: undefined };
    observer.set(type, { ...object, ...writes, state: "active", isReconciled: true }, observation);
    observer.remove(type, object, observation);
  }
}
