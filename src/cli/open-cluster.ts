import { type Log, messageOf, noopLog, oneLine, systemClock } from "../library/base/index.ts";
import { type Cluster, intercepted, loadClusterWithoutSecrets } from "../library/kube/index.ts";
import { type ClusterWithClock, withClock } from "../cluster/sources/index.ts";
import type { ClusterSettings, SidecarSettings } from "./flags/common.ts";
import { note, type Terminal, warn } from "./terminal.ts";

/** The level of `-v` from which kubectl prints requests. */
const REQUESTS_LEVEL = 6;

/**
 * Loads the cluster of a command without a log, and its credentials, because a login must not count towards the timeout of a request. Prints
 * a warning while a credential plugin is waiting.
 */
export async function openCluster(
  settings: ClusterSettings & Pick<SidecarSettings, "requestTimeoutMs">,
  terminal: Terminal,
): Promise<ClusterWithClock> {
  const print = (message: string, fields: object = {}): void => {
    const values = Object.entries(fields).map(([name, value]) => `${name}: ${oneLine(String(value))}`);
    warn(terminal, `${message} (${values.join(", ")})`);
  };
  const info = (message: string): void => note(terminal, message);
  const cluster = await loadCommandCluster(settings, { ...noopLog, info, warn: print });
  try {
    await cluster.transport.authenticate?.(settings.requestTimeoutMs);
    return cluster;
  } catch (thrown) {
    await cluster.close();
    throw thrown;
  }
}

/** Loads the cluster that the flags select. Does not get its credentials yet. */
export async function loadCommandCluster(settings: ClusterSettings, log: Log): Promise<ClusterWithClock> {
  const cluster = await loadClusterWithoutSecrets({ ...settings, overrides: settings, env: { log } });
  return withClock(
    (settings.verbosity ?? 0) >= REQUESTS_LEVEL ? withRequestLog(cluster, log) : cluster,
    systemClock,
    log,
  );
}

/** Logs no headers and no bodies at any level, because they may contain tokens. */
function withRequestLog(cluster: Cluster, log: Log): Cluster {
  const { server, transport } = cluster;
  return intercepted(cluster, async (request) => {
    const startedAt = systemClock.monotonic();
    const report = (result: string): void => {
      const ms = Math.round(systemClock.monotonic() - startedAt);
      log.info(`${request.method} ${server}${request.path} ${result} after ${ms}ms`);
    };
    try {
      const response = await transport.exchange(request);
      report(String(response.status));
      return response;
    } catch (thrown) {
      report(`failed (${messageOf(thrown)})`);
      throw thrown;
    }
  });
}
