import { afterAll, beforeAll, expect, test } from "vitest";
import { Informer } from "../../../src/runtime/cache/index.ts";
import { type Cluster, KubeClient, loadCluster, resources } from "../../../src/runtime/kube/index.ts";
import { PrometheusMeter } from "../../../src/runtime/telemetry/index.ts";
import { catalog } from "../../../src/monitor/sidecar/index.ts";
import {
  clusterTools,
  describeReal,
  eventually,
  pause,
  RealCluster,
  sampleOf,
  Sidecar,
  stalewatch,
} from "../../real/harness/index.ts";
import { background, createJob, forEach, jobNames, serverVersions, versionsOf } from "../../real/jobs.ts";

interface CachesAnswer {
  caches: { resource: string; informer: { objects: number } }[];
}

const jobsPath = "/apis/batch/v1/namespaces/default/jobs";
const jobs = { group: "batch", version: "v1", resource: "jobs" };

/** kube-apiserver is unavailable for 20 s, and the history is compacted meanwhile. */
describeReal("an outage of a real API server", clusterTools, () => {
  let access: RealCluster;
  let cluster: Cluster;
  let sidecar: Sidecar;

  beforeAll(async () => {
    access = await RealCluster.start();
    const kubeconfig = access.kubeconfig();
    cluster = await loadCluster({ kubeconfig });
    sidecar = await Sidecar.start({ kubeconfig });
  });
  afterAll(async () => {
    await sidecar?.[Symbol.asyncDispose]();
    await cluster?.close();
    await access?.stop();
  });

  test("caches equal the API server again within 60 s, metrics count every failure, and readiness and commands report the cause", async () => {
    const meter = new PrometheusMeter({ catalog, processMetrics: false });
    const client = new KubeClient({ transport: cluster.transport });
    const informer = new Informer({ client, resource: resources.jobs, env: { meter } });
    const stop = new AbortController();
    const running = informer.run({ signal: stop.signal });
    await informer.whenSynced();
    const names = jobNames(60);
    await forEach(names, (name) => createJob(access, "default", name));
    await eventually("every Job is active", async () => {
      const { items = [] } = await access.raw.get(jobsPath);
      return items.every((job) => job["status"].active === 1);
    });
    await sidecarReaches(await newest());

    await access.killApiServer();
    await forEach(names.slice(50), (name) => access.deleteFromEtcd(`jobs/default/${name}`));
    await access.compactEtcd();
    const why = await eventually("readiness reports the cause", async () => {
      const { body } = await sidecar.readyz();
      return /ECONNREFUSED|refused|unreachable/.test(body) && body;
    });
    expect(why).toMatch(/jobs/);
    for (const command of ["jobs", "controllers", "lag"]) {
      const { code, stdout, stderr } = await stalewatch(command, `--sidecar=${sidecar.urls.status}`, "--exit-code");
      expect(stderr).toMatch(new RegExp(`^warning: the API server ${access.server} has been unavailable since .*\\n$`));
      expect({ code, stdout }).toEqual({ code: 1, stdout: expect.stringMatching(/^Cannot determine whether .*\n$/m) });
    }
    await pause(20_000);
    expect(sidecar.running).toBe(true);
    await access.startApiServer();
    await forEach(names.slice(0, 30), (name) => access.raw.delete(`${jobsPath}/${name}`, background));
    await createJob(access, "default", "after");

    const last = await newest();
    await Promise.all([
      eventually(
        "the cache equals the API server",
        async () => {
          expect(versionsOf(informer.lister.list("default"))).toEqual(await serverVersions(access, jobsPath));
          return true;
        },
        { timeoutMs: 60_000, everyMs: 500 },
      ),
      sidecarReaches(last),
    ]);
    expect(informer.lister.list("default")).toHaveLength(21);
    const { caches } = await sidecar.api<CachesAnswer>("caches");
    const present = Object.keys(await serverVersions(access, jobsPath)).length;
    expect(caches.find(({ resource }) => resource === "jobs")?.informer.objects).toBe(present);
    expect((await sidecar.readyz()).status).toBe(200);

    const own = (await meter.scrape()).body.toString();
    for (const page of [own, await sidecar.metrics()]) {
      const restarts = (reason: string): number =>
        sampleOf(page, "stalewatch_watch_restarts_total", { ...jobs, reason, purpose: "cache" });
      expect(restarts("unreachable")).toBeGreaterThan(0);
      expect(restarts("expired")).toBe(1);
      const listFailures = { ...jobs, reason: "unreachable", purpose: "cache" };
      expect(sampleOf(page, "stalewatch_list_failures_total", listFailures)).toBeGreaterThan(0);
      expect(sampleOf(page, "stalewatch_relists_total", { ...jobs, reason: "expired" })).toBe(1);
      // The watch missed these deletions.
      const gone = { ...jobs, change: "deleted" };
      expect(sampleOf(page, "stalewatch_missed_watch_events_total", gone)).toBeGreaterThanOrEqual(10);
    }
    stop.abort();
    await running;
  });

  async function newest(): Promise<number> {
    return Math.max(...Object.values(await serverVersions(access, jobsPath)).map(Number));
  }

  async function sidecarReaches(version: number): Promise<void> {
    await eventually(
      "the sidecar has received the latest write",
      async () =>
        sampleOf(await sidecar.metrics(), "store_resource_version", { ...jobs, name: "stalewatch" }) >= version,
      { timeoutMs: 60_000, everyMs: 500 },
    );
  }
});
