// Which cluster `wait` watches around a command.
import { noopLog } from "../../../library/base/index.ts";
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

/** Where a command works, whatever `wait` watches. */
export interface CommandTarget {
  readonly connection: ClusterSettings;
  /** Both are undefined if they are not known. */
  readonly server?: string;
  readonly namespace?: string | undefined;
}

/** Sends no request. */
export async function targetOf(scope: CommandScope | undefined): Promise<CommandTarget | undefined> {
  if (!scope) return undefined;
  const connection = { ...scope.kubeconfig, ...scope.overrides };
  try {
    await using cluster = await loadCommandCluster(connection, noopLog);
    return { connection, server: cluster.server, namespace: scope.namespace ?? cluster.namespace };
  } catch {
    // The command reports that itself.
    return { connection, namespace: scope.namespace };
  }
}
