import { isProxy } from "node:util/types";

/** Ends a cycle, and leaves room for the schema of a CRD. */
const MAX_DEPTH = 64;

/**
 * Returns whether one value can replace the other. Unlike `isEqualJson`, it accepts whatever a transform returns, and runs none of its
 * code. An object equals only itself if it is a proxy or an instance of a class, has a getter or a symbol as a key, or lies too deep.
 */
export function isSameData(a: unknown, b: unknown, depth = 0): boolean {
  if (a === b) return true;
  if (depth === MAX_DEPTH || !isPlain(a) || !isPlain(b)) return false;
  const keys = Object.getOwnPropertyNames(a);
  if (Array.isArray(a) !== Array.isArray(b) || keys.length !== Object.getOwnPropertyNames(b).length) return false;
  return keys.every((key) => {
    const left = Object.getOwnPropertyDescriptor(a, key);
    const right = Object.getOwnPropertyDescriptor(b, key);
    return hasValue(left) && hasValue(right) && isSameData(left.value, right.value, depth + 1);
  });
}

function isPlain(value: unknown): value is object {
  if (typeof value !== "object" || value === null || isProxy(value)) return false;
  if (Object.getOwnPropertySymbols(value).length > 0) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === Array.prototype;
}

function hasValue(property: PropertyDescriptor | undefined): property is { value: unknown } {
  return property !== undefined && "value" in property;
}
