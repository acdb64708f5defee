// Which cluster `wait` watches around a command.
import { noopLog } from "../../../runtime/base/index.ts";
import type { ClusterSettings } from "../../flags/common.ts";
import { loadCommandCluster } from "../../open-cluster.ts";
import type { CommandScope } from "./programs.ts";

/** The settings of `wait` win over those of the command. The credentials of the command go only to the API server that it names. */
export function withConnectionOf<S extends ClusterSettings>(scope: CommandScope | undefined, own: S): S {
  const { kubeconfig, overrides } = scope ?? {};
  if (own.server || own.clusterName) return { ...kubeconfig, ...own };
  const { insecureSkipTlsVerify, asGroups = [] } = own;
  return {
    ...kubeconfig,
    ...overrides,
    ...own,
    ...(!insecureSkipTlsVerify && overrides?.insecureSkipTlsVerify && { insecureSkipTlsVerify: true }),
    ...(asGroups.length === 0 && overrides?.asGroups && { asGroups: overrides.asGroups }),
  };
}

/** Returns the address of the API server that the command uses, or undefined if that is not known. Sends no request. */
export async function serverOf(scope: CommandScope | undefined): Promise<string | undefined> {
  if (!scope) return undefined;
  try {
    await using cluster = await loadCommandCluster({ ...scope.kubeconfig, ...scope.overrides }, noopLog);
    return cluster.server;
  } catch {
    // The command reports that itself.
    return undefined;
  }
}
