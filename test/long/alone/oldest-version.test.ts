import { afterAll, beforeAll, expect, test } from "vitest";
import {
  clusterTools,
  describeReal,
  OLDER_VERSIONS,
  RealCluster,
  samplesOf,
  Sidecar,
  useKubernetes,
} from "../../real/harness/index.ts";
import { forEach, jobNames, jobSpec } from "../../real/jobs.ts";
import { expectAllClear, HealthWatch, progress } from "../healthy/ordinary-cluster/health.ts";
import { deployedPermissions } from "../../real/stuck-jobs/findings.ts";

const [OLDEST] = OLDER_VERSIONS;
const PODS = 1_000;
/** Longer than the time between two probes of a quiet type. */
const QUIET_SECONDS = 130;

// Before 1.31, a consistent list reads from etcd, and does not move the watch cache.
describeReal(`a quiet Kubernetes ${OLDEST} with ${PODS} pods`, clusterTools, () => {
  const stack = new AsyncDisposableStack();
  let cluster: RealCluster;
  let health: HealthWatch;

  const podsFromEtcd = async (): Promise<number> => {
    const page = (await cluster.raw.exchange("GET", "/metrics")).body.toString();
    const [count = 0] = samplesOf(page, "apiserver_storage_list_fetched_objects_total", { resource: "pods" });
    return count;
  };

  useKubernetes(OLDEST);
  beforeAll(async () => {
    cluster = stack.use(await RealCluster.start());
    const { spec } = (jobSpec as { template: { spec: object } }).template;
    const create = (name: string): Promise<unknown> =>
      cluster.raw.post("/api/v1/namespaces/default/pods", {
        metadata: { name },
        spec: { ...spec, nodeName: "worker-1" },
      });
    await forEach(jobNames(PODS), create, { atOnce: 4 });
    const credentials = await cluster.user("stalewatch", deployedPermissions());
    const sidecar = stack.use(await Sidecar.start({ kubeconfig: cluster.kubeconfig({ credentials }) }));
    health = new HealthWatch(cluster, sidecar);
    await health.settle();
  }, 600_000);
  afterAll(() => stack.disposeAsync());

  test("nothing is unknown, and etcd returns no pod", { timeout: 4 * QUIET_SECONDS * 1_000 }, async () => {
    const before = await podsFromEtcd();
    const phase = await health.observe(OLDEST, QUIET_SECONDS);
    const fetched = (await podsFromEtcd()) - before;
    progress(`etcd returned ${fetched} pods`);
    expect.soft(fetched).toBe(0);
    expectAllClear(phase);
  });

  test("a list that selects no pod makes etcd return all of them", async () => {
    const before = await podsFromEtcd();
    await cluster.raw.get("/api/v1/pods?limit=1&labelSelector=none");
    expect((await podsFromEtcd()) - before).toBeGreaterThanOrEqual(PODS);
  });
});
