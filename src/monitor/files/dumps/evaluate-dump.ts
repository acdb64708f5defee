import {
  type DeepReadonly,
  type Event,
  type Job,
  type KubeObject,
  type ObjectRef,
  type Pod,
  type Resource,
  resources,
} from "../../../runtime/kube/index.ts";
import type { Gap, LabelRef, ObjectReader } from "../../objects/index.ts";
import {
  type AnswerOptions,
  type CheckOptions,
  evaluatedTypes,
  type EvaluationAnswer,
  lacksPods,
  OfflineEvaluation,
  type Unread,
} from "../../evaluation/index.ts";
import type { Dump } from "./dump.ts";
import { podsWithoutJob } from "./pods-without-job.ts";

/** Evaluates each object of a dump once, as of when the dump was made. */
export function evaluateDump(
  dump: Pick<Dump, "snapshot" | "ownerRules" | "times" | "unread">,
  { thresholds = [], cronTimeZone, ...options }: CheckOptions & Omit<AnswerOptions, "now" | "isUnread"> = {},
): EvaluationAnswer & { readonly unread: readonly Unread[] } {
  const { snapshot, unread } = dump;
  const hasUnreadPods = (job: DeepReadonly<Job>): boolean =>
    unread.hides(job, () => snapshot.podsOf(job.metadata.uid).length);
  const objects = new DatedObjects(dump);
  const types = evaluatedTypes(dump.ownerRules).filter(({ resource }) => resource !== resources.pods);
  const evaluation = new OfflineEvaluation(dump.snapshot, {
    types: [...types, podsWithoutJob(dump.snapshot)],
    thresholds,
    cronTimeZone,
    objects,
    hasUnreadPods,
    once: true,
  });
  evaluation.evaluateEach((object, evaluate) => objects.evaluate(object, evaluate));
  const isUnread = (job: DeepReadonly<Job>): boolean =>
    hasUnreadPods(job) || (!snapshot.knows(resources.pods) && lacksPods(job, 0));
  return { ...evaluation.answer({ ...options, isUnread }), unread: unread.list(options.namespaces) };
}

/** The objects of a dump. Evaluates each as of the oldest file that its checks read, so that a newer file does not make it look old. */
class DatedObjects implements ObjectReader {
  readonly #dump: Pick<Dump, "snapshot" | "times">;
  #oldestMs: number = Number.POSITIVE_INFINITY;

  constructor(dump: Pick<Dump, "snapshot" | "times">) {
    this.#dump = dump;
  }

  /** Calls `evaluate` with a wall time in milliseconds, and again with an earlier one if it has read an older file. */
  evaluate(object: DeepReadonly<KubeObject>, evaluate: (now: number) => void): void {
    let now: number;
    this.#oldestMs = this.#dump.times.ofObject(object);
    do {
      now = this.#oldestMs;
      evaluate(now);
    } while (this.#oldestMs < now);
  }

  podsOf(uid: string, namespace?: string): readonly DeepReadonly<Pod>[] {
    return this.#from(resources.pods, namespace).podsOf(uid);
  }

  jobsOf(uid: string, namespace?: string): readonly DeepReadonly<Job>[] {
    return this.#from(resources.jobs, namespace).jobsOf(uid);
  }

  find<T extends KubeObject>(resource: Resource<T>, ref: ObjectRef, gaps?: Gap[]): DeepReadonly<T> | null | undefined {
    return this.#from(resource, ref.namespace).find(resource, ref, gaps);
  }

  byLabel<T extends KubeObject>(resource: Resource<T>, ref: LabelRef): readonly DeepReadonly<T>[] | undefined {
    return this.#from(resource, ref.namespace).byLabel(resource, ref);
  }

  eventsAbout(object: DeepReadonly<KubeObject>): readonly DeepReadonly<Event>[] | undefined {
    return this.#from(resources.events, object.metadata.namespace).eventsAbout(object);
  }

  eventsOfRun(job: DeepReadonly<Job>): readonly DeepReadonly<Event>[] | undefined {
    return this.#from(resources.events, job.metadata.namespace).eventsOfRun(job);
  }

  ownerOf(object: DeepReadonly<KubeObject>): DeepReadonly<KubeObject> | undefined {
    return this.#dump.snapshot.ownerOf(object);
  }

  #from(resource: Resource, namespace: string | undefined): Dump["snapshot"] {
    const { snapshot, times } = this.#dump;
    this.#oldestMs = Math.min(this.#oldestMs, times.ofType(resource, namespace));
    return snapshot;
  }
}
