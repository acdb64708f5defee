// Keeps a trial away from the cluster that `race` itself runs in.
//
// Suppose that CI runs in a pod. Some clients, such as kopf, prefer the pod's service account token to KUBECONFIG, so
// the controller under test would reconcile the CI cluster. We hide the token in a mount namespace, and refuse to start
// if the system doesn't allow that.
import { existsSync } from "node:fs";
import { StalewatchError } from "../../library/base/index.ts";
import { findUnshare } from "./unshare.ts";
import { type EnvVars, SERVICE_ACCOUNT } from "./variables.ts";

const HIDE = 'mount --no-mtab -t tmpfs none "$0" && exec "$@"';

/** Returns the words to put before a command so that it can't read the pod's token. Throws `RACE_CLUSTER`. */
export function hidingPodToken(variables: EnvVars, serviceAccount: string = SERVICE_ACCOUNT): readonly string[] {
  if (!existsSync(`${serviceAccount}/token`)) return [];
  const unshare = findUnshare(variables);
  if (unshare) return [...unshare, "sh", "-c", HIDE, serviceAccount];
  throw new StalewatchError(
    "RACE_CLUSTER",
    `the controller could reach this pod's own cluster with ${serviceAccount}/token, and this system does not allow the mount namespace that would hide it`,
    "set automountServiceAccountToken: false on the pod",
  );
}
