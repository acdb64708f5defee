import { oneLine } from "../../library/base/index.ts";
import {
  controllerOf,
  type DeepReadonly,
  isFinishedJob,
  isUndecodable,
  type Job,
  keyOf,
  type KubeObject,
  type Resource,
  resources,
  type UndecodableObject,
} from "../../library/kube/index.ts";
import type { OwnerRules } from "../objects/index.ts";
import type { CoverageGap } from "../../problems/index.ts";
import { isInNamespaces } from "./scopes.ts";

/** A part of the input that could not be read. */
export interface Unread {
  /** A resource type, such as `jobs.batch`. Or the `files` or the `time` of a dump or recording, or `owners` of Jobs that were skipped. */
  readonly what: string;
  /** Null if it is not limited to one namespace. */
  readonly namespace: string | null;
  /** Whether it may hide a stuck or failed Job, CronJob, pod or named owner. */
  readonly required: boolean;
  /** The first problem, and how many more there are. */
  readonly message: string;
  /** The first problem alone. Only set if there are more. */
  readonly firstProblem?: string;
}

type GroupResource = Pick<Resource, "group" | "resource">;

/** Returns RESOURCE.GROUP, such as `workloads.kueue.x-k8s.io`, or only `events` in the core group. */
export function pluralOf({ group, resource }: GroupResource): string {
  return group === "" ? resource : `${resource}.${group}`;
}

const FILES = "files";
const JOBS = pluralOf(resources.jobs);
const PODS = pluralOf(resources.pods);

/** Collects what could not be read, and knows which Jobs therefore cannot be called healthy. */
export class UnreadParts {
  /** The types that are missing or out of date as a whole. */
  readonly gaps: CoverageGap[] = [];
  readonly #required: ReadonlySet<string>;
  /** One per type and namespace, however many objects are damaged. */
  readonly #parts: Map<string, { readonly first: Unread; readonly messages: Set<string> }> = new Map();
  /** Namespaces whose Jobs or pods are unknown. Undefined means all. */
  readonly #namespaces: Set<string | undefined> = new Set();
  /** UIDs of Jobs that are undecodable, or have such a pod. */
  readonly #jobs: Set<string> = new Set();
  /** Pods of any Job may be missing. */
  #mayLackPods = false;

  /** `ownerRules` are those that the user named. */
  constructor(ownerRules: readonly OwnerRules[] = []) {
    const owners = ownerRules.map(({ resource }) => resource);
    this.#required = new Set([FILES, JOBS, PODS, ...[resources.cronJobs, ...owners].map(pluralOf)]);
  }

