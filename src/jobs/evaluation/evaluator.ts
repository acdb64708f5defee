import {
  controllerOf,
  type CronJob,
  type DeepReadonly,
  isFinishedJob,
  isUndecodable,
  type Job,
  keyOf,
  type KubeObject,
  type ObjectRef,
  type Pod,
  refOf,
  type Resource,
  resources,
} from "../../library/kube/index.ts";
import { removedJobOrder, silenceOfJob } from "../../checks/index.ts";
import { type Finding, nextAfter, OBSERVED, type ThresholdRules } from "../../cluster/findings/index.ts";
import {
  checkWorkloadAnnotation,
  type ClusterView,
  createdMs,
  isDeleting,
  type ReadGap,
  type ObjectReader,
  typeOfOwner,
  waitingPods,
} from "../../cluster/objects/index.ts";
import { Dependencies, type Dependency, isAboutSuspect } from "./dependencies.ts";
import { evaluateObject, type ObjectResult } from "./evaluate-object.ts";
import type { EvaluatedType } from "./evaluated-types.ts";
import { EvaluationView } from "./evaluation-view.ts";
import { type ObservedStates, StateObservation } from "./observed-states.ts";
import type { Findings, TypeFindings } from "./open-findings.ts";
import { RememberedEvents, type Warnings } from "./remembered-events.ts";
import { RunMemory } from "./run-memory.ts";
import type { JobTrouble } from "./workloads.ts";

/** What users can set for the checks. */
export interface CheckOptions {
  readonly thresholds?: ThresholdRules;
  /** The zone of CronJobs without `timeZone`. Defaults to what their runs show. */
  readonly cronTimeZone?: string | undefined;
}

export interface EvaluatorOptions extends CheckOptions {
  /** The failure of a Job also counts after a user or a tool has deleted it. Defaults to false. */
  readonly keepsDeletedFailures?: boolean | undefined;
  /** Continues with the memory of another evaluator. Defaults to a new one. */
  readonly runs?: RunMemory | undefined;
  /** Where checks read other objects. */
  readonly objects: ObjectReader;
  readonly findings: Findings;
  /** Called after each evaluation. Undefined means healthy or deleted. */
  readonly onEvaluated?: (before: Finding | undefined, after: Finding | undefined) => void;
  /** Returns what an earlier process observed about the object with this UID. Called at each evaluation of an object without known states. */
  readonly earlierStates?: (uid: string) => ObservedStates | undefined;
  /** Whether some pods of a Job exist, but could not be read. */
  readonly hasUnreadPods: (job: DeepReadonly<Job>) => boolean;
  /** Nothing is known from before this evaluation, so states without an API timestamp have an unknown age. */
  readonly once?: boolean;
}

/**
 * Evaluates the objects of one type, and keeps their findings. Live clusters, dumps and recordings all use it, each
 * with its own objects and clock. It has no timers: it tells its caller which objects a change affects, and when to
 * evaluate an object again.
 *
 * Suppose that a Job's pod can't pull its image. The pod's event leads to the Job (`affectedBy`), and `evaluate` stores
 * a pending finding and returns the time of its threshold. The caller comes back then, and the finding becomes a
 * warning although no object has changed.
 *
 * The same objects at the same time give the same findings, except for what we can only know by having seen it: when a
 * state without an API timestamp began, and what a deleted pod, an expired Event or a removed Job said. Each evaluation
 * renews that memory for its object, and `delete` ends it. Failed Jobs can outlive their deletion (see run-memory.ts).
 */
export class Evaluator {
  readonly type: EvaluatedType;
  /** Empty unless the type is Job. */
  readonly runs: RunMemory;
  readonly dependencies: Dependencies;
  readonly #options: EvaluatorOptions;
  readonly #findings: TypeFindings;
  readonly #observed: Map<string, ObservedStates> = new Map();
  readonly #warnings: Map<string, Warnings> = new Map();
  /** Objects whose last evaluation is waiting for a lookup, by key. */
  readonly #heldBack: Map<string, DeepReadonly<KubeObject>> = new Map();
  /** When this evaluator first ran (wall time). Objects created since then have been followed from their start. */
  #firstEvaluatedAt: number | undefined;
  /** When the newest run of any CronJob was due, wall time in milliseconds. */
  #lastScheduledMs = 0;

  constructor(type: EvaluatedType, options: EvaluatorOptions) {
    this.type = type;
    this.dependencies = new Dependencies(options.findings.workloads);
    this.runs = options.runs ?? new RunMemory(options.keepsDeletedFailures);
    this.#options = options;
    this.#findings = options.findings.of(type.resource);
  }

