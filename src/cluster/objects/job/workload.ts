// Names the work that a Job does, going by that Job alone. History, records, alerts, the status page and the dashboard all use these names.
//
// A CephCluster has a Job for each node, and Velero has a new Job for each maintenance of each repository. The success of one node or
// repository says nothing about another, while the next maintenance of the same repository does make up for a failed one. So a workload
// is the owner or the namespace, the Job's name and its labels, each without its generated parts. If that leaves a part that differs
// from run to run, same-work.ts finds out by comparing the Jobs.
import { hash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { crc32 } from "node:zlib";
import { BoundedMap, compareText, oneLine } from "../../../library/base/index.ts";
import { controllerOf, type DeepReadonly, type Job, type KubeObject } from "../../../library/kube/index.ts";
import { type RawFinding, shortened } from "../../findings/index.ts";
import { annotationNames, findAnnotation } from "../cluster/annotations.ts";
import { findPatterns, type NameHints } from "./generated-names.ts";
import { createdMs, isRunOfCronJob } from "./job.ts";

export interface JobWorkload {
  /** `NAMESPACE/KIND/NAME`, followed by `/WORK` if the owner or the name has several workloads. Alerts have these parts as labels. */
  readonly key: string;
  /**
   * The same as `key`, unless that rests on a guess, such as a suffix that only looks random. Only a later run with the same `provenKey`
   * clears a failed Job's finding. One with the same `key` just ends its alert.
   */
  readonly provenKey: string;
  /** The owner's name, or else the Job's, with `*` for each generated part. */
  readonly name: string;
  /** What the name has besides its generated part, if `name` leaves that out. It may be random, or may say what the Job works on. */
  readonly runName?: string | undefined;
  /** The Job's name with `*` for each generated part, and `@` for its owner's name. Undefined if a CronJob or the annotation names the work. */
  readonly pattern?: string;
  /** The labels in `key`, which may have had to shorten them. Such as `repo-name=wiki`. */
  readonly labels?: readonly string[];
}

/** Labels that name a run, an attempt or a version. Only its name tells `build=42` from `tenant=42`. */
const PER_RUN_LABEL =
  /(?:^|[-/._])(?:uid|job[-_]?(?:name|id|uuid)|(?:pipeline|request|trace|workflow)[-_]?(?:id|uuid)|(?:attempt|build|chart|checksum|commit|digest|execution|generation|hash|retry|revision|run|sha|tag|timestamp|try|version)(?:[-_]?(?:count|date|id|name|num|number|uuid))?)$/i;

/** Such as Prefect's `flow-run-name`. */
const RUN_NAME_LABEL = /run[-_]name$/;

/** Labels that are the same for all Jobs of a tool, or that Kubernetes gives every Job. They would only clutter the name of the work. */
const BOILERPLATE_LABEL = /(?:^|\/)(?:managed-by|heritage|controller-uid|job-name)$/;

/** Keeps the name of the work readable in a notification. */
const MAX_WORK_LENGTH = 100;

/** The form of a label's value in Kubernetes, so that the name is safe in an alert, a link and a command. */
const VALID_ANNOTATION = /^[a-z\d](?:[-\w.]{0,61}[a-z\d])?$/i;

type JobMetadata = DeepReadonly<KubeObject>["metadata"];

const workloads: WeakMap<JobMetadata, JobWorkload> = new WeakMap();

/** The last state of each recent Job, by UID. Most updates only change its status, and reading a name takes longer than decoding a Job. */
const recent: BoundedMap<string, JobMetadata> = new BoundedMap(500);

export function workloadOf(job: DeepReadonly<Job>): JobWorkload {
  const { namespace = "" } = job.metadata;
  const annotated = annotatedWorkload(job);
  if (annotated) return annotated;
  // Most Jobs are runs of CronJobs, and need no entry in the map. A run that a user starts by hand counts too, whatever its name.
  if (isRunOfCronJob(job)) return fixedWorkload(namespace, "CronJob", controllerOf(job)?.name ?? "");
  return workloads.getOrInsertComputed(job.metadata, (metadata) => {
    const before = recent.peek(metadata.uid);
    if (before && hasSameNames(before, metadata)) return workloads.get(before) ?? identify(job);
    recent.set(metadata.uid, metadata);
    return identify(job);
  });
}

function hasSameNames(a: JobMetadata, b: JobMetadata): boolean {
  const isSame = (field: keyof JobMetadata): boolean => a[field] === b[field] || isDeepStrictEqual(a[field], b[field]);
  return (["name", "namespace", "generateName", "creationTimestamp", "labels", "ownerReferences"] as const).every(
    isSame,
  );
}

/** Returns the workload that the annotation of a Job, or of a CronJob's Job template, names. Undefined without a valid one. */
export function annotatedWorkload(object: DeepReadonly<KubeObject>): JobWorkload | undefined {
  const found = findAnnotation(object, annotationNames.workload);
  const reachesJobs =
    "jobTemplate" in ((object as Partial<DeepReadonly<Job>>).spec ?? {})
      ? found?.path === ".spec.jobTemplate.metadata.annotations"
      : true;
  if (!found || !reachesJobs || !VALID_ANNOTATION.test(found.text)) return undefined;
  return fixedWorkload(object.metadata.namespace ?? "", "Job", found.text);
}

/** Returns a warning if the Job's annotation is invalid, and therefore ignored. */
export function checkWorkloadAnnotation({ metadata }: DeepReadonly<Job>): string | undefined {
  const text = metadata.annotations?.[annotationNames.workload];
  if (text === undefined || VALID_ANNOTATION.test(text)) return undefined;
  const job = oneLine(`${metadata.namespace ?? ""}/${metadata.name}`);
  return `ignoring the invalid ${annotationNames.workload} annotation of Job ${job}: use up to 63 letters, digits, "-", "_" or ".", starting and ending with a letter or digit`;
}

function fixedWorkload(namespace: string, kind: string, name: string): JobWorkload {
  const key = `${namespace}/${kind}/${name}`;
  return { key, provenKey: key, name };
}

export function isFromHelm(job: DeepReadonly<Job>): boolean {
  return !controllerOf(job) && job.metadata.labels?.["app.kubernetes.io/managed-by"] === "Helm";
}

function identify(job: DeepReadonly<Job>): JobWorkload {
  const { namespace = "", name, generateName, labels = {} } = job.metadata;
  const owner = controllerOf(job);
  const hints: NameHints = {
    createdMs: createdMs(job),
    generateName,
    hasOwner: owner !== undefined,
    isFromHelm: isFromHelm(job),
    runValues: Object.entries(labels).flatMap(([key, value]) =>
      PER_RUN_LABEL.test(key) && !BOILERPLATE_LABEL.test(key) ? value : [],
    ),
  };
  if (owner) return identifyOwned(job, owner, hints);
  const { proven, ...patterns } = findPatterns(name, hints);
  const labeledName = Object.entries(labels).find(
    ([key, value]) => RUN_NAME_LABEL.test(key) && generateName === `${value}-`,
  )?.[1];
  const guessed = labeledName === undefined ? patterns.guessed : "*";
  const runName = labeledName ?? (proven !== name && proven !== guessed ? proven : undefined);
  const lasting = selectLastingLabels(job, guessed, guessed);
  const key = joinKey(`${namespace}/Job/${guessed}`, lasting);
  const provenKey =
    proven === guessed ? key : joinKey(`${namespace}/Job/${proven}`, selectLastingLabels(job, proven, proven));
  return { key, provenKey, name: guessed, runName, pattern: guessed, labels: lasting };
}

/**
 * Identifies the workload of a Job with an owner. An owner's Jobs with the same name pattern are the same work, even if
 * the pattern is a guess.
 *
 * The owner's name may be generated too, since K8up creates an owner for each run. But a machine with a random name is
 * a lasting owner. So we only guess that the owner is generated if the rest of the Job's name has no generated part.
 */
function identifyOwned(job: DeepReadonly<Job>, owner: { kind: string; name: string }, hints: NameHints): JobWorkload {
  const { namespace = "", name, generateName } = job.metadata;
  // The placeholder keeps the owner's name from being read as a part of the Job's.
  const hide = (text: string): string => `-${text}-`.replace(`-${owner.name}-`, "-@-").slice(1, -1);
  const pattern = findPatterns(hide(name), { ...hints, generateName: generateName && hide(generateName) }).guessed;
  const byOwner = findPatterns(owner.name, { createdMs: hints.createdMs, hasOwner: true });
  const guessedOwner = pattern.includes("*") && byOwner.proven === owner.name ? owner.name : byOwner.guessed;
  const labels = selectLastingLabels(
    job,
    pattern.replace("@", () => guessedOwner),
    owner.name,
  );
  const keyFor = (ownerName: string): string => {
    const jobName = pattern === "@" || pattern === "@-*" ? [] : [pattern.replace("@", () => ownerName)];
    return joinKey(`${namespace}/${owner.kind}/${ownerName}`, [...jobName, ...labels]);
  };
  return { key: keyFor(guessedOwner), provenKey: keyFor(owner.name), name: guessedOwner, pattern, labels };
}

/**
 * Returns the labels that tell this work from others with the same pattern, as `name=value`. A fixed name needs none, because two Jobs
 * can't share it. Labels that only repeat `shownName` or the generated part of the Job's name are left out. So are versions,
 * hashes and UUIDs, which may be new in each run: see input-results.ts.
 */
function selectLastingLabels(job: DeepReadonly<Job>, pattern: string, shownName: string): readonly string[] {
  if (!pattern.includes("*")) return [];
  const fixedWords = new Set(pattern.split(/[-.]/));
  // Shorter words turn up in other values by chance.
  const generated = new Set(
    job.metadata.name.split(/[-.]/).filter((word) => word.length >= 3 && !fixedWords.has(word)),
  );
  return ownLabelsOf(job)
    .flatMap(([key, value]) => {
      if (value === shownName || `${value}-*` === shownName) return [];
      if (value.split(/[-._]/).some((word) => generated.has(word))) return [];
      const lasting = lastingPartOf(value, job);
      return lasting === "*" ? [] : `${key.slice(key.indexOf("/") + 1)}=${lasting}`;
    })
    .toSorted(compareText);
}

/** Returns the labels that may say what a Job works on. */
export function ownLabelsOf({ metadata: { labels = {} } }: DeepReadonly<Job>): readonly [key: string, value: string][] {
  return Object.entries(labels).filter(([key]) => !PER_RUN_LABEL.test(key) && !BOILERPLATE_LABEL.test(key));
}

/** Returns a label's value with `*` for its first generated part and all that follows, such as `checkout-*`. */
export function lastingPartOf(value: string, job: DeepReadonly<Job>): string {
  if (!/\d/.test(value)) return value;
  const name = `x-${value.toLowerCase().replaceAll("_", "-")}`.replace(/(?<=-)(?:v\d+$|v?\d+\.\d.*)/, "*");
  const { proven, guessed } = findPatterns(name, { createdMs: createdMs(job), hasOwner: value.length < 32 });
  // A number may be a customer's, however long it is.
  const star = (/^[-a-z]+\d+$/.test(name) ? proven : guessed).indexOf("*");
  return star === -1 ? value : `${value.slice(0, star - 2)}*`;
}

/** Like the workload's `labels`, but also for a name that looks fixed. */
export function lastingLabelsOf(job: DeepReadonly<Job>): readonly string[] {
  const { key, name, labels = [] } = workloadOf(job);
  if (key.includes("*")) return labels;
  return selectLastingLabels(job, `${job.metadata.name}-*`, controllerOf(job)?.name ?? name);
}

/**
 * Returns a hash of what is more likely to name a subject than a run: the labels, and the numbered words of the names, as in `shard-1`
 * or `db2`. It leaves out an end that may be random, or that counts the retries of a generated name.
 */
export function subjectHashOf(job: DeepReadonly<Job>): number {
  const { name, pattern = "" } = workloadOf(job);
  const words = [name, pattern].flatMap((text) => text.replace(/-(?:[a-z\d]{4,}|\*-\d\d?)$/, "").split("-"));
  return crc32(String([...words.filter((word) => /^(?:[a-z]{2,})?\d{1,3}$/.test(word)), ...lastingLabelsOf(job)]));
}

function joinKey(owner: string, parts: readonly string[]): string {
  if (parts.length === 0) return owner;
  const work = parts.join(", ");
  if (work.length <= MAX_WORK_LENGTH) return `${owner}/${work}`;
  // Two works may differ only in what is cut off.
  return `${owner}/${shortened(work, MAX_WORK_LENGTH)} ${hash("sha256", work).slice(0, 6)}`;
}

/** Returns the keys of the labels without which the Job would belong to another workload. */
export function identifyingLabels(job: DeepReadonly<Job>): readonly string[] {
  const { key, provenKey } = workloadOf(job);
  let needed = Object.entries(job.metadata.labels ?? {});
  for (const label of needed) {
    const others = needed.filter((other) => other !== label);
    const without = workloadOf({ ...job, metadata: { ...job.metadata, labels: Object.fromEntries(others) } });
    if (without.key === key && without.provenKey === provenKey) needed = others;
  }
  return needed.map(([name]) => name);
}

/** Whether only a guess links the Job to the others of its workload. */
export function isGuessedWorkload(job: DeepReadonly<Job>): boolean {
  const { key, provenKey } = workloadOf(job);
  return key !== provenKey;
}

/** Returns the pattern of a Job's name, such as `backup-*`, if the Job has no owner and a part of its name is generated. */
export function namePatternOf(job: DeepReadonly<Job>): string | undefined {
  const name = controllerOf(job) ? "" : workloadOf(job).name;
  return name.includes("*") ? name : undefined;
}

/** A failure is reported for the owner, so Jobs without one use the pattern of their names. */
export function ownerByPattern(job: DeepReadonly<Job>): Pick<RawFinding, "owner"> {
  const name = namePatternOf(job);
  return name === undefined ? {} : { owner: { kind: "Job", name } };
}

/**
 * Returns the key under which `jobsOf` lists the Job: its owner's UID, or else its workload's key. Undefined for a fixed name, which no
 * other Job can have at the same time.
 */
export function listKeyOf(job: DeepReadonly<Job>): string | undefined {
  const owner = controllerOf(job);
  if (owner) return owner.uid;
  const { key, name } = workloadOf(job);
  return name === job.metadata.name && !annotatedWorkload(job) ? undefined : key;
}

/** Whether a key from `listKeyOf` belongs to Jobs without an owner. */
export function isOwnerless(listKey: string): boolean {
  return listKey.includes("/Job/");
}
