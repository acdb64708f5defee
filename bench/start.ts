import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { missingLine, missingTools, requireTool, type Tool } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison, limit } from "./benchmark.ts";
import { medianOf, medians, node, runInTurn } from "./commands.ts";
import { buildCommand } from "./load/built-sidecar.ts";
import { BusyCluster } from "./load/busy-cluster.ts";

const RUNS = 9;
const MOST_RESIDENT_MIB = 100;
const KUBECTL_GET: readonly string[] = ["get", "jobs,pods,cronjobs,events,leases", "-A", "-o", "json"];

/** Starts the commands as the package ships them, in a cluster with 100 CronJobs, 500 Jobs and 1,000 pods. */
export const start: Benchmark = {
  name: "start",
  async run() {
    using folder = mkdtempDisposableSync(join(tmpdir(), "stalewatch-bench-"));
    const command = buildCommand(folder.path);
    await using cluster = await BusyCluster.start({ cronJobs: 100, stuck: 0 });
    return figuresOfCommands(command, cluster, folder.path);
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
