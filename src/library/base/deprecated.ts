// Support for deprecated members and options of types that are still in use.
import { StalewatchError } from "./errors.ts";

/** Adds deprecated members to an object. They are not enumerable, so JSON, logs and comparisons do not show them. */
export function withAliases<T extends object, A extends object>(object: T, aliases: A): T & A {
  for (const [name, value] of Object.entries(aliases)) Object.defineProperty(object, name, { value });
  return object as T & A;
}

/** Throws if an option is set under both its deprecated and its current name, because one of them would have no effect. */
export function requireOneName<T extends object>(
  options: T,
  [deprecated, current]: readonly [keyof T & string, keyof T & string],
  { code, owner }: { code: "BAD_CONTROLLER" | "BAD_INTERVAL" | "BAD_ARGUMENTS"; owner: string },
): void {
  const values = [options[deprecated], options[current]];
  if (values.includes(undefined as never) || values[0] === values[1]) return;
  throw new StalewatchError(code, `${owner} has both ${deprecated} and ${current}`, `remove ${deprecated}`);
}
