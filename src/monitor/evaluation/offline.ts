import { KeyedHeap, noopMeter } from "../../runtime/base/index.ts";
import {
  type DeepReadonly,
  type Job,
  keyOf,
  type KubeObject,
  refOf,
  type Resource,
  resources,
} from "../../runtime/kube/index.ts";
import { type ObjectReader, type Snapshot, typeKey } from "../objects/index.ts";
import { countJobs, type Finding, groupsOf, ObjectCounts } from "../findings/index.ts";
import { Findings } from "./open-findings.ts";
import type { Dependency } from "./dependencies.ts";
import { Evaluator, type EvaluatorOptions } from "./evaluator.ts";
import { type EvaluationAnswer, isNarrow, selectedAnswer, type Selection } from "./selection.ts";
import { type EvaluatedType, lookupTypes } from "./types.ts";

export interface OfflineEvaluationOptions extends Pick<
  EvaluatorOptions,
  "thresholds" | "cronTimeZone" | "onEvaluated" | "once"
> {
  readonly types: readonly EvaluatedType[];
  /** What checks read. Defaults to the snapshot. */
  readonly objects?: ObjectReader;
  /** Whether the snapshot lacks pods of a Job, besides those that it knows to be undecodable. */
  readonly hasUnreadPods?: EvaluatorOptions["hasUnreadPods"];
}

export interface AnswerOptions extends Selection {
  /** Wall time in milliseconds, for the ages of findings. Defaults to when each object was evaluated. */
  readonly now?: number;
  /** Include pending findings. */
  readonly all?: boolean;
  /** Whether a Job without a finding is unknown. Defaults to none. */
  readonly isUnread?: (job: DeepReadonly<Job>) => boolean;
}

/** An object that was added, updated or deleted. For an update, there is one for the old state and one for the new. */
export type Change = readonly [Resource, DeepReadonly<KubeObject>];

/** Keys of the objects of one type and when each is due. */
interface Schedule {
  readonly evaluator: Evaluator;
  readonly due: KeyedHeap<string>;
}

/**
 * Evaluates a dump or recording. Does for a snapshot what `EvaluationControllers` do for a live cluster, but immediately and by the clock
 * of the caller. `now` is wall time in milliseconds and must not decrease.
 */
export class OfflineEvaluation {
  readonly #snapshot: Snapshot;
  readonly #findings: Findings;
  readonly #schedules: readonly Schedule[];

  constructor(snapshot: Snapshot, { types, objects = snapshot, ...others }: OfflineEvaluationOptions) {
    this.#snapshot = snapshot;
    this.#findings = new Findings({ meter: noopMeter }, others.thresholds);
    const hasUnreadPods = (job: DeepReadonly<Job>): boolean =>
      snapshot.hasUndecodablePods(job.metadata.uid) || others.hasUnreadPods?.(job) === true;
    const options = { ...others, objects, findings: this.#findings, hasUnreadPods };
    this.#schedules = types.map((type) => ({ evaluator: new Evaluator(type, options), due: new KeyedHeap() }));
  }

  /** When time alone may change a finding. */
  get dueAt(): number | undefined {
    const times = this.#schedules.flatMap(({ due }) => due.peek()?.order ?? []);
    return times.length > 0 ? Math.min(...times) : undefined;
  }

  evaluateAll(now: number): void {
    this.evaluateEach((_, evaluate) => evaluate(now));
  }

  /** Calls `evaluateAt` for each object. It decides as of when to evaluate the object. */
  evaluateEach(evaluateAt: (object: DeepReadonly<KubeObject>, evaluate: (now: number) => void) => void): void {
    for (const schedule of this.#schedules) {
      for (const job of this.#snapshot.list(resources.jobs)) schedule.evaluator.observe(resources.jobs, job);
      for (const object of this.#snapshot.list(schedule.evaluator.type.resource)) {
        evaluateAt(object, (now) => this.#evaluate(schedule, keyOf(object.metadata), now));
      }
    }
  }

  /** Evaluates everything that these changes of the snapshot affect, each object once. */
  apply(changes: readonly Change[], now: number): void {
    for (const schedule of this.#schedules) {
      const { evaluator } = schedule;
      const keys = new Set<string>();
      for (const [resource, object] of changes) {
        const other = evaluator.observe(resource, object);
        if (other) keys.add(keyOf(other));
        if (typeKey(resource) === typeKey(evaluator.type.resource)) keys.add(keyOf(object.metadata));
        for (const ref of evaluator.affectedBy(resource, object)) keys.add(keyOf(ref));
      }
      for (const key of keys) this.#evaluate(schedule, key, now);
    }
  }

  /** Evaluates everything that depends on the answer to a lookup. */
  evaluateDependents(dependency: Dependency, now: number): void {
    for (const schedule of this.#schedules) {
      const keys = [...schedule.evaluator.dependentsOf(dependency)].map(keyOf);
      for (const key of keys) this.#evaluate(schedule, key, now);
    }
  }

  /** Evaluates everything that is due. */
  advance(now: number): void {
    for (const schedule of this.#schedules) {
      const { due } = schedule;
      for (let next = due.peek(); next && next.order <= now; next = due.peek()) {
        due.pop();
        this.#evaluate(schedule, next.key, now);
      }
    }
  }

  /** In any order, including pending ones. */
  findings(now: number): readonly Finding[] {
    return this.#findings.filter(() => true, now);
  }

  answer({ now, all = false, isUnread = () => false, ...selection }: AnswerOptions): EvaluationAnswer {
    const types = this.#schedules.map(({ evaluator }) => evaluator.type.resource);
    if (isNarrow(selection)) {
      const lists = types.map((type) => [type, [...this.#snapshot.list(type)]] as const);
      return selectedAnswer({ lists, findings: this.#findings.list(now, { all }), isUnread }, selection);
    }
    const { namespaces = [] } = selection;
    const isSelected = (namespace = ""): boolean => namespaces.length === 0 || namespaces.includes(namespace);
    const findings = this.#findings.list(now, { all }).filter(({ object }) => isSelected(object.namespace));
    const counts = new ObjectCounts();
    for (const resource of [...types, ...lookupTypes]) {
      const selected = [...this.#snapshot.list(resource)].filter(({ metadata }) => isSelected(metadata.namespace));
      if (selected.length > 0) counts.add(resource, selected.length);
    }
    const jobs = [...this.#snapshot.list(resources.jobs)].filter(({ metadata }) => isSelected(metadata.namespace));
    return {
      objects: counts.byPlural(),
      ...countJobs([jobs], findings, isUnread),
      findings,
      groups: groupsOf(findings),
    };
  }

  #evaluate({ evaluator, due }: Schedule, key: string, now: number): void {
    const { type } = evaluator;
    const object = this.#snapshot.find(type.resource, refOf(key));
    due.delete(key);
    // An object that cannot be decoded keeps its last finding.
    if (object === undefined) return;
    const isGone = !object || type.select?.(object) === false;
    const dueAt = isGone ? evaluator.delete(refOf(key), now) : evaluator.evaluate(object, now);
    if (dueAt !== undefined) due.set(key, dueAt);
  }
}
