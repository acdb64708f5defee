// Limits the depth and size of JSON. An object beyond them is skipped and reported, and the others of its type are still checked.
import { parseJson } from "../../library/base/index.ts";
import { DecodeError } from "../../library/kube/index.ts";

/** Protects recursive parsers, hashes and copies. The deepest real objects, schemas of CRDs, have a few dozen levels. */
export const MAX_DEPTH = 100;
/** More than etcd stores by default for a whole object. */
const MAX_JSON_LENGTH = 2 << 20;

/** Returns the value, unless it is nested too deeply. Throws `DecodeError`. */
export function checkDepth<T>(value: T, what: string): T {
  if (isDeeperThan(MAX_DEPTH, value)) throw new DecodeError(`${what} is nested deeper than ${MAX_DEPTH} levels`);
  return value;
}

/** Parses a text that contains a JSON map or list, and returns any other value as it is. Throws `DecodeError`. */
export function parseIfJson(value: unknown, path: string): unknown {
  if (typeof value !== "string" || !/^\s*[[{]/.test(value)) return value;
  const what = `the JSON in ${path}`;
  if (value.length > MAX_JSON_LENGTH) throw new DecodeError(`${what} is larger than ${MAX_JSON_LENGTH >> 20} MiB`);
  return checkDepth(parseJson(value), what);
}

function isDeeperThan(levels: number, value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  return levels === 0 || Object.values(value).some((part) => isDeeperThan(levels - 1, part));
}
