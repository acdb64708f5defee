import { type Env, type Meter, type MetricDefinition, noopMeter, omitUndefined } from "../../library/base/index.ts";
import type { Informer } from "../../library/cache/index.ts";
import { ControllerGroup, type ControllerStatus, workMetrics, writeMetrics } from "../../library/controller/index.ts";
import { type ObjectRef, type Resource, resources, whenServed } from "../../library/kube/index.ts";
import type { Finding } from "../../cluster/findings/index.ts";
import type { OwnerOptions, OwnerRules } from "../../cluster/objects/index.ts";
import {
  cacheName,
  cacheTransformOf,
  eachNamespace,
  isExpected,
  optionalTypes,
  OwnerDiscovery,
  type WatchedResource,
  type WatchedSource,
} from "../../cluster/sources/index.ts";
import type { ProblemTable } from "../../problems/index.ts";
import type { CheckOptions } from "./evaluator.ts";
import type { FindingLog } from "./finding-log.ts";
import type { LookupReader } from "./lookups.ts";
import type { Findings } from "./open-findings.ts";
import type { OwnerLabels } from "./owner-labels.ts";
import { EvaluationControllers, type EvaluationControllersOptions } from "./reconcilers.ts";
import type { SavedStates } from "../state/saved-states.ts";

export interface LiveOptions
  extends Partial<OwnerOptions>, CheckOptions, Pick<EvaluationControllersOptions, "keepsDeletedFailures" | "triage"> {
  /** Routine events wait for some seconds, unless a report is due. Defaults to false. */
  readonly holdsRoutine?: boolean;
  readonly syncPeriodMs?: number;
  /** A folder that survives a restart of the process. Keeps ages for which the API has no timestamp. Defaults to none. */
  readonly stateDir?: string;
  /** An existing ConfigMap that keeps the same across pods. Defaults to none. */
  readonly stateConfigMap?: ObjectRef | undefined;
  /** Gets the alerts, and is saved with all its other problems. Defaults to a new one. */
  readonly table?: ProblemTable;
  /** Keys of the labels that alerts take from an object, its owner or its namespace. Defaults to none. */
  readonly ownerLabels?: readonly string[];
  /** See `AlertSeriesOptions`. Defaults to none. */
  readonly location?: () => string;
  /** Returns the log line that the alert of a finding quotes. Defaults to none. */
  readonly logLineOf?: ((finding: Finding) => string | undefined) | undefined;
}

export interface EvaluatorParts {
  readonly findings: Findings;
  readonly findingLog: FindingLog;
  readonly lookups: LookupReader;
  readonly ownerLabels: OwnerLabels | undefined;
  readonly savedStates: SavedStates | undefined;
  readonly env: Env;
}

/** Evaluates one namespace, or all. */
export interface NamespaceEvaluator {
  readonly namespace: string | undefined;
  readonly group: ControllerGroup;
  readonly evaluation: EvaluationControllers;
  /** Undefined if only given types are evaluated. */
  readonly owners: OwnerDiscovery | undefined;
}

/**
 * Creates one evaluator per namespace, so that a forbidden namespace doesn't stop the others. If no namespaces are
 * given, creates a single one for the whole cluster.
 */
