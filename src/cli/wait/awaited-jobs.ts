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

/** `deleted`: before it had finished. `lost`: deleted while no watch was open, so it may have finished before. */
type Outcome = "succeeded" | "failed" | "deleted" | "lost";

export interface AwaitedJob {
  readonly name: string;
  /** Its last state. Undefined until it is created. */
  readonly job?: DeepReadonly<Job>;
  /** Never changes once it is set. */
  readonly outcome?: Outcome;
  readonly isGone?: boolean;
}

/** Names or labels. With neither, all Jobs count that no CronJob has scheduled. */
export interface JobSelection {
  readonly names: readonly string[];
  readonly selector?: string | undefined;
}

/** Keeps the outcome of each selected Job. A cache does not: a TTL of 0 removes a Job in the moment in which it finishes. */
export class AwaitedJobs {
  readonly #jobs: Map<string, AwaitedJob> = new Map();
  readonly #isSelected: (job: DeepReadonly<Job>) => boolean;
  /** The UIDs of the Jobs that are older than a command. They are followed, but do not count. */
  readonly #older: Set<string> = new Set();
  /** By name, the UID of each Job that the API server has shown before the watch. */
  readonly #expected: Map<string, string> = new Map();
  #phase: "before command" | "during command" | "without command";

  /** With `isAroundCommand`, only Jobs count that are created after `commandStarts`, and of each name the newest. */
  constructor(selection: JobSelection, isAroundCommand: boolean) {
    this.#isSelected = matcherOf(selection);
    this.#phase = isAroundCommand ? "before command" : "without command";
    for (const name of isAroundCommand ? [] : selection.names) this.#jobs.set(name, { name });
  }

  commandStarts(): void {
    this.#phase = "during command";
  }

  /** From now on, the `existing` Jobs count whatever their age. Of the others, only new ones count that were not given up. */
  commandHasEnded(existing: readonly DeepReadonly<Job>[]): void {
    this.#phase = "without command";
    for (const job of existing) {
      const { name, uid } = job.metadata;
      this.#older.delete(uid);
      if (this.#jobs.get(name)?.job?.metadata.uid === uid) continue;
      this.#expected.set(name, uid);
      this.#jobs.set(name, stateOf(job, undefined));
    }
    for (const { name, outcome } of this.list()) {
      if (outcome === "deleted" || outcome === "lost") this.#jobs.delete(name);
    }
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
    // Only a list can show a successor without the deletion, and only a deletion can be undecodable.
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

  isOlderThanCommand(job: DeepReadonly<Job>): boolean {
    return this.#older.has(job.metadata.uid);
  }

  owns(pod: DeepReadonly<Pod>): boolean {
    const owner = controllerOf(pod);
    return owner !== undefined && this.#jobs.has(owner.name) && !this.#older.has(owner.uid);
  }

  list(): readonly AwaitedJob[] {
    return [...this.#jobs.values()].filter(({ job }) => !job || !this.#older.has(job.metadata.uid));
  }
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

function isScheduledRun(job: DeepReadonly<Job>): boolean {
  return isRunOfCronJob(job) && job.metadata.annotations?.[annotationNames.createdByUser] === undefined;
}

function resultOf(job: DeepReadonly<Job>): Outcome {
  return conditionOf(job, "Failed") ? "failed" : "succeeded";
}
