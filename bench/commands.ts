// Times the packed commands beside the kubectl or jq command that reads the same objects, on a real API server and on a
// dump of it. The cluster has a usual size first, and then ten times that. Each figure is of the whole process, as GNU time
// reports it, and comes from the round with the median ratio.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import { RealCluster } from "../test/real/harness/real-cluster.ts";
import { missingLine, missingTools, requireTool, type Tool } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison, medianFigures, NO_GOAL } from "./benchmark.ts";
import { builtCommand } from "./load/built-sidecar.ts";
import { addRunningJob, addTeams, FIRST_JOB, NAMESPACE } from "./load/teams.ts";

const TOOLS: readonly Tool[] = ["openssl", "etcd", "kube-apiserver", "kubectl", "jq", "time"];
const USUAL_TEAMS = 100;
const LARGE_TEAMS = 1_000;
const ROUNDS = 3;
const DUMP = "dump.json";
/** Stands for the name of a new Job, which succeeds `RUN_MS` after the command has started. */
const RUNNING_JOB = "RUNNING";
const RUN_MS = 3_000;

interface Pair {
  readonly name: string;
  readonly ours: string;
  readonly peer: readonly [Tool, ...string[]];
  /** The goals at the larger size. */
  readonly cpuGoal: number;
  readonly memoryGoal?: number;
}

const get = (types: string): Pair["peer"] => ["kubectl", "get", types, "-A", "-o", "json"];
const waitFor = (name: string, job: string): Pair => ({
  name,
  ours: `wait -n ${NAMESPACE} job/${job}`,
  peer: ["kubectl", "wait", "-n", NAMESPACE, "--for=condition=complete", `job/${job}`],
  cpuGoal: 3,
});
const HALF = { cpuGoal: 0.5, memoryGoal: 0.5 };
const FAILED_JOBS = ".items[] | select(.status.failed > 0) | .metadata.name";
const PAIRS: readonly Pair[] = [
  { name: "jobs", ours: "jobs -A", peer: get("jobs,pods,cronjobs"), ...HALF },
  { name: "cronjobs", ours: "cronjobs -A", peer: get("cronjobs,jobs"), ...HALF },
  { name: "controllers", ours: "controllers", peer: get("deployments,leases,jobs,cronjobs"), ...HALF },
  { name: "jobs -f", ours: `jobs -f ${DUMP}`, peer: ["jq", FAILED_JOBS, DUMP], cpuGoal: 2 },
  waitFor("wait for a finished Job", FIRST_JOB),
  waitFor("wait for a running Job", RUNNING_JOB),
];

export const commands: Benchmark = {
  name: "commands",
  missing: () => (missingTools(TOOLS).length > 0 ? missingLine(TOOLS) : undefined),
  async run() {
    const bin = builtCommand();
    await using cluster = await RealCluster.start({ controllerManager: false });
    const figures: Comparison[] = [];
    for (const [from, teams] of [
      [0, USUAL_TEAMS],
      [USUAL_TEAMS, LARGE_TEAMS],
    ] as const) {
      await addTeams(cluster.raw, from, teams);
      await measure(cluster, [requireTool("kubectl"), ...get("jobs,pods,cronjobs").slice(1)], DUMP);
      for (const pair of PAIRS) {
        // The first run fills the caches of discovery and of compiled code.
        const rounds: Comparison[][] = [];
        while (rounds.length <= ROUNDS) rounds.push(await comparePair(cluster, bin, pair, teams));
        figures.push(...medianFigures(rounds.slice(1)));
      }
    }
    return figures;
  },
};

async function comparePair(cluster: RealCluster, bin: string, pair: Pair, teams: number): Promise<Comparison[]> {
  const [peer, ...args] = pair.peer;
  const ours = await measureWithJob(cluster, [process.execPath, bin, ...pair.ours.split(" ")]);
  const theirs = await measureWithJob(cluster, [requireTool(peer), ...args]);
  const figure = (what: string, unit: keyof Usage, goal = NO_GOAL): Comparison => {
    const name = `${pair.name}, ${teams} CronJobs: ${what}`;
    const wanted = teams === LARGE_TEAMS ? goal : NO_GOAL;
    return compare({ name, unit, ours: ours[unit], peer, peerValue: theirs[unit], goal: wanted });
  };
  return [figure("CPU time", "s", pair.cpuGoal), figure("maximum resident memory", "MiB", pair.memoryGoal)];
}

type Usage = Readonly<Record<"s" | "MiB", number>>;

let runningJobs = 0;

async function measureWithJob(cluster: RealCluster, command: readonly string[]): Promise<Usage> {
  if (!command.includes(`job/${RUNNING_JOB}`)) return await measure(cluster, command);
  const name = `migrate-${(runningJobs += 1)}`;
  const finish = await addRunningJob(cluster.raw, name);
  const named = command.map((word) => word.replace(`job/${RUNNING_JOB}`, `job/${name}`));
  const [usage] = await Promise.all([measure(cluster, named), setTimeout(RUN_MS).then(finish)]);
  return usage;
}

async function measure(cluster: RealCluster, command: readonly string[], output = "output"): Promise<Usage> {
  const { directory } = cluster;
  const report = join(directory, "usage");
  const stdout = openSync(join(directory, output), "w");
  const child = spawn(requireTool("time"), ["-o", report, "-f", "%U %S %M", ...command], {
    cwd: directory,
    env: { HOME: directory, KUBECONFIG: cluster.kubeconfig() },
    stdio: ["ignore", stdout, "pipe"],
  });
  const [stderr] = await Promise.all([child.stderr && text(child.stderr), once(child, "close")]);
  closeSync(stdout);
  if (child.exitCode !== 0) throw new Error(`${command.join(" ")} exited with ${child.exitCode}: ${stderr}`);
  const [user = Number.NaN, system = Number.NaN, kib = Number.NaN] = readFileSync(report, "utf8")
    .split(" ")
    .map(Number);
  return { s: user + system, MiB: kib / 1_024 };
}