export function namespaceEvaluators(
  source: WatchedSource,
  options: LiveOptions,
  parts: EvaluatorParts,
): readonly NamespaceEvaluator[] {
  const { client, discovery, namespaces } = source;
  const { thresholds, ownerRules = [], discoverOwners = false, syncPeriodMs } = options;
  const { findings, findingLog, lookups, ownerLabels, savedStates, env } = parts;
  const startWhen = whenServed(discovery, optionalTypes(ownerRules));
  const everywhere = eachNamespace(namespaces);
  const isCacheNameTaken = (type: WatchedResource): boolean => source.watchedResources.takesCacheName(type);
  return everywhere.map((namespace, index) => {
    const evaluation = new EvaluationControllers({
      findings,
      lookups,
      informers: () => group.informers(),
      lateMsOf: source.caches.lateMsOf,
      nameOf: (plural) => (everywhere.length > 1 ? controllerName(plural, namespace ?? "", index) : plural),
      ownerRules,
      cronTimeZone: options.cronTimeZone,
      keepsDeletedFailures: options.keepsDeletedFailures,
      triage: options.triage,
      onJob: (job) => owners?.observe(job),
      onEvaluated(before, after) {
        findingLog.evaluated(before, after);
        ownerLabels?.prepare(after);
      },
      env,
      ...omitUndefined({ namespace, thresholds, savedStates }),
    });
    const group = new ControllerGroup({
      controllers: evaluation.controllers,
      cacheName: cacheName(namespaces, namespace),
      independent: true,
      supervisesCaches: false,
      startWhen,
      transformOf: cacheTransformOf,
      onCache(informer) {
        if (options.holdsRoutine) evaluation.hold(informer);
        source.caches.add(informer);
      },
      ...omitUndefined({ syncPeriod: syncPeriodMs }),
    });
    const onFound = (rules: OwnerRules): void => group.add(evaluation.forOwners(rules));
    const owners = discoverOwners
      ? new OwnerDiscovery({ client, discovery, namespace, known: ownerRules, isCacheNameTaken, onFound, env })
      : undefined;
    return { namespace, group, evaluation, owners };
  });
}

/**
 * Returns a meter that drops the metrics about writes, because an evaluation never writes. It also drops the breakdown
 * of work by cause, because evaluations are too short for that to matter.
 */
export function readOnlyMeter(meter: Meter): Meter {
  const names = new Set([...writeMetrics, ...workMetrics].map(({ name }) => name));
  const meterOf = ({ name }: MetricDefinition): Meter => (names.has(name) ? noopMeter : meter);
  return {
    counter: (definition) => meterOf(definition).counter(definition),
    gauge: (definition) => meterOf(definition).gauge(definition),
    histogram: (definition) => meterOf(definition).histogram(definition),
    onCollect: (update, name) => meter.onCollect(update, name),
  };
}

/** Controller names are unique and have at most 63 characters. */
function controllerName(plural: string, namespace: string, index: number): string {
  const name = `${plural}-${namespace}`;
  return name.length <= 63 ? name : `${plural}-${index + 1}`;
}

/** Whether startup is over: every cache has synced or failed, and every listed object has been evaluated. */
export function hasEvaluatedFirstLists({
  group,
  evaluation,
}: Pick<NamespaceEvaluator, "group" | "evaluation">): boolean {
  const informers = [...group.informers()];
  if (informers.length === 0 || informers.some(awaitsFirstList)) return false;
  const cacheOf = (type: Resource): Informer | undefined => informers.find(({ resource }) => resource === type);
  // Without these caches, the controllers never start.
  if (![resources.jobs, resources.pods].every((type) => cacheOf(type)?.hasSynced())) return true;
  return group.status().controllers.every(({ resource, queue, reconciles, load }) => {
    const cache = cacheOf(resource);
    if (!cache?.hasSynced()) return true;
    const done = totalOf(reconciles);
    // An empty queue isn't enough, because it's also empty before the first list reaches it. So count the reconciles
    // too, except for pods and Leases, of which only some are evaluated.
    const isWhole = resource !== resources.pods && resource !== resources.leases;
    const listed = cache.status().objects - evaluation.growthOf(resource);
    const expected = isWhole ? listed - (cache.lister.listUndecodable?.().length ?? 0) : 0;
    return load.runningMs > 0 && done >= expected && queue.depth + queue.running === 0;
  });
}

/** Whether the work queues still hold objects of the first lists. */
export function isEvaluatingFirstLists({
  group,
  evaluation,
}: Pick<NamespaceEvaluator, "group" | "evaluation">): boolean {
  return group.status().controllers.some(({ resource, queue, reconciles, load }) => {
    const done = totalOf(reconciles);
    return queue.depth > 0 && done < load.objects - evaluation.growthOf(resource);
  });
}

function totalOf(reconciles: ControllerStatus["reconciles"]): number {
  return Object.values(reconciles).reduce((sum, count) => sum + count);
}

function awaitsFirstList(informer: Informer): boolean {
  const { synced, lastError } = informer.status();
  return !synced && lastError === undefined && isExpected(informer);
}
