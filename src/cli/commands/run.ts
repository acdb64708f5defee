import { hostname } from "node:os";
import { version } from "../../library/base/index.ts";
import { stopOnSignals } from "../../library/controller/index.ts";
import { Sidecar } from "../../sidecar/index.ts";
import { readTime } from "../../cluster/sources/index.ts";
import type { Command } from "./definition.ts";
import { EXIT } from "../errors.ts";
import { connectionFlags, type ConnectionSettings } from "../flags/connection.ts";
import { metricsAddress, openLog, runFlags, type RunSettings } from "../flags/run.ts";
import { openTargets } from "../flags/targets.ts";
import { loadCommandCluster } from "../open-cluster.ts";

export const command: Command<RunSettings & ConnectionSettings> = {
  flags: { ...runFlags, ...connectionFlags },
  fileFlags: runFlags,
  examples: ["stalewatch run --kubeconfig ~/.kube/config --namespace shop"],
  openLog,
  async run(settings, { terminal, signal }) {
    const log = openLog(settings, terminal);
    const stop = signal ?? stopOnSignals();
    await using cluster = await loadCommandCluster(settings, log);
    // The saved state is compared with the time as soon as it's loaded.
    await readTime(cluster, stop);
    const ownPod = cluster.source === "pod" ? { namespace: cluster.namespace, name: hostname() } : undefined;
    const sidecar = new Sidecar({
      ...settings,
      ...settings.owners,
      metricsBindAddress: metricsAddress(settings, cluster),
      targets: openTargets(settings, cluster, ownPod),
      stateConfigMap: settings.stateConfigMap
        ? { namespace: cluster.namespace, name: settings.stateConfigMap }
        : undefined,
      ownPod,
      cluster,
      version,
      env: { log, clock: cluster.clock },
    });
    await sidecar.run({ signal: stop });
    return EXIT.success;
  },
};
