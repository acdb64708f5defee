import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { usageOf } from "../test/real/harness/process-usage.ts";
import { missingLine, missingTools, requireTool, type Tool } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison, limit, median, NO_GOAL } from "./benchmark.ts";
import { Child } from "./child.ts";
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
/** In `/proc/PID/stat`, after the name of the command: the user and system time of children that have ended, in ticks. */
const CHILD_TIMES: readonly number[] = [13, 14];
const TICK_MS = 10;

type CommandLine = readonly [string, ...string[]];

interface Run {
  readonly ms: number;
  readonly cpuMs: number;
  /** Maximum resident memory. Only Node reports it. */
  readonly mib: number;
}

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
  const [empty = [], version = [], jobs = [], kubectl = []] = runInTurn([
    node("--input-type=module", "--eval=0"),
    node(command, "version"),
    node(command, "jobs", access),
    ...(isInstalled("kubectl")
      ? [[requireTool("kubectl"), ...KUBECTL_GET, access, `--cache-dir=${folder}`] as const]
      : []),
  ]);
  return [
    compare({ name: "stalewatch version", unit: "ms", peer: "empty Node", goal: 2, ...medians("ms", version, empty) }),
    limit("stalewatch version: resident memory", "MiB", medianOf("mib", version), MOST_RESIDENT_MIB),
    compare({ name: "stalewatch jobs", unit: "ms", peer: "kubectl", goal: 1, ...medians("ms", jobs, kubectl) }),
    compare({ name: "stalewatch jobs: CPU", unit: "ms", peer: "kubectl", goal: 1, ...medians("cpuMs", jobs, kubectl) }),
    limit("stalewatch jobs: resident memory", "MiB", medianOf("mib", jobs), MOST_RESIDENT_MIB),
  ];
}

function medians(field: keyof Run, ours: readonly Run[], peer: readonly Run[]): Pick<Comparison, "ours" | "peerValue"> {
  return { ours: medianOf(field, ours), peerValue: medianOf(field, peer) };
}

function medianOf(field: keyof Run, runs: readonly Run[]): number {
  return median(runs.map((run) => run[field]));
}

function isInstalled(peer: Tool): boolean {
  const missing = missingTools([peer]);
  if (missing.length > 0) console.error(`start lacks a peer: ${missingLine(missing)}`);
  return missing.length === 0;
}

function node(...args: readonly string[]): CommandLine {
  return [process.execPath, "--require", join(import.meta.dirname, "clients/peak-memory.cjs"), ...args];
}

/** Returns the runs of each command. The commands take turns, so that other work on the machine slows them down alike. */
function runInTurn(commands: readonly CommandLine[]): Run[][] {
  for (const line of commands) runCommand(line); // fills Node's compile cache and kubectl's discovery cache
  const rounds = Array.from({ length: RUNS }, () => commands.map(runCommand));
  return commands.map((_, at) => rounds.flatMap((round) => round[at] ?? []));
}

function runCommand([program, ...args]: CommandLine): Run {
  const cpuBefore = cpuMsOfChildren();
  const began = performance.now();
  const { status, output } = spawnSync(program, args, {
    encoding: "utf8",
    stdio: ["ignore", "ignore", "inherit", "pipe"],
  });
  const ms = performance.now() - began;
  if (status !== 0) throw new Error(`${program} ${args.join(" ")} exited with code ${status}`);
  return { ms, cpuMs: cpuMsOfChildren() - cpuBefore, mib: Number(output[3]) / 1_024 };
}

function cpuMsOfChildren(): number {
  const stat = readFileSync("/proc/self/stat", "utf8");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return CHILD_TIMES.reduce((sum, at) => sum + Number(fields[at]) * TICK_MS, 0);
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
