import { isRecord, parseJson, StalewatchError } from "../../../runtime/base/index.ts";

/** Returns the values at a path of an object. */
export type Path = (json: unknown) => readonly unknown[];

export type Test = (json: unknown) => boolean;

const PATH = String.raw`(?:metadata|spec|status)(?:\.[\w-]+|\[[^[\]]+\])*`;
const WHOLE_PATH = new RegExp(`^${PATH}$`);
const TEST = new RegExp(`^(?:!(${PATH})|(${PATH})(?:(!?=)(.*))?)$`);

/**
 * Parses a path such as `status.conditions[type=Ready].status`. Brackets contain a key, which may have a `*`, or select items of a list: `*`
 * for all, or FIELD=VALUE. A path continues into a text that contains JSON. Throws `BAD_PROFILE`.
 */
export function parsePath(text: string): Path {
  if (!WHOLE_PATH.test(text)) throw invalid(text, "path", "status.observedGeneration or metadata.annotations[a.io/b]");
  const steps = Array.from(text.matchAll(/\[([^\]]+)\]|[\w-]+/g), ([name, inner]) => stepOf(inner ?? name));
  return (json) =>
    steps.reduce<readonly unknown[]>((values, step) => values.flatMap((value) => step(opened(value))), [json]);
}

/** Parses PATH (is set, and is neither false nor an empty list), !PATH, PATH=VALUE or PATH!=VALUE. Throws `BAD_PROFILE`. */
export function parseTest(text: string): Test {
  const [match, negated, name, operator, wanted] = TEST.exec(text) ?? [];
  if (match === undefined) throw invalid(text, "test", "spec.suspend or status.conditions[type=Ready].status=False");
  const path = parsePath(negated ?? name ?? "");
  if (operator) return (json) => path(json).some((value) => (String(value) === wanted) === (operator === "="));
  return (json) => path(json).some(isSet) === (negated === undefined);
}

/** Matches a text in which one `*` matches any characters. */
export function matcherOf(pattern: string): (text: string) => boolean {
  const [start = "", end] = pattern.split("*");
  if (end === undefined) return (text) => text === pattern;
  return (text) => text.length >= start.length + end.length && text.startsWith(start) && text.endsWith(end);
}

function stepOf(selector: string): (value: unknown) => readonly unknown[] {
  const [key = "", wanted] = selector.split("=");
  const matches = matcherOf(key);
  return (value) => {
    if (Array.isArray(value)) {
      const items: readonly unknown[] = value;
      return key === "*"
        ? items
        : items.filter((item) => wanted !== undefined && isRecord(item) && item[key] === wanted);
    }
    if (!isRecord(value)) return [];
    const keys = key.includes("*") ? Object.keys(value).filter(matches) : Object.hasOwn(value, key) ? [key] : [];
    return keys.map((name) => value[name]).filter((found) => found !== null);
  };
}

function opened(value: unknown): unknown {
  return typeof value === "string" && value.startsWith("{") ? parseJson(value) : value;
}

function isSet(value: unknown): boolean {
  return value !== false && !(Array.isArray(value) && value.length === 0);
}

function invalid(text: string, what: string, examples: string): StalewatchError {
  return new StalewatchError(
    "BAD_PROFILE",
    `"${text}" is not a ${what}`,
    `start with metadata, spec or status, as in ${examples}`,
  );
}
