import { Deadline } from "../../library/base/index.ts";
import { resources } from "../../library/kube/index.ts";
import type { Finding } from "../../cluster/findings/index.ts";
import { isDeleting, ClusterSnapshot } from "../../cluster/objects/index.ts";
import type { DumpSource, KnownLeases, ListedSource } from "../../cluster/sources/index.ts";
import type { Dependency } from "./dependencies.ts";
import { type EvaluatedType, evaluatedTypes } from "./evaluated-types.ts";
import type { JobsEvaluation } from "./evaluation.ts";
import { type CheckOptions, Evaluator } from "./evaluator.ts";
import { LookupReader, ObjectsWithLookups } from "./lookups.ts";
import { OfflineEvaluation } from "./offline.ts";
import { ownersInEvents } from "./owners-in-events.ts";
import { namedPods, podsWithoutJob } from "./single-pods.ts";

// Runs the checks on objects that were read only once, from a dump or a list, as `stalewatch jobs` does without a
// sidecar. We haven't watched these objects, so a state has a known age only if the API has a timestamp for it.

export interface OnceOptions extends CheckOptions {
  /** Evaluates the pods with this name, instead of those that have lost their Job. */
  readonly pod?: string | undefined;
}

/** Evaluates each object of a dump as of the time of its files. */
export function evaluateDump(source: DumpSource, checks: OnceOptions): JobsEvaluation {
  const { snapshot, objects, ownerRules } = source;
  const types = withoutPods(evaluatedTypes(ownerRules));
  const evaluation = new OfflineEvaluation(snapshot, {
    ...checksOf(checks),
    types: [...types, checks.pod === undefined ? podsWithoutJob(snapshot) : namedPods(checks.pod)],
    objects,
    // A blocked deletion shows in the Job's own metadata, so it can be reported without the pods.
    hasUnreadPods: (job) =>
      !isDeleting(job) && source.unread().hides(job, () => snapshot.podsOf(job.metadata.uid).length),
    once: true,
  });
  evaluation.evaluateEach((object, evaluate) => objects.evaluate(object, evaluate));
  for (const { type, object } of ownersInEvents(snapshot, ownerRules)) {
    const options = {
      ...checksOf(checks),
      objects,
      findings: evaluation.findings,
      hasUnreadPods: () => false,
      once: true,
    };
    new Evaluator(type, options).evaluate(object, source.now());
  }
  return evaluation;
}

/**
 * Evaluates the listed objects, and looks up details such as Events for those that look wrong. Lookups that haven't
 * finished by `lookUpUntil`, a monotonic time, are reported as unread.
 */
export async function evaluateList(
  source: ListedSource,
  options: OnceOptions & { readonly lookUpUntil: number },
  signal: AbortSignal,
): Promise<JobsEvaluation> {
  const { snapshot, client, env, namespaces, ownerRules } = source;
  const lookups = new LookupReader({ client, env, namespaces, once: true });
  const types = evaluatedTypes(ownerRules).filter(
    ({ resource, reads }) => resource === resources.jobs || reads.every((type) => snapshot.knows(type)),
  );
  const evaluation = new OfflineEvaluation(snapshot, {
    ...checksOf(options),
    types: options.pod === undefined ? types : [...withoutPods(types), namedPods(options.pod)],
    // Even without pods, a Job that has failed is reported.
    hasUnreadPods: () => !snapshot.knows(resources.pods),
    objects: new ObjectsWithLookups(snapshot, lookups),
    once: true,
  });
  const now = source.now();
  const changed = (dependency: Dependency): void => evaluation.evaluateDependents(dependency, now);
  lookups.addUser({ hasSuspect: () => true, changed });
  const done = new AbortController();
  using deadline = new Deadline(env.clock, signal).set(options.lookUpUntil - env.clock.monotonic());
  const running = lookups.run({ signal: AbortSignal.any([deadline.signal, done.signal]) });
  try {
    evaluation.evaluateAll(now);
    await lookups.whenIdle();
    signal.throwIfAborted();
  } finally {
    done.abort();
    await running;
  }
  lookups.giveUp("ran out of time: increase --request-timeout, or select fewer objects with --namespace");
  lookups.addUnread(source.unread());
  source.addNotes(lookups.notes());
  return evaluation;
}

/** Evaluates the listed CronJobs and their runs without pods or lookups, which only matter while a run is active. */
export function evaluateCronJobs(source: ListedSource, checks: CheckOptions): JobsEvaluation {
  const types = evaluatedTypes([]).filter(
    ({ resource }) => resource === resources.jobs || resource === resources.cronJobs,
  );
  const options = { ...checksOf(checks), types, hasUnreadPods: () => true, once: true };
  const evaluation = new OfflineEvaluation(source.snapshot, options);
  evaluation.evaluateAll(source.now());
  return evaluation;
}

/**
 * Evaluates Leases on their own. Without other objects, only the control plane's Leases can have findings, because
 * those always need a leader.
 */
export function evaluateLeases(leases: KnownLeases["items"], checks: CheckOptions, now: number): readonly Finding[] {
  const snapshot = new ClusterSnapshot();
  for (const lease of leases) snapshot.set(resources.leases, lease);
  const types = evaluatedTypes([]).filter(({ resource }) => resource === resources.leases);
  const evaluation = new OfflineEvaluation(snapshot, { ...checksOf(checks), types, once: true });
  evaluation.evaluateAll(now);
  return evaluation.findings.list(now, { all: true });
}

function withoutPods(types: readonly EvaluatedType[]): readonly EvaluatedType[] {
  return types.filter(({ resource }) => resource !== resources.pods);
}

function checksOf({ thresholds = [], cronTimeZone }: CheckOptions): CheckOptions {
  return { thresholds, cronTimeZone };
}
