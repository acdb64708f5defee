import { oneLine } from "../../library/base/index.ts";
import { minorOf } from "../../library/kube/index.ts";

/** The first version that labels the pods of Jobs with `batch.kubernetes.io/job-name`, which selects the pods to cache. */
const MIN_MINOR = 27;
/** The supported versions. See docs/releases.md. */
const TESTED = { oldest: 29, newest: 38 };

/** Says whether Stalewatch works with this `gitVersion` of an API server. Only a version that is known to be too old fails. */
export function examineVersion(gitVersion: string): { ok: boolean; message: string; remedy?: string } {
  const message = `Kubernetes ${oneLine(gitVersion)}`;
  const minor = minorOf(gitVersion);
  if (minor < MIN_MINOR) {
    const remedy = `upgrade to 1.${TESTED.oldest} or later: versions before 1.${MIN_MINOR} do not label Job pods`;
    return { ok: false, message, remedy };
  }
  if (Number.isNaN(minor)) {
    return { ok: true, message: `${message} is an unknown version: Stalewatch needs 1.${TESTED.oldest} or later` };
  }
  if (minor < TESTED.oldest) {
    return { ok: true, message: `${message} is older than 1.${TESTED.oldest}, the oldest tested version` };
  }
  if (minor > TESTED.newest) {
    return { ok: true, message: `${message} is newer than 1.${TESTED.newest}, the newest tested version` };
  }
  return { ok: true, message };
}
