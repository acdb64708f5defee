import {
  type DeepReadonly,
  type Event,
  type Job,
  keyOf,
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
} from "../../jobs/index.ts";
import { bySeverity } from "../../controllers/index.ts";
import { type Finding, firstSeen, lastSeen, needsAttention } from "../../findings/index.ts";
import type { Dump } from "./dump.ts";
import { type Bound, MAX_PAUSE_MS } from "./dump-times.ts";
import { podsWithoutJob } from "../../jobs/evaluation/pods-without-job.ts";

type EvaluatedDump = Pick<Dump, "snapshot" | "ownerRules" | "times" | "unread">;

interface DumpAnswer extends EvaluationAnswer {
  readonly unread: readonly Unread[];
  /** Number of pending findings that only `all` lists. */
  readonly omitted: number;
}

/**
 * Evaluates each object of a dump as of the earliest time at which the dump may have been made. An object that is stuck only if the dump
 * is newer is not healthy but unknown, and its pending finding is listed without an age.
 */
export function evaluateDump(
  dump: EvaluatedDump,
  {
    all = false,
    namespaces = [],
    selector,
    name,
    ...checks
  }: CheckOptions & Omit<AnswerOptions, "now" | "isUnread"> = {},
): DumpAnswer {
  const { snapshot, unread, times } = dump;
  const selection = { namespaces, selector, name };
  const latest = times.isCertain ? [] : evaluateAsOf("latest", dump, checks).answer(selection).findings;
  const possible = new Map(latest.filter(needsAttention).map((finding) => [finding.object.uid, finding]));
  const isUnread = (job: DeepReadonly<Job>): boolean =>
    possible.has(job.metadata.uid) || lacksPodsOf(job, dump) || (!snapshot.knows(resources.pods) && lacksPods(job, 0));
  const answer = evaluateAsOf("earliest", dump, checks).answer({ ...selection, all: true, isUnread });
  const findings = answer.findings
    .filter(({ state, object }) => all || state !== "pending" || possible.has(object.uid))
    .map((finding) => atEveryTime(finding, possible.get(finding.object.uid)))
    .toSorted((a, b) => bySeverity(a.severity, b.severity));
  const doubt = doubtOf([...possible.values()], answer.findings, dump);
  const omitted = answer.findings.length - findings.length;
  return { ...answer, findings, omitted, unread: [...unread.list(namespaces), ...doubt] };
}

/** Keeps what the findings of an object at the earliest and at the latest time have in common. */
function atEveryTime(earliest: Finding, latest: Finding | undefined): Finding {
  if (!latest) return earliest;
  if (earliest.state === "pending") return { ...earliest, severity: "info", ageSeconds: null };
  const severity = bySeverity(earliest.severity, latest.severity) < 0 ? latest.severity : earliest.severity;
  // The problem is the newest thing in its file, so the file says nothing about its age.
  const isUndated = isMuchOlder(latest, earliest) && (earliest.ageSeconds ?? 0) * 1_000 < MAX_PAUSE_MS;
  return { ...earliest, severity, ageSeconds: isUndated ? null : earliest.ageSeconds };
}

function isMuchOlder(a: Finding, b: Finding): boolean {
  return ((a.ageSeconds ?? 0) - (b.ageSeconds ?? 0)) * 1_000 >= MAX_PAUSE_MS;
}

function doubtOf(
  latest: readonly Finding[],
  earliest: readonly Finding[],
  { times }: EvaluatedDump,
): readonly Unread[] {
  const certain = new Map(earliest.filter(needsAttention).map((finding) => [finding.object.uid, finding]));
  const hidden = latest.filter(({ object }) => !certain.has(object.uid));
  if (hidden.length > 0) return times.doubtAbout(hidden.map(nameIn), "may be stuck");
  const older = latest.filter((finding) => {
    const reported = certain.get(finding.object.uid) ?? finding;
    return finding.severity !== reported.severity || isMuchOlder(finding, reported);
  });
  return times.doubtAbout(older.map(nameIn), "may have had the problem for longer", false);
}

