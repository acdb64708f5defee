import { StalewatchError } from "../base/index.ts";

/** client-node does not export its version, so `problem` names the feature that is missing. */
export function unsupportedVersion(problem: string): StalewatchError {
  return new StalewatchError("UNSUPPORTED_VERSION", problem, "use @kubernetes/client-node 0.17 to 0.22, 1 or 2");
}
