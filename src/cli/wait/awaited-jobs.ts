import type { InformerEvent, InformerHandler } from "../../runtime/cache/index.ts";
import {
  controllerOf,
  type DeepReadonly,
  type Pod,
  isFinishedJob,
  isUndecodable,
  type Job,
  parseLabelSelector,
} from "../../runtime/kube/index.ts";
import { annotationNames, conditionOf, isRunOfCronJob } from "../../monitor/objects/index.ts";

/** `deleted`: before it had finished. `lost`: deleted while no watch was open, so it may have finished before. */
type Outcome = "succeeded" | "failed" | "deleted" | "lost";

export interface AwaitedJob {
  readonly name: string;
  /** Its last state. Undefined until it is created. */
  readonly job?: DeepReadonly<Job>;
  /** Never changes once it is set. */
  readonly outcome?: Outcome;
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
  /** The UIDs of the Jobs that are older than a command. Undefined without a command. */
  readonly #older: Set<string> | undefined;
  #hasCommandStarted = false;

  /** With `isAroundCommand`, only Jobs count that are created after `commandStarts`, and of each name the newest. */
  constructor(selection: JobSelection, isAroundCommand: boolean) {
    this.#isSelected = matcherOf(selection);
    this.#older = isAroundCommand ? new Set() : undefined;
    for (const name of isAroundCommand ? [] : selection.names) this.#jobs.set(name, { name });
  }

  commandStarts(): void {
    this.#hasCommandStarted = true;
  }

  /** Takes the changes of the Jobs of one namespace. */
  readonly observe: InformerHandler<Job> = (event) => {
    const { name, uid } = event.object.metadata;
    if (this.#older) {
      if (!this.#hasCommandStarted) this.#older.add(uid);
      if (this.#older.has(uid)) return;
      if (this.#jobs.get(name)?.job?.metadata.uid !== uid) this.#jobs.delete(name);
    }
    this.#note(event);
  };

  #note(event: InformerEvent<Job>): void {
    const { name, uid } = event.object.metadata;
    const known = this.#jobs.get(name);
    if (known ? known.outcome !== undefined : !this.#isSelected(event.object)) return;
    // Only a list can show a successor without the deletion, and only a deletion can be undecodable.
    if ((known?.job && known.job.metadata.uid !== uid) || isUndecodable(event.object)) {
      this.#jobs.set(name, { ...known, name, outcome: "lost" });
      return;
    }
    const job = event.object;
    const removal = event.type === "delete" && (event.tombstone ? "lost" : "deleted");
    const outcome = isFinishedJob(job) ? resultOf(job) : removal;
    this.#jobs.set(name, { name, job, ...(outcome && { outcome }) });
  }

  owns(pod: DeepReadonly<Pod>): boolean {
    const owner = controllerOf(pod);
    if (!owner) return false;
    return this.#jobs.has(owner.name) && this.#older?.has(owner.uid) !== true;
  }

  list(): readonly AwaitedJob[] {
    return [...this.#jobs.values()];
  }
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
