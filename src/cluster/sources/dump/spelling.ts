// Recognizes keys in a dump that are not spelled as in the API: snake case, another case, or a typo.
import { isRecord, type Json } from "../../../library/base/index.ts";

/** Maps whose keys are data. */
const FREE_KEYS: ReadonlySet<string> = new Set([
  "labels",
  "annotations",
  "match_labels",
  "node_selector",
  "fields_v1",
  "data",
  "limits",
  "requests",
  "capacity",
  "allocatable",
]);
const PYTHON_TIME = /^(\d{4}-\d\d-\d\d) (?=\d\d:\d\d:\d\d(?:\.\d+)?[+-]\d\d:\d\d$)/;

/** Converts an object from `to_dict()` of the Python client, which has snake case, and null for unset fields. Returns others unchanged. */
export function withApiKeys(json: Json): Json {
  const metadata = isRecord(json["metadata"]) ? json["metadata"] : {};
  const isSnakeCase = "api_version" in json || "resource_version" in metadata || "creation_timestamp" in metadata;
  return isSnakeCase ? fromSnakeCase(json) : json;
}

function fromSnakeCase(json: Json): Json {
  const set = Object.entries(json).filter(([, value]) => value !== null);
  return Object.fromEntries(set.map(([key, value]) => [camelCase(key), FREE_KEYS.has(key) ? value : converted(value)]));
}

function converted(value: unknown): unknown {
  if (typeof value === "string")
    return PYTHON_TIME.test(value) ? value.replace(" ", "T").replace("+00:00", "Z") : value;
  if (Array.isArray(value)) return value.map(converted);
  return isRecord(value) ? fromSnakeCase(value) : value;
}

function camelCase(key: string): string {
  return key.replaceAll(/(?<=.)_(.)/g, (_, letter: string) => letter.toUpperCase());
}

/** Returns the same text for `podIP`, `PodIP`, `pod_ip` and `pod-ip`. */
export function lettersOf(key: string): string {
  return key.replaceAll(/[_-]/g, "").toLowerCase();
}

/** Shorter keys of the API differ by one letter, such as `podIP` and `podIPs`. */
const MIN_TYPO_LENGTH = 6;

/** Whether one letter is missing, added, replaced, or swapped with the next. */
export function isTypoOf(typed: string, name: string): boolean {
  if (name.length < MIN_TYPO_LENGTH || Math.abs(typed.length - name.length) > 1 || typed === name) return false;
  let at = 0;
  while (typed[at] === name[at]) at += 1;
  const restsMatch = (inTyped: number, inName: number): boolean =>
    typed.slice(at + inTyped) === name.slice(at + inName);
  const isSwapped = typed[at] === name[at + 1] && typed[at + 1] === name[at] && restsMatch(2, 2);
  return isSwapped || restsMatch(1, 1) || restsMatch(1, 0) || restsMatch(0, 1);
}
