import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { memoryTerminal } from "../memory-terminal.ts";
import { runCommand, stalewatch } from "../run-command.ts";

let cluster: EmbeddedCluster;
let folder: string;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start({ http: true, garbageCollector: false });
  folder = folderOf({ kubeconfig: cluster.kubeconfig() });
});
afterEach(() => cluster[Symbol.asyncDispose]());

type Line = Record<string, unknown> & { at: string; type: string; object?: { kind: string; items: object[] } };

function linesIn(path: string): Line[] {
  const bytes = readFileSync(path);
  const text = (path.endsWith(".gz") ? gunzipSync(bytes) : bytes).toString();
  return text
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as Line);
}

async function record(file: string, during: (path: string) => Promise<void>, ...argv: string[]) {
  const stop = new AbortController();
  const path = join(folder, file);
  const flags = ["-o", path, "--kubeconfig", join(folder, "kubeconfig"), ...argv];
  const running = runCommand(["record", ...flags], memoryTerminal(), stop.signal);
  await during(path);
  stop.abort();
  return { ...(await running), path };
}

function create(name: string): void {
  const container = { name: "main", image: "x", env: [{ name: "TOKEN", value: "hunter2" }] };
  cluster.objects.create(resources.jobs, {
    metadata: {
      name,
      namespace: "shop",
      annotations: { "kubectl.kubernetes.io/last-applied-configuration": "hunter2" },
    },
    spec: { suspend: false, template: { spec: { containers: [container] } } },
  });
  cluster.objects.create(resources.pods, { metadata: { name, namespace: "shop" }, spec: { containers: [container] } });
}

function whenHas(path: string, wanted: (line: Line) => boolean): Promise<void> {
  return expect.poll(() => linesIn(path).some(wanted)).toBe(true);
}

async function recordedItems(kind: string, ...argv: string[]): Promise<object[] | undefined> {
  const isList = ({ object }: Line): boolean => object?.kind === kind;
  const { path } = await record("r.ndjson", (file) => whenHas(file, isList), ...argv);
  return linesIn(path).find(isList)?.object?.items;
}

const OWNER = { name: "a", uid: "1", controller: true };

function conditionOf(type: string): object {
  return { type, status: "True", lastTransitionTime: "2026-01-02T03:04:05Z" };
}

