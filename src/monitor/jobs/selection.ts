import { omitUndefined } from "../../runtime/base/index.ts";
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
import {
  countJobs,
  type Finding,
  type FindingGroup,
  groupsOf,
  type JobCounts,
  ObjectCounts,
} from "../findings/index.ts";
import { conditionOf } from "../objects/index.ts";
import { timelineOf } from "./evaluation/evaluate-object.ts";

/** The objects that an answer is about. All others are evaluated too, because a check compares an object with them. */
export interface Selection {
  /** Defaults to all. */
  readonly namespaces?: readonly string[];
  /** A label selector. */
  readonly selector?: string | undefined;
  /** The name of a Job. */
  readonly name?: string | undefined;
}

/** A Job that was selected by its name, whether or not it has a finding. */
export interface JobView {
  readonly namespace: string;
  readonly name: string;
  readonly owner: Finding["owner"] | null;
  /** Where it counts in `counts`. */
  readonly state: keyof JobCounts["counts"];
  /** The reason and message of its condition Failed. */
  readonly failure: string | null;
  /** The counts in its status. Null if it cannot be decoded. */
  readonly pods: Readonly<Record<"active" | "succeeded" | "failed", number>> | null;
  readonly timeline: Finding["timeline"];
}

/** Result in the shape of `/api/v1/jobs`. */
export interface EvaluationAnswer extends JobCounts {
  /** Number of objects by resource. */
  readonly objects: Readonly<Record<string, number>>;
  /** Worst first, then oldest. */
  readonly findings: readonly Finding[];
  readonly groups: readonly FindingGroup[];
  /** Only if the selection has one. */
  readonly selector?: string;
  /** Only if the selection has a name: the Jobs with that name. */
  readonly jobs?: readonly JobView[];
}

interface Evaluated {
  /** A type may have several lists. */
  readonly lists: readonly (readonly [Resource, readonly DeepReadonly<KubeObject>[]])[];
  readonly findings: readonly Finding[];
  readonly isUnread: (job: DeepReadonly<Job>) => boolean;
  /** The last states of failed Jobs, whose findings may outlast them. */
  readonly keptJobs?: readonly DeepReadonly<Job>[];
}

/** Whether it selects by more than namespaces. */
export function isNarrow({ selector, name }: Selection): boolean {
  return selector !== undefined || name !== undefined;
}

/** Returns the findings and counts of the selected objects. What a Job controls, such as its pods, is selected with it. Throws `BAD_SELECTOR`. */
export function selectedAnswer(given: Evaluated, selection: Selection): EvaluationAnswer {
  const { lists, findings: all, isUnread, keptJobs = [] } = given;
  const { namespaces = [], selector, name } = selection;
  const isIn = (namespace = ""): boolean => namespaces.length === 0 || namespaces.includes(namespace);
  const hasLabels = parseLabelSelector(selector ?? "");
  const matches = ({ metadata }: DeepReadonly<KubeObject>): boolean =>
    isIn(metadata.namespace) && hasLabels(metadata.labels);
  const allJobs = objectsOf(resources.jobs, lists);
  const jobs = allJobs.filter((job) => matches(job) && (name === undefined || job.metadata.name === name));
  const [knownJobs, selectedJobs] = [uidsOf(allJobs), uidsOf(jobs)];
  const isSelected = (object: DeepReadonly<KubeObject>): boolean => {
    const owner = controllerOf(object);
    if (owner && knownJobs.has(owner.uid)) return selectedJobs.has(owner.uid);
    return matches(object) && (name === undefined || (owner?.kind === "Job" && owner.name === name));
  };
  const selected = lists.map(([type, objects]) => {
    return [type, type === resources.jobs ? [] : objects.filter(isSelected)] as const;
  });
  const counts = new ObjectCounts();
  counts.add(resources.jobs, jobs.length);
  for (const [type, { length }] of selected) if (length > 0) counts.add(type, length);
  const uids = uidsOf([
    ...jobs,
    ...(name === undefined ? keptJobs.filter(matches) : []),
    ...selected.flatMap(([, objects]) => objects),
  ]);
  // The finding of a failed Job may outlast it.
  const isNamed = ({ kind, namespace, name: own }: Finding["object"]): boolean =>
    selector === undefined && kind === "Job" && own === name && isIn(namespace);
  const findings = all.filter(({ object }) => uids.has(object.uid) || isNamed(object));
  const evaluated = { lists: selected, findings, isUnread };
  return {
    ...omitUndefined({ selector, jobs: name === undefined ? undefined : jobs.map((job) => viewOf(job, evaluated)) }),
    objects: counts.byPlural(),
    ...countJobs([jobs], findings, isUnread),
    findings,
    groups: groupsOf(findings),
  };
}

function objectsOf<T extends KubeObject>(resource: Resource<T>, lists: Evaluated["lists"]): readonly DeepReadonly<T>[] {
  return lists.flatMap(([type, objects]) => (type === resource ? (objects as readonly DeepReadonly<T>[]) : []));
}

function uidsOf(objects: readonly DeepReadonly<KubeObject>[]): ReadonlySet<string> {
  return new Set(objects.map(({ metadata }) => metadata.uid));
}

function viewOf(job: DeepReadonly<Job>, { lists, findings, isUnread }: Evaluated): JobView {
  const { namespace = "", name } = job.metadata;
  const owner = controllerOf(job);
  const { counts } = countJobs([[job]], findings, isUnread);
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
