// Creates, starts and finishes the pods of one simulated Job, when jobs.ts says so.
//
// We keep one pod per completion. If the program deletes a running pod, the next `keep` forgets it and creates a
// replacement. Pods that succeeded are remembered for as long as the Job is simulated, so they're never run again.
import type { Json } from "../../../library/base/index.ts";
import { fieldsAt, isObject, type WholeObject } from "../cluster/api.ts";
import type { MirrorEntry } from "../cluster/mirror.ts";
import { pathOf, typeName } from "../cluster/paths.ts";
import { pathTo, type SimulatedCluster } from "./controller.ts";
import { endPod, isGated, startPod } from "./kubelet.ts";
import { COMPLETION, controlledBy, digestOf, PODS } from "./pods.ts";

const INDEX = "batch.kubernetes.io/job-completion-index";
/** The characters and the lengths of the names that an API server generates. */
const SUFFIX_CHARACTERS = "bcdfghjklmnpqrstvwxz2456789";
const SUFFIX_LENGTH = 5;
const MAX_PREFIX_LENGTH = 58;

/** A pod and how far the simulation has taken it, which the mirror may not show yet. */
interface JobPod {
  readonly created: WholeObject;
  phase: "Pending" | "Running" | "Succeeded";
}

export function isIndexed(job: WholeObject): boolean {
  return fieldsAt(job, "spec")["completionMode"] === "Indexed";
}

export class PodsOfJob {
  readonly #simulation: SimulatedCluster;
  readonly #job: MirrorEntry;
  /** Keyed by completion index. */
  readonly #pods: Map<number, JobPod> = new Map();

  constructor(simulation: SimulatedCluster, job: MirrorEntry) {
    this.#simulation = simulation;
    this.#job = job;
  }

  /** Runs a pod for each of the first `count` completions, and deletes the other unfinished ones. */
  async keep(count: number): Promise<void> {
    await this.#simulation.mirror.follow(PODS);
    for (const [completion, pod] of this.#pods) {
      if (pod.phase === "Succeeded" || (completion < count && !this.#isLost(pod))) continue;
      this.#pods.delete(completion);
      const options = { preconditions: { uid: pod.created.metadata.uid } };
      if (!this.#isLost(pod)) await this.#simulation.api.send("DELETE", pathTo(PODS, pod.created), options);
    }
    await Promise.all(Array.from({ length: count }, (_, completion) => this.#run(completion)));
  }

  /** After `keep`, only gated pods are pending. */
  count(phase: JobPod["phase"]): number {
    return [...this.#pods.values()].filter((pod) => pod.phase === phase).length;
  }

  areAllGated(): boolean {
    return this.count("Pending") > 0 && this.count("Running") === 0;
  }

  /** Lets the running pods succeed. */
  async end(): Promise<void> {
    const running = [...this.#pods.values()].filter((pod) => pod.phase === "Running" && !this.#isLost(pod));
    for (const pod of running) pod.phase = "Succeeded";
    await Promise.all(running.map((pod) => endPod(this.#simulation, this.#latest(pod))));
  }

  async #run(completion: number): Promise<void> {
    const pod = this.#pods.get(completion) ?? (await this.#create(completion));
    if (pod?.phase !== "Pending" || isGated(this.#latest(pod))) return;
    pod.phase = "Running";
    await startPod(this.#simulation, this.#latest(pod));
  }

  /**
   * Returns undefined if the pod is rejected. The Job carries on without it, because this cluster may simply lack
   * something that the pod needs.
   */
  async #create(completion: number): Promise<JobPod | undefined> {
    const path = pathOf(PODS, this.#job.object.metadata.namespace);
    const { body } = await this.#simulation.api.send(
      "POST",
      path,
      newPod(this.#job, completion, this.#nameFor(completion)),
    );
    if (!isObject(body)) return undefined;
    const pod: JobPod = { created: body, phase: "Pending" };
    this.#pods.set(completion, pod);
    return pod;
  }

  /**
   * Returns a free name that's the same in every run. It looks generated, so that it's ignored in comparisons if the
   * program quotes it.
   */
  #nameFor(completion: number): string {
    const { namespace, name: job } = this.#job.object.metadata;
    const prefix = `${job}-${isIndexed(this.#job.object) ? `${completion}-` : ""}`.slice(0, MAX_PREFIX_LENGTH);
    const others = [...this.#simulation.mirror.entries.values()]
      .filter(({ type, removedAt }) => typeName(type) === "pods" && removedAt === undefined)
      .map(({ object }) => object.metadata);
    for (let attempt = 0; ; attempt++) {
      const bytes = digestOf(`${job} ${completion} ${attempt}`).subarray(0, SUFFIX_LENGTH);
      const name = prefix + Array.from(bytes, (byte) => SUFFIX_CHARACTERS[byte % SUFFIX_CHARACTERS.length]).join("");
      if (!others.some((other) => other.name === name && other.namespace === namespace)) return name;
    }
  }

  #latest({ created }: JobPod): WholeObject {
    return this.#simulation.mirror.entries.get(created.metadata.uid)?.object ?? created;
  }

  /** Whether someone has deleted the pod, or has made it fail. */
  #isLost(pod: JobPod): boolean {
    const entry = this.#simulation.mirror.entries.get(pod.created.metadata.uid);
    return entry?.deletedAt !== undefined || fieldsAt(this.#latest(pod), "status")["phase"] === "Failed";
  }
}

function newPod(job: MirrorEntry, completion: number, name: string): Json {
  const template = fieldsAt(fieldsAt(job.object, "spec"), "template");
  const metadata = fieldsAt(template, "metadata");
  const spec = fieldsAt(template, "spec");
  const index = isIndexed(job.object) && { [INDEX]: String(completion) };
  return {
    metadata: {
      name,
      generateName: name.slice(0, -SUFFIX_LENGTH),
      labels: { ...fieldsAt(metadata, "labels"), ...index, [COMPLETION]: String(completion) },
      annotations: { ...fieldsAt(metadata, "annotations"), ...index },
      finalizers: metadata["finalizers"],
      ownerReferences: controlledBy(job),
    },
    spec: index ? { ...spec, hostname: `${job.object.metadata.name}-${completion}` } : spec,
  };
}
