import { type Env, omitUndefined, resolveEnv } from "../../library/base/index.ts";
import type { Informer, InformerEvent } from "../../library/cache/index.ts";
import {
  Controller,
  defineInterval,
  defineWatch,
  type Interval,
  LagRequeue,
  type ManagedController,
  type ReconcileContext,
  type Requeue,
} from "../../library/controller/index.ts";
import {
  controllerOf,
  type CronJob,
  type DeepReadonly,
  isFinishedJob,
  type Job,
  keyOf,
  type KubeObject,
  type ObjectRef,
  type Resource,
  resources,
  type Scope,
} from "../../library/kube/index.ts";
import type { Finding } from "../../cluster/findings/index.ts";
import { isRunOfCronJob, type ObjectReader, type OwnerRules, workloadOf } from "../../cluster/objects/index.ts";
import { CachedObjects, cachedScope, type CacheLateness } from "../../cluster/sources/index.ts";
import { byOwner } from "./dependencies.ts";
import { DirectEvaluation } from "./direct-evaluation.ts";
import { type EvaluatedType, evaluatedTypes, ownerType } from "./evaluated-types.ts";
import { type CheckOptions, Evaluator, type EvaluatorOptions } from "./evaluator.ts";
import { createHoldPolicy } from "./holding.ts";
import { type LookupReader, ObjectsWithLookups } from "./lookups.ts";
import type { Findings } from "./open-findings.ts";
import type { OwnerChain } from "./owner-labels.ts";
import type { Triage } from "./triage.ts";
import type { SavedStates } from "../state/saved-states.ts";

/** Time alone can change a finding. Each reconcile sets the actual delay. */
const NextThreshold: Interval<"NextThreshold"> = defineInterval({
  name: "NextThreshold",
  type: "schedule",
  duration: "1m",
});

export interface EvaluationControllersOptions extends CheckOptions, Pick<EvaluatorOptions, "keepsDeletedFailures"> {
  readonly findings: Findings;
  readonly lookups: LookupReader;
  readonly onEvaluated?: EvaluatorOptions["onEvaluated"];
  /** Caches of the manager that runs the controllers. */
  readonly informers: () => Iterable<Informer>;
  /** Defaults to caches that are never late. */
  readonly lateMsOf?: CacheLateness;
  /** Name of the controller for a type. Defaults to the type's plural. */
  readonly nameOf?: (plural: string) => string;
  /** Defaults to all namespaces. */
  readonly namespace?: string;
  /** Custom resources that control Jobs. */
  readonly ownerRules?: readonly OwnerRules[];
  /** Called for each evaluated Job. */
  readonly onJob?: (job: DeepReadonly<Job>) => void;
  /** Keeps the ages of states without an API timestamp, and the failures of Jobs with a TTL, over a restart. Defaults to none. */
  readonly savedStates?: SavedStates;
  /** Has followed some Jobs so far, and remembers what happened to them. Defaults to none. */
  readonly triage?: Triage | undefined;
  readonly env?: Partial<Env>;
}

/** Adds a key to the work queue, with the current event as its trigger. */
type Enqueue = (key: string) => void;

/** What evaluates one resource type. */
interface TypeEvaluation {
  readonly evaluator: Evaluator;
  readonly direct: DirectEvaluation;
  readonly controller: Controller<KubeObject, "NextThreshold">;
  /**
   * Whether all caches that the checks need have synced. The first watch event that reaches `#onWatchEvent` shows that.
   */
  hasStarted: boolean;
  /** Objects that watches have added, minus those that they have deleted. */
  growth: number;
}

/**
 * Evaluates a live cluster, with one controller per resource type.
 *
 * An evaluation takes one of two paths. When a healthy Job changes, `DirectEvaluation` handles it without the work
 * queue, and without an API call. Once the Job looks wrong, its changes go through the controller instead, which
 * requeues it for its next threshold. The objects of lists and resyncs go through the controller too.
 *
 * Run the controllers in a manager with `independent`, so that a forbidden type doesn't stop the others.
 */
export class EvaluationControllers {
  readonly controllers: readonly ManagedController[];
  readonly #options: EvaluationControllersOptions;
  readonly #env: Env;
  readonly #cached: CachedObjects;
  readonly #objects: ObjectReader;
  readonly #running: TypeEvaluation[] = [];
  #owners = 0;

