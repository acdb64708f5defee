import { pluralize } from "../../library/base/index.ts";
import type { ThresholdRules } from "../../cluster/findings/index.ts";
import {
  type Digest,
  type ErrorReport,
  GARBAGE_COLLECTOR,
  type ObjectArrival,
  type ProfiledType,
} from "../../cluster/profiles/index.ts";
import { type DigestObserver, pluralOf, type ObjectToConfirm } from "../../cluster/sources/index.ts";
import type { Problems } from "../../problems/index.ts";
import type { FailingObject } from "../failing/failing-object.ts";
import { ObjectFailures } from "../failing/object-failures.ts";
import { Schedules } from "../failing/schedules.ts";
import { assess, rateLoop } from "./assess.ts";
import { ReadyTimes } from "../delays/ready-times.ts";
import { ResponseTimes, type ResponseTimesOptions } from "../delays/response-times.ts";
import { objectText } from "./object-text.ts";
import { Workloads } from "../process/workloads.ts";
import type { ControllerObjects } from "../row.ts";
import { Waits } from "./waits.ts";
import { WriteLoops } from "./write-loops.ts";

interface FollowedOptions extends ResponseTimesOptions {
  readonly thresholds?: ThresholdRules | undefined;
  /** The source reads the objects only once. */
  readonly isOnce?: boolean;
  /** Is told which objects are failing. */
  readonly problems: Problems<FailingObject>;
}

/** The limit of controllers per type. Objects can name theirs, as a pod names its scheduler, and names become labels of metrics. */
const MAX_NAMES = 20;
const OTHER_NAMES = "others";

/**
 * Receives the objects of all checked types, groups them by the controller that should reconcile them, and tracks their
 * waits, write loops and failures.
 *
 * Usually a type has one controller. But a pod names its scheduler, for example, so one type can have several groups,
 * and an object can move between them. An object is forgotten when it's removed, and a group only when its type is.
 */
export class FollowedObjects implements DigestObserver {
  readonly times: ResponseTimes;
  readonly readyTimes: ReadyTimes;
  readonly workloads: Workloads = new Workloads();
  readonly #options: FollowedOptions;
  /** By type, then by the name of the controller. */
  readonly #byType: Map<ProfiledType, Map<string, ControllerObjects>> = new Map();
  /** The errors that controllers report about themselves in objects, by API group, then by UID. */
  readonly #reports: Map<string, Map<string, ErrorReport>> = new Map();
  readonly #lastWrites: Map<ProfiledType, number> = new Map();

  constructor(options: FollowedOptions) {
    this.#options = options;
    this.times = new ResponseTimes(options);
    this.readyTimes = new ReadyTimes(options.env.meter);
  }

  /** Starts to follow a type. Its controller is known from then on, even without objects. */
  addType(type: ProfiledType): void {
    this.#objectsOf(type, type.controller);
    // From now on, the deletion of its workload is noticed.
    this.workloads.named(type.profile.workload);
  }

