// Reads a custom resource that controls Jobs, whatever its schema. The owner rules say where to look.
//
// Suppose that an operator runs one Job for each Terraform apply, and reports the result in a Ready condition. This
// file reduces that status to a phase, such as `progressing`, and finds the object's Jobs, so that the checks can
// compare the two.
import { compareText, isRecord, oneLine } from "../../../library/base/index.ts";
import {
  type Condition,
  type DeepReadonly,
  defineResource,
  isFinishedJob,
  type Job,
  type KubeObject,
  project,
  type Resource,
  resources,
} from "../../../library/kube/index.ts";
import { annotationNames } from "../cluster/annotations.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";
import { type NextStep, quoted, readEvents, type Since, sinceOf } from "../../findings/index.ts";
import { enclosingField, checkDepth } from "../../expressions/index.ts";
import { ownerPath, pathsOf } from "./fields.ts";
import type { OwnerRules } from "./rules.ts";

/** A custom resource that controls Jobs. The cache keeps only the fields that its rules name. */
export interface OwnerObject extends KubeObject {
  readonly spec?: unknown;
  readonly status?: unknown;
}

const CONDITIONS = "status.conditions";
const OBSERVED_GENERATION = "status.observedGeneration";
const PAUSED = "spec.paused";

/** Defines the resource type of the owner, with only the fields that its rules need. */
export function ownerResource(rules: OwnerRules): Resource<OwnerObject> {
  const paths = [...[CONDITIONS, OBSERVED_GENERATION, PAUSED].map(ownerPath), ...pathsOf(rules)];
  const read = (json: unknown): OwnerObject => {
    // Try every path now. If one throws, the object counts as undecodable, instead of breaking a check later.
    for (const path of paths) path(json);
    return checkDepth(project(json, { keep: paths.map((path) => enclosingField(path, json)) }), "it");
  };
  // `read` drops the other fields. `keep` only prevents rules with different paths from sharing a cache.
  const keep = paths.map(({ text }) => text);
  return { ...defineResource<OwnerObject>({ ...rules.resource, keep }), read };
}

function ownerValue(object: DeepReadonly<OwnerObject>, path: string): unknown {
  return ownerPath(path)(object)[0];
}

/** Returns the first value at a path if it is a string that is not empty. */
export function ownerText(object: DeepReadonly<OwnerObject>, path: string | undefined): string | undefined {
  const value = path === undefined ? undefined : ownerValue(object, path);
  return typeof value === "string" && value !== "" ? value : undefined;
}

/** Returns the valid entries of `status.conditions`. A custom resource may have any schema there. */
export function conditionsOf(object: DeepReadonly<OwnerObject>): readonly DeepReadonly<Condition>[] {
  const value = ownerValue(object, CONDITIONS);
  return Array.isArray(value) ? value.filter(isCondition) : [];
}

function isCondition(value: unknown): value is Condition {
  if (!isRecord(value)) return false;
  const { type, status, reason = "", message = "", lastTransitionTime = "" } = value;
  return [type, status, reason, message, lastTransitionTime].every((field) => typeof field === "string");
}

export function conditionSince({ type, lastTransitionTime }: DeepReadonly<Condition>): Since | undefined {
  return sinceOf(lastTransitionTime, `condition ${oneLine(type)}`);
}

/** Whether `status.observedGeneration` is behind, so the status describes an older spec. */
export function isBehind(object: DeepReadonly<OwnerObject>): boolean {
  const observed = ownerValue(object, OBSERVED_GENERATION);
  return typeof observed === "number" && observed < (object.metadata.generation ?? 0);
}

export function isPaused(object: DeepReadonly<OwnerObject>): boolean {
  return ownerValue(object, PAUSED) === true || object.metadata.annotations?.[annotationNames.paused] !== undefined;
}

/** The progress that an owner's status reports. */
export interface OwnerPhase {
  readonly phase: "ready" | "progressing" | "failed" | "other";
  /** The condition or phase itself: `Ready=False (Provisioning)`. */
  readonly text: string;
  readonly since: Since | undefined;
}

