import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { usageOf } from "../test/real/harness/process-usage.ts";
import { type Benchmark, compare, type Comparison, median } from "./benchmark.ts";
import { Child } from "./child.ts";
import { buildCommand } from "./load/built-sidecar.ts";
import { BusyCluster } from "./load/busy-cluster.ts";

const RUNS = 9;
const EVENTS_PER_SECOND = 5;
const MOST_RESIDENT_MIB = 100;
/** Node compiles code that runs often. */
const WARM_UP_MS = 10_000;
const WINDOW_MS = 20_000;

/** Starts the commands as the package ships them, in a cluster with 500 Jobs and 1,000 pods. */
export const start: Benchmark = {
  name: "start",
  async run() {
    const folder = mkdtempSync(join(tmpdir(), "stalewatch-bench-"));
    try {
      const command = buildCommand(folder);
      await using cluster = await BusyCluster.start({ cronJobs: 100, stuck: 0 });
      await cluster.changeRate(EVENTS_PER_SECOND);
      return [
        // Shows how much of the limits this machine needs for Node alone.
        ...figuresOf("node without a program", 100, ["--input-type=module", "--eval=0"]),
        ...figuresOf("stalewatch version", 100, [command, "version"]),
        ...figuresOf("stalewatch jobs", 500, [command, "jobs", "--kubeconfig", cluster.kubeconfig]),
        ...(await figuresOfSidecar(command, cluster.kubeconfig)),
      ];
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
};

function figuresOf(name: string, mostMs: number, args: readonly string[]): readonly Comparison[] {
  runCommand(args); // fills Node's compile cache
  const runs = Array.from({ length: RUNS }, () => runCommand(args));
  return [
    limit(name, "ms", median(runs.map(({ ms }) => ms)), mostMs),
    limit(`${name}: resident memory`, "MiB", median(runs.map(({ mib }) => mib)), MOST_RESIDENT_MIB),
  ];
}

function runCommand(args: readonly string[]): { readonly ms: number; readonly mib: number } {
  const preload = join(import.meta.dirname, "clients/peak-memory.cjs");
  const began = performance.now();
  const { status, output } = spawnSync(process.execPath, ["--require", preload, ...args], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit", "pipe"],
  });
  const ms = performance.now() - began;
  if (status !== 0) throw new Error(`${args.join(" ")} exited with code ${status}`);
  return { ms, mib: Number(output[3]) / 1_024 };
}

async function figuresOfSidecar(command: string, kubeconfig: string): Promise<readonly Comparison[]> {
  const addresses = ["metrics", "health-probe", "status"].map((name) => `--${name}-bind-address=127.0.0.1:0`);
  await using sidecar = new Child(process.execPath, [command, "run", "--kubeconfig", kubeconfig, ...addresses]);
  await Promise.race([sleep(WARM_UP_MS), sidecar.failed]);
  const before = usageOf(sidecar.pid).cpuSeconds;
  await Promise.race([sleep(WINDOW_MS), sidecar.failed]);
  const { cpuSeconds, maximumResidentBytes } = usageOf(sidecar.pid);
  const cpuMs = ((cpuSeconds - before) * 1e6) / WINDOW_MS;
  return [
    limit(`sidecar at ${EVENTS_PER_SECOND} events/s: CPU per second`, "ms", cpuMs, 10),
    limit(
      `sidecar at ${EVENTS_PER_SECOND} events/s: resident memory`,
      "MiB",
      maximumResidentBytes / 2 ** 20,
      MOST_RESIDENT_MIB,
    ),
  ];
}

function limit(name: string, unit: string, ours: number, most: number): Comparison {
  return compare({ name, unit, ours, peer: "limit", peerValue: most, goal: 1 });
}
