import { afterAll, beforeAll, expect, test } from "vitest";
import type { CachesReport, CacheView } from "../../../src/library/status/index.ts";
import {
  clusterTools,
  describeReal,
  eventually,
  pause,
  RealCluster,
  sampleOf,
  Sidecar,
} from "../../real/harness/index.ts";
import { createJob, forEach, jobNames, serverVersions } from "../../real/jobs.ts";

const configMaps = "/api/v1/namespaces/default/configmaps";
const leases = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
const jobsPath = "/apis/batch/v1/namespaces/default/jobs";
const written = ["configmaps", "jobs", "leases", "pods"];
/** These resource types never change, so the restore does not affect their caches. */
const idle = ["cronjobs", "daemonsets", "statefulsets"];
/** In addition to Jobs, pods, CronJobs and Leases. */
const watched = ["v1/configmaps", "apps/v1/daemonsets", "apps/v1/statefulsets"];
/** The restored API server writes fewer objects while it starts, so its history cannot catch up with the lost one. */
const LOST_WRITES = 500;

/** Leases are polled, so their cache has no watch to restart, and its next list is simply right. */
function isWatched(resource: string): boolean {
  return resource !== "leases";
}

describeReal("etcd is restored from an older snapshot", clusterTools, () => {
  let access: RealCluster;
  let sidecar: Sidecar;

  beforeAll(async () => {
    access = await RealCluster.start();
    await access.raw.post(configMaps, { metadata: { name: "busy" } });
    await forEach(jobNames(5), (name) => createJob(access, "default", name));
    await access.snapshotEtcd();
    const args = [...watched.map((kind) => `--watch-resource=${kind}`), "--probe-interval=3s"];
    sidecar = await Sidecar.start({ kubeconfig: access.kubeconfig(), args });
  });
  afterAll(async () => {
    await sidecar?.[Symbol.asyncDispose]();
    await access?.stop();
  });

  test("every watched cache reports the restore, all then equal the API server, and no report is wrong", async () => {
    await everyKind("fresh before the snapshot", ({ state }) => state === "fresh");
    await forEach(Array.from({ length: LOST_WRITES }).keys(), (count) =>
      access.raw.patch(`${configMaps}/busy`, { data: { count: String(count) } }),
    );
    const { metadata } = await access.raw.get(configMaps);
    const lost = Number(metadata.resourceVersion);
    await access.raw.post(configMaps, { metadata: { name: "lost" } });
    await access.raw.post(leases, { metadata: { name: "lost" } });
    await forEach(["lost-1", "lost-2", "lost-3"], (name) => createJob(access, "default", name));
    await everyKind("newer than the snapshot", (cache) => {
      const store = written.includes(cache.resource) ? Number(cache.storeResourceVersion) : Infinity;
      return Math.min(store, Number(cache.headResourceVersion)) > lost;
    });

    const seen = new Map<string, Set<string>>();
    const untrue: CacheView[] = [];
    const witness = new AbortController();
    const watching = evaluate(witness.signal, (cache) => {
      const states = seen.get(cache.resource) ?? new Set();
      seen.set(cache.resource, states.add(cache.state));
      // No cache lags: the lost writes no longer exist.
      if (cache.state === "lagging" || cache.state === "stalled") untrue.push(cache);
    });
    await access.killControllerManager();
    await access.restoreEtcd();

    const isBack = ({ state, storeResourceVersion }: CacheView): boolean =>
      state === "fresh" && Number(storeResourceVersion) < lost;
    await everyKind("fresh after the restore", isBack, 60_000);
    witness.abort();
    await watching;
    expect(untrue).toEqual([]);
    expect([...seen.keys()].toSorted()).toEqual([...written, ...idle].toSorted());
    const page = await sidecar.metrics();
    for (const resource of [...written, ...idle].filter(isWatched)) {
      const labels = { resource, reason: "rewind" };
      const restarts = sampleOf(page, "stalewatch_watch_restarts_total", { ...labels, purpose: "head" });
      expect([resource, restarts]).toEqual([resource, 1]);
      if (!written.includes(resource)) continue;
      // The scheduler's profile has a second cache of pods, which may still be in its backoff.
      const relists = resource === "pods" ? 2 : 1;
      const hasRelisted = async (): Promise<boolean> =>
        sampleOf(await sidecar.metrics(), "stalewatch_relists_total", labels) === relists;
      await eventually(`each cache of ${resource} has relisted once`, hasRelisted, { timeoutMs: 60_000 });
    }
    for (const kind of written.filter(isWatched))
      expect([kind, seen.get(kind)]).not.toEqual([kind, new Set(["fresh"])]);
    const { jobs } = await counts();
    expect(jobs).toBe(Object.keys(await serverVersions(access, jobsPath)).length);
    expect(jobs).toBe(5);
    expect((await sidecar.readyz()).status).toBe(200);

    await createJob(access, "default", "after");
    await eventually("the sidecar receives new Jobs", async () => (await counts()).jobs === 6);
  });

  async function caches(): Promise<readonly CacheView[]> {
    return (await sidecar.api<CachesReport>("caches")).caches;
  }

  async function counts(): Promise<Record<string, number>> {
    return Object.fromEntries((await caches()).map(({ resource, informer }) => [resource, informer?.objects ?? 0]));
  }

  async function everyKind(what: string, holds: (cache: CacheView) => boolean, timeoutMs = 30_000): Promise<void> {
    await eventually(
      `every cache is ${what}`,
      async () => {
        const all = await caches();
        const odd = all
          .filter((cache) => !holds(cache))
          .map(({ resource, state, message }) => ({ resource, state, message }));
        expect(odd).toEqual([]);
        return all.length === written.length + idle.length;
      },
      { timeoutMs },
    );
  }

  async function evaluate(signal: AbortSignal, at: (cache: CacheView) => void): Promise<void> {
    while (!signal.aborted) {
      for (const cache of await caches()) at(cache);
      await pause(20);
    }
  }
});