describe("stalewatch record", () => {
  it("writes lists and events in order, and no secrets", async () => {
    create("before");
    const { code, path, err } = await record("r.ndjson", async (file) => {
      await whenHas(file, ({ type, object }) => type === "LISTED" && object?.kind === "JobList");
      create("after");
      await whenHas(file, ({ type, object }) => type === "ADDED" && object?.kind === "Job");
    });
    expect({ code, err }).toEqual({ code: 0, err: "" });
    const lines = linesIn(path);
    const times = lines.map(({ at }) => at);
    expect(times).toEqual(times.toSorted());
    expect(lines.at(-1)?.type).toBe("END");
    expect(lines[0]).toMatchObject({ formatVersion: 2 });
    const jobs = lines.find(({ object }) => object?.kind === "JobList");
    expect(jobs).toMatchObject({ type: "LISTED", sentAt: expect.any(String) as string });
    expect(jobs?.object).toMatchObject({
      apiVersion: "batch/v1",
      metadata: { resourceVersion: expect.stringMatching(/^\d+$/) },
    });
    expect(jobs?.object?.items).toMatchObject([{ apiVersion: "batch/v1", kind: "Job", metadata: { name: "before" } }]);
    expect(readFileSync(path, "utf8")).not.toContain("hunter2");
  });

  it.each([
    ["with the label of a Job", { labels: { "batch.kubernetes.io/job-name": "a" } }, true],
    ["with the finalizer of a Job", { finalizers: ["batch.kubernetes.io/job-tracking"] }, true],
    ["that a Job controls", { ownerReferences: [{ ...OWNER, apiVersion: "batch/v1", kind: "Job" }] }, true],
    [
      "that a ReplicaSet controls",
      { ownerReferences: [{ ...OWNER, apiVersion: "apps/v1", kind: "ReplicaSet" }] },
      false,
    ],
  ])("saves the details of a pod only if a check reads them: %s", async (_, metadata, isRead) => {
    const spec = { containers: [{ name: "main", image: "private-image" }] };
    cluster.objects.create(resources.pods, { metadata: { name: "p", namespace: "shop", ...metadata }, spec });
    const items = await recordedItems("PodList");
    expect(items).toMatchObject([{ metadata: { name: "p" } }]);
    expect(JSON.stringify(items).includes("private-image")).toBe(isRead);
  });

  it.each([
    ["batch/v1", "Job", [], true],
    ["apps/v1", "Deployment", ["--owners", "generic"], false],
    ["example.com/v1", "Run", [], false],
    ["example.com/v1", "Run", ["--owners", "generic"], true],
  ])("saves the message of an Event only if a check reads it: %s %s %j", async (apiVersion, kind, flags, isRead) => {
    const event = { involvedObject: { apiVersion, kind, name: "a", uid: "1" }, message: "private text" };
    cluster.objects.create(resources.events, { metadata: { name: "a.1", namespace: "shop" }, ...event });
    const items = await recordedItems("EventList", ...flags);
    expect(items).toMatchObject([{ metadata: { name: "a.1" } }]);
    expect(JSON.stringify(items).includes("private text")).toBe(isRead);
  });

  it("saves of a node only whether it is ready", async () => {
    const status = { conditions: [conditionOf("DiskPressure"), conditionOf("Ready")] };
    cluster.objects.create(resources.nodes, { metadata: { name: "n", labels: { pool: "private" } }, status });
    const items = await recordedItems("NodeList");
    expect(items).toMatchObject([{ metadata: { name: "n" }, status: { conditions: [conditionOf("Ready")] } }]);
    expect(JSON.stringify(items)).not.toContain("private");
  });

  it.each([
    ["Succeeded", [{ reason: "HolderFinished", since: "2026-01-02T05:00:00Z" }]],
    ["Running", []],
  ])("saves enough of a %s pod that holds a lock", async (phase, findings) => {
    const state = { terminated: { exitCode: 0, finishedAt: "2026-01-02T05:00:00Z" } };
    const status = { phase, startTime: "2026-01-02T03:00:00Z", containerStatuses: [{ name: "main", state }] };
    cluster.objects.create(resources.pods, { metadata: { name: "holder", namespace: "shop" }, status });
    const spec = { holderIdentity: "holder", acquireTime: "2026-01-02T04:00:00.000000Z" };
    cluster.objects.create(resources.leases, { metadata: { name: "lock", namespace: "shop" }, spec });
    const { path } = await record("r.ndjson", async (file) => {
      for (const kind of ["JobList", "PodList", "LeaseList"])
        await whenHas(file, ({ object }) => object?.kind === kind);
    });
    const { out } = await stalewatch("replay", path, "-o", "json");
    expect(JSON.parse(out)).toMatchObject({ final: findings });
  });

  it("writes a recording that replay can evaluate", async () => {
    create("a");
    const { path } = await record("r.ndjson.gz", async () => {
      await expect.poll(() => cluster.openWatches()).toBeGreaterThan(3);
    });
    const until = new Date(Date.now() + 3_600_000).toISOString();
    const { code, out } = await stalewatch("replay", path, "--until", until, "-o", "json");
    expect(code).toBe(0);
    const { final } = JSON.parse(out) as { final: { check: string; object: { name: string } }[] };
    expect(final.map(({ check, object }) => `${check} ${object.name}`)).toEqual(["job-ignored a"]);
  });

  it("stops after --for, watches one namespace, and never overwrites a file", async () => {
    const { path } = await record("r.ndjson", async () => {}, "--for", "10s", "-n", "shop");
    for (const line of linesIn(path).filter(({ type }) => type === "LISTED")) {
      if (line.object?.kind === "JobList") expect(line).toMatchObject({ namespace: "shop" });
    }
    writeFileSync(join(folder, "there"), "x");
    const again = await record("there", async () => {});
    expect(again).toMatchObject({
      code: 1,
      err: `error: ${join(folder, "there")} already exists: choose another name\n`,
    });
    expect(readFileSync(join(folder, "there"), "utf8")).toBe("x");
  });

  it("requires a file", async () => {
    const err = "error: --output is required: set it to a new file\n";
    expect(await stalewatch("record")).toMatchObject({ code: 2, err });
  });

  it("records types that own Jobs, and replay discovers them", async () => {
    const runs = { group: "example.com", version: "v1", kind: "Run", resource: "runs" };
    cluster.register(runs);
    const run = { metadata: { name: "run", namespace: "shop" }, status: { conditions: [conditionOf("Ready")] } };
    const { uid } = cluster.objects.create(runs, run).metadata;
    const { path, code, err } = await record(
      "owners.ndjson",
      async (file) => {
        await whenHas(file, ({ type, object }) => type === "LISTED" && object?.kind === "JobList");
        const ownerReferences = [{ apiVersion: "example.com/v1", kind: "Run", name: "run", uid, controller: true }];
        const metadata = { name: "apply", namespace: "shop", ownerReferences };
        cluster.objects.create(resources.jobs, { metadata, status: { conditions: [conditionOf("Failed")] } });
        await whenHas(file, ({ type, object }) => type === "LISTED" && object?.kind === "RunList");
      },
      "--owners",
      "generic",
    );
    expect({ code, err }).toEqual({ code: 0, err: "" });
    const replayed = async (...argv: string[]): Promise<readonly string[]> => {
      const { out } = await stalewatch("replay", path, "-o", "json", ...argv);
      const { final } = JSON.parse(out) as { final: { check: string; object: { kind: string } }[] };
      return final.map(({ check, object }) => `${check} ${object.kind}`);
    };
    expect(await replayed("--owners", "generic")).toEqual(["owner-status Run", "job-failed Job"]);
    expect(await replayed()).toEqual(["job-failed Job"]);
  });
});
