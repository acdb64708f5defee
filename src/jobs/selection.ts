// Narrows the Jobs report to what the user asked for.
//
// Related objects come along. If an alert names the CronJob `backup`, asking for that owner returns the CronJob's own
// findings, and also those of its Jobs and their pods. If nothing has the requested name any more, the report shows the
// last Events about it instead.
import { compareText } from "../library/base/index.ts";
import {
  controllerOf,
  type DeepReadonly,
  isFinishedJob,
  isUndecodable,
  type Job,
  type KubeObject,
  parseLabelSelector,
  resources,
} from "../library/kube/index.ts";
import { byAge, countJobs, countPending, type Finding, groupByCause, ObjectCounts } from "../cluster/findings/index.ts";
import { type ReportBase, isInNamespaces, lookupTypes, type ObjectSource } from "../cluster/sources/index.ts";
import type { JobsReport, PendingProblem, JobsQuery } from "./report.ts";
import type { CachedCounts } from "./cached-counts.ts";
import type { JobsEvaluation } from "./evaluation/evaluation.ts";
import { lastEventsOf } from "./last-events.ts";
import { ownerMatcher, type OwnerName } from "./named-owner.ts";
import { cronJobViewOf, jobViewOf, podViewOf } from "./views.ts";

type SelectedJobs = Omit<JobsReport, keyof ReportBase>;

type MatchedObjects = Omit<SelectedJobs, "young" | "youngProblems" | "undecided" | "groups">;

interface EvaluatedJobs {
  /** All findings, including pending ones. */
  readonly findings: readonly Finding[];
  readonly isUnread: (job: DeepReadonly<Job>) => boolean;
  readonly keptJobs: JobsEvaluation["keptJobs"];
  /** The Jobs whose evaluation waits for a lookup. */
  readonly heldBack: readonly DeepReadonly<KubeObject>[];
  /** The counts of all Jobs. Set only if the source has caches, and no Job is unread. */
  readonly cached: CachedCounts | undefined;
}

const MAX_PENDING = 20;

/** Returns the findings and counts of the objects that a query selects by pod, owner, name, labels or namespace. Throws `BAD_SELECTOR`. */
export function select(source: ObjectSource, evaluated: EvaluatedJobs, query: JobsQuery): SelectedJobs {
  const { findings, ...selected } = selectAll(source, evaluated, query);
  const listed = query.all ? findings : findings.filter(({ state }) => state !== "pending");
  const pending = countPending(findings);
  const youngProblems = findings
    .filter(({ state }) => state === "pending")
    .sort(byAge)
    .slice(0, MAX_PENDING)
    .map(brief);
  const undecided = findings.filter((finding) => isUndecided(finding, source.now())).map(brief);
  const lastEvents = isMissing({ ...selected, findings }) ? lastEventsOf(source, query) : [];
  return {
    ...selected,
    ...(lastEvents.length > 0 && { lastEvents }),
    findings: listed,
    ...(youngProblems.length > 0 && { young: pending, youngProblems }),
    ...(undecided.length > 0 && { undecided }),
    groups: groupByCause(findings),
  };
}

function brief({ object, check, message }: Finding): PendingProblem {
  return { object, check, message };
}

function isUndecided({ state, undecidedFrom = "", silencedUntil }: Finding, now: number): boolean {
  return state === "pending" && silencedUntil === undefined && now >= Date.parse(undecidedFrom);
}

/** Whether the query had a name, and nothing has that name. */
export function isMissing(report: Pick<JobsReport, "jobs" | "owners" | "pods" | "findings">): boolean {
  const { jobs, owners = [], pods = [], findings } = report;
  return jobs !== undefined && jobs.length + owners.length + pods.length + findings.length === 0;
}

