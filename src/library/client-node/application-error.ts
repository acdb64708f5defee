// Gives `error` handlers what client-node would, because programs decide from it whether to restart, log or exit.
//
// Suppose that a watch gets a 429. client-node reports an error whose message is "Too Many Requests", with a `statusCode`
// and no `code`. Our own message, with its remedy, goes to the log.
import { STATUS_CODES } from "node:http";
import { isRecord } from "../base/index.ts";
import { ApiError } from "../kube/index.ts";

/** The errors of list functions, by the `ApiError` that stands for each. */
export const listErrors: WeakMap<ApiError, unknown> = new WeakMap();

/** Returns false if we have given up on a silent connection ourselves. client-node reconnects without a word then. */
export function isReported(thrown: unknown): boolean {
  if (!(thrown instanceof ApiError) || thrown.status !== 0) return true;
  return !["Timeout", "ConnectionLost"].includes(thrown.reason) || networkErrorIn(thrown) !== undefined;
}

export function applicationError(thrown: unknown): unknown {
  if (!(thrown instanceof ApiError)) return thrown;
  if (listErrors.has(thrown)) return listErrors.get(thrown);
  const { status } = thrown;
  if (status !== 0)
    return Object.assign(new Error(STATUS_CODES[status] ?? "Internal Server Error"), { statusCode: status });
  const cause = networkErrorIn(thrown);
  // client-node 2 has the code in the cause, and earlier versions in the error itself.
  return cause ? Object.assign(new TypeError("fetch failed", { cause }), { code: cause["code"] }) : thrown;
}

/** Returns the error of Node or undici that is behind ours, such as one with the code `ECONNREFUSED`. */
function networkErrorIn({ cause }: { readonly cause?: unknown }): Record<string, unknown> | undefined {
  if (!isRecord(cause)) return undefined;
  return typeof cause["code"] === "string" ? cause : networkErrorIn(cause);
}
