import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { scanRoutineEvent, statusDigest } from "../../../src/checks/index.ts";
import { KubeClient, loadCluster, type Resource, resources, type Span } from "../../../src/library/kube/index.ts";
import { type ClusterAccess, eventually, lintMetrics, sampleOf, Sidecar } from "../harness/index.ts";
import { useNode } from "../harness/node/index.ts";
import { endOf, forEach, jobNames } from "../jobs.ts";
import { deployedPermissions } from "../stuck-jobs/findings.ts";
import { NodeNamespace, PATIENCE, WORKS } from "./node-namespace.ts";

const jobsCache = { name: "stalewatch", group: "batch", version: "v1", resource: "jobs" };

interface CachesReport {
  caches: { resource: string; storeResourceVersion: string }[];
}

describe("stalewatch run on a real cluster", () => {
  const node = useNode();
  let access: ClusterAccess;
  let sidecar: Sidecar;
  let namespace: NodeNamespace;

  beforeAll(async () => {
    access = node();
    namespace = await NodeNamespace.create(node(), "sidecar");
    // A healthy Job is reconciled only if it is in a list.
    await namespace.createJob("listed", { script: WORKS });
    const credentials = await access.user("sidecar", deployedPermissions());
    sidecar = await Sidecar.start({ kubeconfig: access.kubeconfig({ credentials }) });
    await eventually("the sidecar is ready", async () => (await sidecar.readyz()).status === 200);
  });
  afterAll(async () => {
    await sidecar?.[Symbol.asyncDispose]();
  });

  test.for([
    ["succeeds", "sleep 3", []],
    ["fails", "sleep 3; exit 1", ["jobs", "pods"]],
  ] as const)("knows which events are routine if a Job %s", async ([name, script, urgentTypes]) => {
    const runs = await NodeNamespace.create(node(), name);
    await using cluster = await loadCluster({ kubeconfig: access.kubeconfig() });
    const client = new KubeClient({ transport: cluster.transport });
    const resourceVersion = await access.version("/apis/batch/v1/jobs");
    const urgent: { type: string; event: unknown }[] = [];
    const followUntilDeleted = async (resource: Resource): Promise<void> => {
      const scan = (type: string, object: Span) => scanRoutineEvent(resource, type, object);
      const options = { namespace: name, resourceVersion, timeoutSeconds: 120, scan };
      for await (const events of client.watch(resource, options)) {
        for (const event of events.filter((one) => one.type !== "BOOKMARK")) {
          const routine = "undecoded" in event ? event.undecoded : undefined;
          const decoded = routine?.decode(event.type, routine.bytes);
          if (routine && decoded && "object" in decoded && decoded.object) {
            expect(decoded.object.metadata).toMatchObject({ name: routine.scanned.name, namespace: name });
            expect(decoded.object.metadata.resourceVersion).toBe(routine.scanned.resourceVersion);
            expect(routine.scanned).toHaveProperty("statusDigest", statusDigest(resource, decoded.object));
          } else urgent.push({ type: resource.resource, event });
          if (event.type === "DELETED") return;
        }
      }
    };
    const followed = Promise.all([followUntilDeleted(resources.jobs), followUntilDeleted(resources.pods)]);
    await runs.createJob("export", { script, spec: { backoffLimit: 0 } });
    await eventually("the Job ends", async () => (await runs.jobs()).some(endOf), PATIENCE);
    await runs.deleteJob("export");
    await followed;
    expect([...new Set(urgent.map(({ type }) => type))].toSorted(), JSON.stringify(urgent)).toEqual(urgentTypes);
  });

  test("reports resourceVersions that match the API server", async () => {
    for (let round = 0; round < 5; round += 1) {
      const names = jobNames(6).map((name) => `round-${round}-${name}`);
      await forEach(names, (name) => namespace.createJob(name, { script: WORKS }));
      const last = await eventually("the Jobs are active", async () => {
        const items = await namespace.jobs();
        return items.every((job) => job["status"].active === 1) && newest(items);
      });
      const stored = await eventually("the sidecar has received the latest write", async () => {
        const version = sampleOf(await sidecar.metrics(), "store_resource_version", jobsCache);
        return version >= last && version;
      });
      expect(stored).toBeLessThanOrEqual(Number(await access.version("/apis/batch/v1/jobs")));
      const { caches } = await sidecar.api<CachesReport>("caches");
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
