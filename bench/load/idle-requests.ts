import { setTimeout as sleep } from "node:timers/promises";
import { ControllerManager, eventually, RealCluster, Sidecar } from "../../test/real/harness/index.ts";
import { TARGET, targetFlags } from "../../test/real/lag-proof/proof.ts";
import { type Reading, Readings } from "../../test/real/lag-proof/true-lag.ts";
import { CountingProxy } from "./counting-proxy.ts";

/** Seven rounds of probes. Also about two rounds of the bookmarks that every watch receives. */
const WINDOW_MS = 119_000;
/** A cache that is older than the watches of the sidecar has no upper bound until its next bookmark. */
const START_MS = 180_000;
const LOOK_MS = 2_000;

export interface IdleRequests {
  readonly perMinute: number;
  /** Share of the readings of the target's caches in the state `fresh`. */
  readonly freshPercent: number;
}

/**
 * Runs a sidecar for each of these commands next to the same idle kube-controller-manager, which is their target. Counts their requests to
 * the API server during the same time.
 */
export async function countIdleRequests(bins: readonly string[]): Promise<IdleRequests[]> {
  await using cluster = await RealCluster.start({ controllerManager: false });
  await using manager = await ControllerManager.start(cluster, { leaderElect: true });
  await using stack = new AsyncDisposableStack();
  const sidecars: { readonly proxy: CountingProxy; readonly readings: Readings }[] = [];
  for (const bin of bins) {
    const proxy = stack.use(await CountingProxy.start(cluster));
    const kubeconfig = cluster.kubeconfig({ server: proxy.server });
    const sidecar = stack.use(await Sidecar.start({ bin, kubeconfig, args: targetFlags(cluster, manager) }));
    sidecars.push({ proxy, readings: stack.use(new Readings(sidecar, LOOK_MS)) });
  }
  const haveStarted = (): boolean => sidecars.every(({ readings }) => areBounded(readings.latest.filter(isMeasured)));
  await eventually("every cache of the target has an upper bound", haveStarted, { timeoutMs: START_MS });

  for (const { proxy } of sidecars) proxy.requests = 0;
  const from = Date.now();
  await sleep(WINDOW_MS);
  const to = Date.now();
  return sidecars.map(({ proxy, readings }) => {
    const measured = readings.between(from, to).filter(isMeasured);
    if (measured.length === 0) throw new Error("a sidecar has not scraped its target");
    return {
      perMinute: (proxy.requests * 60_000) / (to - from),
      freshPercent: (100 * measured.filter(({ state }) => state === "fresh").length) / measured.length,
    };
  });
}

/** The sidecar does not watch Secrets. */
function isMeasured({ target, resource }: Reading): boolean {
  return target === TARGET && resource !== "secrets";
}

function areBounded(caches: readonly Reading[]): boolean {
  return caches.length > 0 && caches.every(({ lagUpperBoundSeconds }) => lagUpperBoundSeconds !== null);
}
