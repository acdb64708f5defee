import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { usageOf } from "../test/real/harness/process-usage.ts";
import { missingLine, missingTools, requireTool, type Tool } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison, limit, NO_GOAL } from "./benchmark.ts";
import { Child } from "./child.ts";
import { medianOf, medians, node, runInTurn } from "./commands.ts";
import { buildCommand } from "./load/built-sidecar.ts";
import { BusyCluster } from "./load/busy-cluster.ts";
import { measurePeer, PEER } from "./load/kube-state-metrics.ts";

const RUNS = 9;
const EVENTS_PER_SECOND = 5;
const MOST_RESIDENT_MIB = 100;
/** Node compiles code that runs often. */
const WARM_UP_MS = 10_000;
const WINDOW_MS = 20_000;
const KUBECTL_GET: readonly string[] = ["get", "jobs,pods,cronjobs,events,leases", "-A", "-o", "json"];
interface SteadyUsage {
  readonly cpuMsPerSecond: number;
  readonly mib: number;
}

/** Starts the commands as the package ships them, in a cluster with 100 CronJobs, 500 Jobs and 1,000 pods. */
export const start: Benchmark = {
  name: "start",
  async run() {
    using folder = mkdtempDisposableSync(join(tmpdir(), "stalewatch-bench-"));
    const command = buildCommand(folder.path);
    await using cluster = await BusyCluster.start({ cronJobs: 100, stuck: 0 });
    return [...figuresOfCommands(command, cluster, folder.path), ...(await figuresOfSidecar(command, cluster))];
  },
};

function figuresOfCommands(command: string, { kubeconfig }: BusyCluster, folder: string): readonly Comparison[] {
  const access = `--kubeconfig=${kubeconfig}`;
  const [empty = [], version = [], jobs = [], kubectl = []] = runInTurn(
    [
      node("--input-type=module", "--eval=0"),
      node(command, "version"),
      node(command, "jobs", access),
      ...(isInstalled("kubectl")
        ? [[requireTool("kubectl"), ...KUBECTL_GET, access, `--cache-dir=${folder}`] as const]
        : []),
    ],
    RUNS,
  );
  return [
    compare({ name: "stalewatch version", unit: "ms", peer: "empty Node", goal: 2, ...medians("ms", version, empty) }),
    limit("stalewatch version: resident memory", "MiB", medianOf("mib", version), MOST_RESIDENT_MIB),
    compare({ name: "stalewatch jobs", unit: "ms", peer: "kubectl", goal: 1, ...medians("ms", jobs, kubectl) }),
    compare({ name: "stalewatch jobs: CPU", unit: "ms", peer: "kubectl", goal: 1, ...medians("cpuMs", jobs, kubectl) }),
    limit("stalewatch jobs: resident memory", "MiB", medianOf("mib", jobs), MOST_RESIDENT_MIB),
  ];
}

function isInstalled(peer: Tool): boolean {
  const missing = missingTools([peer]);
  if (missing.length > 0) console.error(`start lacks a peer: ${missingLine(missing)}`);
  return missing.length === 0;
}

/** The sidecar and its peer watch the same events. There is no goal, because at this size most of the cost is that of Node itself. */
async function figuresOfSidecar(command: string, cluster: BusyCluster): Promise<readonly Comparison[]> {
  const addresses = ["metrics", "health-probe", "status"].map((name) => `--${name}-bind-address=127.0.0.1:0`);
  const measureBeside = async (peers: readonly number[]): Promise<SteadyUsage[]> => {
    await cluster.changeRate(EVENTS_PER_SECOND);
    await using sidecar = new Child(process.execPath, [
      command,
      "run",
      "--kubeconfig",
      cluster.kubeconfig,
      ...addresses,
    ]);
    return await Promise.race([Promise.all([sidecar.pid, ...peers].map(steadyUsageOf)), sidecar.failed]);
  };
  const [ours, peer] = await (isInstalled(PEER)
    ? measurePeer(cluster, ({ pid }) => measureBeside([pid]))
    : measureBeside([]));
  const versus = (what: string, unit: string, field: keyof SteadyUsage): Comparison =>
    compare({
      name: `sidecar at ${EVENTS_PER_SECOND} events/s: ${what}`,
      unit,
      ours: ours?.[field] ?? Number.NaN,
      peer: PEER,
      peerValue: peer?.[field] ?? Number.NaN,
      goal: NO_GOAL,
    });
  return [versus("CPU per second", "ms", "cpuMsPerSecond"), versus("resident memory", "MiB", "mib")];
}

async function steadyUsageOf(pid: number): Promise<SteadyUsage> {
  await sleep(WARM_UP_MS);
  const before = usageOf(pid).cpuSeconds;
  await sleep(WINDOW_MS);
  const { cpuSeconds, maximumResidentBytes } = usageOf(pid);
  return { cpuMsPerSecond: ((cpuSeconds - before) * 1e6) / WINDOW_MS, mib: maximumResidentBytes / 2 ** 20 };
}
