import { isRecord } from "../base/index.ts";

/**
 * Several times as fast as Node's `isDeepStrictEqual`. An instance of a class equals only itself, because its fields may not show its
 * state.
 */
export function isEqualJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (Array.isArray(a)) return Array.isArray(b) && isEqualList(a, b);
  if (!isPlainRecord(a) || !isPlainRecord(b)) return false;
  for (const key in a) if (!isEqualJson(a[key], b[key])) return false;
  for (const key in b) if (!Object.hasOwn(a, key)) return false;
  return true;
}

function isEqualList(a: readonly unknown[], b: readonly unknown[]): boolean {
  for (let at = 0; at < a.length; at += 1) if (!isEqualJson(a[at], b[at])) return false;
  return a.length === b.length;
}

function isPlainRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return isRecord(value) && Object.getPrototypeOf(value) === Object.prototype;
}
