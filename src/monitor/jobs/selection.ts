import {
  controllerOf,
  type DeepReadonly,
  isUndecodable,
  type Job,
  type KubeObject,
  parseLabelSelector,
  type Pod,
  type Resource,
  resources,
} from "../../runtime/kube/index.ts";
import { countJobs, type Finding, groupsOf, ObjectCounts } from "../findings/index.ts";
import { conditionOf } from "../objects/index.ts";
import { type AnswerBase, isInNamespaces, lookupTypes, type Source } from "../sources/index.ts";
import type { JobsAnswer, JobsQuery, JobView } from "./answer.ts";
import { timelineOf } from "./evaluation/evaluate-object.ts";
import type { JobsEvaluation } from "./evaluation/evaluation.ts";

type Selected = Omit<JobsAnswer, keyof AnswerBase>;

interface Evaluated {
  readonly findings: readonly Finding[];
  readonly isUnread: (job: DeepReadonly<Job>) => boolean;
  readonly keptJobs: JobsEvaluation["keptJobs"];
}

type Lists = readonly (readonly [Resource, readonly DeepReadonly<KubeObject>[]])[];

/** Whether it selects by more than namespaces. */
export function isNarrow({ selector, name }: JobsQuery): boolean {
  return selector !== undefined || name !== undefined;
}

/** Returns the findings and counts of the selected objects. Throws `BAD_SELECTOR`. */
export function select(source: Source, evaluated: Evaluated, query: JobsQuery): Selected {
  const { namespaces = [], selector, name } = query;
  if (selector || name !== undefined) return selectObjects(source, evaluated, query);
  const findings = evaluated.findings.filter(({ object }) => isInNamespaces(namespaces, object.namespace));
  const all = source.list(resources.jobs);
  const jobs =
    namespaces.length === 0 ? all : all.filter(({ metadata }) => isInNamespaces(namespaces, metadata.namespace));
  const objects = countObjects(source, namespaces);
  return { objects, ...countJobs(jobs, findings, evaluated.isUnread), findings, groups: groupsOf(findings) };
}

/** Types that only explain others are left out if they have no objects. */
export function countObjects(source: Source, namespaces: readonly string[]): JobsAnswer["objects"] {
  const counts = new ObjectCounts();
  for (const type of source.types()) {
    const count = source.count(type, namespaces) ?? 0;
    if (count > 0 || !lookupTypes.includes(type)) counts.add(type, count);
  }
  return counts.byPlural();
}

/** What a Job controls, such as its pods, is selected with it. */
function selectObjects(source: Source, evaluated: Evaluated, { namespaces = [], selector, name }: JobsQuery): Selected {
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
  // The finding of a failed Job may outlast it.
  const isNamed = ({ kind, namespace, name: own }: Finding["object"]): boolean =>
    selector === undefined && kind === "Job" && own === name && isInNamespaces(namespaces, namespace);
  const findings = all.filter(({ object }) => uids.has(object.uid) || isNamed(object));
  return {
    ...(name !== undefined && { jobs: jobs.map((job) => viewOf(job, lists, { findings, isUnread })) }),
    objects: counts.byPlural(),
    ...countJobs(jobs, findings, isUnread),
    findings,
    groups: groupsOf(findings),
  };
}

function objectsOf<T extends KubeObject>(resource: Resource<T>, lists: Lists): readonly DeepReadonly<T>[] {
  return lists.flatMap(([type, objects]) => (type === resource ? (objects as readonly DeepReadonly<T>[]) : []));
}

function uidsOf(objects: readonly DeepReadonly<KubeObject>[]): ReadonlySet<string> {
  return new Set(objects.map(({ metadata }) => metadata.uid));
}

function viewOf(job: DeepReadonly<Job>, lists: Lists, { findings, isUnread }: Omit<Evaluated, "keptJobs">): JobView {
  const { namespace = "", name } = job.metadata;
  const owner = controllerOf(job);
  const { counts } = countJobs([job], findings, isUnread);
  const [state] = Object.entries(counts).find(([, count]) => count > 0) as [JobView["state"], number];
  const known = { namespace, name, owner: owner ? { kind: owner.kind, name: owner.name } : null, state };
  if (isUndecodable(job)) return { ...known, failure: null, pods: null, timeline: [] };
  const failure = conditionOf(job, "Failed");
  const { active = 0, succeeded = 0, failed = 0 } = job.status;
  const podsOf = (uid: string): readonly DeepReadonly<Pod>[] =>
    objectsOf(resources.pods, lists).filter((pod) => controllerOf(pod)?.uid === uid);
  return {
    ...known,
    failure: [failure?.reason, failure?.message].filter(Boolean).join(": ") || null,
    pods: { active, succeeded, failed },
    timeline: timelineOf(resources.jobs, job, { podsOf }),
  };
}
