import { Manager, type ManagerOptions } from "../library/manager/index.ts";
import { EmbeddedCluster } from "./embedded-cluster.ts";
import { simulateJobs, type SimulationOptions } from "./simulation/simulate-jobs.ts";
import type { ResourceDefinition } from "./storage/served-resource.ts";

/** The other options go to the `Manager`. */
export interface StartControllersOptions extends Omit<ManagerOptions, "cluster" | "kubeconfig"> {
  /** Custom resource types. Each has a `status` subresource, unless it lists its own `subresources`. */
  readonly types?: readonly ResourceDefinition[];
  /** How Jobs run. By default, they succeed. */
  readonly jobs?: SimulationOptions | undefined;
}

/**
 * Runs controllers on a new embedded cluster, in virtual time and with simulated Jobs. Resolves once they're idle. Disposing of the cluster
 * stops them too, and rejects if the `Manager` has failed.
 *
 * @example
 * ```ts
 * await using cluster = await startControllers({ controllers: [newRunner()] });
 * cluster.objects.create(resources.configMaps, { metadata: { name: "a", labels: { run: "once" } } });
 * await cluster.settle({ advance: 60_000 });
 * ```
 */
export async function startControllers(options: StartControllersOptions): Promise<EmbeddedCluster> {
  const { types = [], jobs, env, ...rest } = options;
  const cluster = await EmbeddedCluster.start();
  for (const type of types) cluster.register({ subresources: ["status"], ...type });
  const manager = new Manager({ ...rest, cluster: cluster.connect(), env: { ...env, clock: cluster.clock } });
  const stopJobs = simulateJobs(cluster, jobs);
  const stop = new AbortController();
  const state = { isRunning: true };
  const running = manager.run(stop).finally(() => (state.isRunning = false));
  running.catch(() => {}); // the disposal rejects
  const close = cluster[Symbol.asyncDispose].bind(cluster);
  cluster[Symbol.asyncDispose] = async () => {
    stop.abort();
    await cluster.settle();
    // A reconcile that's waiting for a timer only ends if time passes.
    while (state.isRunning) await cluster.settle({ advance: 1_000 });
    stopJobs();
    await close();
    await running;
  };
  await cluster.settle();
  return cluster;
}
