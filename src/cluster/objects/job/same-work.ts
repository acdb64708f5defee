// Finds out by comparison that Jobs with different names do the same work.
//
// An operator retries the failed `orders-backup-x7k2` as `orders-backup-b4n9`. Neither name says that its end is random, but
// the two Jobs are alike in everything else, so the second continues the work of the first. A name that comes back isn't
// random, though: if `sync-1` runs again, it resembles its own earlier Job more than its neighbor `sync-2`.
//
// `shard-1` and `shard-2`, or `tenant=42` and `tenant=43`, are more likely to be neighbors than attempts. Such a Job only joins an
// open problem, so that an outage doesn't alert for each of them, and its success says nothing about the others.
//
// Each Job is assigned once, so that an alert keeps its labels. Entries only end when they're the least recently used.
import { BoundedMap } from "../../../library/base/index.ts";
import {
  controllerOf,
  type DeepReadonly,
  isMadeUp,
  type Job,
  keyOf,
  splitTemplateDigest,
} from "../../../library/kube/index.ts";
import { parseWorkloadKey } from "../../findings/index.ts";
import { type FinishedRun, lastingSpecOf } from "./finished-run.ts";
import { type JobWorkload, lastingLabelsOf, subjectHashOf, workloadOf } from "./workload.ts";

/** A few megabytes for each map. */
const MAX_ENTRIES = 10_000;

interface KnownWork {
  readonly hasRun: (key: string) => boolean;
  /** Whether the work with this key has an open problem. */
  readonly hasTrouble: (key: string) => boolean;
  /** Returns its failures that no success has made up for, however old they are. */
  readonly failuresOf: (key: string) => readonly Pick<FinishedRun, "job" | "subject">[];
  /** Called when healthy work gets a key with `*` for a part that has turned out to differ. */
  readonly onRenamed: (from: string, to: string) => void;
}

interface Assignment {
  readonly key: string;
  /** A Job from the saved state has neither. */
  readonly uid?: string;
  readonly subject?: number;
}

export class SameWork {
  readonly #known: KnownWork;
  /** The work of the last Job with each name. */
  readonly #byJob: BoundedMap<string, Assignment> = new BoundedMap(MAX_ENTRIES);
  /** The work of the last Job with each likeness, and with each key of its own. */
  readonly #byLikeness: BoundedMap<string, string> = new BoundedMap(MAX_ENTRIES);
  /** The subject of the Jobs that each key was made for. */
  readonly #subjects: BoundedMap<string, number> = new BoundedMap(MAX_ENTRIES);

  constructor(known: KnownWork) {
    this.#known = known;
  }

  /** Like the function `workloadOf`, but with the key of the earlier Jobs whose work this one continues. */
  workloadOf(job: DeepReadonly<Job>): JobWorkload {
    const own = workloadOf(job);
    if (own.pattern === undefined) return own;
    const last = this.#byJob.get(keyOf(job.metadata));
    const key = last?.uid === job.metadata.uid ? last.key : this.#assign(job, own, last?.key);
    return key === own.key ? own : { ...own, key, name: parseWorkloadKey(key).name };
  }

