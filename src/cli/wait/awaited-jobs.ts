import type { InformerHandler } from "../../runtime/cache/index.ts";
import {
  type DeepReadonly,
  isFinishedJob,
  isUndecodable,
  type Job,
  parseLabelSelector,
} from "../../runtime/kube/index.ts";
import { conditionOf } from "../../monitor/objects/index.ts";

/** `deleted`: before it had finished. `lost`: deleted while no watch was open, so it may have finished before. */
type Outcome = "succeeded" | "failed" | "deleted" | "lost";

export interface AwaitedJob {
  readonly name: string;
  /** Its last state. Undefined until it is created. */
  readonly job?: DeepReadonly<Job>;
  /** Never changes once it is set. */
  readonly outcome?: Outcome;
}

/** Keeps the outcome of each selected Job. A cache does not: a TTL of 0 removes a Job in the moment in which it finishes. */
export class AwaitedJobs {
  readonly #jobs: Map<string, AwaitedJob>;
  readonly #hasLabels: ReturnType<typeof parseLabelSelector> | undefined;

  constructor(names: readonly string[], selector: string | undefined) {
    this.#jobs = new Map(names.map((name) => [name, { name }]));
    this.#hasLabels = selector === undefined ? undefined : parseLabelSelector(selector);
  }

  /** Takes the changes of the Jobs of one namespace. */
  readonly observe: InformerHandler<Job> = (event) => {
    const { name, uid, labels } = event.object.metadata;
    const known = this.#jobs.get(name);
    if (known ? known.outcome !== undefined : this.#hasLabels?.(labels) !== true) return;
    // Only a list can show a successor without the deletion, and only a deletion can be undecodable.
    if ((known?.job && known.job.metadata.uid !== uid) || isUndecodable(event.object)) {
      this.#jobs.set(name, { ...known, name, outcome: "lost" });
      return;
    }
    const job = event.object;
    const removal = event.type === "delete" && (event.tombstone ? "lost" : "deleted");
    const outcome = isFinishedJob(job) ? resultOf(job) : removal;
    this.#jobs.set(name, { name, job, ...(outcome && { outcome }) });
  };

  list(): readonly AwaitedJob[] {
    return [...this.#jobs.values()];
  }
}

function resultOf(job: DeepReadonly<Job>): Outcome {
  return conditionOf(job, "Failed") ? "failed" : "succeeded";
}
