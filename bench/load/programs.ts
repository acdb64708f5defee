import { eventually } from "../../test/real/harness/daemon.ts";
import { compare, type Comparison, NO_GOAL, type OtherVersion, RELEASE } from "../benchmark.ts";
import { BuiltSidecar } from "./built-sidecar.ts";
import type { BusyCluster } from "./busy-cluster.ts";
import type { Exporter } from "./exporter.ts";
import { PEER, startFullPeer, startMixinPeer } from "./kube-state-metrics.ts";
import { checkFindings } from "./runs.ts";

/** The sidecar and its peers, which watch the same cluster. */
export interface Programs extends AsyncDisposable {
  readonly sidecar: BuiltSidecar;
  /** That of the checkout, and those of the other versions. */
  readonly sidecars: readonly BuiltSidecar[];
  /** The sidecars, kube-state-metrics, and kube-state-metrics with the metrics of the mixin. */
  readonly all: readonly Exporter[];
  /** Takes the values of `all` or of `sidecars`. `goal` is for the whole kube-state-metrics, and `releaseGoal` for the last release. */
  readonly versusPeers: (
    name: string,
    unit: string,
    goal: number,
    values: readonly number[],
    releaseGoal?: number,
  ) => Comparison[];
}

export async function startPrograms(cluster: BusyCluster, versions: readonly OtherVersion[]): Promise<Programs> {
  await using stack = new AsyncDisposableStack();
  const used = async <T extends AsyncDisposable>(start: Promise<T>): Promise<T> => stack.use(await start);
  const own = used(BuiltSidecar.start(cluster));
  const sidecars = [own, ...versions.map(({ checkout }) => used(BuiltSidecar.start(cluster, [], checkout)))];
  const starts = [...sidecars, used(startFullPeer(cluster)), used(startMixinPeer(cluster))];
  // If one fails, the others are stopped after they have started.
  await Promise.allSettled(starts);
  const all = await Promise.all(starts);
  const started = stack.move();
  const peers = [...versions.map(({ name }) => name), PEER, `${PEER} for the mixin`];
  return {
    sidecar: await own,
    sidecars: await Promise.all(sidecars),
    all,
    versusPeers: (name, unit, goal, [ours = Number.NaN, ...others], releaseGoal = NO_GOAL) =>
      others.map((peerValue, at) => {
        const peer = peers[at] ?? "";
        const goals: Readonly<Record<string, number>> = { [PEER]: goal, [RELEASE]: releaseGoal };
        return compare({ name, unit, ours, peer, peerValue, goal: goals[peer] ?? NO_GOAL });
      }),
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}

/** Throws unless the findings are then exactly those of the stuck Jobs. */
export async function stopChanges(cluster: BusyCluster, sidecar: BuiltSidecar): Promise<void> {
  await cluster.changeRate(0);
  await cluster.restoreJobs();
  await eventually("only the stuck Jobs have findings", async () => {
    checkFindings((await sidecar.jobs()).findings, cluster.size);
    return true;
  });
}
