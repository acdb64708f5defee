import { createServer } from "node:net";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Transport } from "../../src/library/base/index.ts";
import type { CachesReport, QueuesReport, RequeuesReport } from "../../src/library/status/index.ts";
import type { ControllersReport } from "../../src/controllers/index.ts";
import type { JobsReport } from "../../src/jobs/index.ts";
import { defineResource, resources } from "../../src/library/kube/index.ts";
import { Sidecar } from "../../src/sidecar/index.ts";
import { EmbeddedCluster, simulateJobs } from "../../src/testing/index.ts";
import { optionsFor, type Rig, startSidecar } from "./rig.ts";

const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "registry.example/a:1" }] } };
const widgets = defineResource({ group: "example.com", version: "v1", kind: "Widget", resource: "widgets" });

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

function addJob(name: string, namespace = "shop"): void {
  cluster.objects.create(resources.jobs, { metadata: { name, namespace }, spec: { template } });
}

/** Number of failed lists of a type that is not served. */
async function failedLists(sidecar: Rig, resource: string): Promise<number> {
  const { body } = await sidecar.get("metrics", "/metrics");
  const labels = `resource="${resource}",reason="not_found",purpose="cache"`;
  return Number(new RegExp(`^stalewatch_list_failures_total\\{.*${labels}\\} (\\d+)$`, "m").exec(body)?.[1]);
}

/** Returns the line about the cache of a resource type. The sidecar must be ready. */
async function statusOf(sidecar: Rig, type: string): Promise<string | undefined> {
  const { status, body } = await sidecar.get("health", "/readyz?verbose");
  expect(status).toBe(200);
  return body.split("\n").find((line) => line.includes(type));
}

/** Records everything that the transport receives. */
function recorded(transport: Transport): { transport: Transport; received: () => string } {
  const chunks: Uint8Array[] = [];
  async function* recording(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of body) {
      chunks.push(chunk);
      yield chunk;
    }
  }
  return {
    transport: {
      exchange: async (request) => {
        const response = await transport.exchange(request);
        return { ...response, body: recording(response.body) };
      },
      close: () => transport.close(),
    },
    received: () => Buffer.concat(chunks).toString(),
  };
}

