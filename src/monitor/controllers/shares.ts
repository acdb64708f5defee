import { compareText, getOrCreate, pluralize } from "../../runtime/base/index.ts";
import { parseLabelSelector } from "../../runtime/kube/index.ts";
import type { ThresholdRules } from "../findings/index.ts";
import { CONTROLLER_STATUSES, type ControllersAnswer } from "./answer.ts";
import { assess, severityOfLoop } from "./assess.ts";
import { controllerView, type Coverage, type Share, waitsOf } from "./controller-view.ts";
import { ResponseTimes, type ResponseTimesOptions } from "./delays/response-times.ts";
import { jobControllerViews, type JobSources } from "./job-controllers.ts";
import { nameOf } from "./problems.ts";
import type { Digest } from "../profiles/digest.ts";
import type { ProfiledType } from "../profiles/profiled-type.ts";
import { isNamed, type Surroundings, UNINSTALLED_AFTER_MS, type Workload } from "./program.ts";
import type { Sighting } from "./waits/starts.ts";
import { Waits } from "./waits/waits.ts";
import { WriteLoops } from "./waits/write-loops.ts";

export interface ControllersOptions extends ResponseTimesOptions {
  readonly thresholds?: ThresholdRules | undefined;
  /** A label selector. Only objects that match count, and the answer lacks controllers without any, and those of Jobs and CronJobs. */
  readonly selector?: string | undefined;
  /** When the observation began, wall time in milliseconds. */
  readonly startedAt: number;
}

export interface ControllersQuery {
  /** Wall time in milliseconds. */
  readonly now: number;
  readonly around: Surroundings;
  /** Without it, the answer lacks the Job and CronJob controllers. */
  readonly jobs?: JobSources;
  /** Only objects in these namespaces count. Defaults to all. */
  readonly namespaces?: readonly string[];
  /** The maximum length of each list of objects. */
  readonly limit: number;
  /** The objects come from a dump or a single list. */
  readonly isOnce?: boolean;
  /** Defaults to complete knowledge until `now`. */
  readonly coverageOf?: (type: ProfiledType) => Coverage;
}

/** Objects choose the name of their controller, and names become labels of metrics. */
const MAX_NAMES = 20;
const OTHER_NAMES = "others";

/**
 * Finds the controllers that have stopped answering, from the objects alone. One instance serves a cluster, a dump or a recording: the
 * caller provides objects and times.
 */
export class Controllers {
  readonly #options: ControllersOptions;
  readonly #times: ResponseTimes;
  /** By type, then by the name of the controller. */
  readonly #shares: Map<ProfiledType, Map<string, Share>> = new Map();
  /** The last one of each controller, by the pattern of its name. */
  readonly #deletedWorkloads: Map<string, Workload> = new Map();
  #lastWriteAt: number = Number.NEGATIVE_INFINITY;

  constructor(options: ControllersOptions) {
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

  /** Call it for each new or updated object, in the order of the changes. */
  set(type: ProfiledType, object: Digest, sighting: Sighting): void {
    const { waits, loops } = this.#shareOf(type, object.controller ?? type.controller);
    const old = waits.get(object.metadata.uid);
    if (old && sighting.isLive) loops.onWrite(object, old, sighting.at);
    waits.set(object, sighting);
    const writtenAt = sighting.isLive ? sighting.at : Math.max(object.specWrite?.at ?? 0, object.otherWrite?.at ?? 0);
    this.#lastWriteAt = Math.max(this.#lastWriteAt, writtenAt);
  }

  /** `object` is the final state if a watch delivered it, and otherwise the last known one. */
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

  /**
   * Returns the objects that would make a finding appear or grow, or that keep one open: for each controller, the one that began to wait
   * last. `isNew` if the finding differs from that at `knownUntil`.
   */
  suspects(
    type: ProfiledType,
    now: number,
    knownUntil: number,
  ): readonly { readonly object: Digest; readonly isNew: boolean }[] {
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

  /** Whether nothing waits and nothing loops, so that no profile has a finding. Much cheaper than `answer`. */
  isQuiet(now: number): boolean {
    return this.#allShares().every((share) => waitsOf(share, now).length + share.loops.at(now).length === 0);
  }

  /** Whether a loop would reach a threshold between these wall times. */
  hasPendingLoop(now: number, until: number): boolean {
    const { thresholds = [] } = this.#options;
    const loops = now < until ? this.#allShares().flatMap((share) => share.loops.at(now)) : [];
    return loops.some((loop) => severityOfLoop(loop, thresholds, now) !== severityOfLoop(loop, thresholds, until));
  }

  answer(query: ControllersQuery): Pick<ControllersAnswer, "controllers" | "notes"> {
    const { now, limit, jobs, namespaces = [], isOnce = false, coverageOf = () => ({ knownUntil: now }) } = query;
    const { thresholds = [], startedAt, selector } = this.#options;
    const hasLabels = parseLabelSelector(selector ?? "");
    const isIn = (namespace: string | undefined): boolean =>
      namespaces.length === 0 || namespaces.includes(namespace ?? "");
    const isSelected = ({ metadata }: Digest): boolean => isIn(metadata.namespace) && hasLabels(metadata.labels);
    const findings = query.around.findings.filter(({ object }) => object.kind === "Lease" || isIn(object.namespace));
    const around = { ...query.around, findings };
    const recentFrom = startedAt - UNINSTALLED_AFTER_MS;
    const workloads = (): Iterable<Workload> => this.#workloads();
    const context = {
      now,
      recentFrom,
      limit,
      isOnce,
      isSelected,
      coverageOf,
      around,
      workloads,
      thresholds,
      times: this.#times,
    };
    const shares = this.#allShares().filter(
      ({ controller, waits }) => controller === waits.type.controller || waits.size > 0 || waits.hasReconciled,
    );
    const views = [
      ...Array.from(Map.groupBy(shares, ({ controller }) => controller).values(), (own) =>
        controllerView(own as [Share], context),
      ),
      ...(jobs && selector === undefined ? jobControllerViews(jobs, { now, limit, around }) : []),
    ].filter(({ objects, status }) => selector === undefined || objects.total > 0 || status === "unknown");
    const rank = ({ status }: (typeof views)[number]): number => CONTROLLER_STATUSES.indexOf(status);
    const controllers = views.toSorted((a, b) => rank(a) - rank(b) || compareText(a.name, b.name));
    return { controllers, notes: shares.flatMap(({ waits }) => noteOn(waits, isSelected)) };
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
