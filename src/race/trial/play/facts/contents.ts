// Flattens an object into fields and values that can be compared between runs.
//
// For a Deployment, that gives `spec.replicas` = 3 and `spec.template.spec.containers[].image` = nginx. A field such as
// `status.lastSyncTime` differs even for a correct program, so it's marked as excused. field-names.ts has the rules for
// which names those are.
import { isRecord, type Json } from "../../../../library/base/index.ts";
import type { WholeObject } from "../../cluster/api.ts";
import { isAttemptKey, isIncidental, isOfTrial, namesCredential } from "./field-names.ts";

/** A value, and its path such as `spec.containers[].image`. The items of a list share a path, so their order does not count. */
export interface LeafValue {
  readonly field: string;
  readonly value: string;
  /** Set if the field is not compared, because it records how a result was reached. */
  readonly isExcused?: true;
  /** Set if the value must not be printed, although the name of its field does not say so. */
  readonly isSecret?: true;
}

const DURATION = /^(?:\d+(?:\.\d+)?[mµn]?[hms])+$/;
/** A generated suffix, a hash or a long number in a key. */
const GENERATED = /(?<=-)[bcdfghjklmnpqrstvwxz2-9]{5,10}\b|\b(?=[a-f]*\d)[\da-f]{5,}\b/g;
/**
 * Programs do their bookkeeping in these fields, even inside a template, so the broader status rules apply below them.
 */
const NOTES: ReadonlySet<string> = new Set(["status", "annotations", "labels", "matchLabels"]);

/** Returns the values below the top-level fields `parts`, such as `spec`. An empty value, `false` and 0 count as unset. */
export function leavesOf(object: WholeObject, parts: readonly string[]): readonly LeafValue[] {
  return parts.flatMap((part) => leavesAt(part, object[part], NOTES.has(part)));
}

function leavesAt(field: string, value: unknown, isInStatus: boolean): readonly LeafValue[] {
  if (Array.isArray(value)) return value.flatMap((item) => leavesAt(`${field}[]`, item, isInStatus));
  if (isRecord(value)) return leavesOfRecord(field, value, isInStatus);
  const text = textOf(value);
  if (!value || text === undefined) return [];
  const isDuration = field.startsWith("status.") && DURATION.test(text);
  return [{ field, value: text, ...(isDuration && { isExcused: true }) }];
}

function leavesOfRecord(parent: string, record: Json, isInStatus: boolean): readonly LeafValue[] {
  // An environment variable has its name in a sibling field, as in `{name: PASSWORD, value: …}`.
  const isCredential = typeof record["name"] === "string" && namesCredential(record["name"]);
  return Object.entries(record).flatMap(([key, item]): readonly LeafValue[] => {
    const field = `${parent}.${key.replace(GENERATED, "*")}`;
    // Conditions are compared separately, in facts.ts.
    if (isOfTrial(key) || field === "status.conditions") return [];
    const leaves = leavesAt(field, item, isInStatus || NOTES.has(key));
    if (isIncidental(key, textOf(item), isInStatus)) return leaves.map((leaf) => ({ ...leaf, field, isExcused: true }));
    return isCredential && key !== "name" ? leaves.map((leaf) => ({ ...leaf, isSecret: true })) : leaves;
  });
}

/** Returns undefined for a list or an object. */
function textOf(value: unknown): string | undefined {
  if (typeof value === "object") return undefined;
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** Returns the keys of its labels and annotations as fields, such as `annotation example.com/ready`. */
export function metadataKeysOf({ metadata }: WholeObject): readonly Omit<LeafValue, "value">[] {
  return Object.entries({ label: metadata.labels, annotation: metadata.annotations }).flatMap(([what, entries]) => {
    const keys = Object.keys(entries ?? {}).filter((key) => !key.startsWith("stalewatch.dev/"));
    return keys.map((key) => ({
      field: `${what} ${key.replace(GENERATED, "*")}`,
      ...(isAttemptKey(key) && { isExcused: true }),
    }));
  });
}

/** Whether a field's values, oldest first, look like a counter: they never fall, and either rise or start at 1. */
export function hasCountedUp(values: readonly string[]): boolean {
  const rises = values.every((value, index) => Number(value) >= Number(values[index - 1] ?? 0));
  return rises && (new Set(values).size > 1 || values[0] === "1");
}

/** Returns the fields in which an update replaced one random value with another, such as a regenerated password. */
export function regeneratedFields(before: WholeObject, after: WholeObject): readonly string[] {
  const [olds = [], news = []] = [before, after].map((object) =>
    leavesOf(object, ["spec", "data"]).filter(({ isExcused }) => !isExcused),
  );
  const gone = olds.filter((old) => !news.some(({ value }) => value === old.value));
  return gone.flatMap(({ field, value }) =>
    news.some((leaf) => leaf.field === field && isUnrelated(value, leaf.value)) ? field : [],
  );
}

/**
 * Whether two values look independently generated: their lengths are within 10%, and their common prefix and suffix
 * cover less than half. An edited config file, by contrast, keeps most of its start and end.
 */
function isUnrelated(first: string, second: string): boolean {
  const length = Math.min(first.length, second.length);
  let start = 0;
  let end = 0;
  while (start < length && first[start] === second[start]) start++;
  while (end < length && first.at(-1 - end) === second.at(-1 - end)) end++;
  return length >= 0.9 * Math.max(first.length, second.length) && start + end < length / 2;
}