  /** Whether the Job with the other name works on another subject, so that this one neither replaces nor repairs it. */
  areNeighbors({ metadata: { namespace = "", name } }: DeepReadonly<Job>, otherName: string): boolean {
    const [own, other] = [name, otherName].map((one) => this.#byJob.peek(`${namespace}/${one}`)?.subject);
    return own !== undefined && other !== undefined && own !== other;
  }

  /** Keeps a Job with the work whose open problem another process has saved, whatever key we would give it. */
  restore(job: string, key: string): void {
    this.#byJob.set(`${parseWorkloadKey(key).namespace}/${job}`, { key });
  }

  #assign(job: DeepReadonly<Job>, own: JobWorkload, keyOfName: string | undefined): string {
    const { hasRun, hasTrouble, failuresOf, onRenamed } = this.#known;
    const keysOf = (likenesses: readonly string[]): readonly string[] =>
      likenesses.flatMap((one) => this.#byLikeness.peek(one) ?? []).filter((key) => !areNumbered(key, own.key));
    const before = this.#byLikeness.get(own.key);
    const isNew = before === undefined && !hasRun(own.key);
    const hasNewName = keyOfName === undefined && (isNew || own.key.includes("*"));
    const subject = subjectHashOf(job);
    const { byWords, byEnd, ends, asNeighbor } = likenessesOf(job, own, subject, isNew);
    const alike = keysOf([...(isNew ? byWords : []), ...(hasNewName ? byEnd : [])]);
    // The last run may have joined a neighbor's problem. The next one only follows it there if it failed.
    const isOwn = (key: string): boolean => (this.#subjects.peek(key) ?? subject) === subject;
    const hasOwnTrouble = (key: string | undefined): boolean => {
      if (key === undefined) return false;
      if (failuresOf(key).length === 0) return hasTrouble(key) && isOwn(key);
      return failuresOf(key).some((run) => run.job === job.metadata.name || (run.subject ?? subject) === subject);
    };
    // Without its subject, which older state lacks, a failure would end with the neighbor's success.
    const mayJoin = (key: string): boolean =>
      hasTrouble(key) && failuresOf(key).every((run) => run.subject !== undefined);
    const troubled = [keyOfName, before, own.key, ...alike].find(hasOwnTrouble) ?? keysOf(asNeighbor).find(mayJoin);
    const healthy = alike.find(isOwn);
    const key = troubled ?? (healthy ? commonKey(healthy, own.key) : own.key);
    if (!troubled && healthy && healthy !== key) onRenamed(healthy, key);
    this.#byJob.set(keyOf(job.metadata), { key, uid: job.metadata.uid, subject });
    if (key === own.key) this.#subjects.set(key, subject);
    for (const likeness of [own.key, ...byWords, ...ends, ...asNeighbor]) this.#byLikeness.set(likeness, key);
    return key;
  }
}

/** Texts that two Jobs have in common if they run the same thing. */
interface Likenesses {
  /** They differ only in made-up words. */
  readonly byWords: readonly string[];
  /** They differ only in the last word of a name. This Job's `byEnd` is compared with the other's `ends`. */
  readonly byEnd: readonly string[];
  readonly ends: readonly string[];
  /** They differ in a numbered word or in one label. Only for a Job whose key is new. */
  readonly asNeighbor: readonly string[];
}

function likenessesOf(job: DeepReadonly<Job>, own: JobWorkload, subject: number, isNew: boolean): Likenesses {
  const { metadata, spec } = job;
  const { key, name, pattern = "" } = own;
  if (spec.templateDigest === undefined) return { byWords: [], byEnd: [], ends: [], asNeighbor: [] };
  const { namespace, kind } = parseWorkloadKey(key);
  const scope = `${namespace}/${kind} ${lastingSpecOf(splitTemplateDigest(spec.templateDigest))}`;
  const owner = controllerOf(job)?.name ?? "";
  const labels = lastingLabelsOf(job);
  const hasInput = spec.inputHash !== undefined;
  // An owner whose Jobs have a generated part of their own outlasts them, as a machine does.
  const ownerMayDiffer = owner !== "" && !pattern.includes("*");
  // Unless one of the names has a generated part, the IDs in a command may be all that tells `sync-db01` from `sync-db02`.
  const input = key.includes("*") ? "*" : spec.inputHash;
  const owners = hasInput ? [owner, ...(ownerMayDiffer ? [stemOf(owner)] : [])] : [];
  const stems = owners.map((one) => `${scope} ${one} ${input} ${stemOf(pattern)} ${stemOf(labels.join("-"))}`);
  const byLabel = hasInput
    ? labels.map((_, index) => `${scope} ${name} ${pattern} ${labels.with(index, "").join()}`)
    : [];
  const ownEnd = !metadata.generateName && withoutEnd(metadata.name, pattern, hasInput);
  const ownerEnd = ownerMayDiffer && withoutEnd(owner, owner, hasInput);
  const withInputs = (...inputs: readonly (typeof input | "any")[]): readonly string[] =>
    [ownEnd && `${owner} ${ownEnd}`, ownerEnd && `${ownerEnd} ${pattern}`].flatMap((text) =>
      text ? inputs.map((one) => `${scope} ${text} ${subject} ${one}`) : [],
    );
  return {
    byWords: stems.map((text) => `${text} ${subject}`),
    byEnd: input === "*" ? withInputs("any") : withInputs(input, "*"),
    ends: withInputs(input, "any"),
    asNeighbor: isNew ? [...stems, ...byLabel] : [],
  };
}

/** Whether two keys differ only in the number at the end of a word, as `test-py311` and `test-py312` do. Random characters hardly ever do. */
function areNumbered(a: string, b: string): boolean {
  const [first, second] = [a, b].map((key) => key.replaceAll(/(?<=[-/][a-z]{2,})\d{1,3}\b/g, ""));
  return a !== b && first === second;
}

/** Leaves out the made-up words, except long numbers, which are a subject's ID if they don't look generated. */
function stemOf(text: string): string {
  return String(text.split(/[-._=]/).filter((word) => /^\d{4,}$/.test(word) || !isMadeUp(word)));
}

/**
 * Returns the pattern with the length of the name's last word in place of that word, or "" if it can't be random. Without any input,
 * nothing shows whether an ordinary word is the subject.
 */
function withoutEnd(name: string, pattern: string, hasInput: boolean): string {
  // A retry may add its number to the name of the first attempt.
  const [uncounted = "", shown = ""] = [name, pattern].map((text) =>
    /\*-\d\d?$/.test(pattern) ? text.replace(/-\d+$/, "") : text,
  );
  const [last] = /(?<=-)(?!\d+$)[a-z\d]{4,}$/.exec(uncounted) ?? [];
  if (!last || shown.endsWith("@")) return "";
  return hasInput || isMadeUp(last.replace(/\d+$/, "")) ? `${shown.replace(/[^-]+$/, "")}${last.length}` : "";
}

/** Returns the first key with `*` for the words in which the second differs. If they don't have as many words, returns the more general. */
function commonKey(first: string, second: string): string {
  const [a = [], b = []] = [first, second].map((key) => key.split(/([-/=,]|(?<=[-/][a-z]{3,})(?=\d{4,}\b|\*))/));
  if (a.length !== b.length) {
    const isFirst = a.includes("*") === b.includes("*") ? a.length < b.length : a.includes("*");
    return isFirst ? first : second;
  }
  return a.map((word, index) => (word === b[index] ? word : "*")).join("");
}
