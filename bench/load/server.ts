// Serves an embedded cluster with CronJobs, their Jobs and pods, and prints a line when it is ready. Arguments: the path to which it writes
// its kubeconfig, and a ClusterSize as JSON. Each command gets one line: "rate N" makes N events per second from now on, "expire" makes a
// healthy Job stuck, and "restore" undoes that.
import { writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { seededRandom } from "../../src/runtime/base/index.ts";
import { type Resource, resources } from "../../src/runtime/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { BackdatingClock, BusyCronJob } from "./busy-cronjob.ts";
import { FINISH, START } from "./healthy-run.ts";
import { type ClusterSize, namespaceOf, PODS_PER_JOB } from "./runs.ts";

const TICK_MS = 5;
const DEFAULT_NODES = 500;
/** A prime number, so that stuck and healthy CronJobs take turns. */
const STRIDE = 7_919;
/** About twice what 1,000 events per second need. On a machine that is too busy, the rate then falls, and no backlog grows. */
const MAX_RUNS_IN_PROGRESS = 500;

const [kubeconfig = "", json = ""] = process.argv.slice(2);
const size = JSON.parse(json) as ClusterSize;
const { podsPerJob = PODS_PER_JOB, spread = { namespaces: 0, nodes: 0 } } = size;
const stepEvents = [...FINISH, ...START].reduce((sum, step) => sum + ("job" in step ? 1 : podsPerJob), 0);
/** The CronJob's status changes twice, and the oldest Job and its pods are deleted. */
const eventsPerRun = stepEvents + 2 + 1 + podsPerJob;

const clock = new BackdatingClock();
const cluster = await EmbeddedCluster.start({ http: true, clock, historySize: 20_000 });
const { objects } = cluster;
writeFileSync(kubeconfig, cluster.kubeconfig());
for (let index = 0; index < spread.namespaces; index += 1) {
  objects.create({ group: "", resource: "namespaces" }, { metadata: { name: namespaceOf(index, size) } });
}
for (let index = 0; index < spread.nodes; index += 1) createNode(`node-${index}`);
const options = { objects, size, clock, random: seededRandom(1), nodes: spread.nodes || DEFAULT_NODES };
const cronJobs = Array.from({ length: size.cronJobs }, (_, index) => new BusyCronJob(index, options));
print({ jobs: count(resources.jobs), pods: count(resources.pods) });

const firstVersion = Number(cluster.currentVersion());
const inProgress = new Set<Promise<void>>();
let rate = 0;
let dueRuns = 0;
let startedRuns = 0;
let lastTick = performance.now();
setInterval(() => {
  const now = performance.now();
  dueRuns += (((now - lastTick) / 1_000) * rate) / eventsPerRun;
  lastTick = now;
  for (; startedRuns + 1 <= dueRuns; startedRuns += 1) startRun();
}, TICK_MS);

for await (const line of createInterface({ input: process.stdin })) {
  const [command, value] = line.split(" ");
  if (command === "expire") print({ name: cronJobs.findLast(({ isBusy }) => !isBusy)?.expire() });
  else if (command === "restore") print({ restored: cronJobs.filter((cronJob) => cronJob.restore()).length });
  else print({ events: await changeRate(Number(value)) });
}
process.exit();

/** Returns the number of events so far. */
async function changeRate(perSecond: number): Promise<number> {
  rate = perSecond;
  if (rate === 0) await Promise.all(inProgress);
  return Number(cluster.currentVersion()) - firstVersion;
}

function startRun(): void {
  const cronJob = cronJobs[(startedRuns * STRIDE) % cronJobs.length] as BusyCronJob;
  if (cronJob.isBusy || inProgress.size >= MAX_RUNS_IN_PROGRESS) return;
  const run: Promise<void> = takeSteps(cronJob).finally(() => inProgress.delete(run));
  inProgress.add(run);
}

async function takeSteps(cronJob: BusyCronJob): Promise<void> {
  for (const delayMs of cronJob.nextRun()) await sleep(delayMs);
}

function count(resource: Resource): number {
  let total = 0;
  // Unlike `list`, this copies no object.
  objects.where(resource, () => {
    total += 1;
    return false;
  });
  return total;
}

function createNode(name: string): void {
  const status = { conditions: [{ type: "Ready", status: "True", reason: "KubeletReady" }] };
  objects.create({ group: "", resource: "nodes" }, { metadata: { name }, status });
  const spec = { holderIdentity: name, leaseDurationSeconds: 40 };
  objects.create(resources.leases, { metadata: { name, namespace: "kube-node-lease" }, spec });
}

function print(line: object): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}
