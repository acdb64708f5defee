import { getOrCreate, pluralize } from "../../runtime/base/index.ts";
import type { ThresholdRules } from "../findings/index.ts";
import type { Digest, ProfiledType } from "../profiles/index.ts";
import type { DigestObserver, Sighting, Suspect } from "../sources/index.ts";
import type { ControllerView } from "./answer.ts";
import { assess, severityOfLoop } from "./assess.ts";
import { controllerView, type QueryContext, type Share, waitsOf } from "./controller-view.ts";
import { ResponseTimes, type ResponseTimesOptions } from "./delays/response-times.ts";
import { nameOf } from "./problems.ts";
import { isNamed, UNINSTALLED_AFTER_MS, type Workload } from "./program.ts";
import { Waits } from "./waits/waits.ts";
import { WriteLoops } from "./waits/write-loops.ts";

interface SharesOptions extends ResponseTimesOptions {
  readonly thresholds?: ThresholdRules | undefined;
  /** When the observation began, wall time in milliseconds. */
  readonly startedAt: number;
}

/** Objects choose the name of their controller, and names become labels of metrics. */
const MAX_NAMES = 20;
const OTHER_NAMES = "others";

/** Follows the objects of the profiled types, each with the controller that should answer it. */
export class Shares implements DigestObserver {
  readonly #options: SharesOptions;
  readonly #times: ResponseTimes;
  /** By type, then by the name of the controller. */
  readonly #shares: Map<ProfiledType, Map<string, Share>> = new Map();
  /** The last one of each controller, by the pattern of its name. */
  readonly #deletedWorkloads: Map<string, Workload> = new Map();
  #lastWriteAt: number = Number.NEGATIVE_INFINITY;

  constructor(options: SharesOptions) {
    this.#options = options;
    this.#times = new ResponseTimes(options);
  }

  /** Lists its controller even without objects. */
  addType(type: ProfiledType): void {
    this.#shareOf(type, type.controller);
  }

  removeType(type: ProfiledType): void {
    this.#shares.delete(type);
  }

  set(type: ProfiledType, object: Digest, sighting: Sighting): void {
    const { waits, loops } = this.#shareOf(type, object.controller ?? type.controller);
    const old = waits.get(object.metadata.uid);
    if (old && sighting.isLive) loops.onWrite(object, old, sighting.at);
    waits.set(object, sighting);
    const writtenAt = sighting.isLive ? sighting.at : Math.max(object.specWrite?.at ?? 0, object.otherWrite?.at ?? 0);
    this.#lastWriteAt = Math.max(this.#lastWriteAt, writtenAt);
  }

  remove(type: ProfiledType, object: Digest, sighting: Sighting): void {
    const { uid } = object.metadata;
    const { waits, loops } = this.#shareOf(type, object.controller ?? type.controller);
    waits.remove(uid, sighting.isLive ? object : undefined, sighting);
    loops.remove(uid);
    if (object.replicas === undefined) return;
    for (const {
      profile: { workload },
    } of this.#shares.keys()) {
      if (workload && isNamed(workload)(object))
        this.#deletedWorkloads.set(workload, { kind: type.kind, object, isDeleted: true });
    }
  }

  /** For each controller whose finding would appear, grow or stay open, the object that began to wait last. */
  suspects(type: ProfiledType, now: number, knownUntil: number): readonly Suspect[] {
    const { thresholds = [] } = this.#options;
    return [...(this.#shares.get(type)?.values() ?? [])].flatMap((share) => {
      const waits = waitsOf(share, now);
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

  /** Whether nothing waits and nothing loops, so that no profile has a finding. Much cheaper than `views`. */
  isQuiet(now: number): boolean {
    return this.#allShares().every((share) => waitsOf(share, now).length + share.loops.at(now).length === 0);
  }

  /** Whether a loop would reach a threshold between these wall times. */
  hasPendingLoop(now: number, until: number): boolean {
    const { thresholds = [] } = this.#options;
    const loops = now < until ? this.#allShares().flatMap((share) => share.loops.at(now)) : [];
    return loops.some((loop) => severityOfLoop(loop, thresholds, now) !== severityOfLoop(loop, thresholds, until));
  }

  views(query: QueryContext): readonly ControllerView[] {
    const { thresholds = [], startedAt } = this.#options;
    const recentFrom = startedAt - UNINSTALLED_AFTER_MS;
    const context = { ...query, recentFrom, workloads: () => this.#workloads(), thresholds, times: this.#times };
    const byController = Map.groupBy(this.#shown(), ({ controller }) => controller);
    return Array.from(byController.values(), (own) => controllerView(own as [Share], context));
  }

  notes(isSelected: (object: Digest) => boolean): readonly string[] {
    return this.#shown().flatMap(({ waits }) => noteOn(waits, isSelected));
  }

  /** A name that objects have chosen is forgotten with them, unless that controller has answered. */
  #shown(): readonly Share[] {
    return this.#allShares().filter(
      ({ controller, waits }) => controller === waits.type.controller || waits.size > 0 || waits.hasReconciled,
    );
  }

  #allShares(): readonly Share[] {
    return [...this.#shares.values()].flatMap((byName) => [...byName.values()]);
  }

  *#workloads(): Iterable<Workload> {
    yield* this.#deletedWorkloads.values();
    for (const { waits } of this.#allShares()) {
      if (waits.type.profile.replicas === undefined) continue;
      for (const object of waits.objects())
        yield { kind: waits.type.kind, object, isDeleted: object.deletedAt !== undefined };
    }
  }

  #shareOf(type: ProfiledType, name: string): Share {
    const byName = getOrCreate(this.#shares, type, () => new Map());
    const controller = byName.has(name) || byName.size < MAX_NAMES ? name : OTHER_NAMES;
    return getOrCreate(byName, controller, () => {
      const listener = this.#times.listenerFor(type, controller, () => !type.isAssumed || waits.hasReconciled);
      const waits: Waits = new Waits(type, listener);
      return { controller, waits, loops: new WriteLoops() };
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
