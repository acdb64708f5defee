// Serves an embedded cluster with CronJobs, their Jobs and pods, and prints a line when it is ready. Arguments: the path to which it writes
// its kubeconfig, and a ClusterSize and Surroundings as JSON. Each command gets one line: "rate N" makes N events per second from now on,
// "progress" counts them, "expire" makes a healthy Job stuck, "restore" undoes that, and "relist" ends all watches with 410 Expired.
import { writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { createInterface } from "node:readline";
import { seededRandom } from "../../src/library/base/index.ts";
import { type Resource, resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import type { Progress, Surroundings } from "./busy-cluster.ts";
import { BackdatingClock, BusyCronJob } from "./busy-cronjob.ts";
import { FINISH, START } from "./healthy-run.ts";
import { holdLeases } from "./leader-leases.ts";
import { RunStarter } from "./run-starter.ts";
import { type ClusterSize, namespaceOf, PODS_PER_JOB } from "./runs.ts";
import { sharedUpdateOf } from "./shared-update.ts";
import { serveOverTls } from "./tls-proxy.ts";

const DEFAULT_NODES = 500;

const [kubeconfig = "", sizeJson = "", surroundingsJson = ""] = process.argv.slice(2);
const size = JSON.parse(sizeJson) as ClusterSize;
const { leaderLeases = 0, hasTls = false } = JSON.parse(surroundingsJson) as Surroundings;
const { podsPerJob = PODS_PER_JOB, spread = { namespaces: 0, nodes: 0 } } = size;
const stepEvents = [...FINISH, ...START].reduce((sum, step) => sum + ("job" in step ? 1 : podsPerJob), 0);
/** The CronJob's status changes twice, and the oldest Job and its pods are deleted. */
const eventsPerRun = stepEvents + 2 + 1 + podsPerJob;

const clock = new BackdatingClock();
const cluster = await EmbeddedCluster.start({ http: true, clock, historySize: 20_000 });
const { objects } = cluster;
writeFileSync(
  kubeconfig,
  hasTls ? await serveOverTls(cluster.kubeconfig(), dirname(kubeconfig)) : cluster.kubeconfig(),
);
for (let index = 0; index < spread.namespaces; index += 1) {
  objects.create({ group: "", resource: "namespaces" }, { metadata: { name: namespaceOf(index, size) } });
}
for (let index = 0; index < spread.nodes; index += 1) createNode(`node-${index}`);
const update = sharedUpdateOf(cluster);
const options = { objects, update, size, clock, random: seededRandom(1), nodes: spread.nodes || DEFAULT_NODES };
const cronJobs = Array.from({ length: size.cronJobs }, (_, index) => new BusyCronJob(index, options));
print({ jobs: count(resources.jobs), pods: count(resources.pods) });

const firstVersion = Number(cluster.currentVersion());
const runs = new RunStarter(cronJobs);
let leases: Disposable | undefined;

for await (const line of createInterface({ input: process.stdin })) {
  const [command, value] = line.split(" ");
  if (command === "expire")
    print({ writtenAt: Date.now(), name: cronJobs.findLast(({ isBusy }) => !isBusy)?.expire() });
  else if (command === "restore") print({ restored: cronJobs.filter((cronJob) => cronJob.restore()).length });
  else if (command === "progress") print(progress());
  else if (command === "relist") print(forceRelists());
  else print(await changeRate(Number(value)));
}
process.exit();

async function changeRate(perSecond: number): Promise<Progress> {
  await runs.stop();
  leases?.[Symbol.dispose]();
  leases = perSecond > 0 && leaderLeases > 0 ? holdLeases(objects, leaderLeases) : undefined;
  if (perSecond > 0) runs.start(perSecond / eventsPerRun);
  return progress();
}

function forceRelists(): Progress {
  cluster.faults.expire();
  return progress();
}

function progress(): Progress {
  return { ...runs.punctuality, events: Number(cluster.currentVersion()) - firstVersion };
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
