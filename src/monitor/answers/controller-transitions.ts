import { resolveEnv } from "../../runtime/base/index.ts";
import { type DeepReadonly, type Job, type Resource, resources } from "../../runtime/kube/index.ts";
import {
  Controllers,
  type ControllersAnswer,
  type ControllerView,
  Delays,
  type JobSources,
  type Surroundings,
} from "../controllers/index.ts";
import {
  type Change,
  type CheckOptions,
  pluralOf,
  pauseAfter,
  type Unread,
  unreadIn,
  unreadOfCronJobs,
} from "../jobs/index.ts";
import type { Snapshot } from "../objects/index.ts";
import { countIn } from "../sources/dump/dump-source.ts";
import type { DigestLine } from "../sources/recording/digest-lines.ts";
import { RecordedDigests } from "../sources/recording/recorded-digests.ts";
import { type ChangeOfFinding, changeOfSeverity } from "./transitions.ts";

export interface ReplayedControllersOptions extends CheckOptions {
  /** Only objects in these namespaces count for controllers. Defaults to all. */
  readonly namespaces?: readonly string[];
  /** A label selector for the objects that count for controllers. */
  readonly selector?: string | undefined;
  /** The maximum length of each of their lists of objects. */
  readonly limit?: number;
}

/** A change of the finding of a controller. */
export interface ControllerTransition {
  /** RFC 3339 with milliseconds. */
  readonly at: string;
  readonly change: ChangeOfFinding;
  /** After the change; before it if `cleared`. */
  readonly controller: ControllerView;
}

/** What the other lines of the recording show. */
interface Sources {
  readonly snapshot: Snapshot;
  readonly around: (now: number) => Omit<Surroundings, "leases">;
}

const DEFAULT_LIMIT = 10;

/** Follows the controllers of a recording. Times are wall time in milliseconds. */
export class ReplayedControllers {
  readonly transitions: ControllerTransition[] = [];
  readonly #options: ReplayedControllersOptions;
  readonly #sources: Sources;
  readonly #controllers: Controllers;
  readonly #digests: RecordedDigests;
  readonly #delays: Delays;
  /** The controllers that had a finding at the last look, by name. */
  #open: ReadonlyMap<string, ControllerView> = new Map();
  /** No step looks before this time. */
  #pausedUntil: number = Number.NEGATIVE_INFINITY;

  constructor(startedAt: number, sources: Sources, options: ReplayedControllersOptions) {
    const env = resolveEnv();
    this.#options = options;
    this.#sources = sources;
    this.#controllers = new Controllers({ thresholds: options.thresholds, selector: options.selector, startedAt, env });
    this.#digests = new RecordedDigests(this.#controllers);
    this.#delays = new Delays({ informers: () => [], since: startedAt, env });
  }

  /** Whether `look` can find a change. */
  get isActive(): boolean {
    return !this.#digests.isEmpty || this.#open.size > 0;
  }

  apply(line: DigestLine, at: number): void {
    this.#digests.apply(line, at);
  }

  /** Call it after the snapshot has changed. */
  observe(changes: readonly Change[]): void {
    for (const [index, [resource, object]] of changes.entries()) {
      if (resource !== resources.jobs || this.#sources.snapshot.find(resource, object.metadata) !== object) continue;
      const [job, old] = [object, changes[index - 1]?.[1]] as [DeepReadonly<Job>, DeepReadonly<Job> | undefined];
      const event =
        old?.metadata.uid === job.metadata.uid ? ({ type: "update", old } as const) : ({ type: "add" } as const);
      this.#delays.onJob({ ...event, object: job, cause: "watch" });
    }
  }

  /** Like `look`, which reads all waiting objects. So that the cost stays linear, it looks less often the more of them wait. */
  step(now: number): void {
    if (now >= this.#pausedUntil) this.look(now);
  }

  /** Notes what has changed since the last look. The findings of the Job and CronJob controllers have their own transitions. */
  look(now: number): void {
    if (this.#open.size === 0 && this.#controllers.isQuiet(now)) return;
    const { controllers } = this.#views(now);
    const waiting = controllers.reduce((sum, controller) => sum + controller.waiting, 0);
    this.#pausedUntil = now + pauseAfter(waiting);
    const views = controllers.filter(({ finding }) => finding !== null);
    const open = new Map(views.map((view) => [view.name, view]));
    const at = new Date(now).toISOString();
    for (const [name, controller] of this.#open) {
      if (!open.has(name)) this.transitions.push({ at, change: "cleared", controller });
    }
    for (const controller of views) {
      const change = changeOf(this.#open.get(controller.name)?.finding, controller.finding);
      if (change) this.transitions.push({ at, change, controller });
    }
    this.#open = open;
  }

  /** `others` is what could not be read of the other lines. */
  answer(now: number, others: readonly Unread[]): ControllersAnswer {
    const { namespaces = [] } = this.#options;
    const { namespaces: recorded } = this.#digests;
    const missing = namespaces
      .filter((name) => recorded.length > 0 && !recorded.includes(name))
      .map((namespace) => {
        return { what: "profiles", namespace, required: true, message: `the recording lacks namespace ${namespace}` };
      });
    const unread = unreadIn([...unreadOfCronJobs(others), ...this.#digests.unread(), ...missing], namespaces);
    const { controllers, notes } = this.#views(now, this.#jobSources(unread));
    return {
      at: new Date(now).toISOString(),
      controllers,
      notes: [...notes, ...this.#digests.notes()],
      unread,
      ...(recorded.length > 0 && { namespaces: recorded }),
    };
  }

  #views(now: number, jobs?: JobSources): Pick<ControllersAnswer, "controllers" | "notes"> {
    const { namespaces = [], limit = DEFAULT_LIMIT } = this.#options;
    const { snapshot, around } = this.#sources;
    return this.#controllers.answer({
      now,
      limit,
      namespaces,
      around: { ...around(now), leases: snapshot.listDecodable(resources.leases) },
      coverageOf: (type) => this.#digests.coverageOf(type, namespaces, now),
      ...(jobs && { jobs }),
    });
  }

  #jobSources(unread: readonly Unread[]): JobSources {
    const { snapshot } = this.#sources;
    const count = (type: Resource): number | string | undefined =>
      unread.find(({ what }) => what === pluralOf(type))?.message ??
      (snapshot.knows(type) ? countIn(snapshot, type, this.#options.namespaces ?? []) : undefined);
    const { activity, accounts: delays } = this.#delays;
    return { activity, delays, objects: { job: count(resources.jobs), cronjob: count(resources.cronJobs) } };
  }
}

function changeOf(
  was: ControllerView["finding"] | undefined,
  is: ControllerView["finding"],
): ChangeOfFinding | undefined {
  if (!was || !is) return "raised";
  const isSame = was.check === is.check && was.reason === is.reason && was.cause === is.cause;
  return changeOfSeverity(was.severity, is.severity) ?? (isSame ? undefined : "changed");
}
