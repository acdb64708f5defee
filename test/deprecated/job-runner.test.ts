// job-runner/ is the example controller of d025546, byte for byte.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KubeClient, Manager, resources } from "stalewatch";
import { EmbeddedCluster, simulateJobs, VirtualClock } from "stalewatch/testing";
import { expect, onTestFinished, test } from "vitest";
import { jobRunner } from "./job-runner/job-runner.ts";
import { OP, RUN, terraformRuns } from "./job-runner/terraform-run.ts";

const namespace = "default";

function createRun(cluster: EmbeddedCluster, name: string, spec: object = {}): void {
  const { uid } = cluster.objects.create(resources.configMaps, { metadata: { namespace, name } }).metadata;
  cluster.objects.create(terraformRuns, {
    metadata: { namespace, name, ownerReferences: [{ apiVersion: "v1", kind: "ConfigMap", name, uid }] },
    spec: { image: "terraform", ...spec },
  });
}

function jobsIn(cluster: EmbeddedCluster): string[] {
  return cluster.objects
    .list(resources.jobs)
    .map(({ metadata }) => `${metadata.labels?.[RUN]} ${metadata.labels?.[OP]}`);
}

function reasonOf(cluster: EmbeddedCluster, name: string): string | undefined {
  return cluster.objects.get(terraformRuns, { namespace, name })?.status?.conditions?.[0]?.reason;
}

/** Runs the controller in virtual time. Each Job takes five minutes. */
async function start(): Promise<EmbeddedCluster> {
  const env = { clock: new VirtualClock() };
  const cluster = await EmbeddedCluster.start(env);
  cluster.register({ ...terraformRuns, subresources: ["status"] });
  const stopJobs = simulateJobs(cluster, { fate: () => ({ end: "succeeds", afterMs: 300_000 }) });
  const client = new KubeClient({ transport: cluster.transport(), env });
  const stop = new AbortController();
  const ended = new Manager({ controllers: [jobRunner(env)], client, env }).run(stop);
  onTestFinished(async () => {
    stop.abort();
    await cluster.settle({ advance: 60_000 });
    await ended;
    stopJobs();
    await cluster[Symbol.asyncDispose]();
  });
  return cluster;
}

test("applies a run with one Job, releases its lease, and lets it be deleted", async () => {
  const cluster = await start();
  createRun(cluster, "web");
  await cluster.settle({ advance: 400_000 });
  expect(jobsIn(cluster)).toEqual(["web apply"]);
  expect(reasonOf(cluster, "web")).toBe("UpToDate");
  expect(cluster.objects.list(resources.leases).map(({ spec }) => spec.holderIdentity)).toEqual([undefined]);
  cluster.objects.delete(terraformRuns, "default/web");
  await cluster.settle({ advance: 10_000 });
  expect(cluster.objects.list(terraformRuns)).toEqual([]);
});

test.each([
  ["waits while another run holds the lease of its cluster", "blue", ["first apply"], "WaitingForClusterOperation"],
  ["does not wait for the lease of another cluster", "green", ["first apply", "second apply"], "JobRunning"],
])("a second run %s", async (_title, name, jobs, reason) => {
  const cluster = await start();
  createRun(cluster, "first", { cluster: "blue" });
  await cluster.settle({ advance: 10_000 });
  createRun(cluster, "second", { cluster: name });
  await cluster.settle({ advance: 200_000 });
  expect([jobsIn(cluster), reasonOf(cluster, "second")]).toEqual([jobs, reason]);
  await cluster.settle({ advance: 500_000 });
  expect([reasonOf(cluster, "first"), reasonOf(cluster, "second")]).toEqual(["UpToDate", "UpToDate"]);
});

test("main.ts becomes the leader, starts a Job, and stops on SIGTERM", async () => {
  await using cluster = await EmbeddedCluster.start({ http: true });
  cluster.register({ ...terraformRuns, subresources: ["status"] });
  createRun(cluster, "web");
  const folder = await mkdtemp(join(tmpdir(), "stalewatch-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const KUBECONFIG = join(folder, "kubeconfig");
  await writeFile(KUBECONFIG, cluster.kubeconfig());
  const jobCreated = new Promise((resolve) => cluster.objects.onChange(resources.jobs, resolve));

  const args = ["--conditions=stalewatch-source", "--import=./free-ports.ts", "job-runner/main.ts"];
  const child = spawn(process.execPath, args, { cwd: import.meta.dirname, env: { KUBECONFIG } });
  onTestFinished(() => void child.kill("SIGKILL"));
  let log = "";
  child.stderr.on("data", (chunk) => (log += chunk));
  const closed = once(child, "close");
  await Promise.race([jobCreated, closed]);
  expect({ jobs: jobsIn(cluster), log }).toEqual({ jobs: ["web apply"], log: expect.stringContaining("Starting") });
  expect(cluster.objects.get(resources.leases, "default/job-runner")?.spec.holderIdentity).toBeTruthy();
  child.kill("SIGTERM");
  expect(await closed).toEqual([0, null]);
});
