import { KeyedHeap, noopMeter } from "../../library/base/index.ts";
import {
  type DeepReadonly,
  type Job,
  keyOf,
  type KubeObject,
  type ObjectRef,
  refOf,
  resources,
} from "../../library/kube/index.ts";
import { type ObjectReader, type ClusterSnapshot, typeKey } from "../../cluster/objects/index.ts";
import type { ChangedObject } from "../../cluster/sources/index.ts";
import type { Dependency } from "./dependencies.ts";
import type { EvaluatedType } from "./evaluated-types.ts";
import type { JobsEvaluation } from "./evaluation.ts";
import { Evaluator, type EvaluatorOptions } from "./evaluator.ts";
import { Findings } from "./open-findings.ts";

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

/** Keys of the objects of one type and when each is due. */
interface DueObjects {
  readonly evaluator: Evaluator;
  readonly due: KeyedHeap<string>;
  /** The objects whose time in `due` is later than it should be, and that time. */
  readonly postponed: Map<string, number>;
  /** Changes of long lists, and when their dependents are due. */
  readonly changed: KeyedHeap<Dependency>;
}

/** The time at which the objects of a list count as seen, so that none of their changes counts as recent. */
const LISTED = Number.POSITIVE_INFINITY;

/** A shorter list is cheap enough to evaluate at every change. */
const MIN_LONG_LIST = 256;
/** The pause between evaluations grows by this much per item of a long list, which limits their cost per second. */
const PAUSE_PER_ITEM_MS = 20;
/** An evaluation takes about as long as checks need for this many items of a list. */
const ITEMS_PER_EVALUATION = 16;

/**
 * Returns the time to which an evaluation is postponed, or undefined if its list is short.
 *
 * Checks read whole lists. If a Job has 10,000 pods, evaluating it at each pod's change would take quadratic time. So
 * evaluations wait for the next multiple of an interval that grows with the list, which merges many changes into one
 * evaluation.
 */
function postpone(ms: number, length: number): number | undefined {
  if (length < MIN_LONG_LIST) return undefined;
  const intervalMs = 2 ** Math.floor(Math.log2(length)) * PAUSE_PER_ITEM_MS;
  return Math.ceil(ms / intervalMs) * intervalMs;
}

/** How many milliseconds to wait after reading a list of this length, so that the cost per time is limited. */
export function pauseAfter(length: number): number {
  return length < MIN_LONG_LIST ? 0 : length * PAUSE_PER_ITEM_MS;
}

/**
 * Runs the checks on a snapshot of objects: a dump, a recording or one list of a cluster. Unlike `EvaluationControllers`, it has no queues
 * or timers: the caller applies changes and advances the time. `now` is wall time in milliseconds and must not decrease.
 */
export class OfflineEvaluation implements JobsEvaluation {
  readonly findings: Findings;
  readonly #snapshot: ClusterSnapshot;
  readonly #schedules: readonly DueObjects[];

