// A bad day in a large cluster: 200 stuck Jobs, and 30 controllers in ten programs, of which two receive no events.
// Its series have the label `cluster`, which takes room in tables and legends.
import { DelayedEvents } from "../../../../src/demo/external-controller.ts";
import { createJob, type Work } from "../../../../src/demo/jobs.ts";
import { RunningSidecar } from "../../../../src/demo/running-sidecar.ts";
import { targetOf } from "../../../../src/demo/stage.ts";
import { noopLog, sleep, systemClock, version } from "../../../../src/library/base/index.ts";
import { Controller, defineInterval, type ManagedController } from "../../../../src/library/controller/index.ts";
import {
  defineResource,
  type KubeObject,
  type Pod,
  type Resource,
  resources,
} from "../../../../src/library/kube/index.ts";
import { Manager } from "../../../../src/library/manager/index.ts";
import { EmbeddedCluster, simulateJobs } from "../../../../src/testing/index.ts";
import { eventually, pause } from "../../../real/harness/index.ts";
import { podJob, sidecarJob } from "./scrape-jobs.ts";

export const STUCK_JOBS = 200;

const TEAMS = ["billing", "search", "payments-settlement", "ml-platform", "observability"];
const PROGRAMS = [
  "Database",
  "Certificate",
  "Bucket",
  "Tenant",
  "Network",
  "Queue",
  "Snapshot",
  "Gateway",
  "Model",
  "Dns",
];
const PARTS = ["Claim", "Binding", "ReplicationRule"];
const FROZEN_PROGRAMS = 2;
const TASKS = ["export", "nightly-ledger-reconciliation", "train-ranker", "reindex-product-catalog-eu-west"];
const WORKS: readonly Work[] = [
  { image: "platform/data-pipeline/worker:2.41.0-rc.3", outcome: "image-pull-fails" },
  { image: "export:v8", outcome: "unschedulable", cpu: "16" },
  { image: "train:v2", outcome: "not-scheduled", schedulerName: "volcano" },
];
const AGE_MS = 42 * 60_000;
const CHANGE_EVERY_MS = 30_000;
const Check = defineInterval({ name: "HealthCheck", type: "schedule", duration: "30s" });

interface Part extends KubeObject {
  spec?: { revision?: number };
  status?: { observedGeneration?: number | undefined };
}

export async function startCrowd(stack: AsyncDisposableStack): Promise<object[]> {
  let lateMs = AGE_MS;
  const clock = { ...systemClock, now: (): number => systemClock.now() - lateMs };
  const cluster = stack.use(await EmbeddedCluster.start({ clock }));
  stack.defer(simulateJobs(cluster));
  await createStuckJobs(cluster);
  lateMs = 0;
  const programs = await Promise.all(PROGRAMS.map((kind) => startProgram(stack, cluster, kind)));
  const sidecar = stack.adopt(new RunningSidecar(), (running) => running.stop());
  const targets = programs.map(({ name, url }) => ({ ...targetOf(name, url), programId: `operators/${name}` }));
  const { metrics } = await sidecar.start({ cluster: cluster.connect(), targets, version, env: { log: noopLog } });
  await pause(CHANGE_EVERY_MS / 2);
  for (const { events } of programs.slice(0, FROZEN_PROGRAMS)) events.pause();
  const jobs = [sidecarJob(metrics), ...programs.map(({ name, url }) => podJob("operators", name, url))];
  return jobs.map((job) => ({ ...job, relabel_configs: [{ target_label: "cluster", replacement: "prod-eu-west-1" }] }));
}

async function createStuckJobs(cluster: EmbeddedCluster): Promise<void> {
  const status = { allocatable: { cpu: "4" }, conditions: [{ type: "Ready", status: "True" }] };
  cluster.objects.create({ group: "", resource: "nodes" }, { metadata: { name: "node-1" }, status });
  for (let index = 0; index < STUCK_JOBS; index += 1) {
    const pick = <T>(items: readonly T[]): T => items[index % items.length] as T;
    createJob(cluster, { namespace: pick(TEAMS), name: `${pick(TASKS)}-${index}` }, pick(WORKS));
  }
  const areStuck = (): boolean => cluster.objects.list(resources.pods).filter(isStuck).length === STUCK_JOBS;
  await eventually("each pod is stuck", areStuck, { timeoutMs: 180_000, everyMs: 1_000 });
}

function isStuck({ spec, status }: Pod): boolean {
  return spec?.schedulerName === "volcano" || /Unschedulable|ImagePull/.test(JSON.stringify(status));
}

/** A program with a controller for each of its types. The object of each type changes regularly. */
async function startProgram(
  stack: AsyncDisposableStack,
  cluster: EmbeddedCluster,
  kind: string,
): Promise<{ name: string; url: string; events: DelayedEvents }> {
  const name = `${kind.toLowerCase()}-operator`;
  const metadata = { namespace: "platform", name: "main" };
  const types = PARTS.map((part) => typeOf(`${kind}${part}`));
  cluster.objects.create(resources.deployments, {
    metadata: { namespace: "operators", name },
    spec: { replicas: 1 },
    status: { observedGeneration: 1, replicas: 1, readyReplicas: 1 },
  });
  for (const type of types) {
    cluster.register({ ...type, subresources: ["status"] });
    cluster.objects.create(type, { metadata, spec: { revision: 0 } });
  }
  const changing = setInterval(() => {
    for (const type of types) cluster.objects.patch(type, metadata, { spec: { revision: Date.now() } });
  }, CHANGE_EVERY_MS);
  stack.defer(() => clearInterval(changing));
  const connection = cluster.connect();
  const events = new DelayedEvents(connection.transport);
  const manager = new Manager({
    program: name,
    controllers: types.map((type) => controllerOf(type, name)),
    cluster: { ...connection, transport: events },
    syncPeriod: "1m",
    metricsBindAddress: "127.0.0.1:0",
    healthProbeBindAddress: "0",
    env: { log: noopLog },
  });
  stack.use(manager);
  stack.defer(() => events.resume());
  void manager.run({ signal: new AbortController().signal }).catch(() => {}); // `whenListening` rejects too
  const { metrics: url = "" } = await manager.whenListening();
  return { name, url, events };
}

function typeOf(kind: string): Resource<Part> {
  return defineResource<Part>({ group: "example.com", version: "v1", kind, resource: `${kind.toLowerCase()}s` });
}

function controllerOf(type: Resource<Part>, fieldManager: string): ManagedController {
  return new Controller(type.kind.toLowerCase(), {
    for: type,
    intervals: [Check],
    async reconcile({ object, write, requeue }) {
      await sleep(systemClock, 50);
      await write.patchStatus(object, { observedGeneration: object.metadata.generation }, { fieldManager });
      return requeue.after(Check);
    },
  });
}