  constructor(options: EvaluationControllersOptions) {
    this.#options = options;
    this.#env = resolveEnv(options.env);
    const { informers, lookups, ownerRules = [] } = options;
    this.#cached = new CachedObjects(informers);
    this.#objects = new ObjectsWithLookups(this.#cached, lookups);
    lookups.addUser({
      hasSuspect: (dependency) => this.#running.some(({ evaluator }) => evaluator.hasSuspect(dependency)),
      changed: (dependency) => {
        for (const { evaluator, controller } of this.#running) {
          for (const ref of evaluator.dependencies.dependentsOf(dependency)) controller.enqueue(ref);
        }
      },
    });
    const builtIn = evaluatedTypes([]).map((type) => this.#controller(type, type.resource.resource));
    this.controllers = [...builtIn, ...ownerRules.map((rules) => this.forOwners(rules))];
  }

  /** The evaluator of Jobs. */
  get jobs(): Pick<Evaluator, "heldBack" | "withoutResult" | "runs"> | undefined {
    return this.#running.find(({ evaluator }) => evaluator.type.resource === resources.jobs)?.evaluator;
  }

  /** Returns the cached Job with this name. Undefined if it is not in the evaluated namespace. */
  findJob(ref: ObjectRef): DeepReadonly<Job> | undefined {
    return this.#cached.find(resources.jobs, ref) ?? undefined;
  }

  /** Ends the failures of the deleted Jobs in a namespace that was deleted too, or silenced. */
  forgetNamespace(namespace: string): void {
    for (const { evaluator, controller } of this.#running) {
      for (const key of evaluator.runs.forgetNamespace(namespace)) controller.enqueue(key);
    }
  }

  /** By how many objects watches have changed the cache of a type. Unlike the listed ones, these need no reconcile. */
  growthOf(resource: Resource): number {
    return this.#running.find(({ evaluator }) => evaluator.type.resource === resource)?.growth ?? 0;
  }

  /** Lets the routine events of a cache wait, if its type has any. Call it before the cache starts. */
  hold(informer: Informer): void {
    const policy = createHoldPolicy(informer.resource, {
      thresholds: this.#options.thresholds ?? [],
      affectsSuspect: (resource, object) => this.#affectsSuspect(resource, object),
      jobs: () => this.#caches().find(({ resource }) => resource === resources.jobs),
      clock: this.#env.clock,
    });
    if (policy && !informer.held) informer.hold(policy);
  }

  /** Evaluates the events that wait. In a large cluster, most of them keep waiting. */
  catchUp(maxHeld: number): void {
    for (const { held } of this.#caches()) held?.catchUp(maxHeld);
    for (const { direct } of this.#running) direct.evaluateSome();
  }

  #caches(): readonly Informer[] {
    return [...this.#options.informers()];
  }

  #affectsSuspect(resource: Resource, object: DeepReadonly<KubeObject>): boolean {
    // A Job affects the others of its owner only once it has started, which a later event may show.
    const owner = resource === resources.jobs ? controllerOf(object)?.uid : undefined;
    return this.#running.some(({ evaluator }) => {
      if (owner !== undefined && evaluator.hasSuspect(byOwner(resource, owner))) return true;
      if (evaluator.type.resource === resource && evaluator.isSuspect(keyOf(object.metadata))) return true;
      return evaluator.affectedBy(resource, object).some((ref) => evaluator.isSuspect(keyOf(ref)));
    });
  }

