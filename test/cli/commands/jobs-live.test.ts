import type { RequestListener } from "node:http";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { fileOf } from "../../cluster/sources/files.ts";
import { stalewatch } from "../run-command.ts";
import { serve } from "../serve.ts";

const jobs = (...argv: string[]) => stalewatch("jobs", ...argv);

function conditionOf(type: string): object {
  return { type, status: "True", lastTransitionTime: "2026-01-02T03:04:05Z" };
}

describe("stalewatch jobs of a cluster", () => {
  let cluster: EmbeddedCluster;
  beforeEach(async () => {
    cluster = await EmbeddedCluster.start({ http: true });
  });
  afterEach(() => cluster[Symbol.asyncDispose]());

  function kubeconfig(): string {
    return fileOf(cluster.kubeconfig());
  }

  async function stuckJob(name: string, namespace: string): Promise<void> {
    const spec = { suspend: false, template: { spec: { containers: [] } } };
    const job = cluster.objects.create(resources.jobs, { metadata: { name, namespace }, spec });
    const owner = { apiVersion: "batch/v1", kind: "Job", name, uid: job.metadata.uid, controller: true };
    const labels = { "batch.kubernetes.io/job-name": name };
    const metadata = { name: `${name}-x`, namespace, labels, ownerReferences: [owner] };
    const state = { waiting: { reason: "ImagePullBackOff" } };
    const status = {
      phase: "Pending",
      startTime: "2026-01-02T03:04:05Z",
      containerStatuses: [{ name: "main", state }],
    };
    cluster.objects.create(resources.pods, { metadata, spec: { containers: [{ name: "main" }] }, status });
  }

  it("prints stuck Jobs", async () => {
    await stuckJob("a", "shop");
    await stuckJob("b", "other");
    const { code, out, err } = await jobs("--kubeconfig", kubeconfig(), "-o", "json", "--exit-code", "-n", "shop");
    expect({ code, err }).toEqual({ code: 10, err: "" });
    const report = JSON.parse(out) as { findings: object[] };
    expect(report).toMatchObject({ objects: { jobs: 1, pods: 1 }, healthy: 0, groups: [], notes: [] });
    expect(report.findings).toMatchObject([{ check: "image-pull", severity: "warning", object: { name: "a" } }]);
    const all = JSON.parse((await jobs("--kubeconfig", kubeconfig(), "-o", "json", "-A")).out) as {
      findings: object[];
    };
    expect(all.findings).toHaveLength(2);
  });

  it.each([
    { argv: ["--owners", "generic"], findings: ["Run"], err: /^$/ },
    { argv: [], findings: [], err: /^$/ },
    {
      argv: ["--owners", "generic"],
      verb: "watch",
      findings: [],
      err: /^warning: Run\.example\.com controls Jobs but is not evaluated: may not watch runs/,
    },
  ])("evaluates owners with --owners: $argv, forbidden: $verb", async ({ argv, verb, findings, err }) => {
    const runs = { group: "example.com", version: "v1", kind: "Run", resource: "runs" };
    cluster.register(runs);
    if (verb !== undefined) cluster.forbid({ verb, resource: "runs" });
    const run = { metadata: { name: "run" }, status: { conditions: [conditionOf("Ready")] } };
    const { uid } = cluster.objects.create(runs, run).metadata;
    const ownerReferences = [{ apiVersion: "example.com/v1", kind: "Run", name: "run", uid, controller: true }];
    const job = { metadata: { name: "apply", ownerReferences }, status: { conditions: [conditionOf("Failed")] } };
    cluster.objects.create(resources.jobs, job);
    const result = await jobs("--kubeconfig", kubeconfig(), "-o", "json", ...argv);
    const report = JSON.parse(result.out) as JobsReport;
    expect(report.findings.map(({ object }) => object.kind)).toEqual([...findings, "Job"]);
    expect(result.err).toMatch(err);
  });

  it("lists CronJobs", async () => {
    for (const namespace of ["shop", "other"]) {
      const metadata = { name: "export", namespace };
      cluster.objects.create(resources.cronJobs, { metadata, spec: { schedule: "0 0 1 1 *" }, status: {} });
    }
    const { code, out, err } = await stalewatch("cronjobs", "--kubeconfig", kubeconfig(), "-n", "shop", "-o", "json");
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(JSON.parse(out)).toMatchObject({ cronJobs: [{ namespace: "shop", name: "export", state: "waiting" }] });
    cluster.forbid({ verb: "list", resource: "cronjobs" });
    expect(await stalewatch("cronjobs", "--kubeconfig", kubeconfig())).toMatchObject({
      code: 1,
      out: "",
      err: expect.stringMatching(/^error: list cronjobs\.v1\.batch: /) as string,
    });
  });

  it("prints that an empty cluster has no stuck Jobs", async () => {
    expect(await jobs("--kubeconfig", kubeconfig())).toEqual({
      code: 0,
      out: "No stuck Jobs found: 0 of 0 Jobs healthy.\n",
      err: "",
    });
  });

  it("fails if the API server does not serve Jobs", async () => {
    cluster.faults.failRequests({ match: { resource: "jobs" }, status: 404 });
    const { code, out, err } = await jobs("--kubeconfig", kubeconfig());
    expect({ code, out }).toEqual({ code: 1, out: "" });
    expect(err).toContain("check that the API server serves jobs.v1.batch");
  });

  it("fails immediately if the API server is unreachable", async () => {
    const path = kubeconfig();
    await cluster[Symbol.asyncDispose]();
    const { code, out, err } = await jobs("--kubeconfig", path);
    expect({ code, out }).toEqual({ code: 1, out: "" });
    expect(err).toMatch(/^error: list jobs\.v1\.batch: .*\n$/);
  });
});

