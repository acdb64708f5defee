import { StalewatchError } from "./errors.ts";
import { similarName } from "./text.ts";

/**
 * Calls a user's function that returns nothing. Its exception goes to `onError`, and so does its rejection: TypeScript accepts an async
 * function here, and an unhandled rejection would end the process.
 */
export function callHandler(call: () => unknown, onError: (thrown: unknown) => void): void {
  try {
    const result = call();
    if (result instanceof Promise) result.catch(onError);
  } catch (thrown) {
    onError(thrown);
  }
}

/** Returns the result of a user's function that cannot be async, because the result is needed immediately. Throws `BAD_RESULT`. */
export function immediateResult<V>(result: V): V {
  if (!(result instanceof Promise)) return result;
  result.catch(() => {}); // the error below reports the mistake
  throw new StalewatchError("BAD_RESULT", "the function returned a promise", "do not use an async function here");
}

/**
 * For users without a type checker: throws an error with `code` if `options` has a property that is not in `known`. `owner` has the
 * options, such as "controller a".
 */
export function requireKnownOptions<T extends object>(
  options: T,
  known: Readonly<Record<keyof T, true>>,
  { code, owner }: { code: "BAD_CONTROLLER" | "BAD_MANAGER" | "BAD_ARGUMENTS"; owner: string },
): void {
  const unknown = Object.keys(options).find((name) => !Object.hasOwn(known, name));
  if (unknown === undefined) return;
  const names = Object.keys(known);
  const nearest = similarName(unknown, names);
  const hint = nearest === undefined ? "remove it." : `did you mean ${nearest}?`;
  const remedy = `${hint} The options are ${names.join(", ")}`;
  throw new StalewatchError(code, `${owner} has an unknown option ${unknown}`, remedy);
}
