import { crc32 } from "node:zlib";
import {
  controllerOf,
  type DeepReadonly,
  type Job,
  splitInputHash,
  splitTemplateDigest,
  type TemplateParts,
} from "../../../library/kube/index.ts";
import { hookPhasesOf } from "../causes/hooks.ts";
import { WORD } from "./generated-names.ts";
import { conditionOf, createdMs, finishedSince, isRunOfCronJob } from "./job.ts";
import { isFromHelm, lastingPartOf, ownLabelsOf, subjectHashOf, workloadOf } from "./workload.ts";

/** Work counts as frequent if it runs at least every half hour. The extra minute allows for varying durations. */
export const MAX_FREQUENT_INTERVAL_MS: number = 31 * 60_000;

/** After this long without a result, frequent work has stopped. */
export const STOPPED_AFTER_MS: number = 2 * MAX_FREQUENT_INTERVAL_MS;

/** Each label takes time to follow, and few Jobs have more that are hashes or UUIDs. */
const MAX_LABEL_INPUTS = 4;

/** The labels in which a chart names its release. */
const RELEASE_LABELS = ["app.kubernetes.io/instance", "release"];

/** A finished Job. Times are wall time in milliseconds. */
export interface FinishedRun {
  /** Empty for a success that was restored from the ConfigMap. */
  readonly job: string;
  readonly createdMs: number;
  readonly endMs: number;
  readonly hasFailed: boolean;
  /**
   * A run counts as later than this one if it was created at or after this time. Overlapping Jobs may be parts of one
   * run, so this is normally the end of the Job. Each Job of a CronJob is a run in itself, even if they overlap.
   */
  readonly laterFromMs: number;
  /** Whether its finding outlives the Job. True if the Job has a TTL, or no owner that keeps a history. */
  readonly isRemembered: boolean;
  /**
   * Whether another failed Job had the same name. If so, the name is fixed, however random it looks, and only a success
   * with that name clears the failure.
   */
  readonly isRepeat?: boolean;
  /** Whether this is a success whose name has run before, and so isn't random. */
  readonly isKnownName?: boolean;
  /** Its CronJob deleted it to start the next run. It counts as failed, but only toward the share of failures. */
  readonly wasReplaced?: boolean;
  /** Hashes of the parts that may name a subject, by their kind. See input-results.ts. */
  readonly inputs?: Readonly<Record<string, number>>;
  /** Set if the part of its name that we take for random may be a word: a hash of what else identifies it. See `isAlike`. */
  readonly likeness?: number;
  /** Its name alone would have made it other work. See same-work.ts. */
  readonly hasJoined?: boolean;
  /** See `subjectHashOf`. */
  readonly subject?: number | undefined;
  /** Only for a success. */
  readonly template?: TemplateHashes | undefined;
}

/** What a record keeps of a pod template. More people can read the saved state than the Jobs, so even the images are hashed. */
export interface TemplateHashes extends Omit<TemplateParts, "images"> {
  readonly images: readonly number[];
  /** Unlike `command` and `environment`, this includes passwords, dates and IDs. */
  readonly input: number;
}

export function hashesOf({ spec }: Pick<DeepReadonly<Job>, "spec">): TemplateHashes | undefined {
  if (spec.templateDigest === undefined) return undefined;
  const parts = splitTemplateDigest(spec.templateDigest);
  return { ...parts, images: parts.images.map((image) => crc32(image)), input: spec.inputHash ?? 0 };
}

/** Returns undefined if the Job hasn't finished, or if a dump has invalid times for it. */
export function toFinishedRun(job: DeepReadonly<Job>): FinishedRun | undefined {
  const run = resultOf(job);
  return run && { ...run, template: run.hasFailed ? undefined : hashesOf(job), ...inputsOf(job) };
}

/** Like `toFinishedRun`, but without the hashes, which take most of the time. */
export function resultOf(job: DeepReadonly<Job>): FinishedRun | undefined {
  const endMs = finishedSince(job)?.sinceMs;
  const startMs = createdMs(job);
  if (endMs === undefined || Number.isNaN(startMs)) return undefined;
  return {
    job: job.metadata.name,
    createdMs: startMs,
    endMs,
    hasFailed: conditionOf(job, "Failed") !== undefined,
    laterFromMs: isRunOfCronJob(job) ? startMs + 1 : Math.max(startMs + 1, endMs),
    isRemembered: job.spec.ttlSecondsAfterFinished !== undefined || !controllerOf(job),
  };
}