  /**
   * Evaluates an object that is new, has changed or is due. Returns the wall time at which to evaluate it again if nothing changes before,
   * or undefined if time alone cannot change its finding. `now` is the wall time in milliseconds up to which the objects are current.
   * A state without an API timestamp that is new counts from `seenAt`, which is later while a cache lags.
   */
  evaluate(object: DeepReadonly<KubeObject>, now: number, seenAt: number = now): number | undefined {
    this.#firstEvaluatedAt ??= now;
    const key = keyOf(object.metadata);
    const before = this.#observed.get(key) ?? this.#options.earlierStates?.(object.metadata.uid);
    const { resource, order } = this.type;
    const { objects, thresholds, cronTimeZone, once = false } = this.#options;
    const events = new RememberedEvents(this.#warnings.get(key));
    const states = once ? undefined : new StateObservation(object, before, seenAt);
    const lastScheduledMs = this.#lastScheduledMs;
    const { workloads } = this.#options.findings;
    const parts = { objects, runs: this.runs, workloads, events, states, now, cronTimeZone, lastScheduledMs };
    const view = new EvaluationView(object, parts);
    const job = resource === resources.jobs ? (object as DeepReadonly<Job>) : undefined;
    const inherited = job && this.#inherit(job, view, now);
    const own = evaluateObject({ resource, object, order, inherited }, view, now, thresholds);
    const { finding, dueAt, isWhole } = this.#withPredecessor(object, own, view, now);
    this.dependencies.set(key, view.dependencies(followsSiblings(finding)));
    setOrDelete(this.#observed, key, view.observed(isWhole));
    setOrDelete(this.#warnings, key, events.result());
    this.#heldBack.delete(key);
    if (finding && this.#isUnknown(object, view)) return undefined;
    if (view.gaps.some(({ waitUntil }) => waitUntil !== undefined)) this.#heldBack.set(key, object);
    if (finding) this.#options.findings.startupProblems?.note(finding, object, now);
    if (job) this.#remember(job, own.finding, now);
    return this.#publish(key, { finding, dueAt }, view.gaps);
  }

  /**
   * Returns the trouble that a Job takes over from the one that it replaces. A silence on the Job ends that trouble.
   */
  #inherit(job: DeepReadonly<Job>, view: ClusterView, now: number): JobTrouble | undefined {
    const { findings, objects } = this.#options;
    this.#noteLastFinding(keyOf(job.metadata), now);
    const inherited = findings.workloads.inherit(job, (ref) => objects.find(resources.jobs, ref));
    // A replacement that is running has no finding that could carry the silence.
    if (!inherited || silenceOfJob(job, inherited.check, view, now).untilMs === undefined) return inherited;
    findings.workloads.dropInherited(job);
    return undefined;
  }

  /**
   * Tells the workload that a Job's previous finding held until now. That must come first, because the Job may be gone
   * by now.
   */
  #noteLastFinding(key: string, now: number): void {
    const finding = this.#findings.get(key);
    if (finding && this.#followsWorkloads) this.#options.findings.workloads.noteFinding(finding, now);
  }

  /** A command that waits for a Job looks at that Job alone, because the user may just have fixed what blocked the one before it. */
  get #followsWorkloads(): boolean {
    return this.type.resource === resources.jobs && !this.#options.once && !this.#options.keepsDeletedFailures;
  }

  #remember(job: DeepReadonly<Job>, finding: Finding | undefined, now: number): void {
    const { workloads, annotationWarnings } = this.#options.findings;
    this.runs.observeFinding(job, finding, now);
    setOrDelete(annotationWarnings, keyOf(job.metadata), checkWorkloadAnnotation(job));
    if (!this.#followsWorkloads) return;
    if (finding?.state === "failed" && finding.severity !== "info") {
      if (finding.keepsFailing || workloads.outlivesDeletion(job)) this.runs.keep(job);
    }
    if (finding) workloads.noteFinding(finding, now);
    else workloads.noteHealthy(job);
  }

  /**
   * Keeps reporting a removed Job's failure while a new Job with the same name runs, unless the new one has a real
   * finding of its own.
   */
  #withPredecessor(object: DeepReadonly<KubeObject>, own: ObjectResult, view: ClusterView, now: number): ObjectResult {
    const key = keyOf(object.metadata);
    const kept = this.runs.keptJob(key);
    // It's the same Job. A finalizer may delay its deletion, as when Helm deletes it in the foreground.
    if (kept?.metadata.uid === object.metadata.uid && (own.finding || !isDeleting(object))) {
      if (!own.finding) this.runs.forget(key);
      return { ...own, dueAt: nextAfter(now, [own.dueAt, this.runs.release(key, now)]) };
    }
    const removed = kept && this.#evaluateRemoved(key, view, now);
    if (!removed || (own.finding && own.finding.severity !== "info" && own.finding.state !== "pending")) return own;
    return { ...own, finding: removed.finding, dueAt: nextAfter(now, [own.dueAt, removed.dueAt]) };
  }

  /** Returns undefined if the failure of the Job with this key has ended. */
  #evaluateRemoved(key: string, view: ClusterView, now: number): ObjectResult | undefined {
    const removed = this.runs.removedJob(key, view, now);
    const inherited = removed && this.#options.findings.workloads.inherit(removed.job, () => undefined);
    const subject = removed && { resource: resources.jobs, object: removed.job, order: removedJobOrder, inherited };
    const evaluation = subject && evaluateObject(subject, view, now, this.#options.thresholds);
    if (removed && evaluation?.finding) {
      const { deletedBy } = removed;
      const finding: Finding = { ...evaluation.finding, deleted: true, ...(deletedBy && { deletedBy }) };
      return { ...evaluation, finding, dueAt: nextAfter(now, [evaluation.dueAt, removed.untilMs]) };
    }
    this.runs.forget(key);
    return undefined;
  }

  /**
   * Stores the finding, unless a lookup is still running, in which case the previous one stays. Returns when to
   * evaluate the object again.
   */
  #publish(
    key: string,
    { finding, dueAt }: Omit<ObjectResult, "isWhole">,
    gaps: readonly ReadGap[],
  ): number | undefined {
    const waits = gaps.flatMap(({ waitUntil }) => waitUntil ?? []);
    if (waits.length > 0) return Math.min(...waits);
    const known = this.#options.once && finding?.sinceSource === OBSERVED ? withoutAge(finding) : finding;
    this.#set(key, known && withNotes(known, gaps));
    return dueAt;
  }

