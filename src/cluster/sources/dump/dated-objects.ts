import {
  type DeepReadonly,
  type Event,
  type Job,
  type KubeObject,
  type ObjectRef,
  type Pod,
  type Resource,
  resources,
} from "../../../library/kube/index.ts";
import { firstSeen, lastSeen } from "../../findings/index.ts";
import type { ReadGap, LabelRef, NodeSummary, ObjectReader } from "../../objects/index.ts";
import { type TimeBound, MAX_PAUSE_MS } from "./dump-times.ts";
import type { Dump } from "./dump.ts";

/**
 * Serves a dump's objects to the checks, and picks the time at which to evaluate each one.
 *
 * Suppose that the pods were dumped at 09:00 and the Jobs at 11:00. A pod that had just been created at 09:00 would
 * look stuck for two hours by its Job's time. So we track the oldest file that the checks read, and evaluate the object
 * again as of that file. The tracking starts over with each call of `evaluate`.
 */
export class DatedObjects implements ObjectReader {
  readonly lacksPods: boolean;
  readonly #dump: Pick<Dump, "snapshot" | "times">;
  readonly #bound: TimeBound;
  readonly #isCertain: boolean;
  #oldestMs: number = Number.POSITIVE_INFINITY;

  constructor(dump: Pick<Dump, "snapshot" | "times" | "covers">, bound: TimeBound) {
    this.lacksPods = !dump.covers(resources.pods);
    this.#dump = dump;
    this.#bound = bound;
    this.#isCertain = dump.times.isCertain;
  }

  /** Calls `evaluate` with a wall time in milliseconds, and again with an earlier one if it has read an older file. */
  evaluate(object: DeepReadonly<KubeObject>, evaluate: (now: number) => void): void {
    const { times } = this.#dump;
    const latestMs = times.objectTime(object, "latest");
    const unchangedMs = this.#isCertain ? Number.NEGATIVE_INFINITY : Math.min(this.#unchangedUntil(object), latestMs);
    let now: number;
    this.#oldestMs = times.objectTime(object, this.#bound);
    do {
      now = Math.max(this.#oldestMs, unchangedMs);
      evaluate(now);
    } while (Math.max(this.#oldestMs, unchangedMs) < now);
  }

  /**
   * Returns how long a Job is known to have stayed as the dump shows it, or -Infinity if there's no evidence. A Job
   * that can't start stops changing, so its file may have no recent timestamp. But a warning event that had begun by
   * then, and kept repeating, shows that the Job was still stuck at its last occurrence.
   */
  #unchangedUntil(object: DeepReadonly<KubeObject>): number {
    const { snapshot, times } = this.#dump;
    // A pod is evaluated by itself if the dump lacks its Job.
    const pods = [object as DeepReadonly<Partial<Pod> & KubeObject>, ...snapshot.podsOf(object.metadata.uid)];
    const rejections = snapshot.eventsAbout(object)?.filter(({ reason }) => reason === "FailedCreate") ?? [];
    const warnings = pods
      .filter(({ status }) => status?.phase === "Pending")
      .flatMap((pod) => snapshot.eventsAbout(pod)?.filter(({ type }) => type === "Warning") ?? []);
    const podsMs = times.typeTime(resources.pods, object.metadata.namespace, "earliest");
    const knownMs = Math.min(times.objectTime(object, "earliest"), podsMs) + MAX_PAUSE_MS;
    return [...rejections, ...warnings]
      .filter((event) => (firstSeen(event)?.sinceMs ?? knownMs) < knownMs)
      .reduce((ms, event) => Math.max(ms, lastSeen(event)?.sinceMs ?? ms), Number.NEGATIVE_INFINITY);
  }

  podsOf(uid: string, namespace?: string): readonly DeepReadonly<Pod>[] {
    return this.#snapshotFor(resources.pods, namespace).podsOf(uid);
  }

  jobsOf(uid: string, namespace?: string): readonly DeepReadonly<Job>[] {
    return this.#snapshotFor(resources.jobs, namespace).jobsOf(uid);
  }

  hasUndecodableJobs(uid: string): boolean {
    return this.#dump.snapshot.hasUndecodableJobs(uid);
  }

  find<T extends KubeObject>(
    resource: Resource<T>,
    ref: ObjectRef,
    gaps?: ReadGap[],
  ): DeepReadonly<T> | null | undefined {
    return this.#snapshotFor(resource, ref.namespace).find(resource, ref, gaps);
  }

  byLabel<T extends KubeObject>(resource: Resource<T>, ref: LabelRef): readonly DeepReadonly<T>[] | undefined {
    return this.#snapshotFor(resource, ref.namespace).byLabel(resource, ref);
  }

  nodes(): readonly DeepReadonly<NodeSummary>[] | undefined {
    return this.#dump.snapshot.nodes();
  }

  eventsAbout(object: DeepReadonly<KubeObject>): readonly DeepReadonly<Event>[] | undefined {
    return this.#snapshotFor(resources.events, object.metadata.namespace).eventsAbout(object);
  }

  eventsOfRun(job: DeepReadonly<Job>): readonly DeepReadonly<Event>[] | undefined {
    return this.#snapshotFor(resources.events, job.metadata.namespace).eventsOfRun(job);
  }

  ownerOf(object: DeepReadonly<KubeObject>): DeepReadonly<KubeObject> | undefined {
    return this.#dump.snapshot.ownerOf(object);
  }

  #snapshotFor(resource: Resource, namespace: string | undefined): Dump["snapshot"] {
    const { snapshot, times } = this.#dump;
    this.#oldestMs = Math.min(this.#oldestMs, times.typeTime(resource, namespace, this.#bound));
    return snapshot;
  }
}
