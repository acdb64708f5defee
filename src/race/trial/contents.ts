// Flattens objects into fields and values that can be compared between runs, without those that differ even for a correct program.
import { isRecord } from "../../runtime/base/index.ts";
import type { WholeObject } from "./api.ts";

/** A value, and its path such as `spec.containers[].image`. The items of a list share a path, so their order does not count. */
export interface LeafValue {
  readonly field: string;
  readonly value: string;
}

/** Fields that record how a result was reached, and not the result: times, versions, hashes of these, and counters of attempts. */
const INCIDENTAL =
  /conditions|message|reason|error|history|events$|time|duration|elapsed|since|^last|generation|revision|resourceversion|uid$|hash|checksum|attempt|retr[yi]|reconcil|nodename|stalewatch/i;
const TIME_FIELD = /[a-z](?:At|_at)$/;
const DURATION = /^(?:\d+(?:\.\d+)?[mµn]?[hms])+$/;
const INCIDENTAL_KEY = /^stalewatch\.dev\/|attempt|retr[yi]|error/i;
/** A generated suffix, a hash or a long number in a key. */
const GENERATED = /(?<=-)[bcdfghjklmnpqrstvwxz2-9]{5,10}\b|\b(?=[a-f]*\d)[\da-f]{5,}\b/g;

/** Returns the values below the top-level fields `parts`, such as `spec`. An empty value, `false` and 0 count as unset. */
export function leavesOf(object: WholeObject, parts: readonly string[]): readonly LeafValue[] {
  return parts.flatMap((part) => leavesAt(part, object[part]));
}

function leavesAt(field: string, value: unknown): readonly LeafValue[] {
  if (Array.isArray(value)) return value.flatMap((item) => leavesAt(`${field}[]`, item));
  if (isRecord(value)) {
    const entries = Object.entries(value).filter(([key]) => !INCIDENTAL.test(key) && !TIME_FIELD.test(key));
    return entries.flatMap(([key, item]) => leavesAt(`${field}.${key.replace(GENERATED, "*")}`, item));
  }
  const text = typeof value === "string" ? value : JSON.stringify(value);
  return value && !(field.startsWith("status.") && DURATION.test(text)) ? [{ field, value: text }] : [];
}

/** Returns the keys of its labels and annotations, such as `annotation example.com/ready`. */
export function metadataKeysOf({ metadata }: WholeObject): readonly string[] {
  return Object.entries({ label: metadata.labels, annotation: metadata.annotations }).flatMap(([what, entries]) => {
    const keys = Object.keys(entries ?? {}).filter((key) => !INCIDENTAL_KEY.test(key));
    return keys.map((key) => `${what} ${key.replace(GENERATED, "*")}`);
  });
}

/** Whether the values of a field, the oldest first, have only ever counted up. */
export function hasCountedUp(values: readonly string[]): boolean {
  const rises = values.every((value, index) => Number(value) >= Number(values[index - 1] ?? 0));
  return rises && (new Set(values).size > 1 || values[0] === "1");
}

/** Returns the fields in which a change has put one random value in the place of another. */
export function regeneratedFields(before: WholeObject, after: WholeObject): readonly string[] {
  const [olds = [], news = []] = [before, after].map((object) => leavesOf(object, ["spec", "data"]));
  const gone = olds.filter((old) => !news.some(({ value }) => value === old.value));
  return gone.flatMap(({ field, value }) =>
    news.some((leaf) => leaf.field === field && isUnrelated(value, leaf.value)) ? field : [],
  );
}

/** Whether two values look randomly generated: about as long, with little in common. An edited file keeps most of its start and its end. */
function isUnrelated(first: string, second: string): boolean {
  const length = Math.min(first.length, second.length);
  let start = 0;
  let end = 0;
  while (start < length && first[start] === second[start]) start++;
  while (end < length && first.at(-1 - end) === second.at(-1 - end)) end++;
  return length >= 0.9 * Math.max(first.length, second.length) && start + end < length / 2;
}
