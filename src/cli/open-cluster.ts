import { noopLog, oneLine } from "../runtime/base/index.ts";
import { type Cluster, loadClusterWithoutSecrets } from "../runtime/kube/index.ts";
import type { ClusterSettings, SidecarSettings } from "./flags/common.ts";
import { type Terminal, warn } from "./terminal.ts";

/**
 * Loads the cluster of a command without a log, and its credentials, because a login must not count towards the timeout of a request. Prints
 * a warning while a credential plugin is waiting.
 */
export async function openCluster(
  settings: ClusterSettings & Pick<SidecarSettings, "requestTimeoutMs">,
  terminal: Terminal,
): Promise<Cluster> {
  const print = (message: string, fields: object = {}): void => {
    const values = Object.entries(fields).map(([name, value]) => `${name}: ${oneLine(String(value))}`);
    warn(terminal, `${message} (${values.join(", ")})`);
  };
  const cluster = await loadClusterWithoutSecrets({ ...settings, env: { log: { ...noopLog, warn: print } } });
  try {
    await cluster.transport.authenticate?.(settings.requestTimeoutMs);
    return cluster;
  } catch (thrown) {
    await cluster.close();
    throw thrown;
  }
}
