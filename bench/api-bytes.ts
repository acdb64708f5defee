import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "../test/real/harness/daemon.ts";
import { TcpProxy } from "../test/real/harness/proxies.ts";
import { RealCluster } from "../test/real/harness/real-cluster.ts";
import { sampleOf, samplesOf, Sidecar } from "../test/real/harness/sidecar.ts";
import { missingLine, missingTools, type Tool } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison, limit } from "./benchmark.ts";
import { buildCommand } from "./load/built-sidecar.ts";
import { ChangingPods, type Outcome, RUNNING, UNSCHEDULED } from "./load/changing-pods.ts";
import { PEER, startPeer } from "./load/kube-state-metrics.ts";

const CHANGES_PER_SECOND = 50;
const WINDOW_SECONDS = 30;
const RATE_TOLERANCE = 1.1;
const GOAL = 1.1;
/** A target that caches all pods needs a second watch of them. */
const GOAL_WITH_TARGET = 1.5;
/** The types that the sidecar watches by default in a cluster without custom resources. */
const TYPES = ["jobs", "cronjobs", "pods", "leases", "deployments", "statefulsets", "daemonsets"];
const TOOLS: readonly Tool[] = ["openssl", "etcd", "kube-apiserver", "kube-controller-manager", PEER];
const PATIENCE = { timeoutMs: 120_000, everyMs: 500 };

/** A process that watches the cluster through a proxy of its own. */
interface Client {
  readonly name: string;
  readonly proxy: TcpProxy;
  hasSeen(outcome: Outcome): Promise<boolean>;
  /** Increases when a watch of pods is interrupted. */
  interruptions(): Promise<number>;
}

/**
 * Counts the bytes that a real API server sends to the sidecar and to kube-state-metrics while both watch the same changes.
 *
 * The API server compresses only a watch that starts with a list, and such a watch ends after five to ten minutes. So there is a second
 * pair of clients, whose first watches are cut before the count starts. It shows the bytes of a process that has run for longer.
 */
export const apiBytes: Benchmark = {
  name: "api-bytes",
  missing() {
    const missing = missingTools(TOOLS);
    return missing.length > 0 ? missingLine(missing) : undefined;
  },
  async run() {
    await using stack = new AsyncDisposableStack();
    const folder = mkdtempSync(join(tmpdir(), "stalewatch-built-"));
    stack.defer(() => rmSync(folder, { recursive: true }));
    const bin = buildCommand(folder);
    const cluster = stack.use(await RealCluster.start());
    const pods = await ChangingPods.create(cluster.raw, RUNNING);
    const unscheduledPods = await ChangingPods.create(cluster.raw, UNSCHEDULED);
    const [first, renewed, withTarget, peerFirst, peerRenewed] = [
      await sidecarClient(stack, cluster, bin, []),
      await sidecarClient(stack, cluster, bin, []),
      await sidecarClient(stack, cluster, bin, targetFlags(cluster)),
      await peerClient(stack, cluster),
      await peerClient(stack, cluster),
    ];
    const clients = [first, renewed, withTarget, peerFirst, peerRenewed];
    await untilSeen(clients, await pods.change(CHANGES_PER_SECOND, 1));
    for (const { proxy } of [renewed, peerRenewed]) proxy.cut();
    await untilSeen(clients, await pods.change(CHANGES_PER_SECOND, 1));

    const running = await bytesPerEvent(clients, pods);
    const unscheduled = await bytesPerEvent(clients, unscheduledPods);
    const msPerChange = Math.max(running.msPerChange, unscheduled.msPerChange);
    return [
      figure("first watch", running, first, peerFirst),
      figure("later watches", running, renewed, peerRenewed),
      figure("first watch, pods without a node", unscheduled, first, peerFirst),
      figure("first watch, with a target", running, withTarget, peerFirst, GOAL_WITH_TARGET),
      // At a lower rate, probes and discovery have a larger share of the bytes.
      limit("time between two changes of pods", "ms", msPerChange, (1_000 / CHANGES_PER_SECOND) * RATE_TOLERANCE),
    ];
  },
};

