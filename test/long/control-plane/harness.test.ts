import { expect, test } from "vitest";
import { Controller } from "../../../src/library/controller/index.ts";
import {
  type ClusterAccess,
  clusterTools,
  DelayingProxy,
  describeReal,
  eventually,
  type Json,
  Kubelet,
  kubernetesMinor,
  lintMetrics,
  packedProduct,
  Prometheus,
  RawClient,
  RealCluster,
  sharedCluster,
} from "../../real/harness/index.ts";
import { createJob } from "../../real/jobs.ts";

test("an import from src/ loads the installed package", () => {
  const frame = `${packedProduct().project}/node_modules/stalewatch/dist/library/controller/`;
  expect(() => new Controller("", {} as never)).toThrow(
    expect.objectContaining({ stack: expect.stringContaining(frame) }),
  );
});

/** The other suites rely on this behavior. If one of these tests fails, start here. */
describeReal("the harness", clusterTools, () => {
  test("serves the version of its programs", async () => {
    const version = await sharedCluster().raw.get<{ gitVersion: string }>("/version");
    expect(version.gitVersion).toMatch(new RegExp(`^v1\\.${kubernetesMinor()}\\.\\d+$`));
  });

  test("the simulated kubelet does not start the container of a deleted pod", async () => {
    const cluster = sharedCluster();
    const namespace = await cluster.namespace("deleted");
    const pods = `/api/v1/namespaces/${namespace}/pods`;
    const isIn = async (phase: string, name: string): Promise<boolean> => {
      const { status } = await cluster.raw.get(`${pods}/${name}`);
      return status.phase === phase && status.containerStatuses !== undefined;
    };
    const create = (name: string): Promise<Json> =>
      cluster.raw.post(pods, {
        metadata: { name, finalizers: ["example.com/keep"] },
        spec: { restartPolicy: "Never", containers: [{ name: "main", image: "main" }] },
      });
    await using _kubelet = new Kubelet(cluster, {
      namespace,
      plan: () => [{ waiting: "ContainerCreating" }, { seconds: 5 }, "running"],
    });
    await create("deleted");
    await eventually("its container waits", () => isIn("Pending", "deleted"));
    await cluster.raw.delete(`${pods}/deleted`);
    await create("later");
    await eventually("a later pod runs", () => isIn("Running", "later"));
    expect(await isIn("Failed", "deleted")).toBe(true);
  });

  test("the proxy delays, blocks and breaks only the watches of its resource type", async () => {
    const cluster = sharedCluster();
    const namespace = await cluster.namespace("proxy");
    await using proxy = await DelayingProxy.start(cluster, { resource: "jobs", delayMs: 1500 });
    const client = new RawClient(proxy.server, cluster.authority.ca.cert);
    const jobs = watchNames(client, `/apis/batch/v1/namespaces/${namespace}/jobs`);
    const leases = watchNames(client, `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases`);

    await createLease(cluster, namespace, "first");
    const sent = performance.now(); // the event can reach the proxy before the response arrives
    await createJob(cluster, namespace, "first");
    await eventually("the event of the Lease arrives", () => leases.names.includes("first"));
    expect(jobs.names).toEqual([]);
    await eventually("the event of the Job arrives", () => jobs.names.includes("first"), { everyMs: 10 });
    expect(performance.now() - sent).toBeGreaterThan(1400);

    proxy.delayMs = 0;
    proxy.halfOpen();
    await createJob(cluster, namespace, "second");
    await createLease(cluster, namespace, "second");
    await eventually("the event of the Lease arrives", () => leases.names.includes("second"));
    expect(jobs.names).not.toContain("second");
    proxy.cut();
    await jobs.ended;
    client.close();
    await leases.ended;
  });

  test("the proxy delays other responses, passes on a DELETE with its body, and refuses until it accepts", async () => {
    const cluster = sharedCluster();
    const namespace = await cluster.namespace("proxy");
    await using proxy = await DelayingProxy.start(cluster, { resource: "jobs", delayMs: 3_600_000 });
    const client = new RawClient(proxy.server, cluster.authority.ca.cert);
    const path = `/apis/batch/v1/namespaces/${namespace}/jobs`;
    const jobs = watchNames(client, path);
    await createJob(cluster, namespace, "first");

    proxy.responseDelayMs = 500;
    const sent = performance.now();
    const response = await client.exchange("DELETE", `${path}/first`, { preconditions: { uid: "other" } });
    expect(response.status).toBe(409);
    expect(performance.now() - sent).toBeGreaterThan(490);

    proxy.refuse(503, { "retry-after": "7" });
    await jobs.ended;
    expect(jobs.names).toEqual([]);
    const refusal = await eventually("a new connection is refused", () => client.exchange("GET", path));
    expect(refusal).toMatchObject({ status: 503, headers: { "retry-after": "7" } });
    proxy.accept();
    expect((await client.get(path)).items).toHaveLength(1);
    client.close();
  });
});

describeReal("a separate cluster", clusterTools, () => {
  test("the API server restarts after a kill without the history that was compacted", async () => {
    await using cluster = await RealCluster.start({ controllerManager: false });
    const before = await cluster.version("/apis/batch/v1/jobs");
    await createLease(cluster, "default", "later");
    await cluster.killApiServer();
    await cluster.compactEtcd();
    await cluster.startApiServer();
    const watch = `/apis/batch/v1/jobs?watch=true&resourceVersion=${before}&timeoutSeconds=5`;
    const events: Json[] = [];
    for await (const { object } of cluster.raw.lines(watch, AbortSignal.timeout(10_000))) events.push(object);
    expect(events).toMatchObject([{ kind: "Status", code: 410 }]);
  });
});

describeReal("Prometheus", ["prometheus", "promtool"], () => {
  test("rejects an invalid query, and metrics without a help text", async () => {
    await using prometheus = await Prometheus.start({ targets: [] });
    await expect(prometheus.query("things_total(")).rejects.toThrow("parse error");
    const page = "# HELP things_total Things.\n# TYPE things_total counter\nthings_total 3\n";
    expect(lintMetrics(page)).toBe("");
    expect(lintMetrics(page.replace("# HELP things_total Things.\n", ""))).toContain("no help text");
  });
});

interface Watched {
  readonly names: string[];
  readonly ended: Promise<void>;
}

function watchNames(client: RawClient, collection: string): Watched {
  const names: string[] = [];
  const follow = async (): Promise<void> => {
    const events = client.lines(`${collection}?watch=true`, new AbortController().signal);
    for await (const { object } of events) names.push(object.metadata.name);
  };
  return { names, ended: follow().catch(() => undefined) };
}

async function createLease(cluster: ClusterAccess, namespace: string, name: string): Promise<Json> {
  return cluster.raw.post(`/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases`, {
    apiVersion: "coordination.k8s.io/v1",
    kind: "Lease",
    metadata: { name },
    spec: {},
  });
}
