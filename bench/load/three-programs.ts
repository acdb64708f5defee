import { eventually } from "../../test/real/harness/daemon.ts";
import { compare, type Comparison, NO_GOAL } from "../benchmark.ts";
import { BuiltSidecar } from "./built-sidecar.ts";
import type { BusyCluster } from "./busy-cluster.ts";
import type { Exporter } from "./exporter.ts";
import { PEER, startFullPeer, startMixinPeer } from "./kube-state-metrics.ts";
import { checkFindings } from "./runs.ts";

/** The sidecar and its two peers, which watch the same cluster. */
export interface ThreePrograms extends AsyncDisposable {
  readonly sidecar: BuiltSidecar;
  /** The sidecar, kube-state-metrics, and kube-state-metrics with the metrics of the mixin. */
  readonly all: readonly Exporter[];
}

export async function startThreePrograms(cluster: BusyCluster): Promise<ThreePrograms> {
  await using stack = new AsyncDisposableStack();
  const starts = [
    BuiltSidecar.start(cluster).then((program) => stack.use(program)),
    startFullPeer(cluster).then((program) => stack.use(program)),
    startMixinPeer(cluster).then((program) => stack.use(program)),
  ] as const;
  // If one fails, the others are stopped after they have started.
  await Promise.allSettled(starts);
  const [sidecar, full, mixin] = await Promise.all(starts);
  const started = stack.move();
  return { sidecar, all: [sidecar, full, mixin], [Symbol.asyncDispose]: () => started.disposeAsync() };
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

/** Takes the values of `ThreePrograms.all`. The goal is for the first peer. */
export function versusPeers(name: string, unit: string, goal: number, values: readonly number[]): Comparison[] {
  const [ours = Number.NaN, full = Number.NaN, mixin = Number.NaN] = values;
  return [
    compare({ name, unit, ours, peer: PEER, peerValue: full, goal }),
    compare({ name, unit, ours, peer: `${PEER} for the mixin`, peerValue: mixin, goal: NO_GOAL }),
  ];
}
