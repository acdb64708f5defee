import { isDeepStrictEqual } from "node:util";
import { isRecord } from "../../../src/library/base/index.ts";

export interface Difference {
  /** Such as `controllers[job].status`. `controllers[]` is the order of a list. */
  readonly path: string;
  readonly expected: unknown;
  readonly actual: unknown;
}

/** Compares two JSON values. Items that have a name are matched by it, so that a missing item is one difference. */
export function differences(expected: unknown, actual: unknown, path = ""): readonly Difference[] {
  if (isDeepStrictEqual(expected, actual)) return [];
  const [a, b] = [partsOf(expected, path), partsOf(actual, path)];
  if (!a || !b) return [{ path, expected, actual }];
  const parts = [...new Set([...a.keys(), ...b.keys()])].flatMap((key) => differences(a.get(key), b.get(key), key));
  if (!Array.isArray(expected)) return parts;
  const [order, actualOrder] = [[...a.keys()].filter((key) => b.has(key)), [...b.keys()].filter((key) => a.has(key))];
  return isDeepStrictEqual(order, actualOrder)
    ? parts
    : [...parts, { path: `${path}[]`, expected: order, actual: actualOrder }];
}

function partsOf(value: unknown, path: string): ReadonlyMap<string, unknown> | undefined {
  if (Array.isArray(value)) {
    const items = new Map(value.map((item: unknown) => [`${path}[${nameOf(item)}]`, item]));
    return items.size === value.length && value.every(nameOf) ? items : undefined;
  }
  if (!isRecord(value)) return undefined;
  return new Map(Object.entries(value).map(([key, part]) => [path === "" ? key : `${path}.${key}`, part]));
}

function nameOf(item: unknown): string | undefined {
  if (!isRecord(item)) return undefined;
  return typeof item["name"] === "string" ? item["name"] : nameOf(item["object"]);
}
