import type { Random } from "../../src/library/base/index.ts";
import { type Pod, resources } from "../../src/library/kube/index.ts";
import type { EmbeddedCluster } from "../../src/testing/index.ts";
import { copyJson } from "../../src/testing/storage/values.ts";
import {
  jobDraft,
  type JobStage,
  jobStatus,
  podDraft,
  type PodIdentity,
  type PodStage,
  type Reached,
  type Series,
} from "./run-states.ts";
import type { SharedUpdate } from "./shared-update.ts";

/** One write of a Job, or of each of its pods, and the time since the step before. */
export type Step = { readonly afterMs: number } & ({ readonly job: JobStage } | { readonly pod: PodStage });

/** The order and the delays are those of a recording on a real node. */
export const START: readonly Step[] = [
  { afterMs: 60, job: "created" },
  { afterMs: 60, pod: "created" },
  { afterMs: 30, pod: "scheduled" },
  { afterMs: 80, job: "active" },
  { afterMs: 90, pod: "creating" },
  { afterMs: 1_800, pod: "running" },
  { afterMs: 1_050, job: "ready" },
];
export const FINISH: readonly Step[] = [
  { afterMs: 0, pod: "exited" },
  { afterMs: 1_050, job: "unready" },
  { afterMs: 250, pod: "succeeded" },
  { afterMs: 800, job: "uncounted" },
  { afterMs: 100, pod: "counted" },
  { afterMs: 80, job: "complete" },
];

const NAME_LETTERS = "bcdfghjklmnpqrstvwxz2456789";

export interface RunOptions {
  readonly objects: EmbeddedCluster["objects"];
  readonly update: SharedUpdate;
  readonly random: Random;
  readonly nodes: number;
}

interface RunPod extends PodIdentity {
  uid?: string;
  readonly reached: Reached<PodStage>;
}

/** A Job and its pods, each with its own name, node, address and times. */
export class HealthyRun {
  readonly ref: { readonly namespace: string; readonly name: string };
  readonly reached: Reached<JobStage> = {};
  uid: string | undefined;
  readonly #series: Series;
  readonly #options: RunOptions;
  readonly #pods: readonly RunPod[];

  constructor(series: Series, number: number, options: RunOptions) {
    this.ref = { namespace: series.namespace, name: `${series.owner.name}-${number}` };
    this.#series = series;
    this.#options = options;
    this.#pods = Array.from({ length: series.pods }, () => randomPod(options));
  }

  /** Takes a step that happens now, and writes what it changes. */
  take(step: Step, now: number): void {
    this.#reach(step, now);
    if ("job" in step) this.#writeJob();
    else this.#writePods();
  }

  /** Takes steps in the past, without writing their states. */
  skip(steps: readonly Step[], from: number): void {
    let at = from;
    for (const step of steps) {
      at += step.afterMs * (0.5 + this.#options.random());
      this.#reach(step, at);
    }
  }

  /** Writes the current state. */
  write(): void {
    this.#writeJob();
    this.#writePods();
  }

  #reach(step: Step, at: number): void {
    if ("job" in step) this.reached[step.job] = at;
    // The pods of a Job run on different nodes, so their times differ.
    else for (const [index, pod] of this.#pods.entries()) pod.reached[step.pod] = at - index * 500;
  }

  #writeJob(): void {
    const { objects, update } = this.#options;
    if (this.uid === undefined) {
      this.uid = objects.create(resources.jobs, jobDraft(this.#series, this.ref.name, this.reached)).metadata.uid;
      return;
    }
    const podUids = this.#pods.flatMap(({ uid }) => uid ?? []);
    const status = jobStatus(this.#series, this.reached, podUids);
    update(resources.jobs, this.ref, (job) => ({ ...job, status: copyJson(status) }));
  }

  #writePods(): void {
    const { objects, update } = this.#options;
    for (const pod of this.#pods) {
      const draft = podDraft(this.#series, { name: this.ref.name, uid: this.uid ?? "" }, pod, pod.reached);
      if (pod.uid === undefined) {
        pod.uid = objects.create(resources.pods, draft).metadata.uid;
        continue;
      }
      const { metadata, spec, status } = draft as unknown as Pod;
      const { nodeName = "" } = spec;
      update(resources.pods, metadata, (stored) => ({
        ...stored,
        metadata: { ...stored.metadata, finalizers: metadata.finalizers ?? [] },
        spec: stored.spec.nodeName === nodeName ? stored.spec : { ...stored.spec, nodeName },
        status: copyJson(status),
      }));
    }
  }
}

function randomPod({ random, nodes }: RunOptions): RunPod {
  const below = (limit: number): number => Math.floor(random() * limit);
  const suffix = Array.from({ length: 5 }, () => NAME_LETTERS[below(NAME_LETTERS.length)]).join("");
  return { suffix, node: below(nodes), ip: `10.${below(200)}.${below(256)}.${below(256)}`, reached: {} };
}
