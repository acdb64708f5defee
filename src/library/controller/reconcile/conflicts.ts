import { errorTree, isRecord, parseJson } from "../../base/index.ts";
import { isConflict } from "../../kube/index.ts";

/** After this many failures of an object in a row, a conflict is an error like any other. The Go package has the same limit. */
export const MAX_PASSING_CONFLICTS = 5;

/** Whether an error or one of its causes is a conflict, from our client or from client-node. */
export function hasConflict(thrown: unknown): boolean {
  return [...errorTree(thrown)].some((error) => isConflict(error) || hasConflictBody(error));
}

/** An error of client-node has the Status in `body`, parsed or as text. */
function hasConflictBody(error: unknown): boolean {
  const body = isRecord(error) ? error["body"] : undefined;
  const status = typeof body === "string" ? parseJson(body) : body;
  return isRecord(status) && status["kind"] === "Status" && status["reason"] === "Conflict";
}
