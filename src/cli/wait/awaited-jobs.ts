// Remembers the outcome of each Job that `stalewatch wait` is waiting for.
//
// A cache can't do that: with `ttlSecondsAfterFinished: 0`, a Job disappears the moment that it finishes. So we follow
// the watch events, and keep each outcome until we exit.
//
// Around a command such as `helm upgrade`, Jobs that already existed don't count, and a new Job replaces an older one
// with the same name, as happens when Helm recreates a hook. `commandHasEnded` forgets Jobs that were deleted
// unfinished.
import type { InformerEvent, InformerHandler } from "../../library/cache/index.ts";
import {
  controllerOf,
  type DeepReadonly,
  type Pod,
  isFinishedJob,
  isUndecodable,
  type Job,
  parseLabelSelector,
} from "../../library/kube/index.ts";
import { annotationNames, conditionOf, isRunOfCronJob } from "../../cluster/objects/index.ts";

/**
 * `deleted`: it was deleted before it finished. `lost`: it was deleted while no watch was open, so it may have finished
 * first.
 */
type Outcome = "succeeded" | "failed" | "deleted" | "lost";

export interface AwaitedJob {
  readonly name: string;
  /** Its last state. Undefined until it is created. */
  readonly job?: DeepReadonly<Job>;
  /** Never changes once it is set. */
  readonly outcome?: Outcome;
  readonly isGone?: boolean;
}

/** Selects Jobs by name or by label. With neither, it selects all Jobs except a CronJob's scheduled runs. */
export interface JobSelection {
  readonly names: readonly string[];
  readonly selector?: string | undefined;
}

/** The selected Jobs of one namespace, by name. */
export class AwaitedJobs {
  readonly #jobs: Map<string, AwaitedJob> = new Map();
  #isSelected: (job: DeepReadonly<Job>) => boolean;
  /** The UIDs of Jobs that existed before the command started. We follow them, but they don't count. */
  readonly #older: Set<string> = new Set();
  /**
   * The UIDs, by name, of Jobs that a live read showed before the watch did. Until the watch catches up, we ignore its
   * events for earlier Jobs with that name.
   */
  readonly #expected: Map<string, string> = new Map();
  #phase: "before command" | "during command" | "without command";

  /** With `isAroundCommand`, only Jobs created after `commandStarts` count, and only the newest of each name. */
  constructor(selection: JobSelection, isAroundCommand: boolean) {
    this.#isSelected = matcherOf(selection);
    this.#phase = isAroundCommand ? "before command" : "without command";
    for (const name of isAroundCommand ? [] : selection.names) this.#jobs.set(name, { name });
  }

  get isBeforeCommand(): boolean {
    return this.#phase === "before command";
  }

  commandStarts(): void {
    this.#phase = "during command";
  }

  /**
   * From now on, the `existing` Jobs count regardless of their age. Other Jobs only count if they're new and weren't
   * deleted unfinished.
   */
  commandHasEnded(existing: readonly DeepReadonly<Job>[]): void {
    this.#phase = "without command";
    for (const job of existing) this.#include(job);
    for (const { name, outcome } of this.list()) {
      if (outcome === "deleted" || outcome === "lost") this.#jobs.delete(name);
    }
  }

  /**
   * From now on, only the Jobs that were created during the command count, except for a CronJob's scheduled runs, those
   * of someone else, and those that were deleted unfinished. `existing` has the selected Jobs from a live read, because
   * the watch may be behind.
   */
  closeSelection(existing: readonly DeepReadonly<Job>[], isForeign: (job: DeepReadonly<Job>) => boolean): void {
    this.#isSelected = () => false;
    this.commandHasEnded(existing.filter((job) => !this.isOlderThanCommand(job)));
    for (const { name, job } of this.list())
      if (job && (isScheduledRun(job) || isForeign(job))) this.#jobs.delete(name);
  }