function selectAll(source: ObjectSource, evaluated: EvaluatedJobs, query: JobsQuery): MatchedObjects {
  const { namespaces = [], selector, name, owner, pod } = query;
  if (pod !== undefined && source.isOnce) return selectPods(source, evaluated, namespaces, pod);
  if (owner !== undefined) return selectOwners(source, evaluated, namespaces, owner);
  if (selector || name !== undefined) return selectObjects(source, evaluated, query);
  const findings = evaluated.findings.filter(({ object }) => isInNamespaces(namespaces, object.namespace));
  const objects = countObjects(source, namespaces);
  const { cached, isUnread } = evaluated;
  const counts = namespaces.length === 0 ? cached?.count(findings) : undefined;
  if (counts) return { objects, ...counts, findings, ...evaluatingAmong(evaluated.heldBack, evaluated) };
  const jobs = source.list(resources.jobs).filter(({ metadata }) => isInNamespaces(namespaces, metadata.namespace));
  return {
    objects,
    ...countJobs(jobs, findings, isUnread),
    findings,
    ...selectLongRunning(jobs, source, evaluated, query),
    ...evaluatingAmong(jobs, evaluated),
  };
}

function evaluatingAmong(
  jobs: readonly DeepReadonly<KubeObject>[],
  { heldBack }: EvaluatedJobs,
): Pick<JobsReport, "evaluating"> {
  const uids = uidsOf(heldBack);
  const evaluating = jobs
    .filter(({ metadata }) => uids.has(metadata.uid))
    .map(({ metadata: { namespace = "", name, uid } }) => ({ namespace, name, uid }));
  return evaluating.length > 0 ? { evaluating } : {};
}

/**
 * How long a Job must have run before we read its log for a repeating error. It matches what an init container gets.
 */
const LONG_RUN_MS = 15 * 60_000;
const MAX_LONG_RUNNING = 20;

function startMs(job: DeepReadonly<Job>): number {
  return Date.parse(job.status.startTime ?? "");
}

/** Returns the long-running Jobs that have no finding. Only their logs can show whether they are making progress. */
function selectLongRunning(
  jobs: readonly DeepReadonly<Job>[],
  source: ObjectSource,
  { findings, isUnread }: EvaluatedJobs,
  { readsLogs, name }: JobsQuery,
): Pick<JobsReport, "repeating"> {
  if (!readsLogs || name !== undefined) return {};
  const listed = new Set(findings.map(({ object }) => object.uid));
  const repeating = jobs
    .filter((job) => !isUndecodable(job) && !isFinishedJob(job) && !listed.has(job.metadata.uid))
    .filter((job) => source.now() - startMs(job) >= LONG_RUN_MS)
    .toSorted((a, b) => startMs(a) - startMs(b))
    .values()
    .map((job) => jobViewOf(job, source, [], isUnread))
    .filter(({ log }) => log?.isUnfinished)
    .take(MAX_LONG_RUNNING)
    .toArray();
  return repeating.length > 0 ? { repeating } : {};
}

/** Counts the objects of each type. Types that we only look up to explain a finding are left out if there are none. */
export function countObjects(source: ObjectSource, namespaces: readonly string[]): JobsReport["objects"] {
  const counts = new ObjectCounts();
  for (const type of source.types()) {
    const count = source.count(type, namespaces) ?? 0;
    if (count > 0 || !lookupTypes.includes(type)) counts.add(type, count);
  }
  return counts.byPlural();
}

/** Selects by labels or by the name of a Job. What a Job controls, such as its pods, is selected with it. */
function selectObjects(source: ObjectSource, evaluated: EvaluatedJobs, query: JobsQuery): MatchedObjects {
  const { namespaces = [], selector, name } = query;
  const { findings: all, isUnread, keptJobs } = evaluated;
  const hasLabels = parseLabelSelector(selector ?? "");
  const matches = ({ metadata }: DeepReadonly<KubeObject>): boolean =>
    isInNamespaces(namespaces, metadata.namespace) && hasLabels(metadata.labels);
  const allJobs = source.list(resources.jobs);
  const jobs = allJobs.filter((job) => matches(job) && (name === undefined || job.metadata.name === name));
  const [knownJobs, selectedJobs] = [uidsOf(allJobs), uidsOf(jobs)];
  const isSelected = (object: DeepReadonly<KubeObject>): boolean => {
    const owner = controllerOf(object);
    if (owner && knownJobs.has(owner.uid)) return selectedJobs.has(owner.uid);
    return matches(object) && (name === undefined || (owner?.kind === "Job" && owner.name === name));
  };
  const others = source.types().filter((type) => type !== resources.jobs && !lookupTypes.includes(type));
  const lists = others.map((type) => [type, source.list(type).filter(isSelected)] as const);
  const counts = new ObjectCounts();
  counts.add(resources.jobs, jobs.length);
  for (const [type, { length }] of lists) if (length > 0) counts.add(type, length);
  const uids = uidsOf([
    ...jobs,
    ...(name === undefined ? keptJobs().filter(matches) : []),
    ...lists.flatMap(([, objects]) => objects),
  ]);
  // A failed Job's finding may outlive the Job, so match it by name too.
  const isNamed = ({ kind, namespace, name: own }: Finding["object"]): boolean =>
    selector === undefined && kind === "Job" && own === name && isInNamespaces(namespaces, namespace);
  const findings = all.filter(({ object }) => uids.has(object.uid) || isNamed(object));
  return {
    ...(name !== undefined && { jobs: jobs.map((job) => jobViewOf(job, source, findings, isUnread)) }),
    ...selectLongRunning(jobs, source, evaluated, query),
    objects: counts.byPlural(),
    ...countJobs(jobs, findings, isUnread),
    ...evaluatingAmong(jobs, evaluated),
    findings,
  };
}