describe("a sidecar", () => {
  it("reports cached, queued and stuck objects", async () => {
    addJob("export-1");
    // The second threshold keeps the stuck Job in the queue.
    const thresholds = [{ check: "job-ignored", ages: { criticalMs: 300_000 } }];
    await using sidecar = await startSidecar(cluster, { thresholds, probeIntervalMs: 15_000 });
    await cluster.settle({ advance: 90_000 });
    const { caches } = await sidecar.json<CachesReport>("/api/v1/caches");
    expect(caches.map(({ group, resource, informer }) => [group, resource, informer?.objects])).toEqual([
      ["batch", "jobs", 1],
      ["", "pods", 0],
      ["batch", "cronjobs", 0],
      ["coordination.k8s.io", "leases", 0],
    ]);
    expect(caches[0]).toMatchObject({
      target: "self",
      name: "stalewatch",
      storeResourceVersion: cluster.currentVersion(),
      state: "fresh",
      lagLowerBoundSeconds: 0,
      eventsBehind: 0,
      confirmedBy: "probe",
    });
    const { controllers } = await sidecar.json<QueuesReport>("/api/v1/queues");
    expect(controllers.map(({ controller }) => controller)).toEqual([
      "jobs",
      "pods",
      "cronjobs",
      "leases",
      "workloads",
    ]);
    expect(controllers[0]).toMatchObject({ controller: "jobs", totals: { depth: 0, processing: 0, waiting: 1 } });
    expect(controllers[0]?.waiting[0]).toMatchObject({
      key: "shop/export-1",
      interval: "NextThreshold",
      dueInSeconds: 210,
    });
    const [requeues] = (await sidecar.json<RequeuesReport>("/api/v1/requeues")).controllers;
    expect(requeues).toMatchObject({
      controller: "jobs",
      recoveredTriggers: { resync: 0, requeue: 0 },
      totals: { waiting: 1 },
      waiting: controllers[0]?.waiting,
    });
    expect(requeues?.intervals.find(({ name }) => name === "NextThreshold")).toMatchObject({
      type: "schedule",
      seconds: 60,
      source: "compiled in",
      requeues: { requested: 4, fired: 2, superseded: 1, dropped: 0, waiting: 1 },
    });
    const jobs = await sidecar.json<JobsReport>("/api/v1/jobs");
    expect(jobs).toMatchObject({ objects: { jobs: 1, pods: 0 }, healthy: 0 });
    expect(jobs.findings[0]).toMatchObject({ check: "job-ignored", state: "stuck", ageSeconds: 90 });
    const { body } = await sidecar.get("metrics", "/metrics");
    expect(body).toContain('stalewatch_stuck_objects{check="job-ignored",reason="StatusEmpty",namespace="shop"} 1');
    expect(body).toMatch(/^stalewatch_build_info\{version="1\.2\.3",/m);
  });

  it("does not count Jobs below their thresholds as healthy, and lists them with ?all", async () => {
    addJob("young");
    await using sidecar = await startSidecar(cluster);
    expect(await sidecar.json<JobsReport>("/api/v1/jobs")).toMatchObject({
      healthy: 0,
      young: { "job-ignored": 1 },
      findings: [],
    });
    expect(await sidecar.json<JobsReport>("/api/v1/jobs?all")).toMatchObject({
      healthy: 0,
      findings: [{ state: "pending" }],
    });
  });

  it("caches only the pods of Jobs", async () => {
    const stopJobs = simulateJobs(cluster);
    addJob("export-1");
    cluster.objects.create(resources.pods, {
      metadata: { name: "web", namespace: "shop" },
      spec: { containers: [{ name: "web", image: "registry.example/web:1" }] },
    });
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 1_000 });
    expect(await sidecar.json<JobsReport>("/api/v1/jobs")).toMatchObject({ objects: { jobs: 1, pods: 1 }, healthy: 1 });
    stopJobs();
  });

  it("watches several namespaces independently", async () => {
    for (const namespace of ["shop", "bank", "other"]) addJob("export-1", namespace);
    cluster.forbid({ resource: "pods", namespace: "bank" });
    await using sidecar = await startSidecar(cluster, { namespaces: ["shop", "bank"] });
    await cluster.settle({ advance: 90_000 });
    const { controllers } = await sidecar.json<QueuesReport>("/api/v1/queues");
    const names = controllers.map(({ controller }) => controller);
    expect(names.filter((name) => name.startsWith("jobs"))).toEqual(["jobs-shop", "jobs-bank"]);
    const { objects, findings } = await sidecar.json<JobsReport>("/api/v1/jobs");
    expect(objects["jobs"]).toBe(2);
    expect(findings.map(({ object }) => object.namespace)).toEqual(["shop"]);
  });

  it.each([
    { namespaces: [], names: { jobs: ["stalewatch"], pods: ["stalewatch", "stalewatch:metadata"] } },
    { namespaces: ["shop"], names: { jobs: ["stalewatch"], pods: ["stalewatch", "stalewatch:metadata"] } },
    {
      namespaces: ["shop", "bank"],
      names: {
        jobs: ["stalewatch-shop", "stalewatch-bank"],
        pods: ["stalewatch-shop", "stalewatch-bank", "stalewatch-shop:metadata", "stalewatch-bank:metadata"],
      },
    },
  ])("gives the caches of the namespaces $namespaces unique names", async ({ namespaces, names }) => {
    const watchResources = [{ group: "", version: "v1", resource: "pods" }];
    await using sidecar = await startSidecar(cluster, { namespaces, watchResources });
    const { caches } = await sidecar.json<CachesReport>("/api/v1/caches");
    const namesOf = (plural: string): string[] =>
      caches.filter(({ resource }) => resource === plural).map(({ name }) => name);
    expect({ jobs: namesOf("jobs"), pods: namesOf("pods") }).toEqual(names);
    const { body } = await sidecar.get("metrics", "/metrics");
    expect([...body.matchAll(/^store_resource_version\{(?!name="stalewatch-profiles)/gm)]).toHaveLength(caches.length);
  });

  it("caches only the metadata of watched resources", async () => {
    cluster.register(widgets);
    cluster.objects.create(widgets, {
      metadata: { name: "gadget", namespace: "shop" },
      spec: { password: "swordfish" },
    });
    const { transport, received } = recorded(cluster.transport());
    const watchResources = [
      { group: "example.com", version: "v1", resource: "widgets" },
      { group: "batch", version: "v1", resource: "jobs" }, // cached once
    ];
    await using sidecar = await startSidecar(cluster, { cluster: { server: "embedded", transport }, watchResources });
    cluster.objects.patch(widgets, "shop/gadget", { spec: { password: "marlin" } });
    await cluster.settle();
    const { caches } = await sidecar.json<CachesReport>("/api/v1/caches");
    expect(caches.map(({ resource, informer }) => [resource, informer?.objects])).toEqual([
      ["jobs", 0],
      ["pods", 0],
      ["cronjobs", 0],
      ["leases", 0],
      ["widgets", 1],
    ]);
    const version = cluster.objects.get(widgets, "shop/gadget")?.metadata.resourceVersion;
    expect((await sidecar.get("metrics", "/metrics")).body).toMatch(
      new RegExp(`^store_resource_version\\{.*resource="widgets"\\} ${version}$`, "m"),
    );
    expect(received()).toContain("gadget");
    expect(received()).not.toMatch(/swordfish|marlin/);
  });

  it("writes nothing to the cluster", async () => {
    addJob("export-1");
    const version = cluster.currentVersion();
    await using _sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 600_000 });
    expect(cluster.currentVersion()).toBe(version);
  });

  it("closes all watches and listeners on shutdown", async () => {
    const sidecar = await startSidecar(cluster);
    expect(cluster.openWatches()).toBe(3 + 3 + 4 + 6); // one per cache of the checks but that of Leases, per head watch, per profiled type, and per found type
    await sidecar.stop();
    expect(cluster.openWatches()).toBe(0);
    for (const listener of ["metrics", "health", "status"] as const) {
      await expect(sidecar.get(listener, "/")).rejects.toThrow("fetch failed");
    }
  });
});

describe("readiness", () => {
  it("waits for the first lists", async () => {
    cluster.faults.unreachable(true);
    await using sidecar = await startSidecar(cluster);
    expect(await sidecar.get("health", "/healthz")).toEqual({ status: 200, body: "ok\n" });
    const early = await sidecar.get("health", "/readyz");
    expect(early.status).toBe(500);
    expect(early.body).toMatch(/^\[-\]cache-jobs\.v1\.batch failed: not synced, degraded since .*ECONNREFUSED/m);
    cluster.faults.unreachable(false);
    await cluster.settle({ advance: 60_000 });
    expect(await sidecar.get("health", "/readyz")).toEqual({ status: 200, body: "ok\n" });
  });

  it("waits no longer than two minutes", async () => {
    cluster.faults.unreachable(true);
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 119_000 });
    expect((await sidecar.get("health", "/readyz")).status).toBe(500);
    await cluster.settle({ advance: 1_000 });
    const late = await sidecar.get("health", "/readyz?verbose");
    expect(late.status).toBe(200);
    expect(late.body).toMatch(/^\[\+\]cache-jobs\.v1\.batch ok: not synced, /m);
  });

  it("reports a degraded cache without failing", async () => {
    await using sidecar = await startSidecar(cluster);
    cluster.faults.unreachable(true);
    await cluster.settle({ advance: 60_000 });
    const degraded = await sidecar.get("health", "/readyz?verbose");
    expect(degraded.status).toBe(200);
    expect(degraded.body).toMatch(/^\[\+\]cache-pods\.v1 ok: degraded since .*ECONNREFUSED/m);
    cluster.faults.unreachable(false);
    await cluster.settle({ advance: 90_000 });
    expect((await sidecar.get("health", "/readyz?verbose")).body).toMatch(/^\[\+\]cache-pods\.v1 ok$/m);
  });
});