  #include(job: DeepReadonly<Job>): void {
    const { name, uid } = job.metadata;
    this.#older.delete(uid);
    if (this.#jobs.get(name)?.job?.metadata.uid === uid) return;
    this.#expected.set(name, uid);
    this.#jobs.set(name, stateOf(job, undefined));
  }

  /** Takes the changes of the Jobs of one namespace. */
  readonly observe: InformerHandler<Job> = (event) => {
    const { name, uid } = event.object.metadata;
    if ((this.#expected.get(name) ?? uid) !== uid) return;
    this.#expected.delete(name);
    if (this.#phase === "before command") this.#older.add(uid);
    if (this.#phase !== "without command" && this.#jobs.get(name)?.job?.metadata.uid !== uid) this.#jobs.delete(name);
    this.#note(event);
  };

  #note(event: InformerEvent<Job>): void {
    const { name, uid } = event.object.metadata;
    const known = this.#jobs.get(name);
    if (!known && !this.#isSelected(event.object)) return;
    // We missed the Job's end if a relist shows a new Job in its place, or if we can't decode its deletion event.
    const isLost = (known?.job !== undefined && known.job.metadata.uid !== uid) || isUndecodable(event.object);
    if (known?.outcome) {
      if (isLost || event.type === "delete") this.#jobs.set(name, { ...known, isGone: true });
    } else if (isLost) {
      this.#jobs.set(name, { ...known, name, outcome: "lost", isGone: true });
    } else {
      const removal = event.type === "delete" && event.tombstone ? "lost" : "deleted";
      this.#jobs.set(name, stateOf(event.object, event.type === "delete" ? removal : undefined));
    }
  }

  /** Whether the watch has shown a Job with this name, even one that is gone or older than the command. */
  hasSeen(name: string): boolean {
    return this.#jobs.get(name)?.job !== undefined;
  }

  /** Whether the last Job with this name succeeded, even if it is gone or older than the command. */
  hasSucceeded(name: string): boolean {
    return this.#jobs.get(name)?.outcome === "succeeded";
  }

  isOlderThanCommand(job: DeepReadonly<Job>): boolean {
    return this.#older.has(job.metadata.uid);
  }

  /** Whether a selected Job from before the command is still unfinished. It counts if the command leaves it in place. */
  hasUnfinishedOlder(): boolean {
    return this.#jobs.values().some(({ job, outcome }) => job && !outcome && this.isOlderThanCommand(job));
  }

  owns(pod: DeepReadonly<Pod>): boolean {
    const owner = controllerOf(pod);
    return owner !== undefined && this.#jobs.has(owner.name) && !this.#older.has(owner.uid);
  }

  list(): readonly AwaitedJob[] {
    return [...this.#jobs.values()].filter(({ job }) => !job || !this.#older.has(job.metadata.uid));
  }
}

export function haveSucceeded(jobs: readonly AwaitedJob[]): boolean {
  return jobs.length > 0 && jobs.every(({ outcome }) => outcome === "succeeded");
}

function stateOf(job: DeepReadonly<Job>, removal: Outcome | undefined): AwaitedJob {
  const outcome = isFinishedJob(job) ? resultOf(job) : removal;
  return { name: job.metadata.name, job, ...(outcome && { outcome }), isGone: removal !== undefined };
}

function matcherOf({ names, selector }: JobSelection): (job: DeepReadonly<Job>) => boolean {
  if (names.length > 0) return ({ metadata }) => names.includes(metadata.name);
  if (selector === undefined) return (job) => !isScheduledRun(job);
  const hasLabels = parseLabelSelector(selector);
  return ({ metadata }) => hasLabels(metadata.labels);
}

export function isScheduledRun(job: DeepReadonly<Job>): boolean {
  return isRunOfCronJob(job) && job.metadata.annotations?.[annotationNames.createdByUser] === undefined;
}

function resultOf(job: DeepReadonly<Job>): Outcome {
  return conditionOf(job, "Failed") ? "failed" : "succeeded";
}