  /** Records that the objects of a type are missing or out of date. */
  addType(type: GroupResource, namespace: string | undefined, message: string, isRefused: boolean = false): void {
    const what = pluralOf(type);
    this.gaps.push({ part: what, namespace, isRefused });
    if (what === JOBS || what === PODS) this.#namespaces.add(namespace);
    this.add({ what, namespace: namespace ?? null, required: this.#required.has(what), message });
  }

  /** Records that details about an object that already looks wrong, such as its Events, are missing. */
  addLookup(type: GroupResource, namespace: string | undefined, message: string): void {
    this.add({ what: pluralOf(type), namespace: namespace ?? null, required: false, message });
  }

  /** Records that the evaluation of a Job still waits for an uncached read. */
  addHeldBack(metadata: Pick<KubeObject["metadata"], "namespace" | "name" | "uid">): void {
    this.#jobs.add(metadata.uid);
    const message = oneLine(`Job ${keyOf(metadata)} is still being evaluated: try again in a few seconds`);
    this.add({ what: JOBS, namespace: metadata.namespace ?? null, required: true, message });
  }

  /** Records that a dump does not contain a type. */
  addAbsent(type: GroupResource, message: string, required: boolean = false): void {
    this.add({ what: pluralOf(type), namespace: null, required, message });
  }

  /** Records that the API server does not serve Jobs or pods. Ignores other types, because Jobs can be evaluated without them. */
  addNotServed(type: GroupResource, message: string): void {
    if (![JOBS, PODS].includes(pluralOf(type))) return;
    this.#namespaces.add(undefined);
    this.addAbsent(type, message);
  }

  addObject(
    type: GroupResource & Pick<Resource, "kind">,
    undecodable: UndecodableObject,
    message: string = describeUndecodable(type, undecodable),
  ): void {
    const { object } = undecodable;
    const what = pluralOf(type);
    const job = object && (what === JOBS ? object.metadata.uid : what === PODS && controllerOf(object)?.uid);
    if (job) this.#jobs.add(job);
    this.#mayLackPods ||= what === PODS && !object;
    this.add({ what, namespace: object?.metadata.namespace ?? null, required: this.#required.has(what), message });
  }

  /** Records that a file or a part of it was skipped. It may have contained any object. */
  addFile(message: string): void {
    this.#mayLackPods = true;
    this.add({ what: FILES, namespace: null, required: true, message });
  }

  /** Records a gap or a skipped line in a recording that does not make its findings wrong. */
  addRemark(message: string): void {
    this.add({ what: FILES, namespace: null, required: false, message });
  }

  /** Records that a type that controls Jobs was discovered, but is not evaluated. */
  addOwners(message: string): void {
    this.add({ what: "owners", namespace: null, required: false, message });
  }

  add(first: Unread): void {
    const key = `${first.what} ${first.namespace} ${first.required}`;
    this.#parts.getOrInsertComputed(key, () => ({ first, messages: new Set<string>() })).messages.add(first.message);
  }

  /** False if `hides` is false for every Job. */
  get mayHideJobs(): boolean {
    return this.#jobs.size > 0 || this.#namespaces.size > 0 || this.#mayLackPods;
  }

  /** Whether the Job or one of its pods could not be read. `podsRead` counts those that could. */
  hides(job: DeepReadonly<Job>, podsRead?: () => number): boolean {
    if (this.#parts.size === 0) return false;
    const { uid, namespace } = job.metadata;
    if (this.#jobs.has(uid) || this.#namespaces.has(undefined) || this.#namespaces.has(namespace)) return true;
    return this.#mayLackPods && podsRead !== undefined && lacksPods(job, podsRead());
  }

  list(): readonly Unread[] {
    return Array.from(this.#parts.values(), ({ first, messages: { size } }) => {
      return size > 1
        ? { ...first, message: `${first.message} (and ${size - 1} more)`, firstProblem: first.message }
        : first;
    });
  }
}

export function describeUndecodable({ kind }: Pick<Resource, "kind">, { object, why }: UndecodableObject): string {
  return oneLine(`${kind} ${object ? keyOf(object.metadata) : "without a name"} cannot be decoded: ${why}`);
}

/** Whether the status of a Job counts more pods than were read. */
function lacksPods(job: DeepReadonly<Job>, podsRead: number): boolean {
  return !isUndecodable(job) && (job.status.active ?? 0) > podsRead && !isFinishedJob(job);
}

/** Whether the state of a Job depends on pods that its status counts. */
export function countsPods(job: DeepReadonly<Job>): boolean {
  return !isUndecodable(job) && Boolean(job.status.active || job.status.terminating) && !isFinishedJob(job);
}

/** Returns the parts that concern these namespaces. */
export function unreadIn(parts: readonly Unread[], namespaces: readonly string[]): readonly Unread[] {
  return parts.filter(({ namespace }) => namespace === null || isInNamespaces(namespaces, namespace));
}

/** Returns the parts that a list of CronJobs and their runs depends on. */
export function unreadOfCronJobs(parts: readonly Unread[]): readonly Unread[] {
  return parts.filter(({ what }) => [FILES, JOBS, pluralOf(resources.cronJobs)].includes(what));
}
