import { describe, expect, it } from "vitest";
import type { JobsReport } from "../../src/jobs/index.ts";
import { type Resource, resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { breakLabelledObjects } from "../cluster/broken-watches.ts";
import { doneJob, fileOf, folderOf, jsonList, wireJob, wirePod } from "../cluster/sources/files.ts";
import { addJob, addPod } from "../jobs/rig.ts";
import { startSidecar } from "../sidecar/rig.ts";
import { type Result, stalewatch } from "./run-command.ts";
import { serve } from "./serve.ts";
import { kubeconfigText } from "../library/kube/temporary-files.ts";

function jobs(...argv: string[]): Promise<Result> {
  return stalewatch("jobs", "--exit-code", ...argv);
}

const UNKNOWN = "Cannot determine whether Jobs are stuck";
const HEALTHY = "No stuck Jobs found: 2 of 2 Jobs healthy.";
const STARTED = "2026-01-01T00:00:00Z";
/** Without a deadline, a Job that has run since then is a warning. */
const LONG_DEADLINE = { activeDeadlineSeconds: 2_000_000_000 };
const RUNS = { group: "example.com", version: "v1", kind: "Run", resource: "runs" };

function serveJson(responseTo: (path: string) => object): Promise<string> {
  return serve(({ url = "" }, response) => {
    response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(responseTo(url)));
  });
}

function addRunningJobs(cluster: EmbeddedCluster): void {
  for (const name of ["a", "b"]) {
    addPod(
      cluster,
      name,
      addJob(cluster, name, { spec: LONG_DEADLINE, status: { startTime: STARTED, active: 1, ready: 1 } }).uid,
    );
  }
}

/** The type that cannot be listed, the HTTP status, the exit code and the summary line. */
const LISTS: readonly (readonly [string, number, number, string])[] = [
  ["secrets", 403, 0, HEALTHY],
  ["pods", 403, 1, `${UNKNOWN}: 2 of 2 Jobs unknown. Not read: pods.`],
  ["pods", 400, 1, `${UNKNOWN}: 2 of 2 Jobs unknown. Not read: pods.`],
  ["cronjobs", 403, 1, `${UNKNOWN}: 2 of 2 Jobs healthy. Not read: cronjobs.batch.`],
  ["cronjobs", 404, 0, HEALTHY],
  ["leases", 403, 0, `${HEALTHY} Not read: leases.coordination.k8s.io.`],
];

describe("what was not read in a cluster", () => {
  it.each(LISTS)("%s with status %i", async (resource, status, code, summary) => {
    await using cluster = await EmbeddedCluster.start({ http: true });
    addRunningJobs(cluster);
    cluster.faults.failRequests({ match: { resource }, status });
    const argv = ["--kubeconfig", fileOf(cluster.kubeconfig())];
    expect(await jobs(...argv)).toMatchObject({ code, out: `${summary}\n` });
    expect((await stalewatch("jobs", ...argv)).code).toBe(0);
  });

  it.each([
    [403, 1],
    [404, 0],
  ])("an owner that the user named, with status %i", async (status, code) => {
    await using cluster = await EmbeddedCluster.start({ http: true });
    cluster.register(RUNS);
    cluster.faults.failRequests({ match: { resource: "runs" }, status });
    const argv = ["--kubeconfig", fileOf(cluster.kubeconfig()), "--owners", fileOf(JSON.stringify([RUNS]))];
    expect((await jobs(...argv)).code).toBe(code);
  });

  it("does not hide a failed Job", async () => {
    await using cluster = await EmbeddedCluster.start({ http: true });
    addJob(cluster, "a", { status: { conditions: [{ type: "Failed", status: "True", lastTransitionTime: STARTED }] } });
    cluster.forbid({ resource: "pods" });
    const { code, out } = await jobs("--kubeconfig", fileOf(cluster.kubeconfig()), "-o", "json");
    expect(code).toBe(10);
    expect((JSON.parse(out) as JobsReport).unread[0]).toEqual({
      what: "pods",
      namespace: null,
      required: true,
      message: expect.stringMatching(/^cannot list pods\.v1: .*forbidden/) as string,
    });
  });
});

const job = wireJob("a", { spec: LONG_DEADLINE, status: { startTime: STARTED, active: 1, ready: 1 } });
const pod = { ...wirePod("a-x", job, ""), status: { phase: "Running" } };
const lease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: { name: "l", uid: "l" } };
const cronJob = { apiVersion: "batch/v1", kind: "CronJob", metadata: { name: "c", namespace: "shop", uid: "c" } };

async function clusterWith(items: Readonly<Record<string, readonly object[]>>): Promise<readonly string[]> {
  const server = await serveJson((path) => {
    const resource = /(\w+)(?:\?|$)/.exec(path)?.[1] ?? "";
    return { kind: "List", metadata: { resourceVersion: "1" }, items: items[resource] ?? [] };
  });
  return ["--kubeconfig", fileOf(kubeconfigText({ server }))];
}

