// Serves an embedded cluster with Jobs and their pods, and prints a line when it is ready. Arguments: the path to which it writes its
// kubeconfig, and a ClusterSize as JSON. Each command gets one line: "rate N" makes N events per second from now on, and "expire" makes a healthy Job stuck.
import { writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { type Clock, systemClock } from "../../src/runtime/base/index.ts";
import { resources } from "../../src/runtime/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { type ClusterSize, namespaceOf, PODS_PER_JOB, RUNS, runsAt } from "./runs.ts";

const TICK_MS = 10;
const HOUR_MS = 3_600_000;
/** One step in this many replaces a Job and its pods. As in a real cluster, about 3 of 21 events create objects, and 3 delete them. */
const STEPS_PER_RUN = 16;
/** A prime number, so that Jobs of all states are replaced in turn. */
const STRIDE = 7_919;

const [kubeconfig = "", json = ""] = process.argv.slice(2);
const size = JSON.parse(json) as ClusterSize;
const { cronJobs, stuck, podsPerJob = PODS_PER_JOB, spread = { namespaces: 0, nodes: 0 } } = size;
const jobs = cronJobs * RUNS;

let lateMs = 0;
const clock: Clock = { ...systemClock, now: () => systemClock.now() - lateMs };
const cluster = await EmbeddedCluster.start({ http: true, clock, historySize: 20_000 });
writeFileSync(kubeconfig, cluster.kubeconfig());
for (let index = 0; index < spread.namespaces; index += 1) {
  cluster.objects.create({ group: "", resource: "namespaces" }, { metadata: { name: namespaceOf(index, size) } });
}
for (let index = 0; index < spread.nodes; index += 1) createNode(`node-${index}`);
const owners = Array.from({ length: cronJobs }, (_, index) => {
  const draft = {
    metadata: { name: `export-${index}`, namespace: namespaceOf(index, size) },
    spec: { schedule: "0 0 1 1 *" },
  };
  const { name, uid } = cluster.objects.create(resources.cronJobs, draft).metadata;
  return { name, uid };
});
/** Number in the name of the Job in each place. The place decides the Job's state. */
const numbers = Array.from({ length: jobs }, (_, place) => place);
const pods = numbers.reduce((sum, _number, place) => sum + createRun(place), 0);
print({ jobs, pods });

const first = version();
let rate = 0;
let due = 0;
let steps = 0;
let expired = 0;
let last = performance.now();
setInterval(() => {
  const now = performance.now();
  due += ((now - last) / 1_000) * rate;
  last = now;
  for (; events() < due; steps += 1) step();
}, TICK_MS);

for await (const line of createInterface({ input: process.stdin })) {
  const [command, value] = line.split(" ");
  if (command === "rate") rate = Number(value);
  print(command === "expire" ? { name: expireRun() } : { events: events() });
}
process.exit();

function version(): number {
  return Number(cluster.currentVersion());
}

function events(): number {
  return version() - first;
}

function step(): void {
  const run = Math.floor(steps / STEPS_PER_RUN);
  if (steps % STEPS_PER_RUN === 0) replaceRun((run * STRIDE) % jobs);
  else changeRun(stuck + (steps % (cronJobs - stuck)));
}

function createNode(name: string): void {
  const status = { conditions: [{ type: "Ready", status: "True", reason: "KubeletReady" }] };
  cluster.objects.create({ group: "", resource: "nodes" }, { metadata: { name }, status });
  const spec = { holderIdentity: name, leaseDurationSeconds: 40 };
  cluster.objects.create(resources.leases, { metadata: { name, namespace: "kube-node-lease" }, spec });
}

/** Creates a Job and its pods as if that had happened an hour ago. Returns the number of pods. */
function createRun(place: number): number {
  lateMs = HOUR_MS;
  const owner = owners[place % cronJobs] as (typeof owners)[number];
  const run = runsAt(systemClock.now(), size)(place, owner, numbers[place]);
  const { uid } = cluster.objects.create(resources.jobs, run.job).metadata;
  const drafts = run.pods(uid);
  for (const draft of drafts) cluster.objects.create(resources.pods, draft);
  lateMs = 0;
  return drafts.length;
}

function replaceRun(place: number): void {
  const job = refOf(place);
  for (const pod of Array.from({ length: podsPerJob }, (_, index) => ({ ...job, name: `${job.name}-${index}` }))) {
    if (!cluster.objects.get(resources.pods, pod)) continue;
    cluster.objects.patch(resources.pods, pod, { metadata: { finalizers: null } });
    cluster.objects.delete(resources.pods, pod, { gracePeriodSeconds: 0 });
  }
  cluster.objects.delete(resources.jobs, job);
  numbers[place] = (numbers[place] ?? 0) + jobs;
  createRun(place);
}

/** Changes whether a pod of a running Job is ready. */
function changeRun(place: number): void {
  const job = refOf(place);
  if (steps % 2 === 0) {
    cluster.objects.update(resources.jobs, job, ({ status }) => {
      status.ready = status.ready === podsPerJob ? podsPerJob - 1 : podsPerJob;
    });
  } else {
    cluster.objects.update(resources.pods, { ...job, name: `${job.name}-0` }, ({ status }) => {
      for (const container of status.containerStatuses ?? []) container.ready = !container.ready;
    });
  }
}

/** Sets a deadline that a running Job has already exceeded. Returns the name of the Job. */
function expireRun(): string {
  const job = refOf(stuck + expired);
  expired += 1;
  cluster.objects.patch(resources.jobs, job, { spec: { activeDeadlineSeconds: 600 } });
  return job.name;
}

function refOf(place: number): { namespace: string; name: string } {
  return { namespace: namespaceOf(place, size), name: `job-${numbers[place]}` };
}

function print(line: object): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}