describe("/readyz?verbose", () => {
  it("reports an invalid token although the watch of the cache is still open", async () => {
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 30_000 });
    expect(await statusOf(sidecar, "jobs")).toBe("[+]cache-jobs.v1.batch ok");
    const fault = cluster.faults.failRequests({ status: 401 });
    await cluster.settle({ advance: 110_000 });
    expect(await statusOf(sidecar, "jobs")).toMatch(
      /^\[\+\]cache-jobs\.v1\.batch ok: unauthorized since 2026-01-01T00:0\d:\d\dZ: .*: renew the token or client certificate/,
    );
    fault.stop();
    await cluster.settle({ advance: 60_000 });
    expect(await statusOf(sidecar, "jobs")).toBe("[+]cache-jobs.v1.batch ok");
  });

  it("reports that a resource type is no longer served", async () => {
    cluster.register(widgets);
    await using sidecar = await startSidecar(cluster, { watchResources: [widgets] });
    await cluster.settle({ advance: 30_000 });
    expect(await statusOf(sidecar, "widgets")).toBe("[+]cache-widgets.v1.example.com ok");
    cluster.faults.failRequests({ match: { resource: "widgets" }, status: 404 });
    cluster.faults.endWatches(widgets);
    await cluster.settle({ advance: 5_000 });
    expect(await statusOf(sidecar, "widgets")).toMatch(
      / ok: not served by the API server since 2026-01-01T00:00:3\dZ: /,
    );
  });
});