  removeType(type: ProfiledType): void {
    const all = type.profile.replicas === undefined ? [] : (this.#byType.get(type)?.values() ?? []);
    for (const { waits } of all) for (const object of waits.objects()) this.workloads.forget(object);
    this.#byType.delete(type);
    this.#lastWrites.delete(type);
    const reports = this.#reports.get(type.group);
    for (const [uid, report] of reports ?? []) if (report.type === type) reports?.delete(uid);
  }

  set(type: ProfiledType, object: Digest, observation: ObjectArrival): void {
    const { uid } = object.metadata;
    const { waits, loops, failures, schedules } = this.#objectsOf(type, object.controller ?? type.controller);
    const old = waits.get(uid);
    // An object can change its controller, such as to the garbage collector and back.
    for (const other of (old ? undefined : this.#byType.get(type)?.values()) ?? []) {
      other.waits.remove(uid, undefined, observation);
      other.failures.forget(uid);
    }
    if (old && observation.isLive) loops.onWrite(object, old, observation.at);
    waits.set(object, observation);
    failures.set(object, observation);
    schedules.set(object, old);
    this.readyTimes.set(type, object, old, observation);
    this.#noteReport(type, object);
    if (type.profile.replicas !== undefined) this.workloads.set(type.kind, object);
    const writtenAt = observation.isLive ? observation.at : lastWriteOf(object);
    if (writtenAt > (this.#lastWrites.get(type) ?? 0)) this.#lastWrites.set(type, writtenAt);
  }

  remove(type: ProfiledType, object: Digest, observation: ObjectArrival): void {
    const { uid } = object.metadata;
    this.#reports.get(type.group)?.delete(uid);
    // The final state has no finalizers, which decide whose the object is.
    for (const { waits, loops, failures } of this.#byType.get(type)?.values() ?? []) {
      waits.remove(uid, observation.isLive ? object : undefined, observation);
      loops.remove(uid);
      failures.forget(uid);
    }
    this.#options.problems.gone(uid);
    if (type.profile.replicas !== undefined) this.workloads.remove(object);
  }

  /** Returns the labels of the namespaces that were read, by name. */
  namespaceLabels(): ReadonlyMap<string, Readonly<Record<string, string>>> {
    const namespaces = this.all().filter(({ waits: { type } }) => type.group === "" && type.kind === "Namespace");
    const objects = namespaces.flatMap(({ waits }) => [...waits.objects()]);
    return new Map(objects.map(({ metadata }) => [metadata.name, metadata.labels ?? {}]));
  }

  /** Returns the object that began to wait last, for each controller whose finding would appear, grow or stay open. */
  suspects(type: ProfiledType, now: number, knownUntil: number): readonly ObjectToConfirm[] {
    const { thresholds = [] } = this.#options;
    return [...(this.#byType.get(type)?.values() ?? [])].flatMap((objects) => {
      const waits = objects.waits.at(now);
      const { severity, due } = assess(waits, thresholds, now);
      const object = due.at(-1)?.object;
      const isNew = object !== undefined && severity !== assess(waits, thresholds, knownUntil).severity;
      return object && (isNew || severity !== "info") ? { object, isNew } : [];
    });
  }

  /** Returns the types that have had an object written at or after this wall time. */
  typesWrittenSince(time: number): readonly ProfiledType[] {
    return [...this.#lastWrites].filter(([, writtenAt]) => writtenAt >= time).map(([type]) => type);
  }

  /** Returns the types of a row in which something waits, loops, fails or is refused. */
  troubledTypes(row: string, now: number): readonly string[] {
    const troubled = this.all().filter((objects) => objects.row === row && hasTrouble(objects, now));
    return troubled.map(({ waits }) => pluralOf(waits.type));
  }

  /** Whether no row has a troubled type. */
  isQuiet(now: number): boolean {
    return this.all().every((objects) => !hasTrouble(objects, now));
  }

  /** Whether a loop would reach a threshold between these wall times. */
  hasPendingLoop(now: number, until: number): boolean {
    const { thresholds = [] } = this.#options;
    const loops = now < until ? this.all().flatMap((objects) => objects.loops.at(now)) : [];
    return loops.some((loop) => rateLoop(loop, thresholds, now) !== rateLoop(loop, thresholds, until));
  }

  notes(isSelected: (object: Digest) => boolean): readonly string[] {
    return this.shown().flatMap(({ waits }) => noteOn(waits, isSelected));
  }

  /**
   * Returns the groups that belong in a row. If we only know a controller because objects named it, it disappears with
   * those objects, unless it has reconciled something.
   */
  shown(): readonly ControllerObjects[] {
    return this.all().filter(({ controller, waits: { type, size, hasReconciled } }) => {
      if (size > 0 || controller === GARBAGE_COLLECTOR || !type.policy.isRequested) return size > 0;
      return controller === type.controller || hasReconciled;
    });
  }

  all(): readonly ControllerObjects[] {
    return [...this.#byType.values()].flatMap((byName) => [...byName.values()]);
  }

  #noteReport(type: ProfiledType, object: Digest): void {
    const { error, metadata } = object;
    if (error)
      this.#reports.getOrInsertComputed(type.group, () => new Map()).set(metadata.uid, { type, object, error });
    else this.#reports.get(type.group)?.delete(metadata.uid);
  }

  #latestReport(group: string): ErrorReport | undefined {
    return [...(this.#reports.get(group)?.values() ?? [])].toSorted((a, b) => b.error.at - a.error.at)[0];
  }

  #objectsOf(type: ProfiledType, name: string): ControllerObjects {
    const byName = this.#byType.getOrInsertComputed(type, () => new Map());
    const controller = byName.has(name) || byName.size < MAX_NAMES ? name : OTHER_NAMES;
    return byName.getOrInsertComputed(controller, () => {
      const counts = (): boolean => !type.isAssumed || objects.waits.stats.acknowledges;
      const waits = new Waits(
        type,
        this.times.listenerFor(type, () => objects.row, counts),
        {
          isOnce: this.#options.isOnce ?? false,
          workloadsOf: ({ metadata }) => this.workloads.ownedBy(metadata.uid).map(({ object }) => object),
          latestReport: () => this.#latestReport(type.group),
        },
      );
      const objects: ControllerObjects = {
        controller,
        row: controller,
        waits,
        loops: new WriteLoops(),
        schedules: new Schedules(waits),
        failures: new ObjectFailures(this.#options.problems, pluralOf(type), this.#options.isOnce ?? false),
      };
      return objects;
    });
  }
}

function hasTrouble({ waits, loops, failures }: ControllerObjects, now: number): boolean {
  return !failures.isEmpty || waits.refused.size + waits.at(now).length + loops.at(now).length > 0;
}

function lastWriteOf({ specWrite, otherWrite }: Digest): number {
  return Math.max(specWrite?.at ?? 0, otherWrite?.at ?? 0);
}

function noteOn(waits: Waits, isSelected: (object: Digest) => boolean): readonly string[] {
  if (!waits.type.profile.schedule) return [];
  const [first, ...others] = [...waits.objects()].filter(
    (object) => object.problem !== undefined && isSelected(object),
  );
  if (!first) return [];
  const more = others.length > 0 ? ` and ${pluralize(others.length, "other")}` : "";
  return [`cannot check the runs of ${objectText(waits.type.kind, first)}${more}: ${first.problem}`];
}
