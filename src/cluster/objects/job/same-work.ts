// Finds out by comparison that Jobs with different names do the same work.
//
// An operator retries the failed `orders-backup-x7k2` as `orders-backup-b4n9`. Neither name says that its end is random, but
// the two Jobs are alike in everything else, so the second continues the work of the first. A name that comes back isn't
// random, though: if `sync-1` runs again, it resembles its own earlier Job more than its neighbor `sync-2`.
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
import { lastingSpecOf } from "./finished-run.ts";
import { type JobWorkload, selectLastingLabels, workloadOf } from "./workload.ts";

/** A few megabytes for each map. */
const MAX_ENTRIES = 10_000;

interface KnownWork {
  readonly hasRun: (key: string) => boolean;
  /** Whether the work with this key has a problem that no success has ended. */
  readonly hasTrouble: (key: string) => boolean;
  /** Called when healthy work gets a key with `*` for a part that has turned out to differ. */
  readonly onRenamed: (from: string, to: string) => void;
}

export class SameWork {
  readonly #known: KnownWork;
  /** The work of the last Job with each name. A Job from the saved state has no UID. */
  readonly #byJob: BoundedMap<string, { readonly uid?: string; readonly key: string }> = new BoundedMap(MAX_ENTRIES);
  /** The work of the last Job with each likeness, and with each key of its own. */
  readonly #byLikeness: BoundedMap<string, string> = new BoundedMap(MAX_ENTRIES);

  constructor(known: KnownWork) {
    this.#known = known;
  }

  /** Like the function `workloadOf`, but with the key of the earlier Jobs whose work this one continues. */
  workloadOf(job: DeepReadonly<Job>): JobWorkload {
    const own = workloadOf(job);
    if (own.pattern === undefined) return own;
    const [name, { uid }] = [keyOf(job.metadata), job.metadata];
    const last = this.#byJob.get(name);
    const key = last?.uid === uid ? last.key : this.#assign(job, own, last?.key);
    if (last?.uid !== uid) this.#byJob.set(name, { uid, key });
    return key === own.key ? own : { ...own, key, name: parseWorkloadKey(key).name };
  }

  /** Keeps a Job with the work whose open problem another process has saved, whatever key we would give it. */
  restore(job: string, key: string): void {
    this.#byJob.set(`${parseWorkloadKey(key).namespace}/${job}`, { key });
  }

  #assign(job: DeepReadonly<Job>, own: JobWorkload, keyOfName: string | undefined): string {
    const { hasRun, hasTrouble, onRenamed } = this.#known;
    const before = this.#byLikeness.get(own.key);
    const isNew = before === undefined && !hasRun(own.key);
    const hasNewName = keyOfName === undefined && (isNew || own.key.includes("*"));
    const { byWords, byEnd } = likenessesOf(job, own, isNew);
    const alike = [...(isNew ? byWords : []), ...(hasNewName ? byEnd : [])].map((one) => this.#byLikeness.peek(one));
    const healthy = alike.find((key) => key !== undefined);
    const troubled = [keyOfName, before, own.key, ...alike].find((key) => key !== undefined && hasTrouble(key));
    const key = troubled ?? (healthy ? commonKey(healthy, own.key) : own.key);
    if (!troubled && healthy && healthy !== key) onRenamed(healthy, key);
    for (const likeness of [own.key, ...byWords, ...byEnd]) this.#byLikeness.set(likeness, key);
    return key;
  }
}

/**
 * Returns texts that two Jobs have in common if they run the same thing, and differ only in made-up words or in one label
 * (`byWords`), or in the last word of a name (`byEnd`).
 */
function likenessesOf(
  job: DeepReadonly<Job>,
  own: JobWorkload,
  withLabels: boolean,
): Record<"byWords" | "byEnd", readonly string[]> {
  const { metadata, spec } = job;
  const { key, name, pattern = "" } = own;
  if (spec.templateDigest === undefined) return { byWords: [], byEnd: [] };
  const { namespace, kind } = parseWorkloadKey(key);
  const scope = `${namespace}/${kind} ${lastingSpecOf(splitTemplateDigest(spec.templateDigest))}`;
  const owner = controllerOf(job)?.name ?? "";
  const labels = labelsOf(job, own);
  // An owner whose Jobs have a generated part of their own outlasts them, as a machine does.
  const ownerMayDiffer = owner !== "" && !pattern.includes("*");
  // Without a generated part, as in `range-1`, the IDs in a command may be all that tells two subjects apart.
  const stems = `${key.includes("*") ? "" : spec.inputHash} ${stemOf(pattern)} ${stemOf(labels.join("-"))}`;
  const byWords = [
    `${owner} ${stems}`,
    ownerMayDiffer && `${stemOf(owner)} ${stems}`,
    ...(withLabels ? labels : []).map((_, index) => `${name} ${pattern} ${labels.with(index, "").join()}`),
  ];
  const hasInput = spec.inputHash !== undefined;
  const ownEnd = !metadata.generateName && withoutEnd(metadata.name, pattern, hasInput);
  const ownerEnd = ownerMayDiffer && withoutEnd(owner, owner, hasInput);
  const byEnd = [ownEnd && `${owner} ${ownEnd}`, ownerEnd && `${ownerEnd} ${pattern}`];
  return {
    byWords: hasInput ? byWords.flatMap((text) => (text ? `${scope} ${text}` : [])) : [],
    byEnd: byEnd.flatMap((text) => (text ? `${scope} ${text} ${labels.join()}` : [])),
  };
}

/** The key has no labels if the name looks fixed, but they still have to match. */
function labelsOf(job: DeepReadonly<Job>, { name, pattern, labels = [] }: JobWorkload): readonly string[] {
  if (pattern?.includes("*")) return labels;
  return selectLastingLabels(job, `${job.metadata.name}-*`, controllerOf(job)?.name ?? name);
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
