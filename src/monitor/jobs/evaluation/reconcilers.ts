import { type Env, omitUndefined, resolveEnv, type Timer } from "../../../runtime/base/index.ts";
import type { Informer } from "../../../runtime/cache/index.ts";
import {
  Controller,
  defineInterval,
  defineWatch,
  type Interval,
  LagRequeue,
  type ManagedController,
  type ReconcileContext,
  type Requeue,
} from "../../../runtime/controller/index.ts";
import {
  type DeepReadonly,
  type Job,
  keyOf,
  type KubeObject,
  type ObjectRef,
  type Resource,
  resources,
  type Scope,
} from "../../../runtime/kube/index.ts";
import type { Finding } from "../../findings/index.ts";
import type { ObjectReader, OwnerRules } from "../../objects/index.ts";
import { affectsOthers, CachedObjects, cachedScope } from "../../sources/index.ts";
import { type EvaluatedType, evaluatedTypes, ownerType } from "./evaluated-types.ts";
import { type CheckOptions, Evaluator, type EvaluatorOptions } from "./evaluator.ts";
import { type LookupReader, ObjectsWithLookups } from "./lookups.ts";
import type { Findings } from "./open-findings.ts";
import type { Lineage } from "./owner-labels.ts";
import type { SavedStates } from "./saved-states.ts";

/** Time alone can change a finding. Each reconcile sets the actual delay. */
const NextThreshold: Interval<"NextThreshold"> = defineInterval({
  name: "NextThreshold",
  type: "schedule",
  duration: "1m",
});

export interface EvaluationControllersOptions extends CheckOptions {
  readonly findings: Findings;
  readonly lookups: LookupReader;
  readonly onEvaluated?: EvaluatorOptions["onEvaluated"];
  /** Caches of the manager that runs the controllers. */
  readonly informers: () => Iterable<Informer>;
  /** Name of the controller for a type. Defaults to the type's plural. */
  readonly nameOf?: (plural: string) => string;
  /** Defaults to all namespaces. */
  readonly namespace?: string;
  /** Concurrent reconciles per controller. Defaults to 2. */
  readonly concurrency?: number;
  /** Custom resources that control Jobs. */
  readonly ownerRules?: readonly OwnerRules[];
  /** Called for each reconciled Job. */
  readonly onJob?: (job: DeepReadonly<Job>) => void;
  /** Keeps the ages of states without an API timestamp, and the failures of Jobs with a TTL, over a restart. Defaults to none. */
  readonly savedStates?: SavedStates;
  readonly env?: Partial<Env>;
}

/**
 * Evaluates a live cluster: one controller per resource type. Informers report what changed, and the work queues decide when to evaluate
 * it. A healthy object costs neither a timer nor an API call.
 *
 * Run the controllers in a manager with `independent`, so that a forbidden type does not stop the others.
 */
