import { Readable } from "node:stream";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { systemClock, type Transport } from "../../src/library/base/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { type DoctorResult, type DoctorOptions, examine } from "../../src/cli/doctor/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { DiscoveryFaults } from "../library/kube/discovery-faults.ts";
import { startSidecar } from "./rig.ts";

type Connection = DoctorOptions["cluster"];

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

/** Connects to the cluster, but replaces the responses for these paths. */
function responding(paths: RegExp, status: number, text: string, inner = cluster.transport()): Connection {
  const headers = { "content-type": status === 200 ? "application/json" : "text/plain" };
  const transport: Transport = {
    exchange: async (request) =>
      paths.test(request.path)
        ? { status, headers, body: Readable.from([Buffer.from(text)]) }
        : inner.exchange(request),
    close: () => inner.close(),
  };
  return { server: "embedded", transport };
}

async function diagnoses(connection: Connection): Promise<DoctorResult[]> {
  const { signal } = new AbortController();
  const found: DoctorResult[] = [];
  for await (const each of examine({ cluster: connection, variables: {}, clock: systemClock, signal }))
    found.push(each);
  return found;
}

function withVersion(gitVersion: string): Connection {
  return responding(/^\/version/, 200, JSON.stringify({ gitVersion }));
}

function withoutBatch(): Connection {
  const unlisted = new DiscoveryFaults(cluster);
  unlisted.groups.set("batch", "omitted");
  return responding(/^\/apis\/batch\b/, 404, "404 page not found", unlisted);
}

describe("the version of the API server", () => {
  it.each([
    ["v1.27.0", " is older than 1.29, the oldest tested version"],
    ["v1.29.0", ""],
    ["v1.34.1-eks-113cf36", ""],
    ["v1.38.0+k3s1", ""],
    ["v1.39.0-alpha.1", " is newer than 1.38, the newest tested version"],
    ["v0.0.0-master", " is an unknown version: Stalewatch needs 1.29 or later"],
    ["nightly", " is an unknown version: Stalewatch needs 1.29 or later"],
  ])("doctor accepts %s", async (version, note) => {
    const found = await diagnoses(withVersion(version));
    expect(found).toContainEqual({ check: "version", ok: true, message: `Kubernetes ${version}${note}` });
    expect(found.filter(({ ok }) => !ok)).toEqual([]);
  });

  it("doctor rejects versions that do not label the pods of Jobs", async () => {
    expect(await diagnoses(withVersion("v1.26.3"))).toContainEqual({
      check: "version",
      ok: false,
      message: "Kubernetes v1.26.3",
      remedy: "upgrade to 1.29 or later: versions before 1.27 do not label Job pods",
    });
  });

  it("the sidecar evaluates Jobs with an unknown version", async () => {
    cluster.objects.create(resources.jobs, { metadata: { name: "export" } });
    await using sidecar = await startSidecar(cluster, { cluster: withVersion("nightly") });
    await cluster.settle({ advance: 600_000 });
    expect(await sidecar.json("/api/v1/jobs")).toMatchObject({ findings: [{ check: "job-ignored" }] });
  });
});

describe("a cluster without Jobs", () => {
  it("the sidecar is ready and logs no warning", async () => {
    await using sidecar = await startSidecar(cluster);
    expect((await sidecar.get("health", "/readyz")).status).toBe(200);
    expect(await sidecar.json("/api/v1/jobs")).toMatchObject({ objects: { jobs: 0 }, findings: [], notes: [] });
    expect(sidecar.lines.filter(({ level }) => level !== "info")).toEqual([]);
  });

  it("doctor fails if batch/v1 is not served", async () => {
    expect((await diagnoses(withoutBatch())).filter(({ ok }) => !ok)).toEqual(
      ["jobs", "cronjobs"].map((resource) => ({
        check: "resource",
        ok: false,
        message: `the API server does not serve ${resource}.v1.batch`,
        remedy: "enable batch/v1 with kube-apiserver's --runtime-config flag, or use another cluster",
      })),
    );
  });

  it("the sidecar reports that batch/v1 is not served", async () => {
    await using sidecar = await startSidecar(cluster, { cluster: withoutBatch() });
    await cluster.settle({ advance: 60_000 });
    const ready = await sidecar.get("health", "/readyz");
    expect(ready.status).toBe(500);
    expect(ready.body).toContain("[-]cache-jobs.v1.batch failed: not synced, not served by the API server");
    const { notes } = await sidecar.json<{ notes: string[] }>("/api/v1/jobs");
    expect(notes[0]).toContain("check that the API server serves jobs.v1.batch");
    expect(sidecar.lines.filter(({ level }) => level !== "info")).toMatchObject([
      { message: "Cannot watch resource types", fields: { reason: "not_found" } },
    ]);
  });
});