describe("stalewatch jobs --sidecar", () => {
  const finding = {
    check: "image-pull",
    reason: "ImagePullBackOff",
    severity: "warning",
    state: "stuck",
    object: { apiVersion: "batch/v1", kind: "Job", namespace: "shop", name: "a", uid: "1" },
    owner: { kind: "Job", name: "a" },
    since: "2026-01-02T03:04:05Z",
    sinceSource: "pod status.startTime",
    ageSeconds: 960,
    message: "it cannot be pulled",
    evidence: [],
    next: [{ text: "List the pods.", command: "kubectl get pods" }],
  };
  const report = {
    at: "2026-01-02T03:20:05.000Z",
    objects: { jobs: 2 },
    healthy: 1,
    counts: { running: 1, succeeded: 0, failed: 0, stuck: 1, queued: 0, unknown: 0 },
    findings: [finding],
    groups: [],
    notes: [],
    unread: [],
  };

  it("prints the report of the sidecar", async () => {
    const asked: (string | undefined)[] = [];
    const url = await serve((request, response) => {
      asked.push(request.url);
      response.end(JSON.stringify(report));
    });
    expect((await jobs("--sidecar", url)).out).toContain("Job/a");
    expect(JSON.parse((await jobs("--sidecar", `${url}/`, "--all", "-o", "json")).out)).toEqual({
      ...report,
      conclusion: "problem",
      unknowns: [],
    });
    await jobs("--sidecar", url, "-n", "other");
    expect(asked).toEqual(["/api/v1/jobs", "/api/v1/jobs?all", "/api/v1/jobs?namespace=other"]);
  });

  it.each<[string, RequestListener, string]>([
    [
      "returns an error",
      (_, response) => response.writeHead(404).end("<html>"),
      "is not a Stalewatch sidecar: status 404: <html>",
    ],
    ["does not return JSON", (_, response) => response.end("<html>"), "is not a Stalewatch sidecar: no findings"],
    ["returns other JSON", (_, response) => response.end('{"at":1}'), "is not a Stalewatch sidecar: no findings"],
    ["redirects", (_, response) => response.writeHead(302, { location: "/x" }).end(), "cannot query http"],
  ])("fails if the server %s", async (_, listener, err) => {
    const failed = await jobs("--sidecar", await serve(listener));
    expect(failed).toMatchObject({ code: 1, out: "" });
    expect(failed.err).toContain(err);
  });

  it("fails if the server does not respond in time", async () => {
    const failed = await jobs("--sidecar", await serve(() => {}), "--request-timeout", "50ms");
    expect(failed.err).toMatch(/^error: cannot query \S+: no response within 0\.05s: check the address .*\)\n$/);
  });

  it.each([
    [["--sidecar", "ftp://x"], "invalid --sidecar x: use a URL such as"],
    [["--sidecar", "http://me:secret@x"], "invalid --sidecar x: use a URL such as"],
    [["--sidecar", "x y"], "invalid --sidecar x y: use a URL such as"],
    [["--at", "2026-01-02T03:20:05Z"], "--at requires --filename"],
    [["--sidecar", "http://x", "--thresholds", "x"], "--sidecar cannot be used with --thresholds"],
    [["--sidecar", "http://x", "--owners", "x"], "--sidecar cannot be used with --owners"],
    [["--sidecar", "http://x", "--kubeconfig", "x"], "--sidecar cannot be used with --kubeconfig"],
    [["--sidecar", "http://x", "--context", "x"], "--sidecar cannot be used with --context"],
  ])("rejects %j", async (argv, err) => {
    const failed = await jobs(...argv);
    expect(failed).toMatchObject({ code: 2, out: "" });
    expect(failed.err).toContain(err);
    expect(failed.err).not.toContain("secret");
  });
});
