// Defines which Jobs do the same work. History, records, alerts, the status page and the dashboard all use this one definition.
//
// A CephCluster has a Job for each node, and Velero has a new Job for each maintenance of each repository. The success of one node or
// repository says nothing about another, while the next maintenance of the same repository does make up for a failed one. So a workload
// is the owner or the namespace, the Job's name and its labels, each without the parts that change from run to run.
import { hash } from "node:crypto";
import { compareText, oneLine } from "../../../library/base/index.ts";
import { controllerOf, type DeepReadonly, type Job, type KubeObject } from "../../../library/kube/index.ts";
import { type RawFinding, shortened } from "../../findings/index.ts";
import { annotationNames, findAnnotation } from "../cluster/annotations.ts";
import { findPatterns, type NameHints } from "./generated-names.ts";
import { createdMs, isRunOfCronJob } from "./job.ts";

export interface JobWorkload {
  /** `NAMESPACE/KIND/NAME`, followed by `/WORK` if the owner or the name has several works. Alerts have these parts as labels. */
  readonly key: string;
  /**
   * The same as `key`, unless that rests on a guess, such as a suffix that only looks random. Only a later run with the same `provenKey`
   * clears a failed Job's finding. One with the same `key` just ends its alert.
   */
  readonly provenKey: string;
  /** The owner's name, or else the Job's, with `*` for each generated part. */
  readonly name: string;
  /** The guessed part may be an ordinary word, so only their specs can show that two such Jobs do the same work. */
  readonly mayBeWord?: boolean;
  /** What the name has besides its generated part, if `name` leaves that out. It may be random, or may say what the Job works on. */
  readonly runName?: string | undefined;
  /** The labels in `key`, which may have had to shorten them. Such as `repo-name=wiki`. */
  readonly labels?: readonly string[];
}

/** Labels that name a run, an attempt or a version, such as `controller-uid`, `run_id`, `try_number` or `helm.sh/chart`. */
const PER_RUN_LABEL =
  /(?:^|[-/._])(?:uid|job[-_]?(?:name|id|uuid)|(?:pipeline|request|trace|workflow)[-_]?(?:id|uuid)|(?:attempt|build|chart|checksum|commit|digest|execution|generation|hash|retry|revision|run|sha|tag|timestamp|try|version)(?:[-_]?(?:count|date|id|name|num|number|uuid))?)$/i;

/** Such as Prefect's `flow-run-name`. */
const RUN_NAME_LABEL = /run[-_]name$/;

/** Labels that are the same for all Jobs of a tool, and would only clutter the name of the work. */
const BOILERPLATE_LABEL = /(?:^|\/)(?:managed-by|heritage)$/;

/** Keeps the name of the work readable in a notification. */
const MAX_WORK_LENGTH = 100;

/** The form of a label's value in Kubernetes, so that the name is safe in an alert, a link and a command. */
const VALID_ANNOTATION = /^[a-z\d](?:[-\w.]{0,61}[a-z\d])?$/i;

const workloads: WeakMap<DeepReadonly<KubeObject>["metadata"], JobWorkload> = new WeakMap();

export function workloadOf(job: DeepReadonly<Job>): JobWorkload {
  const { namespace = "" } = job.metadata;
  const annotated = annotatedWorkload(job);
  if (annotated) return annotated;
  // Most Jobs are runs of CronJobs, and need no entry in the map. A run that a user starts by hand counts too, whatever its name.
  if (isRunOfCronJob(job)) return fixedWorkload(namespace, "CronJob", controllerOf(job)?.name ?? "");
  return workloads.getOrInsertComputed(job.metadata, () => identify(job));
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

function identify(job: DeepReadonly<Job>): JobWorkload {
  const { namespace = "", name, generateName, labels = {} } = job.metadata;
  const owner = controllerOf(job);
  const hints: NameHints = {
    createdMs: createdMs(job),
    generateName,
    hasOwner: owner !== undefined,
    isFromHelm: !owner && labels["app.kubernetes.io/managed-by"] === "Helm",
    runValues: Object.entries(labels).flatMap(([key, value]) => (namesRun(key) ? value : [])),
  };
  if (owner) return identifyOwned(job, owner, hints);
  const { proven, mayBeWord, ...patterns } = findPatterns(name, hints);
  const labeledName = Object.entries(labels).find(
    ([key, value]) => RUN_NAME_LABEL.test(key) && generateName === `${value}-`,
  )?.[1];
  const guessed = labeledName === undefined ? patterns.guessed : "*";
  const runName = labeledName ?? (proven !== name && proven !== guessed ? proven : undefined);
  const keyFor = (pattern: string): string =>
    joinKey(`${namespace}/Job/${pattern}`, selectLastingLabels(job, pattern, pattern));
  const lasting = selectLastingLabels(job, guessed, guessed);
  return { key: keyFor(guessed), provenKey: keyFor(proven), name: guessed, mayBeWord, runName, labels: lasting };
}

/**
 * Whether a label identifies a run. The UID and name labels that Kubernetes adds don't count, because they say nothing
 * about how the name was chosen.
 */
function namesRun(key: string): boolean {
  return PER_RUN_LABEL.test(key) && !/(?:controller-uid|job-name)$/.test(key);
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
  const byName = findPatterns(hide(name), { ...hints, generateName: generateName && hide(generateName) });
  const pattern = byName.guessed;
  const byOwner = findPatterns(owner.name, { createdMs: hints.createdMs, hasOwner: true });
  const guessedOwner = pattern.includes("*") && byOwner.proven === owner.name ? owner.name : byOwner.guessed;
  const keyFor = (ownerName: string): string => {
    const jobName = pattern.replace("@", () => ownerName);
    const isNamedAfterOwner = pattern === "@" || pattern === "@-*";
    const parts = [...(isNamedAfterOwner ? [] : [jobName]), ...selectLastingLabels(job, jobName, owner.name)];
    return joinKey(`${namespace}/${owner.kind}/${ownerName}`, parts);
  };
  return {
    key: keyFor(guessedOwner),
    provenKey: keyFor(owner.name),
    name: guessedOwner,
    mayBeWord: byName.mayBeWord || (byOwner.mayBeWord && guessedOwner !== owner.name),
    labels: selectLastingLabels(
      job,
      pattern.replace("@", () => guessedOwner),
      owner.name,
    ),
  };
}

/**
 * Returns the labels that tell this work from others with the same pattern, as `name=value`. A fixed name needs none, because two Jobs
 * can't share it. Labels that only repeat `shownName` or the generated part of the Job's name are left out.
 */
function selectLastingLabels({ metadata }: DeepReadonly<Job>, pattern: string, shownName: string): readonly string[] {
  if (!pattern.includes("*")) return [];
  const fixedWords = new Set(pattern.split(/[-.]/));
  // Shorter words turn up in other values by chance.
  const generated = new Set(metadata.name.split(/[-.]/).filter((word) => word.length >= 3 && !fixedWords.has(word)));
  return Object.entries(metadata.labels ?? {})
    .flatMap(([key, value]) => {
      if (PER_RUN_LABEL.test(key) || BOILERPLATE_LABEL.test(key)) return [];
      if (value === shownName || `${value}-*` === shownName) return [];
      const repeatsName = value.split(/[-._]/).some((word) => generated.has(word) || isCutOff(word, generated));
      return repeatsName ? [] : `${key.slice(key.indexOf("/") + 1)}=${value}`;
    })
    .toSorted(compareText);
}

/** Whether the name has the start of this long hash. */
function isCutOff(word: string, generated: ReadonlySet<string>): boolean {
  return generated.values().some((part) => part.length >= 12 && word.startsWith(part));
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