/** Selects what an alert names: the owner, the findings that carry its name, and its Jobs with their pods. */
function selectOwners(
  source: ObjectSource,
  evaluated: EvaluatedJobs,
  namespaces: readonly string[],
  typed: string,
): MatchedObjects {
  const { findings: all, isUnread } = evaluated;
  const isNamed = ownerMatcher(typed);
  const owners = new Map<string, OwnerName>();
  const admits = (owner: Pick<OwnerName, "kind" | "name"> | undefined, namespace = ""): boolean => {
    if (!owner || !isNamed(owner) || !isInNamespaces(namespaces, namespace)) return false;
    owners.set(`${namespace} ${owner.kind}`, { kind: owner.kind, namespace, name: owner.name });
    return true;
  };
  for (const type of source.types().filter((one) => ![resources.jobs, resources.pods, ...lookupTypes].includes(one))) {
    for (const { metadata } of source.list(type)) admits({ kind: type.kind, name: metadata.name }, metadata.namespace);
  }
  const own = all.filter(({ object, owner }) => admits(owner, object.namespace) || admits(object, object.namespace));
  const uids = new Set(own.map(({ object }) => object.uid));
  const jobs = source
    .list(resources.jobs)
    .filter((job) => admits(controllerOf(job), job.metadata.namespace) || uids.has(job.metadata.uid));
  const pods = jobs.flatMap(({ metadata }) => source.podsOf(metadata.uid, metadata.namespace));
  for (const uid of uidsOf([...jobs, ...pods])) uids.add(uid);
  const findings = all.filter(({ object }) => uids.has(object.uid));
  const cronJobs = (source.types().includes(resources.cronJobs) ? source.list(resources.cronJobs) : [])
    .filter(
      (one) => !isUndecodable(one) && admits({ kind: "CronJob", name: one.metadata.name }, one.metadata.namespace),
    )
    .map((one) => cronJobViewOf(one, jobs));
  return {
    ...(cronJobs.length > 0 && { cronJobs }),
    owners: [...owners].toSorted(([a], [b]) => compareText(a, b)).map(([, owner]) => owner),
    jobs: jobs.map((job) => jobViewOf(job, source, findings, isUnread)),
    objects: { jobs: jobs.length, pods: pods.length },
    ...countJobs(jobs, findings, isUnread),
    ...evaluatingAmong(jobs, evaluated),
    findings,
  };
}

/** Selects the pods with this name, and what they own. */
function selectPods(
  source: ObjectSource,
  evaluated: EvaluatedJobs,
  namespaces: readonly string[],
  name: string,
): MatchedObjects {
  const pods = source
    .list(resources.pods)
    .filter(({ metadata }) => metadata.name === name && isInNamespaces(namespaces, metadata.namespace));
  // A pod can own Jobs, and selecting it as an owner also returns its own findings.
  const owned = selectOwners(source, evaluated, namespaces, `pod/${name}`);
  const objects = { ...owned.objects, pods: pods.length + (owned.objects["pods"] ?? 0) };
  return { ...owned, pods: pods.map((pod) => podViewOf(pod, source)), objects };
}

function uidsOf(objects: readonly DeepReadonly<KubeObject>[]): ReadonlySet<string> {
  return new Set(objects.map(({ metadata }) => metadata.uid));
}
