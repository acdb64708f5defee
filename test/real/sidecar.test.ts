import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import {
  type ClusterAccess,
  clusterTools,
  describeReal,
  eventually,
  Kubelet,
  lintMetrics,
  type Rule,
  sampleOf,
  sharedCluster,
  Sidecar,
} from "./harness/index.ts";
import { createJob, forEach, jobNames } from "./jobs.ts";

const jobsCache = { name: "stalewatch", group: "batch", version: "v1", resource: "jobs" };

/** Returns the rules of the ClusterRole in deploy/stalewatch.yaml. */
function deployedRules(): Rule[] {
  const manifests = readFileSync(join(import.meta.dirname, "../../deploy/stalewatch.yaml"), "utf8");
  const objects = parseAllDocuments(manifests).map((document) => document.toJS() as { kind: string; rules?: Rule[] });
  return objects.find(({ kind }) => kind === "ClusterRole")?.rules ?? [];
}

interface CachesAnswer {
  caches: { resource: string; storeResourceVersion: string }[];
}

describeReal("stalewatch run on a real cluster", [...clusterTools, "promtool"], () => {
  let access: ClusterAccess;
  let sidecar: Sidecar;
  let namespace: string;

  beforeAll(async () => {
    access = sharedCluster();
    namespace = await access.namespace("sidecar");
    // A healthy Job is reconciled only if it is in a list.
    await createJob(access, namespace, "listed");
    const credentials = await access.user("sidecar", deployedRules());
    sidecar = await Sidecar.start({ kubeconfig: access.kubeconfig({ credentials }) });
    await eventually("the sidecar is ready", async () => (await sidecar.readyz()).status === 200);
  });
  afterAll(async () => {
    await sidecar?.[Symbol.asyncDispose]();
  });

  test("reports resourceVersions that match the API server", async () => {
    const path = `/apis/batch/v1/namespaces/${namespace}/jobs`;
    await using _kubelet = new Kubelet(access, { namespace, plan: () => ["running"] });
    for (let round = 0; round < 5; round += 1) {
      const names = jobNames(6).map((name) => `round-${round}-${name}`);
      await forEach(names, (name) => createJob(access, namespace, name));
      const last = await eventually("the Jobs are active", async () => {
        const { items = [] } = await access.raw.get(path);
        return items.every((job) => job["status"].active === 1) && newest(items);
      });
      const stored = await eventually("the sidecar has received the latest write", async () => {
        const version = sampleOf(await sidecar.metrics(), "store_resource_version", jobsCache);
        return version >= last && version;
      });
      expect(stored).toBeLessThanOrEqual(Number(await access.version("/apis/batch/v1/jobs")));
      const { caches } = await sidecar.api<CachesAnswer>("caches");
      const shown = Number(caches.find(({ resource }) => resource === "jobs")?.storeResourceVersion);
      expect(shown).toBeGreaterThanOrEqual(stored);
      expect(shown).toBeLessThanOrEqual(Number(await access.version("/apis/batch/v1/jobs")));
    }
  });

  test("serves metrics that promtool accepts", async () => {
    expect(lintMetrics(await sidecar.metrics())).toBe("");
  });

  test("reconciles Jobs and writes nothing", async () => {
    const page = await sidecar.metrics();
    const reconciles = { controller: "jobs", result: "success" };
    expect(sampleOf(page, "controller_runtime_reconcile_total", reconciles)).toBeGreaterThan(0);
    expect(sidecar.log).not.toMatch(/forbidden/i);
  });

  test("exits with 0 on SIGTERM", async () => {
    expect(await sidecar.stop()).toBe(0);
  });
});

function newest(items: readonly { metadata: { resourceVersion: string } }[]): number {
  return Math.max(...items.map(({ metadata }) => Number(metadata.resourceVersion)));
}
