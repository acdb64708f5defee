import { errorTree, isRecord, parseJson } from "../../base/index.ts";
import { isConflict } from "../../kube/index.ts";

/**
 * An occasional conflict is normal, and the retry fixes it. Once an object has failed this many times in a row, a
 * conflict counts as an error like any other. The Go package has the same limit.
 */
export const MAX_PASSING_CONFLICTS = 5;

/** Whether an error or one of its causes is a conflict, from our client or from client-node. */
export function hasConflict(thrown: unknown): boolean {
  return [...errorTree(thrown)].some((error) => isConflict(error) || hasConflictBody(error));
}

/** client-node puts the Status in its error's `body`, either parsed or as text. */
function hasConflictBody(error: unknown): boolean {
  const body = isRecord(error) ? error["body"] : undefined;
  const status = typeof body === "string" ? parseJson(body) : body;
  return isRecord(status) && status["kind"] === "Status" && status["reason"] === "Conflict";
}