  /**
   * Whether we can't judge a Job because some of its pods are unreadable, which the checks would mistake for missing
   * pods. It then keeps its last finding, unless a readable pod is waiting.
   */
  #isUnknown(object: DeepReadonly<KubeObject>, view: ClusterView): boolean {
    const job = object as DeepReadonly<Job>;
    if (this.type.resource !== resources.jobs || isFinishedJob(job) || !this.#options.hasUnreadPods(job)) return false;
    return waitingPods(view.podsOf(job.metadata.uid)).length === 0;
  }

  /**
   * Call this for each state of an object: Kubernetes may delete a failed pod or Job before the Job is evaluated. Returns a Job to
   * evaluate besides those of `affectedBy`.
   */
  observe(resource: Resource, object: DeepReadonly<KubeObject>, now: number): ObjectRef | undefined {
    if (isUndecodable(object)) return undefined;
    if (resource === resources.cronJobs) {
      const scheduledMs = Date.parse((object as DeepReadonly<CronJob>).status.lastScheduleTime ?? "");
      if (scheduledMs > this.#lastScheduledMs) this.#lastScheduledMs = scheduledMs;
    }
    if (this.type.resource !== resources.jobs) return undefined;
    if (resource === resources.pods) this.runs.observePod(object as DeepReadonly<Pod>);
    if (resource !== resources.jobs) return undefined;
    this.#options.findings.workloads.observe(object as DeepReadonly<Job>);
    const forgotten = this.runs.observeJob(object as DeepReadonly<Job>, now);
    return forgotten === undefined ? undefined : refOf(forgotten);
  }

  /**
   * Whether the object looks wrong, or is in a state whose age we're measuring. The second part doesn't apply to
   * CronJobs, which are always in such a state.
   */
  isSuspect(key: string): boolean {
    return this.looksWrong(key) || (this.type.resource !== resources.cronJobs && this.#observed.has(key));
  }

  /** Whether the object with this key has a finding, or waits for a lookup that may give it one. */
  looksWrong(key: string): boolean {
    return this.#findings.get(key) !== undefined || this.#heldBack.has(key);
  }

  /** Objects that may be stuck, but have no finding that says so, because their evaluation waits for a lookup. */
  heldBack(): readonly DeepReadonly<KubeObject>[] {
    const lacksFinding = (key: string): boolean => (this.#findings.get(key)?.state ?? "pending") === "pending";
    return [...this.#heldBack].flatMap(([key, object]) => (lacksFinding(key) ? [object] : []));
  }

  /** Those of `heldBack` that were not followed since their creation. The last result of the others is only seconds old. */
  withoutResult(): readonly DeepReadonly<KubeObject>[] {
    const wasFollowed = (object: DeepReadonly<KubeObject>): boolean =>
      createdMs(object) > (this.#firstEvaluatedAt ?? Infinity);
    return this.heldBack().filter((object) => !wasFollowed(object));
  }

  /** States without an API timestamp, of all objects that have any. */
  observed(): Iterable<ObservedStates> {
    return this.#observed.values();
  }

  /**
   * Call this instead of `evaluate` for an object that does not exist. Forgets it, unless it is a failed Job that its TTL or a program has removed.
   * Returns when to call this again.
   */
  delete(ref: ObjectRef, now: number): number | undefined {
    const key = keyOf(ref);
    this.#noteLastFinding(key, now);
    this.#observed.delete(key);
    this.#warnings.delete(key);
    this.#heldBack.delete(key);
    if (this.type.resource === resources.jobs) this.#options.findings.annotationWarnings.delete(key);
    const job = this.runs.keptJob(key);
    const { objects, cronTimeZone } = this.#options;
    const events = new RememberedEvents(undefined);
    const { workloads } = this.#options.findings;
    const view = job && new EvaluationView(job, { objects, runs: this.runs, workloads, events, now, cronTimeZone });
    const removed = view && this.#evaluateRemoved(key, view, now);
    this.dependencies.set(key, removed ? view.dependencies(followsSiblings(removed.finding)) : new Set());
    if (removed) return this.#publish(key, removed, view.gaps);
    this.#set(key, undefined);
    return undefined;
  }

  /** Objects to evaluate because this other object was added, updated or deleted: its owner, and those whose findings depend on it. */
  affectedBy(resource: Resource, object: DeepReadonly<KubeObject>): readonly ObjectRef[] {
    const owner = this.ownerOf(object);
    const affected = owner ? [owner] : [];
    for (const dependency of this.dependencies.changedBy(resource, object))
      for (const ref of this.dependencies.dependentsOf(dependency)) affected.push(ref);
    return affected;
  }

  /** Returns undefined unless the owner has the evaluated type. */
  ownerOf(object: DeepReadonly<KubeObject>): ObjectRef | undefined {
    const { group, kind, namespaced } = this.type.resource;
    const owner = controllerOf(object);
    if (owner?.kind !== kind || typeOfOwner(owner).group !== group) return undefined;
    const { namespace } = object.metadata;
    return namespaced && namespace ? { namespace, name: owner.name } : { name: owner.name };
  }

  /** Whether an object that looks wrong depends on this. Such an object has a finding, or its checks have asked for events or pods. */
  hasSuspect(dependency: Dependency): boolean {
    for (const ref of this.dependencies.dependentsOf(dependency)) {
      if (isAboutSuspect(dependency) || this.#findings.get(keyOf(ref))) return true;
    }
    return false;
  }

  #set(key: string, finding: Finding | undefined): void {
    const before = this.#findings.set(key, finding);
    this.#options.onEvaluated?.(before, finding);
  }
}

function setOrDelete<V>(map: Map<string, V>, key: string, value: V | undefined): void {
  if (value === undefined) map.delete(key);
  else map.set(key, value);
}

/**
 * Whether changes to the workload's other Jobs should trigger another evaluation. A pending finding rereads them when
 * it's due anyway, so a long line of Jobs costs nothing while it's moving. A pending failure is the exception, because
 * a success may end it before then.
 */
function followsSiblings(finding: Finding | undefined): boolean {
  if (finding?.laterSuccess !== undefined) return false;
  return finding !== undefined && (finding.state !== "pending" || finding.check === "job-failed");
}

/** Marks a finding's age as unknown. The problem may be only a second old, so it isn't treated as urgent. */
function withoutAge(finding: Finding): Finding {
  return { ...finding, severity: "info", since: null, sinceSource: "unknown", ageSeconds: null };
}

function withNotes(finding: Finding, gaps: readonly ReadGap[]): Finding {
  const notes = new Set(gaps.flatMap(({ note }) => note ?? []));
  return notes.size === 0 ? finding : { ...finding, evidence: [...finding.evidence, ...notes] };
}
