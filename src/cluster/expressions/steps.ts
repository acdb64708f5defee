import { inCurlyQuotes, isRecord } from "../../library/base/index.ts";
import { matcherOf, type OnWarning } from "./patterns.ts";

/** One part of a path, such as `status` or `[type=Ready]`. `read` returns the values that it selects from a value. */
export interface PathStep {
  /** Set if the step reads exactly this key of a map. */
  readonly key?: string;
  readonly read: (value: unknown) => readonly unknown[];
}

/** The operator and the value of a comparison. */
export const COMPARISON: string = String.raw`(!==?|={1,3})(.*)`;

const QUOTED = /^(?:"([^"]*)"|'([^']*)')$/;
const KUBECTL_FILTER = /^\?\s*\((.*)\)$/;
const FILTER = new RegExp(String.raw`^(?:@\.)?([^\s=!<>~&|@()]+)\s*(?:${COMPARISON})?$`);
const USE_BRACKETS = "in brackets, use one key, one index, *, FIELD=VALUE or FIELD!=VALUE";

/** Parses what is between brackets: a key, an index, or a filter such as `type=Ready` or kubectl's `?(@.type=="Ready")`. */
export function bracketStep(text: string, onWarning: OnWarning): PathStep {
  const selector = text.trim();
  const quoted = unquoted(selector);
  if (quoted !== undefined) return keyStep(quoted.replaceAll("\\.", "."));
  const filter = KUBECTL_FILTER.exec(selector)?.[1]?.trim();
  const [, field, operator, wanted = ""] = FILTER.exec(filter ?? selector) ?? [];
  if (field !== undefined && (operator !== undefined || filter !== undefined)) {
    const name = unquoted(field) ?? field;
    return filterStep(name, operator === undefined ? isSet : comparison(name, operator, wanted, onWarning));
  }
  if (/[=!<>~&|?,"'“”‘’^$]|^[-\d]*:[-\d:]*$/.test(selector)) onWarning(USE_BRACKETS);
  return keyStep(selector.replaceAll("\\.", "."));
}

/** Reads the matching keys of a map. Of a list, reads an index, the matching texts, the items of this `type`, or this key of each item. */
export function keyStep(key: string): PathStep {
  const matches = matcherOf(key);
  const isPattern = key.includes("*");
  const isIndex = /^-?\d+$/.test(key);
  const inMap = (map: unknown): readonly unknown[] => {
    if (!isRecord(map)) return [];
    const keys = isPattern ? Object.keys(map).filter(matches) : Object.hasOwn(map, key) ? [key] : [];
    return keys.map((name) => map[name]).filter(isPresent);
  };
  const inItem = (item: unknown): readonly unknown[] => {
    const name = isRecord(item) ? item["type"] : item;
    return typeof name === "string" && matches(name) ? [item] : inMap(item);
  };
  const read = (value: unknown): readonly unknown[] => {
    if (!Array.isArray(value)) return inMap(value);
    const items: readonly unknown[] = value;
    if (key === "*") return items.filter(isPresent);
    return isIndex ? [items.at(Number(key))].filter(isPresent) : items.flatMap(inItem);
  };
  return isPattern ? { read } : { key, read };
}

/** Selects the items of a list whose field matches, or the entry of a map that does. */
function filterStep(field: string, passes: (value: unknown) => boolean): PathStep {
  const own = keyStep(field);
  const nested = field.split(".").map(keyStep);
  const passing = (item: unknown): readonly unknown[] => {
    const found = own.read(item);
    const values = found.length > 0 ? found : nested.reduce((all, { read }) => all.flatMap(read), [item]);
    return values.filter(passes);
  };
  return {
    read: (value) => (Array.isArray(value) ? value.filter((item) => passing(item).length > 0) : passing(value)),
  };
}

/** Returns the test of `=` or `!=` for a value of the field with this name. A list of texts or numbers equals each of its items. */
export function comparison(
  field: string | undefined,
  operator: string,
  text: string,
  onWarning: OnWarning,
): (value: unknown) => boolean {
  const quoted = unquoted(text.trim());
  const wanted = quoted ?? text.trim();
  if (quoted === undefined && /^[~<>=]|^null$|["'“”‘’*|,;]|&&|\s(?:or\s|\S+=)/i.test(wanted)) {
    onWarning("compare with one value, and put it in quotes if it is meant literally");
  } else if (/[\t\u00a0]/.test(wanted)) onWarning("replace the tab or no-break space in the value with a space");
  // Booleans are true, and the status of a condition is True.
  const truth = /^(?:true|false)$/i.test(wanted) ? wanted.toLowerCase() : undefined;
  const equals = (value: unknown): boolean => {
    const found = scalarText(value);
    if (truth !== undefined && (typeof value === "boolean" || field === "status"))
      return found?.toLowerCase() === truth;
    return found === wanted;
  };
  return (value) => (Array.isArray(value) ? value.some(equals) : equals(value)) !== operator.startsWith("!");
}

/** Returns a string, number or boolean as text, and undefined for anything else. */
export function scalarText(value: unknown): string | undefined {
  const isScalar = typeof value === "string" || typeof value === "number" || typeof value === "boolean";
  return isScalar ? String(value) : undefined;
}

export function isSet(value: unknown): boolean {
  return value !== false && !(Array.isArray(value) && value.length === 0);
}

function isPresent(value: unknown): boolean {
  return value !== undefined && value !== null;
}

function unquoted(text: string): string | undefined {
  const [, double, single] = QUOTED.exec(text) ?? [];
  return double ?? single ?? inCurlyQuotes(text);
}