function inputsOf(job: DeepReadonly<Job>): Pick<FinishedRun, "inputs" | "likeness" | "subject"> {
  const { name: shown, pattern, runName } = workloadOf(job);
  if (pattern === undefined) return {};
  const { name, generateName, labels = {} } = job.metadata;
  const parts = splitTemplateDigest(job.spec.templateDigest ?? "");
  const phases = hookPhasesOf(job);
  const subject = subjectHashOf(job);
  const lastingWords = `${shown}-${pattern}`.split("-");
  const isDoubtful = (word: string): boolean => WORD.test(word) && !lastingWords.includes(word);
  const mayBeWord = !generateName && name.split("-").some(isDoubtful);
  // A hook's input is its version, and a rollback to an earlier one is a repair.
  if (phases !== undefined) {
    const release = RELEASE_LABELS.map((label) => labels[label]);
    return { subject, ...(mayBeWord && { likeness: crc32([phases, ...release].join()) }) };
  }
  const { command, setup } = splitInputHash(job.spec.inputHash);
  const withIds = (pattern.includes("*") ? ownLabelsOf(job) : []).filter(
    ([, value]) => !name.includes(value) && lastingPartOf(value, job) !== value,
  );
  const inputs = [
    ["input", command],
    ["setupInput", setup],
    ["nameInput", runName && crc32(runName)],
    ["wordsInput", parts.command ^ parts.environment],
    ["nodeInput", parts.node],
    ...withIds.slice(0, MAX_LABEL_INPUTS).map(([label, value]) => [`label ${crc32(label)}`, crc32(value)] as const),
  ] as const;
  return {
    subject,
    inputs: Object.fromEntries(inputs.flatMap(([kind, hash]) => (hash ? [[kind, hash]] : []))),
    ...(mayBeWord && { likeness: likenessOf(job, parts) }),
  };
}

/** A chart renders the same command for each release, so an ID in it names the subject. Other tools may pass the ID of the run. */
function likenessOf(job: DeepReadonly<Job>, parts: TemplateParts): number {
  const { inputHash } = job.spec;
  if (parts.images.length === 0) return inputHash ?? crc32(job.metadata.name);
  return (isFromHelm(job) ? inputHash : undefined) ?? crc32(lastingSpecOf(parts));
}

/** Returns a text that's equal for the runs of one work, even after a fix has changed the version of an image or the resources. */
export function lastingSpecOf({ images, command, environment, references, node }: TemplateParts): string {
  return [
    command,
    environment,
    references,
    node,
    ...images.map((image) => image.replace(/(?::[^/]*|@.*)$/, "")),
  ].join();
}

/** Returns the run of an unfinished Job that `concurrencyPolicy: Replace` has deleted at `endMs`. */
export function toReplacedRun(job: DeepReadonly<Job>, endMs: number): FinishedRun {
  const startMs = createdMs(job);
  const times = { createdMs: startMs, endMs, laterFromMs: startMs + 1 };
  return { job: job.metadata.name, ...times, hasFailed: true, isRemembered: false, wasReplaced: true };
}

/**
 * Whether two runs of one workload can be taken for the same work. `app-users` and `app-roles` may be two Jobs of a chart,
 * or one with a random suffix, so their specs decide. If the other name is clearly random, its length has to match.
 * A hook's fix may change its spec. But a release runs all hooks of a phase each time, so a different hook soon fails again.
 */
export function isAlike(a: FinishedRun, b: FinishedRun): boolean {
  const isUnsure = ({ likeness, hasJoined }: FinishedRun): boolean => likeness !== undefined || hasJoined === true;
  if (a.job === b.job || !(isUnsure(a) || isUnsure(b))) return true;
  const differs = (field: "likeness" | "subject"): boolean =>
    a[field] !== undefined && b[field] !== undefined && a[field] !== b[field];
  if (differs("likeness") || differs("subject")) return false;
  if (!a.job || !b.job) return true;
  if (a.isKnownName || b.isKnownName) return false;
  return a.likeness === b.likeness || a.job.length === b.job.length || [a, b].some(({ hasJoined }) => hasJoined);
}