  constructor(snapshot: ClusterSnapshot, { types, objects = snapshot, ...others }: OfflineEvaluationOptions) {
    this.#snapshot = snapshot;
    this.findings = new Findings({ meter: noopMeter }, others.thresholds);
    const hasUnreadPods = (job: DeepReadonly<Job>): boolean =>
      snapshot.hasUndecodablePods(job.metadata.uid) || others.hasUnreadPods?.(job) === true;
    const options = { ...others, objects, findings: this.findings, hasUnreadPods };
    this.#schedules = types.map((type) => ({
      evaluator: new Evaluator(type, options),
      due: new KeyedHeap(),
      postponed: new Map(),
      changed: new KeyedHeap(),
    }));
  }

  /** The next time at which a finding may change although no object does. */
  get dueAt(): number | undefined {
    const times = this.#schedules.flatMap(({ due, changed }) =>
      [due, changed].flatMap((heap) => heap.peek()?.order ?? []),
    );
    return times.length > 0 ? Math.min(...times) : undefined;
  }

  evaluateAll(now: number): void {
    this.evaluateEach((_, evaluate) => evaluate(now));
  }

  /** Calls `evaluateAt` for each object. It decides as of when to evaluate the object. */
  evaluateEach(evaluateAt: (object: DeepReadonly<KubeObject>, evaluate: (now: number) => void) => void): void {
    for (const schedule of this.#schedules) {
      for (const job of this.#snapshot.list(resources.jobs)) schedule.evaluator.observe(resources.jobs, job, LISTED);
      for (const cronJob of this.#snapshot.list(resources.cronJobs))
        schedule.evaluator.observe(resources.cronJobs, cronJob, LISTED);
      for (const object of this.#snapshot.list(schedule.evaluator.type.resource)) {
        evaluateAt(object, (now) => this.#evaluate(schedule, keyOf(object.metadata), now));
      }
    }
  }

  /** Evaluates everything that these changes of the snapshot affect, each object once. Evaluations that read long lists only become due. */
  apply(changes: readonly ChangedObject[], now: number): void {
    const lengths = changes.map((change) => this.#snapshot.longestListAround(...change));
    for (const schedule of this.#schedules) {
      const keys = new Set<string>();
      for (const [index, change] of changes.entries()) {
        const length = lengths[index] ?? 0;
        for (const key of affectedBy(schedule, change, length, now).map(keyOf)) {
          const at = postpone(now, length) ?? postpone(now, this.#longestListAround(schedule, key));
          if (at === undefined) keys.add(key);
          else setPostponed(schedule, key, at);
        }
      }
      for (const key of keys) this.#evaluate(schedule, key, now);
    }
  }

  #longestListAround({ evaluator: { type } }: DueObjects, key: string): number {
    const object = this.#snapshot.find(type.resource, refOf(key));
    return object ? this.#snapshot.longestListAround(type.resource, object) : 0;
  }

  /** Evaluates everything that depends on the result of a lookup. */
  evaluateDependents(dependency: Dependency, now: number): void {
    for (const schedule of this.#schedules) {
      const keys = [...schedule.evaluator.dependencies.dependentsOf(dependency)].map(keyOf);
      for (const key of keys) this.#evaluate(schedule, key, now);
    }
  }

  /** Evaluates everything that is due. */
  advance(now: number): void {
    for (const schedule of this.#schedules) {
      const { due } = schedule;
      releaseChanges(schedule, now, now);
      for (let next = due.peek(); next && next.order <= now; next = due.peek()) {
        due.pop();
        this.#evaluate(schedule, next.key, now);
      }
    }
  }

  /** Like `advance`, but also evaluates what was postponed. Call it before the last report. */
  catchUp(now: number): void {
    for (const schedule of this.#schedules) {
      releaseChanges(schedule, Number.POSITIVE_INFINITY, now);
      for (const key of schedule.postponed.keys()) setPostponed(schedule, key, now);
    }
    this.advance(now);
  }

  /** Ends the failures of the deleted Jobs in a namespace that was deleted too. */
  forgetNamespace(namespace: string, now: number): void {
    for (const schedule of this.#schedules) {
      for (const key of schedule.evaluator.runs.forgetNamespace(namespace)) this.#evaluate(schedule, key, now);
    }
  }

  keptJobs(): readonly DeepReadonly<Job>[] {
    return this.#schedules.flatMap(({ evaluator }) => Array.from(evaluator.runs.kept(), ({ job }) => job));
  }

  #evaluate(schedule: DueObjects, key: string, now: number): void {
    const { evaluator, due, postponed } = schedule;
    const { type } = evaluator;
    const object = this.#snapshot.find(type.resource, refOf(key));
    due.delete(key);
    postponed.delete(key);
    // An object that cannot be decoded keeps its last finding.
    if (object === undefined) return;
    const isGone = !object || type.select?.(object) === false;
    const dueAt = isGone ? evaluator.delete(refOf(key), now) : evaluator.evaluate(object, now);
    if (dueAt === undefined) return;
    const later = postpone(dueAt, this.#longestListAround(schedule, key));
    if (later === undefined) due.set(key, dueAt);
    else setPostponed(schedule, key, later);
  }
}

/** Returns the objects to evaluate after a change. The dependents of a long list are looked up later, once for many changes. */
function* affectedBy(
  { evaluator, changed }: DueObjects,
  [resource, object]: ChangedObject,
  length: number,
  now: number,
): Generator<ObjectRef> {
  const other = evaluator.observe(resource, object, now);
  if (other) yield other;
  if (typeKey(resource) === typeKey(evaluator.type.resource)) yield object.metadata;
  const owner = evaluator.ownerOf(object);
  if (owner) yield owner;
  for (const dependency of evaluator.dependencies.changedBy(resource, object)) {
    if (changed.has(dependency)) continue;
    const dependents = [...evaluator.dependencies.dependentsOf(dependency)];
    const work = Math.max(length, dependents.length * ITEMS_PER_EVALUATION);
    const later = length < MIN_LONG_LIST ? undefined : postpone(now, work);
    if (later === undefined) yield* dependents;
    else changed.set(dependency, later);
  }
}

function setPostponed({ due, postponed }: DueObjects, key: string, at: number): void {
  if (at >= (postponed.get(key) ?? Number.POSITIVE_INFINITY)) return;
  postponed.set(key, at);
  due.set(key, at);
}

/** Makes the dependents of the changes that were postponed until `until` due at `now`. */
function releaseChanges(schedule: DueObjects, until: number, now: number): void {
  const { evaluator, changed } = schedule;
  for (let next = changed.peek(); next && next.order <= until; next = changed.peek()) {
    changed.pop();
    for (const ref of evaluator.dependencies.dependentsOf(next.key)) setPostponed(schedule, keyOf(ref), now);
  }
}