describe("an undecodable object in a cluster", () => {
  it.each([
    ["pods", pod, 1, `${UNKNOWN}: 1 of 2 Jobs healthy, 1 unknown. Not read: pods.`, /^warning: Pod shop\/a-x cannot/],
    ["jobs", job, 1, `${UNKNOWN}: 1 of 1 Job unknown. Not read: jobs.batch.`, /^warning: Job shop\/a cannot/],
    ["leases", lease, 0, `${HEALTHY} Not read: leases.coordination.k8s.io.`, /^note: Lease l cannot/],
  ])("of %s", async (resource, object, code, summary, err) => {
    const argv = await clusterWith({ jobs: [job, doneJob("b")], pods: [pod], [resource]: [{ ...object, spec: 7 }] });
    expect(await jobs(...argv)).toEqual({ code, out: `${summary}\n`, err: expect.stringMatching(err) as string });
  });

  it("is no reason to say that there are no CronJobs", async () => {
    const { out } = await stalewatch("cronjobs", ...(await clusterWith({ cronjobs: [{ ...cronJob, spec: 7 }] })));
    expect(out).toBe("Cannot determine whether there are CronJobs. Not read: cronjobs.batch.\n");
  });
});

describe("what a sidecar has not read", () => {
  it.each(LISTS)("%s with status %i", async (resource, status, code, summary) => {
    await using cluster = await EmbeddedCluster.start();
    addRunningJobs(cluster);
    cluster.faults.failRequests({ match: { resource }, status });
    await using sidecar = await startSidecar(cluster);
    expect(await jobs("--sidecar", `${sidecar.urls.status}`)).toMatchObject({ code, out: `${summary}\n` });
    const page = (await sidecar.get("status", "/")).body;
    expect(page.includes("The state of the cluster is unknown")).toBe(code === 1);
  });

  it("a cache that has not synced, or has lost contact", async () => {
    await using cluster = await EmbeddedCluster.start();
    addRunningJobs(cluster);
    cluster.faults.slowRequests({ match: { resource: "pods" }, ms: 3_000, times: 1 });
    await using sidecar = await startSidecar(cluster);
    const ask = (): Promise<Result> => jobs("--sidecar", `${sidecar.urls.status}`);
    expect(await ask()).toMatchObject({ code: 1, err: "warning: the cache of pods.v1 has not synced yet\n" });
    await cluster.settle({ advance: 10_000 });
    expect(await ask()).toEqual({ code: 0, out: `${HEALTHY}\n`, err: "" });
    cluster.faults.unreachable(true);
    await cluster.settle({ advance: 10_000 });
    expect(await ask()).toMatchObject({ code: 1, out: expect.stringContaining("2 of 2 Jobs unknown") as string });
    cluster.faults.unreachable(false);
    await cluster.settle({ advance: 90_000 });
    expect((await ask()).code).toBe(0);
  });

  it("a cache whose watch is held back", async () => {
    await using cluster = await EmbeddedCluster.start();
    addRunningJobs(cluster);
    await using sidecar = await startSidecar(cluster);
    cluster.faults.delay(resources.jobs, 600_000);
    addJob(cluster, "unseen");
    await cluster.settle({ advance: 130_000 });
    const { code, err } = await jobs("--sidecar", `${sidecar.urls.status}`);
    expect(code).toBe(1);
    expect(err).toMatch(/^warning: the cache of jobs\.v1\.batch is not up to date: its watches receive nothing/);
  });

  it.each<[Resource, string, string]>([
    [resources.pods, "a-x", "1 of 2 Jobs healthy, 1 unknown. Not read: pods."],
    [resources.jobs, "a", "1 of 2 Jobs healthy, 1 unknown. Not read: jobs.batch."],
    [resources.cronJobs, "c", "2 of 2 Jobs healthy. Not read: cronjobs.batch."],
  ])("undecodable $1, until it is repaired", async (type, name, summary) => {
    await using cluster = await EmbeddedCluster.start();
    addRunningJobs(cluster);
    const spec = { schedule: "0 0 1 6 *", jobTemplate: { spec: {} } };
    cluster.objects.create(resources.cronJobs, { metadata: { name: "c" }, spec });
    const transport = breakLabelledObjects(cluster.transport());
    await using sidecar = await startSidecar(cluster, { cluster: { server: "embedded", transport } });
    const ask = async (broken: string): Promise<Result> => {
      cluster.objects.patch(type, name, { metadata: { labels: { broken } } });
      await cluster.settle({ advance: 180_000 });
      return await jobs("--sidecar", `${sidecar.urls.status}`);
    };
    const err = `warning: ${type.kind} default/${name} cannot be decoded: field spec is not an object\n`;
    expect(await ask("yes")).toEqual({ code: 1, out: `${UNKNOWN}: ${summary}\n`, err });
    expect((await sidecar.get("status", "/")).body).toContain("The state of the cluster is unknown");
    expect(await ask("no")).toEqual({ code: 0, out: `${HEALTHY}\n`, err: "" });
    expect(sidecar.lines.filter(({ level }) => level === "error")).toEqual([]);
  });

  it("a namespace that it does not watch", async () => {
    await using cluster = await EmbeddedCluster.start();
    addRunningJobs(cluster);
    await using sidecar = await startSidecar(cluster, { namespaces: ["default"] });
    const argv = ["--sidecar", `${sidecar.urls.status}`, "-n"];
    expect((await jobs(...argv, "default")).code).toBe(0);
    expect(await jobs(...argv, "shop")).toMatchObject({ code: 1, out: `${UNKNOWN}. Not read: jobs.batch.\n` });
  });
});