interface Count {
  readonly perEvent: (client: Client) => number;
  readonly msPerChange: number;
}

function figure(when: string, { perEvent }: Count, ours: Client, peer: Client, goal = GOAL): Comparison {
  const name = `from the API server per event, ${when}`;
  return compare({ name, unit: "bytes", ours: perEvent(ours), peer: PEER, peerValue: perEvent(peer), goal });
}

/** Throws unless each client has received all changes in one watch. */
async function bytesPerEvent(clients: readonly Client[], pods: ChangingPods): Promise<Count> {
  const interruptions = await Promise.all(clients.map((client) => client.interruptions()));
  const before = new Map(clients.map((client) => [client, client.proxy.received]));
  const outcome = await pods.change(CHANGES_PER_SECOND, WINDOW_SECONDS);
  await untilSeen(clients, outcome);
  const after = new Map(clients.map((client) => [client, client.proxy.received]));
  for (const [index, client] of clients.entries()) {
    if ((await client.interruptions()) !== interruptions[index])
      throw new Error(`a watch of ${client.name} was interrupted, for example because the machine is too busy`);
  }
  const perEvent = (client: Client): number =>
    (Number(after.get(client)) - Number(before.get(client))) / outcome.events;
  return { perEvent, msPerChange: outcome.msPerChange };
}

async function untilSeen(clients: readonly Client[], outcome: Outcome): Promise<void> {
  for (const client of clients)
    await eventually(`${client.name} has seen the last change`, () => client.hasSeen(outcome), PATIENCE);
}

async function sidecarClient(
  stack: AsyncDisposableStack,
  cluster: RealCluster,
  bin: string,
  args: readonly string[],
): Promise<Client> {
  const proxy = stack.use(await TcpProxy.start(cluster));
  const kubeconfig = cluster.kubeconfig({ server: proxy.server });
  const sidecar = stack.use(await Sidecar.start({ kubeconfig, bin, args }));
  const labels = { name: "stalewatch", resource: "pods" };
  return {
    name: "the sidecar",
    proxy,
    hasSeen: async ({ version }) =>
      sampleOf(await sidecar.metrics(), "informer_store_resource_version", labels) >= version,
    interruptions: async () =>
      sum(samplesOf(await sidecar.metrics(), "stalewatch_watch_restarts_total", { resource: "pods" })),
  };
}

async function peerClient(stack: AsyncDisposableStack, cluster: RealCluster): Promise<Client> {
  const proxy = stack.use(await TcpProxy.start(cluster));
  const { process, page, telemetryPage } = await startPeer(cluster.kubeconfig({ server: proxy.server }), TYPES);
  stack.use(process);
  return {
    name: PEER,
    proxy,
    async hasSeen({ stage: { peerMetric }, usualAt }) {
      const lines = (await textOf(page)).split("\n").filter((line) => line.startsWith(peerMetric));
      const text = lines.join("\n");
      return usualAt.entries().every(([pod, at]) => sampleOf(text, peerMetric, { pod }) === at);
    },
    interruptions: async () =>
      sampleOf(await textOf(telemetryPage), "kube_state_metrics_watch_total", {
        resource: "*v1.Pod",
        result: "success",
      }),
  };
}

/** Adds the kube-controller-manager as a target. */
function targetFlags({ controllerManagerUrl, authority, admin }: RealCluster): readonly string[] {
  return [
    `--target=kcm=${controllerManagerUrl}`,
    `--target-ca-file=${authority.ca.certFile}`,
    `--target-cert-file=${admin.certFile}`,
    `--target-key-file=${admin.keyFile}`,
  ];
}

async function textOf(url: string): Promise<string> {
  return (await fetch(url)).text();
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
