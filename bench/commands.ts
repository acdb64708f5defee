// Times the packed commands beside the kubectl or jq command that reads the same objects, on a real API server and on a
// dump of it. The cluster has a usual size first, and then ten times that. Each figure is of the whole process, as GNU time
// reports it, and comes from the round with the median ratio.
import { spawnSync } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { RealCluster } from "../test/real/harness/real-cluster.ts";
import { missingLine, missingTools, requireTool, type Tool } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison, medianFigures, NO_GOAL } from "./benchmark.ts";
import { builtCommand } from "./load/built-sidecar.ts";
import { addTeams, FIRST_JOB, NAMESPACE } from "./load/teams.ts";

const TOOLS: readonly Tool[] = ["openssl", "etcd", "kube-apiserver", "kubectl", "jq", "time"];
const USUAL_TEAMS = 100;
const LARGE_TEAMS = 1_000;
const ROUNDS = 3;
const DUMP = "dump.json";

interface Pair {
  readonly ours: string;
  readonly peer: readonly [Tool, ...string[]];
  /** The goals at the larger size. */
  readonly cpuGoal: number;
  readonly memoryGoal?: number;
}

const get = (types: string): Pair["peer"] => ["kubectl", "get", types, "-A", "-o", "json"];
const PAIRS: readonly Pair[] = [
  { ours: "jobs -A", peer: get("jobs,pods,cronjobs"), cpuGoal: 0.5, memoryGoal: 0.5 },
  { ours: "cronjobs -A", peer: get("cronjobs,jobs"), cpuGoal: 0.5, memoryGoal: 0.5 },
  { ours: "controllers", peer: get("deployments,leases,jobs,cronjobs"), cpuGoal: 0.5, memoryGoal: 0.5 },
  { ours: `jobs -f ${DUMP}`, peer: ["jq", ".items[] | select(.status.failed > 0) | .metadata.name", DUMP], cpuGoal: 2 },
  {
    ours: `wait -n ${NAMESPACE} job/${FIRST_JOB}`,
    peer: ["kubectl", "wait", "-n", NAMESPACE, "--for=condition=complete", `job/${FIRST_JOB}`],
    cpuGoal: 3,
  },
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
      measure(cluster, [requireTool("kubectl"), ...get("jobs,pods,cronjobs").slice(1)], DUMP);
      for (const pair of PAIRS) {
        // The first run fills the caches of discovery and of compiled code.
        const rounds = Array.from({ length: 1 + ROUNDS }, () => comparePair(cluster, bin, pair, teams));
        figures.push(...medianFigures(rounds.slice(1)));
      }
    }
    return figures;
  },
};

function comparePair(cluster: RealCluster, bin: string, pair: Pair, teams: number): Comparison[] {
  const [peer, ...args] = pair.peer;
  const ours = measure(cluster, [process.execPath, bin, ...pair.ours.split(" ")]);
  const theirs = measure(cluster, [requireTool(peer), ...args]);
  const figure = (what: string, unit: keyof Usage, goal = NO_GOAL): Comparison => {
    const name = `${pair.ours.replace(/ -[An].*| \S+\.json/, "")}, ${teams} CronJobs: ${what}`;
    const wanted = teams === LARGE_TEAMS ? goal : NO_GOAL;
    return compare({ name, unit, ours: ours[unit], peer, peerValue: theirs[unit], goal: wanted });
  };
  return [figure("CPU time", "s", pair.cpuGoal), figure("maximum resident memory", "MiB", pair.memoryGoal)];
}

type Usage = Readonly<Record<"s" | "MiB", number>>;

function measure(cluster: RealCluster, command: readonly string[], output = "output"): Usage {
  const { directory } = cluster;
  const report = join(directory, "usage");
  const stdout = openSync(join(directory, output), "w");
  const { status, stderr } = spawnSync(requireTool("time"), ["-o", report, "-f", "%U %S %M", ...command], {
    cwd: directory,
    env: { HOME: directory, KUBECONFIG: cluster.kubeconfig() },
    stdio: ["ignore", stdout, "pipe"],
    encoding: "utf8",
  });
  closeSync(stdout);
  if (status !== 0) throw new Error(`${command.join(" ")} exited with ${status}: ${stderr}`);
  const [user = Number.NaN, system = Number.NaN, kib = Number.NaN] = readFileSync(report, "utf8")
    .split(" ")
    .map(Number);
  return { s: user + system, MiB: kib / 1_024 };
}