describe("bad input", () => {
  it.each([
    ["list and watch", {}],
    ["watch", { verb: "watch" }],
  ])("a forbidden %s affects one cache, and the log names the missing rule", async (_, denial) => {
    const allow = cluster.forbid({ ...denial, resource: "pods" });
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 10_000 });
    const rule = 'apiGroups: [""], resources: ["pods"], verbs: ["list", "watch"]';
    const lines = sidecar.lines.filter(({ level }) => level === "warn").map(({ fields }) => String(fields["error"]));
    expect(lines.length).toBeGreaterThan(0);
    for (const line of lines) expect(line).toMatch(/^[^\n]+$/);
    expect(lines[0]).toContain(rule);
    expect((await sidecar.get("health", "/readyz?verbose")).body).toContain(rule);
    const { caches } = await sidecar.json<CachesReport>("/api/v1/caches");
    expect(caches.find(({ resource }) => resource === "jobs")?.informer?.synced).toBe(true);
    allow();
    await cluster.settle({ advance: 120_000 });
    expect((await sidecar.get("health", "/readyz")).status).toBe(200);
  });

  it.each([
    ["a built-in type outside its role is not covered", 403, "fine", "forbidden"],
    ["a built-in type that fails to load is unknown", 500, "unknown", undefined],
  ])("%s", async (_, status, conclusion, reason) => {
    cluster.faults.failRequests({ status, match: { resource: "deployments" } });
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 90_000 });
    const report = await sidecar.json<ControllersReport>("/api/v1/controllers");
    expect(report).toMatchObject({ conclusion });
    expect(report.unchecked.find(({ type }) => type === "deployments.apps")?.reason).toBe(reason);
  });

  it("a missing type is logged once with a suggestion, and cached once it is installed", async () => {
    const watchResources = [
      { group: "example.com", version: "v1", resource: "widgets" },
      { group: "batch", version: "v1", resource: "cronjbos" },
    ];
    await using sidecar = await startSidecar(cluster, { watchResources });
    await cluster.settle({ advance: 120_000 });
    const logged = sidecar.lines.filter(({ message }) => message === "Cannot cache resource type");
    expect(logged.map(({ fields }) => fields["error"])).toEqual([
      "the API server does not serve widgets.v1.example.com: install it",
      "the API server does not serve cronjbos.v1.batch: did you mean batch/v1/cronjobs?",
    ]);
    const ready = await sidecar.get("health", "/readyz?verbose");
    expect(ready.status).toBe(200);
    expect(ready.body).toContain("[+]cache-cronjbos.v1.batch ok: the API server does not serve cronjbos.v1.batch");
    expect(await failedLists(sidecar, "widgets")).toBe(3);
    cluster.register(widgets);
    await cluster.settle({ advance: 60_000 });
    expect(await failedLists(sidecar, "widgets")).toBe(3);
    expect(await failedLists(sidecar, "cronjbos")).toBe(4);
    const { caches } = await sidecar.json<CachesReport>("/api/v1/caches");
    expect(caches.map(({ resource }) => resource)).toContain("widgets");
  });

  it("a port in use ends the start and closes the other listeners", async () => {
    const taken = createServer().listen(0, "127.0.0.1");
    await new Promise((resolve) => taken.once("listening", resolve));
    const { port } = taken.address() as { port: number };
    const { options, lines } = optionsFor(cluster, { statusBindAddress: `127.0.0.1:${port}` });
    const sidecar = new Sidecar(options);
    await expect(sidecar.run({ signal: new AbortController().signal })).rejects.toMatchObject({
      code: "ADDRESS_IN_USE",
      message: `--status-bind-address: 127.0.0.1:${port} is already in use: stop the other process, or use another port`,
    });
    await expect(sidecar.whenListening()).rejects.toMatchObject({ code: "ADDRESS_IN_USE" });
    const metrics = lines.find(({ fields }) => fields["listener"] === "metrics");
    await expect(fetch(String(metrics?.fields["url"]))).rejects.toThrow("fetch failed");
    expect(cluster.openWatches()).toBe(0);
    taken.close();
  });

  it.each([
    [{ metricsBindAddress: ":0", metricsCertDir: "/missing" }, "BAD_CERTIFICATE", /^--metrics-cert-dir: .*tls\.crt/],
    [{ healthProbeBindAddress: "8081" }, "BAD_ADDRESS", /^--health-probe-bind-address: invalid address "8081"/],
  ])("%j is rejected before anything is served", async (more, code, message) => {
    const sidecar = new Sidecar(optionsFor(cluster, more).options);
    const failed = sidecar.run({ signal: new AbortController().signal });
    await expect(failed).rejects.toMatchObject({ code, message: expect.stringMatching(message) as string });
    expect(cluster.openWatches()).toBe(0);
  });

  it("metrics listen on all addresses without TLS if the user accepts that", async () => {
    await using sidecar = await startSidecar(cluster, { metricsBindAddress: "0.0.0.0:0", metricsSecure: false });
    expect((await sidecar.get("metrics", "/metrics")).status).toBe(200);
  });
});
