import { getOrCreate, pluralize } from "../../runtime/base/index.ts";
import type { ThresholdRules } from "../findings/index.ts";
import { type Digest, GARBAGE_COLLECTOR, type ProfiledType } from "../profiles/index.ts";
import type { DigestObserver, Sighting, Suspect } from "../sources/index.ts";
import { assess, severityOfLoop } from "./assess.ts";
import { ResponseTimes, type ResponseTimesOptions } from "./delays/response-times.ts";
import { nameOf } from "./problems.ts";
import { Workloads } from "./process/workloads.ts";
import type { Share } from "./share.ts";
import { Waits } from "./waits/waits.ts";
import { WriteLoops } from "./waits/write-loops.ts";

interface SharesOptions extends ResponseTimesOptions {
  readonly thresholds?: ThresholdRules | undefined;
}

/** Objects choose the name of their controller, and names become labels of metrics. */
const MAX_NAMES = 20;
const OTHER_NAMES = "others";

/** Follows the objects of all checked types, each with the controller that should answer it. */
export class Shares implements DigestObserver {
  readonly times: ResponseTimes;
  readonly workloads: Workloads = new Workloads(() => this.#workloads());
  readonly #options: SharesOptions;
  /** By type, then by the name of the controller. */
  readonly #shares: Map<ProfiledType, Map<string, Share>> = new Map();
  #lastWriteAt: number = Number.NEGATIVE_INFINITY;

  constructor(options: SharesOptions) {
    this.#options = options;
    this.times = new ResponseTimes(options);
  }

  /** Lists its controller even without objects. */
  addType(type: ProfiledType): void {
    this.#shareOf(type, type.controller);
    // From now on, the deletion of its workload is noticed.
    this.workloads.named(type.profile.workload);
  }

  removeType(type: ProfiledType): void {
    this.#shares.delete(type);
  }

  set(type: ProfiledType, object: Digest, sighting: Sighting): void {
    const { uid } = object.metadata;
    const { waits, loops } = this.#shareOf(type, object.controller ?? type.controller);
    const old = waits.get(uid);
    // An object passes to the garbage collector and back.
    if (!old) for (const other of this.#shares.get(type)?.values() ?? []) other.waits.remove(uid, undefined, sighting);
    if (old && sighting.isLive) loops.onWrite(object, old, sighting.at);
    waits.set(object, sighting);
    if (type.profile.replicas !== undefined) this.workloads.set(type.kind, object, !old);
    // The command does not watch the types without a profile.
    if (type.origin === "found") return;
    const writtenAt = sighting.isLive ? sighting.at : Math.max(object.specWrite?.at ?? 0, object.otherWrite?.at ?? 0);
    this.#lastWriteAt = Math.max(this.#lastWriteAt, writtenAt);
  }

  remove(type: ProfiledType, object: Digest, sighting: Sighting): void {
    const { uid } = object.metadata;
    // The final state has no finalizers, which decide whose the object is.
    for (const { waits, loops } of this.#shares.get(type)?.values() ?? []) {
      waits.remove(uid, sighting.isLive ? object : undefined, sighting);
      loops.remove(uid);
    }
    if (type.profile.replicas !== undefined) this.workloads.remove(type.kind, object);
  }

  /** For each controller whose finding would appear, grow or stay open, the object that began to wait last. */
  suspects(type: ProfiledType, now: number, knownUntil: number): readonly Suspect[] {
    const { thresholds = [] } = this.#options;
    return [...(this.#shares.get(type)?.values() ?? [])].flatMap((share) => {
      const waits = share.waits.at(now);
      const { severity, due } = assess(waits, thresholds, now);
      const object = due.at(-1)?.object;
      const isNew = object !== undefined && severity !== assess(waits, thresholds, knownUntil).severity;
      return object && (isNew || severity !== "info") ? { object, isNew } : [];
    });
  }

  /** The wall time of the latest write of any object. */
  get lastWriteAt(): number {
    return this.#lastWriteAt;
  }

  /** Whether nothing waits and nothing loops. */
  isQuiet(now: number): boolean {
    return this.all().every((share) => share.waits.at(now).length + share.loops.at(now).length === 0);
  }

  /** Whether a loop would reach a threshold between these wall times. */
  hasPendingLoop(now: number, until: number): boolean {
    const { thresholds = [] } = this.#options;
    const loops = now < until ? this.all().flatMap((share) => share.loops.at(now)) : [];
    return loops.some((loop) => severityOfLoop(loop, thresholds, now) !== severityOfLoop(loop, thresholds, until));
  }

  notes(isSelected: (object: Digest) => boolean): readonly string[] {
    return this.shown().flatMap(({ waits }) => noteOn(waits, isSelected));
  }

  /** Those that belong in a row. A name that objects have chosen is forgotten with them, unless that controller has answered. */
  shown(): readonly Share[] {
    return this.all().filter(({ controller, waits: { type, size, hasReconciled } }) => {
      if (size > 0 || controller === GARBAGE_COLLECTOR || type.origin === "found") return size > 0;
      return controller === type.controller || hasReconciled;
    });
  }

  all(): readonly Share[] {
    return [...this.#shares.values()].flatMap((byName) => [...byName.values()]);
  }

  #workloads(): readonly (readonly [string, Iterable<Digest>])[] {
    const shares = this.all().filter(({ waits }) => waits.type.profile.replicas !== undefined);
    return shares.map(({ waits }) => [waits.type.kind, waits.objects()]);
  }

  #shareOf(type: ProfiledType, name: string): Share {
    const byName = getOrCreate(this.#shares, type, () => new Map());
    const controller = byName.has(name) || byName.size < MAX_NAMES ? name : OTHER_NAMES;
    return getOrCreate(byName, controller, () => {
      const counts = (): boolean => !type.isAssumed || share.waits.habits.acknowledges;
      const waits = new Waits(
        type,
        this.times.listenerFor(type, () => share.row, counts),
      );
      const share: Share = { controller, row: controller, waits, loops: new WriteLoops() };
      return share;
    });
  }
}

function noteOn(waits: Waits, isSelected: (object: Digest) => boolean): readonly string[] {
  if (!waits.type.profile.schedule) return [];
  const [first, ...others] = [...waits.objects()].filter(
    (object) => object.problem !== undefined && isSelected(object),
  );
  if (!first) return [];
  const more = others.length > 0 ? ` and ${pluralize(others.length, "other")}` : "";
  return [`cannot check the runs of ${nameOf(waits.type.kind, first)}${more}: ${first.problem}`];
}
