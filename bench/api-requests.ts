import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ControllerManager, eventually, RealCluster, Sidecar } from "../test/real/harness/index.ts";
import { clusterTools, missingLine, missingTools } from "../test/real/harness/suites.ts";
import { TARGET, targetFlags } from "../test/long/delays/lag-proof/proof.ts";
import { type Reading, Readings } from "../test/long/delays/lag-proof/true-lag.ts";
import { type Benchmark, limit } from "./benchmark.ts";
import { buildCommand } from "./load/built-sidecar.ts";
import { CountingProxy } from "./load/counting-proxy.ts";

const GOAL_PER_MINUTE = 110;
/** Two rounds of probes for a type that does not change. */
const WINDOW_MS = 190_000;
const START_MS = 180_000;
const LOOK_MS = 2_000;

/** Counts the requests of a sidecar with default settings on an idle cluster, whose kube-controller-manager is its target. */
export const apiRequests: Benchmark = {
  name: "api-requests",
  missing() {
    const missing = missingTools(clusterTools);
    return missing.length > 0 ? missingLine(missing) : undefined;
  },
  async run() {
    await using stack = new AsyncDisposableStack();
    const folder = mkdtempSync(join(tmpdir(), "stalewatch-built-"));
    stack.defer(() => rmSync(folder, { recursive: true }));
    const bin = buildCommand(folder);
    const cluster = stack.use(await RealCluster.start({ controllerManager: false }));
    const manager = stack.use(await ControllerManager.start(cluster, { leaderElect: true }));
    const proxy = stack.use(await CountingProxy.start(cluster));
    const kubeconfig = cluster.kubeconfig({ server: proxy.server });
    const sidecar = stack.use(await Sidecar.start({ bin, kubeconfig, args: targetFlags(cluster, manager) }));
    const readings = stack.use(new Readings(sidecar, LOOK_MS));
    const hasStarted = (): boolean => areBounded(readings.latest.filter(isMeasured));
    await eventually("every cache of the target has an upper bound", hasStarted, { timeoutMs: START_MS });

    proxy.requests = 0;
    const from = Date.now();
    await sleep(WINDOW_MS);
    const to = Date.now();
    const perMinute = (proxy.requests * 60_000) / (to - from);
    const measured = readings.between(from, to).filter(isMeasured);
    // Fewer requests are worthless if they leave caches unchecked.
    const inDoubt = measured.find((cache) => !isHealthy(cache));
    if (inDoubt) throw new Error(`a cache of the target was not healthy: ${JSON.stringify(inDoubt)}`);
    if (!areBounded(measured)) throw new Error("a cache of the target had no upper bound");
    return [limit("requests on an idle cluster, with a target", "per minute", perMinute, GOAL_PER_MINUTE)];
  },
};

/** The sidecar does not watch Secrets. */
function isMeasured({ target, resource }: Reading): boolean {
  return target === TARGET && resource !== "secrets";
}

function isHealthy({ state }: Reading): boolean {
  return state === "fresh" || state === "following";
}

function areBounded(caches: readonly Reading[]): boolean {
  return caches.length > 0 && caches.every(({ lagUpperBoundSeconds }) => lagUpperBoundSeconds !== null);
}