function nameIn({ object }: Finding): string {
  return `${object.kind} ${keyOf(object)}`;
}

/** Evaluates each object of a dump once. */
export function evaluateAsOf(
  bound: Bound,
  dump: EvaluatedDump,
  { thresholds = [], cronTimeZone }: CheckOptions,
): OfflineEvaluation {
  const objects = new DatedObjects(dump, bound);
  const types = evaluatedTypes(dump.ownerRules).filter(({ resource }) => resource !== resources.pods);
  const evaluation = new OfflineEvaluation(dump.snapshot, {
    types: [...types, podsWithoutJob(dump.snapshot)],
    thresholds,
    cronTimeZone,
    objects,
    hasUnreadPods: (job) => lacksPodsOf(job, dump),
    once: true,
  });
  evaluation.evaluateEach((object, evaluate) => objects.evaluate(object, evaluate));
  return evaluation;
}

function lacksPodsOf(job: DeepReadonly<Job>, { snapshot, unread }: EvaluatedDump): boolean {
  return unread.hides(job, () => snapshot.podsOf(job.metadata.uid).length);
}

/** The objects of a dump. Evaluates each as of the oldest file that its checks read, so that a newer file does not make it look old. */
class DatedObjects implements ObjectReader {
  readonly #dump: Pick<Dump, "snapshot" | "times">;
  readonly #bound: Bound;
  readonly #isCertain: boolean;
  #oldestMs: number = Number.POSITIVE_INFINITY;

  constructor(dump: Pick<Dump, "snapshot" | "times">, bound: Bound) {
    this.#dump = dump;
    this.#bound = bound;
    this.#isCertain = dump.times.isCertain;
  }

  /** Calls `evaluate` with a wall time in milliseconds, and again with an earlier one if it has read an older file. */
  evaluate(object: DeepReadonly<KubeObject>, evaluate: (now: number) => void): void {
    const { times } = this.#dump;
    const latestMs = times.ofObject(object, "latest");
    const unchangedMs = this.#isCertain ? Number.NEGATIVE_INFINITY : Math.min(this.#unchangedUntil(object), latestMs);
    let now: number;
    this.#oldestMs = times.ofObject(object, this.#bound);
    do {
      now = Math.max(this.#oldestMs, unchangedMs);
      evaluate(now);
    } while (Math.max(this.#oldestMs, unchangedMs) < now);
  }

  /**
   * A Job that cannot start no longer changes, so its file may have no recent time. A warning that began by the time of the file shows for
   * how long the Job stayed as it is there. Returns -Infinity without one.
   */
  #unchangedUntil(object: DeepReadonly<KubeObject>): number {
    const { snapshot, times } = this.#dump;
    // A pod is evaluated by itself if the dump lacks its Job.
    const pods = [object as DeepReadonly<Partial<Pod> & KubeObject>, ...snapshot.podsOf(object.metadata.uid)];
    const rejections = snapshot.eventsAbout(object)?.filter(({ reason }) => reason === "FailedCreate") ?? [];
    const warnings = pods
      .filter(({ status }) => status?.phase === "Pending")
      .flatMap((pod) => snapshot.eventsAbout(pod)?.filter(({ type }) => type === "Warning") ?? []);
    const podsMs = times.ofType(resources.pods, object.metadata.namespace, "earliest");
    const knownMs = Math.min(times.ofObject(object, "earliest"), podsMs) + MAX_PAUSE_MS;
    return [...rejections, ...warnings]
      .filter((event) => (firstSeen(event)?.sinceMs ?? knownMs) < knownMs)
      .reduce((ms, event) => Math.max(ms, lastSeen(event)?.sinceMs ?? ms), Number.NEGATIVE_INFINITY);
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
    this.#oldestMs = Math.min(this.#oldestMs, times.ofType(resource, namespace, this.#bound));
    return snapshot;
  }
}