describe("a part with several problems", () => {
  it("is not printed after the notes that name them", async () => {
    const broken = ["x", "y"].map((name) => ({ ...pod, metadata: { name, namespace: "shop", uid: name }, spec: 7 }));
    const folder = folderOf({ "all.json": jsonList([job, pod, ...broken]) });
    const { err } = await jobs("-f", folder, "--at", "2026-01-03T00:00:00Z");
    expect(err.match(/cannot be decoded/g)).toHaveLength(2);
  });
});

describe("what was not read in a dump", () => {
  const [jobsFile, podsFile] = [jsonList([job, doneJob("b")]), jsonList([pod])];
  const ONE_UNKNOWN = `${UNKNOWN}: 1 of 2 Jobs healthy, 1 unknown.`;

  it.each<[string, Readonly<Record<string, string>>, number, string]>([
    ["nothing", {}, 0, HEALTHY],
    ["a truncated file", { "pods.json": podsFile.slice(0, 100) }, 1, `${ONE_UNKNOWN} Not read: files, pods.`],
    ["a table", { "pods.json": "NAME   READY\na-x    1/1\n" }, 1, `${ONE_UNKNOWN} Not read: files, pods.`],
    ["a pod", { "pods.json": jsonList([{ ...pod, spec: 7 }]) }, 1, `${ONE_UNKNOWN} Not read: pods.`],
    ["an object without a kind", { "x.yaml": "metadata: {}" }, 1, `${UNKNOWN}: 2 of 2 Jobs healthy. Not read: files.`],
    [
      "a lease",
      { "x.json": JSON.stringify({ ...lease, spec: 7 }) },
      0,
      `${HEALTHY} Not read: leases.coordination.k8s.io.`,
    ],
  ])("%s", async (_, files, code, summary) => {
    const folder = folderOf({ "jobs.json": jobsFile, "pods.json": podsFile, ...files });
    const result = await jobs("-f", folder, "--at", "2026-01-03T00:00:00Z");
    expect(result).toMatchObject({ code, out: `${summary}\n` });
    expect(result.err.split("\n").filter((line) => !line.includes("there are no pods"))).toHaveLength(
      Object.keys(files).length + 1,
    );
  });

  it("is not a file without objects", async () => {
    const folder = folderOf({ "jobs.json": jobsFile, "pods.json": podsFile, "x.yaml": "members: {}" });
    const { code, err } = await jobs("-f", folder, "--at", "2026-01-03T00:00:00Z");
    expect(code).toBe(0);
    expect(err).not.toContain("x.yaml");
  });

  it("an object in another namespace does not count", async () => {
    const argv = ["-f", fileOf(jsonList([job, pod, { ...cronJob, spec: 7 }])), "-n"];
    expect([(await jobs(...argv, "shop")).code, (await jobs(...argv, "other")).code]).toEqual([1, 0]);
  });
});

const list = (kind: string, apiVersion: string, items: readonly object[]): object => ({
  type: "LISTED",
  object: { apiVersion, kind: `${kind}List`, metadata: { resourceVersion: "1" }, items },
});

describe("what was not read in a recording", () => {
  it.each([
    [list("Pod", "v1", [pod]), "No findings.\n"],
    [
      { type: "WATCH_ENDED", apiVersion: "v1", kind: "Pod", reason: "Forbidden" },
      "Cannot determine whether Jobs were stuck. Not read: pods.\n",
    ],
  ])("pods: %#", async (pods, out) => {
    const lines = [list("Job", "batch/v1", [job]), pods, { type: "END" }].map((line) => ({
      at: "2026-01-03T00:00:00.000Z",
      ...line,
    }));
    const path = fileOf(lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
    expect(await stalewatch("replay", path, "--until", "2026-01-04T00:00:00Z")).toMatchObject({ code: 0, out });
  });
});