/** Returns undefined if the status has neither a known condition nor a phase. */
export function phaseOf(object: DeepReadonly<OwnerObject>, rules: OwnerRules): OwnerPhase | undefined {
  const ready = conditionsOf(object).find(({ type }) => rules.ready.includes(type));
  if (ready) {
    const { type, status, reason = "" } = ready;
    const text = `${type}=${status}${reason ? ` (${reason})` : ""}`;
    return { phase: status === "True" ? "ready" : classifyPhase(reason, rules), text, since: conditionSince(ready) };
  }
  const phase = ownerText(object, rules.phase);
  return phase === undefined ? undefined : { phase: classifyPhase(phase, rules), text: phase, since: undefined };
}

function classifyPhase(word: string, { working }: OwnerRules): OwnerPhase["phase"] {
  if (working.includes(word)) return "progressing";
  return /fail|error/i.test(word) ? "failed" : "other";
}

/** Something that the owner waits for by design. */
export interface OwnerWait {
  readonly reason: string;
  /** Name of the interval after which its controller checks again. */
  readonly interval: string;
  readonly condition: DeepReadonly<Condition>;
}

export function ownerWait(object: DeepReadonly<OwnerObject>, { waits }: OwnerRules): OwnerWait | undefined {
  for (const condition of conditionsOf(object)) {
    const { status, reason = "" } = condition;
    const interval = Object.hasOwn(waits, reason) ? waits[reason] : undefined;
    if (status !== "True" && interval !== undefined) return { reason, interval, condition };
  }
  return undefined;
}

/** Returns a line of evidence if the owner waits for something. */
export function waitLines(object: DeepReadonly<OwnerObject>, rules: OwnerRules): readonly string[] {
  const wait = ownerWait(object, rules);
  return wait ? [`waits: ${quoted(wait.reason)}, next check after ${wait.interval}`] : [];
}

/** A step that shows the conditions and events of an owner. */
export function ownerEvents(object: DeepReadonly<OwnerObject>, { resource }: OwnerRules): NextStep {
  return readEvents(resource.kind, object, resource.resource);
}

/** The longest valid label value. Controllers hash longer names, so we can only find those Jobs by owner reference. */
const MAX_LABEL_LENGTH = 63;

/** Returns the owner's Jobs, the newest first. Undefined if they are not known. */
export function jobsOfOwner(
  { metadata }: DeepReadonly<OwnerObject>,
  { resource, jobs: { kindLabel, nameLabel } }: OwnerRules,
  cluster: ClusterView,
): readonly DeepReadonly<Job>[] | undefined {
  if (!cluster.knowsJobsOf(metadata.uid)) return undefined;
  const owned = cluster.jobsOf(metadata.uid);
  if (nameLabel === undefined || metadata.name.length > MAX_LABEL_LENGTH) return owned.toSorted(newestJobFirst);
  const { namespace = "", name } = metadata;
  const labeled = cluster.byLabel(resources.jobs, { namespace, label: nameLabel, value: name });
  if (!labeled) return undefined;
  const sameKind = labeled.filter(({ metadata: { labels } }) => {
    return kindLabel === undefined || labels?.[kindLabel] === resource.kind;
  });
  return [...new Map([...owned, ...sameKind].map((job) => [job.metadata.uid, job])).values()].toSorted(newestJobFirst);
}

function newestJobFirst({ metadata: a }: DeepReadonly<Job>, { metadata: b }: DeepReadonly<Job>): number {
  const createdMs = ({ creationTimestamp = "" }: typeof a): number => Date.parse(creationTimestamp) || 0;
  return createdMs(b) - createdMs(a) || compareText(b.name, a.name);
}

/** Whether the Job's label, or a word in its name if the rules have no label, is one of these operations. */
export function hasOp(job: DeepReadonly<Job>, ops: readonly string[], { jobs: { opLabel } }: OwnerRules): boolean {
  const { labels, name } = job.metadata;
  if (opLabel !== undefined) return ops.includes(labels?.[opLabel] ?? "");
  return name.split(/[-.]/).some((word) => ops.includes(word));
}

export function isRunning(job: DeepReadonly<Job>): boolean {
  return !isFinishedJob(job);
}