  /** Call it when the controllers have stopped. */
  stop(): void {
    for (const { direct } of this.#running) direct.stop();
  }

  /** The findings about its own objects that match. A failed Job that its TTL has removed counts with its last state. */
  *lineages(matches: (finding: Finding) => boolean): Generator<OwnerChain> {
    for (const { type, runs } of this.#running.map(({ evaluator }) => evaluator)) {
      for (const finding of this.#options.findings.of(type.resource).all()) {
        if (!matches(finding)) continue;
        const states = [this.#cached.find(type.resource, finding.object), runs.keptJob(keyOf(finding.object))];
        const objects: DeepReadonly<KubeObject>[] = [];
        let next = states.find((state) => state?.metadata.uid === finding.object.uid);
        // Owner references may form a cycle.
        for (; next && !objects.includes(next); next = this.#cached.ownerOf(next)) objects.push(next);
        if (objects.length > 0) yield [finding, objects];
      }
    }
  }

  /** Controller for a type that turned out to control Jobs. */
  forOwners(rules: OwnerRules): ManagedController {
    // Plurals are unique only within a group, and may be too long for the name of a controller.
    this.#owners += 1;
    const plural = /^[a-z][-a-z0-9]{0,39}$/.test(rules.resource.resource) ? `-${rules.resource.resource}` : "";
    return this.#controller(ownerType(rules), `owners-${this.#owners}${plural}`);
  }

  #controller(type: EvaluatedType, name: string): ManagedController {
    const { findings, thresholds = [], nameOf = (plural) => plural, namespace } = this.#options;
    const { savedStates, onEvaluated } = this.#options;
    const { clock } = this.#env;
    const triage = type.resource === resources.jobs ? this.#options.triage : undefined;
    const evaluator = new Evaluator(type, {
      objects: this.#objects,
      findings,
      thresholds,
      cronTimeZone: this.#options.cronTimeZone,
      keepsDeletedFailures: this.#options.keepsDeletedFailures,
      ...omitUndefined({ onEvaluated }),
      hasUnreadPods: (job) => this.#cached.hasUndecodablePods(job),
      earlierStates: (uid) => savedStates?.take(uid) ?? triage?.takeStates(uid),
      runs: triage?.runs,
    });
    savedStates?.add({ current: () => ({ states: [...evaluator.observed()] }) });
    const seenUntil = this.#cached.seenUntil([type.resource, ...type.reads], clock, this.#options.lateMsOf);
    const source = <T extends KubeObject>(resource: Resource<T>): { resource: Resource<T>; scope: Scope } => {
      return { resource, scope: cachedScope(resource, namespace) };
    };
    const direct = new DirectEvaluation({
      evaluator,
      find: (key) => this.#cached.get(type.resource, key),
      evaluate: (object, now) => this.#evaluate(evaluator, object, now),
      seenUntil,
      enqueue: (key) => controller.enqueue(key),
      clock,
    });
    const controller: TypeEvaluation["controller"] = new Controller(nameOf(name), {
      for: source(type.resource),
      watches: [
        ...type.reads.map((resource) => {
          return defineWatch(source(resource), (object) => {
            const other = evaluator.observe(resource, object, this.#env.clock.now());
            if (other) controller.enqueue(other);
            return evaluator.affectedBy(resource, object);
          });
        }),
        ...(isJobsOrPods(type.resource)
          ? []
          : [defineWatch(source(type.resource), (object) => this.#evaluateOthers(type.resource, object))]),
      ],
      onWatchEvent: (resource, event, enqueue) => this.#onWatchEvent(running, resource, event, enqueue),
      intervals: [NextThreshold],
      concurrency: 2,
      reconcile: (context) => this.#reconcile(running, seenUntil, context),
      onDeleted: (ref) => direct.setDue(keyOf(ref), evaluator.delete(ref, clock.now())),
      ...(type.select && { select: (object) => type.select?.(object) === true }),
    });
    const running: TypeEvaluation = { evaluator, direct, controller, hasStarted: false, growth: 0 };
    this.#running.push(running);
    if (type.resource === resources.jobs) this.#saveFailures(evaluator, controller);
    triage?.followFailures((job) => controller.enqueue(job));
    return controller;
  }

  #onWatchEvent(running: TypeEvaluation, resource: Resource, event: InformerEvent<KubeObject>, enqueue: Enqueue): void {
    const { evaluator } = running;
    const { object } = event;
    const old = event.type === "update" ? event.old : undefined;
    running.hasStarted = true;
    if (resource === evaluator.type.resource && !old) running.growth += event.type === "add" ? 1 : -1;
    if (event.type === "delete" && resource === resources.jobs && resource === evaluator.type.resource)
      this.#noteIfReplaced(object as DeepReadonly<Job>);
    const isEvaluated = resource === evaluator.type.resource && evaluator.type.select?.(object) !== false;
    if (isEvaluated) evaluateSoon(running, object.metadata, enqueue);
    this.#evaluateAffected(running, resource, object, enqueue);
    if (old) this.#evaluateAffected(running, resource, old, enqueue);
  }

  #noteIfReplaced(job: DeepReadonly<Job>): void {
    if (isFinishedJob(job) || !isRunOfCronJob(job)) return;
    const key = keyOf({ ...job.metadata, name: controllerOf(job)?.name ?? "" });
    const cronJob = this.#cached.get(resources.cronJobs, key) as DeepReadonly<CronJob> | undefined;
    if (cronJob?.spec.concurrencyPolicy !== "Replace") return;
    this.#options.findings.workloads.runsOf(workloadOf(job).key).addReplaced(job, this.#env.clock.now());
  }

  #evaluateAffected(
    running: TypeEvaluation,
    resource: Resource,
    state: DeepReadonly<KubeObject>,
    enqueue: Enqueue,
  ): void {
    const { evaluator } = running;
    if (resource === evaluator.type.resource && !isJobsOrPods(resource)) this.#evaluateOthers(resource, state);
    if (!evaluator.type.reads.includes(resource)) return;
    const other = evaluator.observe(resource, state, this.#env.clock.now());
    if (other) evaluateSoon(running, other, enqueue);
    for (const ref of evaluator.affectedBy(resource, state)) evaluateSoon(running, ref, enqueue);
  }

  #saveFailures({ runs }: Evaluator, controller: Pick<Controller<KubeObject>, "enqueue">): void {
    const { savedStates, namespace } = this.#options;
    savedStates?.add({
      current: () => ({ failures: [...runs.kept()] }),
      adopt: ({ failures }) => {
        for (const kept of failures) {
          const { metadata } = kept.job;
          if ((namespace ?? metadata.namespace) !== metadata.namespace || runs.keptJob(keyOf(metadata))) continue;
          runs.restore(kept, this.#env.clock.now());
        }
        // The adopted runs may also include the success that ends a failure we already had.
        for (const { job } of runs.kept()) controller.enqueue(job.metadata);
      },
    });
  }

  /**
   * Evaluates an object and schedules its next evaluation. It isn't called for an undecodable object, which therefore
   * keeps its last finding.
   */
  #reconcile(
    { evaluator, direct }: TypeEvaluation,
    seenUntil: () => number,
    { key, object, requeue }: ReconcileContext<KubeObject, "NextThreshold">,
  ): Requeue | undefined {
    const now = seenUntil();
    const dueAt = this.#evaluate(evaluator, object, now);
    const wallNow = this.#env.clock.now();
    // Due, but the cache is stale: evaluate again when it may be current.
    const isStale = dueAt !== undefined && now < wallNow && dueAt <= wallNow;
    const isHealthy = !isStale && !evaluator.looksWrong(key);
    direct.setDue(key, isHealthy ? dueAt : undefined);
    if (isHealthy || dueAt === undefined) return undefined;
    // A timer may fire slightly early by the wall clock.
    return isStale ? requeue.after(LagRequeue) : requeue.after(NextThreshold, Math.max(1, dueAt - wallNow));
  }

  #evaluate(evaluator: Evaluator, object: DeepReadonly<KubeObject>, now: number): number | undefined {
    if (evaluator.type.resource === resources.jobs) this.#options.onJob?.(object as DeepReadonly<Job>);
    return evaluator.evaluate(object, now, this.#env.clock.now());
  }

  /**
   * Passes a change on to the evaluators that read this type. They don't watch it themselves, because its cache may
   * never sync.
   */
  #evaluateOthers(resource: Resource, object: DeepReadonly<KubeObject>): [] {
    for (const { evaluator, direct, controller, hasStarted } of this.#running) {
      evaluator.observe(resource, object, this.#env.clock.now());
      for (const ref of evaluator.affectedBy(resource, object)) {
        if (hasStarted) direct.add(keyOf(ref));
        else controller.enqueue(ref);
      }
    }
    return [];
  }
}

function evaluateSoon({ evaluator, direct }: TypeEvaluation, ref: ObjectRef, enqueue: Enqueue): void {
  const key = keyOf(ref);
  if (evaluator.looksWrong(key)) enqueue(key);
  else direct.add(key);
}

/** Evaluators that read Jobs or pods wait for the caches, and watch them themselves. */
function isJobsOrPods(resource: Resource): boolean {
  return resource === resources.jobs || resource === resources.pods;
}
