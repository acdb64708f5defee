import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { CronJobsReport } from "../../src/jobs/cronjobs/index.ts";
import type { JobsReport } from "../../src/jobs/index.ts";
import type { ExchangeRequest } from "../../src/library/base/index.ts";
import { type Resource, resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { addJob, addPod } from "../jobs/rig.ts";
import { delayCacheWatches } from "../lag/delayed-watches.ts";
import { type Rig, startSidecar } from "./rig.ts";

const STEP_MS = 10_000;
const LATE_MS = 100_000;

let cluster: EmbeddedCluster;
let sidecar: Rig;
let lateCache: Resource | undefined;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  lateCache = undefined;
  const direct = cluster.transport();
  const exchange = (request: ExchangeRequest) => {
    const delayMs = (): number => (lateCache && request.path.includes(`/${lateCache.resource}?`) ? LATE_MS : 0);
    return delayCacheWatches(direct, cluster.clock, delayMs).exchange(request);
  };
  const transport = { exchange, close: () => direct.close() };
  sidecar = await startSidecar(cluster, { cluster: { server: "embedded", transport } });
  await cluster.settle({ advance: STEP_MS });
});
afterEach(async () => {
  await sidecar.stop();
  await cluster[Symbol.asyncDispose]();
});

const time = (): string => `${new Date(cluster.clock.now()).toISOString().slice(0, 19)}Z`;

function startJob(name: string, { hasPod = true } = {}): void {
  const { uid } = addJob(cluster, name, { status: { startTime: time(), active: 1 } });
  if (hasPod) addPod(cluster, name, uid);
}

function finishJob(name: string): void {
  const state = { terminated: { exitCode: 0, finishedAt: time() } };
  const podStatus = { phase: "Succeeded", containerStatuses: [{ name: "main", state }] };
  const conditions = [{ type: "Complete", status: "True", lastTransitionTime: time() }];
  cluster.objects.patch(resources.pods, `${name}-x`, { status: podStatus });
  cluster.objects.patch(resources.jobs, name, { status: { active: null, succeeded: 1, conditions } });
}

/** For five minutes, each ten seconds, a healthy Job starts and one that has run for two minutes ends. Returns what was ever stuck. */
async function stuckAmongHealthyJobs(): Promise<readonly string[]> {
  const stuck = new Set<string>();
  for (let step = 0; step < 30; step += 1) {
    startJob(`healthy-${step}`);
    if (step >= 12) finishJob(`healthy-${step - 12}`);
    await cluster.settle({ advance: STEP_MS });
    const { findings } = await sidecar.json<JobsReport>("/api/v1/jobs");
    for (const { object, check } of findings) stuck.add(`${object.name} ${check}`);
  }
  return [...stuck];
}

const DELAYS = {
  "the watch of its cache": (type: Resource) => void (lateCache = type),
  "each watch": (type: Resource) => cluster.faults.delay(type, LATE_MS),
};

describe.for(Object.entries(DELAYS))("a sidecar for which %s is late", ([, delay]) => {
  it.for(["pods", "jobs"] as const)("blames no healthy Job, with late %s", async (type) => {
    delay(resources[type]);
    expect(await stuckAmongHealthyJobs()).toEqual([]);
  });

  it.for(["pods", "jobs"] as const)("still finds a stuck Job, with late %s", async (type) => {
    delay(resources[type]);
    startJob("without-pod", { hasPod: false });
    expect(await stuckAmongHealthyJobs()).toEqual(["without-pod stale-status"]);
  });
});

it("counts no missed run while its cache of CronJobs is late", async () => {
  const spec = { schedule: "*/5 * * * *" };
  cluster.objects.create(resources.cronJobs, { metadata: { name: "export" }, spec });
  cluster.objects.create(resources.cronJobs, { metadata: { name: "other" }, spec: { ...spec, suspend: true } });
  await cluster.settle({ advance: 300_000 - (cluster.clock.now() % 300_000) - 50_000 });
  lateCache = resources.cronJobs;
  cluster.objects.delete(resources.cronJobs, "other");
  await cluster.settle({ advance: 50_000 });
  cluster.objects.patch(resources.cronJobs, "export", { status: { lastScheduleTime: time() } });
  await cluster.settle({ advance: STEP_MS });
  const { cronJobs } = await sidecar.json<CronJobsReport>("/api/v1/cronjobs");
  expect(cronJobs.find(({ name }) => name === "export")).toMatchObject({ missedRuns: 0 });
});