export class EvaluationControllers {
  readonly controllers: readonly ManagedController[];
  readonly #options: EvaluationControllersOptions;
  readonly #env: Env;
  readonly #cached: CachedObjects;
  readonly #objects: ObjectReader;
  readonly #running: { readonly evaluator: Evaluator; readonly controller: Controller<KubeObject, "NextThreshold"> }[] =
    [];
  /** For Jobs that their TTL has removed, by key. A controller cannot requeue an object that does not exist. */
  readonly #timers: Map<string, Timer> = new Map();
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
          for (const ref of evaluator.dependentsOf(dependency)) controller.enqueue(ref);
        }
      },
    });
    const builtIn = evaluatedTypes([]).map((type) => this.#controller(type, type.resource.resource));
    this.controllers = [...builtIn, ...ownerRules.map((rules) => this.forOwners(rules))];
  }

  /** The evaluator of Jobs. */
  get jobs(): Pick<Evaluator, "heldBack" | "runs"> | undefined {
    return this.#running.find(({ evaluator }) => evaluator.type.resource === resources.jobs)?.evaluator;
  }

  /** The findings about its own objects that match. A failed Job that its TTL has removed counts with its last state. */
  *lineages(matches: (finding: Finding) => boolean): Generator<Lineage> {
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
    const { findings, thresholds = [], nameOf = (plural) => plural, namespace, concurrency = 2 } = this.#options;
    const { savedStates, onEvaluated } = this.#options;
    const { clock } = this.#env;
    const evaluator = new Evaluator(type, {
      objects: this.#objects,
      findings,
      thresholds,
      cronTimeZone: this.#options.cronTimeZone,
      ...omitUndefined({ onEvaluated }),
      hasUnreadPods: (job) => this.#cached.hasUndecodablePods(job),
      earlierStates: (uid) => savedStates?.take(uid),
    });
    savedStates?.addSource(() => evaluator.observed());
    const seenUntil = this.#cached.seenUntil([type.resource, ...type.reads], clock);
    const source = <T extends KubeObject>(resource: Resource<T>): { resource: Resource<T>; scope: Scope } => {
      return { resource, scope: cachedScope(resource, namespace) };
    };
    const controller: Controller<KubeObject, "NextThreshold"> = new Controller(nameOf(name), {
      for: { ...source(type.resource), predicate: (object, old) => evaluator.needsEvaluation(object, old) },
      watches: [
        ...type.reads.map((resource) => {
          return defineWatch(
            { ...source(resource), predicate: (object, old) => affectsOthers(resource, object, old) },
            (object) => {
              const other = evaluator.observe(resource, object);
              if (other) controller.enqueue(other);
              return evaluator.affectedBy(resource, object);
            },
          );
        }),
        ...(isAwaited(type.resource)
          ? []
          : [defineWatch(source(type.resource), (object) => this.#enqueueOthers(type.resource, object))]),
      ],
      intervals: [NextThreshold],
      concurrency,
      reconcile: (context) => this.#reconcile(evaluator, seenUntil, context),
      onDeleted: (ref) => this.#deleted(evaluator, controller, ref),
      ...(type.select && { select: (object) => type.select?.(object) === true }),
    });
    this.#running.push({ evaluator, controller });
    if (type.resource === resources.jobs) this.#restoreFailures(evaluator, controller);
    return controller;
  }

  #restoreFailures({ runs }: Evaluator, controller: Pick<Controller<KubeObject>, "enqueue">): void {
    const { savedStates, namespace } = this.#options;
    for (const kept of savedStates?.takeFailures(namespace, () => runs.kept()) ?? []) {
      runs.restore(kept, this.#env.clock.now());
      controller.enqueue(kept.job.metadata);
    }
  }

  #deleted(evaluator: Evaluator, controller: Pick<Controller<KubeObject>, "enqueue">, ref: ObjectRef): void {
    const { clock } = this.#env;
    const dueAt = evaluator.delete(ref, clock.now());
    if (evaluator.type.resource !== resources.jobs) return;
    const key = keyOf(ref);
    this.#timers.get(key)?.cancel();
    this.#timers.delete(key);
    if (dueAt === undefined) return;
    const delayMs = Math.max(1, dueAt - clock.now());
    this.#timers.set(
      key,
      clock.setTimer(() => controller.enqueue(ref), delayMs, { unref: true }),
    );
  }

  /** Not called for an object that cannot be decoded, which so keeps its last finding. */
  #reconcile(
    evaluator: Evaluator,
    seenUntil: () => number,
    { object, requeue }: ReconcileContext<KubeObject, "NextThreshold">,
  ): Requeue | undefined {
    const { resource } = evaluator.type;
    if (resource === resources.jobs) this.#options.onJob?.(object as DeepReadonly<Job>);
    const now = seenUntil();
    const dueAt = evaluator.evaluate(object, now);
    if (dueAt === undefined) return undefined;
    const wallNow = this.#env.clock.now();
    // Due, but the cache is stale: evaluate again when it may be current.
    if (now < wallNow && dueAt <= wallNow) return requeue.after(LagRequeue);
    // A timer may fire slightly early by the wall clock.
    return requeue.after(NextThreshold, Math.max(1, dueAt - wallNow));
  }

  /** For evaluators that read this type without waiting for its cache, which may never exist. */
  #enqueueOthers(resource: Resource, object: DeepReadonly<KubeObject>): [] {
    for (const { evaluator, controller } of this.#running) {
      for (const ref of evaluator.affectedBy(resource, object)) controller.enqueue(ref);
    }
    return [];
  }
}

/** Evaluators that read Jobs or pods wait for the caches, and watch them themselves. */
function isAwaited(resource: Resource): boolean {
  return resource === resources.jobs || resource === resources.pods;
}
