import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Transport } from "../../src/library/base/index.ts";
import type { CachesReport, DelayView } from "../../src/library/status/index.ts";
import type { JobsReport } from "../../src/jobs/index.ts";
import { captfOwners, genericOwner } from "../../src/cluster/objects/index.ts";
import { apiVersionOf, defineResource, type Resource, resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { type Rig, startSidecar } from "./rig.ts";

const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "registry.example/a:1" }] } };
const runs = defineResource({ group: "example.com", version: "v1", kind: "Run", resource: "runs" });
const MINUTE = 60_000;
const RULE = '{apiGroups: ["example.com"], resources: ["runs"], verbs: ["list", "watch"]}';

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

function condition(type: string, status = "True"): object {
  return { type, status, lastTransitionTime: new Date(cluster.clock.now()).toISOString() };
}

interface Draft {
  namespace?: string;
  /** Condition of its Job. */
  ends?: "Failed" | "Complete";
  controller?: boolean;
  apiVersion?: string;
  labels?: Record<string, string>;
}

/** Creates a ready owner and its Job. */
function addOwner(type: Resource, name: string, draft: Draft = {}): void {
  const {
    ends = "Failed",
    controller = true,
    namespace = "shop",
    apiVersion = apiVersionOf(type),
    labels = {},
  } = draft;
  const metadata = { name, ...(type.namespaced ? { namespace } : {}) };
  const { uid } = cluster.objects.create(type, { metadata, status: { conditions: [condition("Ready")] } }).metadata;
  const ownerReferences = [{ apiVersion, kind: type.kind, name, uid, controller }];
  addJob(`${name}-1`, { namespace, ownerReferences, labels }, ends);
}

function addJob(name: string, metadata: object, ends = "Failed"): void {
  const draft = { metadata: { namespace: "shop", ...metadata, name }, spec: { template } };
  cluster.objects.create(resources.jobs, { ...draft, status: { conditions: [condition(ends)] } });
}

function start(more: Parameters<typeof startSidecar>[1] = {}): Promise<Rig> {
  return startSidecar(cluster, { discoverOwners: true, ...more });
}

async function ownersIn(sidecar: Rig): Promise<readonly string[]> {
  const { findings } = await sidecar.json<JobsReport>("/api/v1/jobs?all");
  return findings
    .filter(({ object }) => object.kind !== "Job")
    .map(({ check, object, reason }) => `${object.kind} ${object.name} ${check} ${reason}`);
}

async function notesOf(sidecar: Rig): Promise<readonly string[]> {
  return (await sidecar.json<JobsReport>("/api/v1/jobs")).notes;
}

describe("a discovered owner type", () => {
  it("is evaluated if it is installed after the start, and if its Jobs name another version", async () => {
    await using sidecar = await start();
    await cluster.settle({ advance: MINUTE });
    cluster.register(runs);
    addOwner(runs, "export", { apiVersion: "example.com/v1alpha1" });
    await cluster.settle({ advance: 2_000 });
    expect(await ownersIn(sidecar)).toEqual(["Run export owner-status ReadyWithFailedJob"]);
    await cluster.settle({ advance: 5 * MINUTE });
    const { findings } = await sidecar.json<JobsReport>("/api/v1/jobs");
    expect(findings.find(({ object }) => object.kind === "Run")).toMatchObject({
      state: "stuck",
      owner: { name: "export" },
    });
    // More objects of the same type need no further discovery.
    addOwner(runs, "other");
    await cluster.settle();
    expect(await ownersIn(sidecar)).toHaveLength(2);
    // One watch of the cache, and one head watch.
    for (const kind of [runs, resources.jobs]) expect(cluster.openWatches(kind)).toBe(2);
  });

  it.each<[string, Draft, object]>([
    ["its Job is complete", { ends: "Complete" }, {}],
    ["it does not control the Job", { controller: false }, {}],
    ["discovery is off", {}, { discoverOwners: false }],
  ])("has no finding if %s", async (_, draft, options) => {
    cluster.register(runs);
    addOwner(runs, "export", draft);
    await using sidecar = await start(options);
    await cluster.settle({ advance: 10 * MINUTE });
    expect(await ownersIn(sidecar)).toEqual([]);
    expect(await notesOf(sidecar)).toEqual([]);
  });

  it("is logged once with the missing RBAC rule, and evaluated once that is granted", async () => {
    cluster.register(runs);
    const allow = cluster.forbid({ resource: "runs" });
    addOwner(runs, "export");
    await using sidecar = await start();
    await cluster.settle({ advance: 25 * MINUTE });
    const reason = `may not list or watch runs.example.com: add to a ClusterRole: ${RULE}`;
    expect(await notesOf(sidecar)).toEqual([`Run.example.com controls Jobs but is not evaluated: ${reason}`]);
    expect(sidecar.lines.filter(({ fields }) => JSON.stringify(fields).includes("runs.example.com"))).toEqual([
      { level: "warn", message: "Skipping owner type", fields: { type: "Run.example.com", reason } },
    ]);
    allow();
    await cluster.settle({ advance: 10 * MINUTE });
    expect(await ownersIn(sidecar)).toEqual(["Run export owner-status ReadyWithFailedJob"]);
    expect(await notesOf(sidecar)).toEqual([]);
  });

  it("can be uninstalled and installed again", async () => {
    const uid = "00000000-0000-4000-8000-000000000001";
    addJob("left", {
      ownerReferences: [{ apiVersion: "example.com/v1", kind: "Run", name: "export", uid, controller: true }],
    });
    await using sidecar = await start();
    await cluster.settle({ advance: 2_000 });
    expect(await notesOf(sidecar)).toEqual([
      "Run.example.com controls Jobs but is not evaluated: the API server does not serve it",
    ]);
    cluster.register(runs);
    addOwner(runs, "again");
    await cluster.settle({ advance: 10 * MINUTE });
    expect(await ownersIn(sidecar)).toEqual(["Run again owner-status ReadyWithFailedJob"]);
    cluster.objects.delete(runs, "shop/again");
    cluster.faults.failRequests({ match: { resource: "runs" }, status: 404 });
    cluster.faults.endWatches(runs);
    await cluster.settle({ advance: 10 * MINUTE });
    expect(await ownersIn(sidecar)).toEqual([]);
    addJob("after", {}, "Complete");
    await cluster.settle();
    expect((await sidecar.json<JobsReport>("/api/v1/jobs")).objects["jobs"]).toBe(2);
  });

  it("is discovered again soon after a failed request", async () => {
    cluster.register(runs);
    addOwner(runs, "export");
    const transport = cluster.transport();
    let isDown = true;
    const exchange: Transport["exchange"] = (request) => {
      if (isDown && request.path === "/apis") throw new Error("no answer");
      return transport.exchange(request);
    };
    const server = { server: "embedded", transport: { exchange, close: () => transport.close() } };
    await using sidecar = await start({ cluster: server });
    await cluster.settle({ advance: 10_000 });
    expect(await notesOf(sidecar)).toEqual([
      expect.stringMatching(/^Run\.example\.com controls Jobs but is not evaluated: discovery failed: /),
    ]);
    isDown = false;
    await cluster.settle({ advance: MINUTE });
    expect(await ownersIn(sidecar)).toEqual(["Run export owner-status ReadyWithFailedJob"]);
    expect(await notesOf(sidecar)).toEqual([]);
  });

  it("is one of at most 20, and invalid owner references are ignored", async () => {
    await using sidecar = await start();
    for (let index = 1; index <= 22; index += 1) {
      const plural = "x".repeat(index === 1 ? 63 : 1);
      const kind = { group: `g${index}.example.com`, version: "v1", kind: `K${index}`, resource: plural };
      cluster.register(kind);
      addOwner(defineResource(kind), `p${index}`);
    }
    const uid = "00000000-0000-4000-8000-000000000001";
    for (const [index, apiVersion] of [
      "apps/v1",
      "v1",
      "coordination.k8s.io/v1",
      "a b.c/v1",
      "example.com/v1/x",
    ].entries()) {
      addJob(`odd-${index}`, { ownerReferences: [{ apiVersion, kind: "K", name: "x", uid, controller: true }] });
    }
    await cluster.settle({ advance: 10_000 });
    expect(await ownersIn(sidecar)).toHaveLength(20);
    expect(await notesOf(sidecar)).toEqual([
      expect.stringMatching(
        /^K21\.g21\.example\.com controls Jobs but is not evaluated: 20 other types are already evaluated: /,
      ),
      expect.stringMatching(/^K22\.g22\.example\.com /),
    ]);
  });

  it("is evaluated in each watched namespace, but not if it is cluster-scoped", async () => {
    const sites = defineResource({ ...runs, kind: "Site", resource: "sites", namespaced: false });
    cluster.register(runs);
    cluster.register(sites);
    addOwner(sites, "site", { namespace: "bank" });
    for (const namespace of ["shop", "bank", "else"]) addOwner(runs, `in-${namespace}`, { namespace });
    await using sidecar = await start({ namespaces: ["shop", "bank"] });
    await cluster.settle({ advance: 2_000 });
    expect((await ownersIn(sidecar)).toSorted()).toEqual([
      "Run in-bank owner-status ReadyWithFailedJob",
      "Run in-shop owner-status ReadyWithFailedJob",
    ]);
    expect(await notesOf(sidecar)).toEqual([
      "Site.example.com controls Jobs but is not evaluated: it is cluster-scoped, and its Jobs may be in namespaces that are not watched",
    ]);
  });
});

describe("a custom owner type below k8s.io", () => {
  const tasks = defineResource({ group: "tasks.networking.k8s.io", version: "v1", kind: "Task", resource: "tasks" });

  beforeEach(() => {
    cluster.register(tasks);
    addOwner(tasks, "export");
  });

  it("is discovered", async () => {
    await using sidecar = await start();
    await cluster.settle({ advance: 2_000 });
    expect(await ownersIn(sidecar)).toEqual(["Task export owner-status ReadyWithFailedJob"]);
  });

  it("keeps the name of its cache with --watch-resource, and a note says how to evaluate it", async () => {
    await using sidecar = await start({ watchResources: [tasks] });
    await cluster.settle({ advance: 2_000 });
    const { caches } = await sidecar.json<CachesReport>("/api/v1/caches");
    expect(caches.filter(({ resource }) => resource === "tasks")).toMatchObject([{ name: "stalewatch" }]);
    expect(await notesOf(sidecar)).toEqual([expect.stringMatching(/^Task\..* name the type in a file for --owners$/)]);
  });
});

describe("--owners with --watch-resource", () => {
  const watchResources = [{ group: "example.com", version: "v1", resource: "runs" }];

  it.each([
    { ownerRules: [genericOwner({ ...runs })], discoverOwners: false, names: ["stalewatch", "stalewatch:metadata"] },
    { ownerRules: [], discoverOwners: true, names: ["stalewatch", "stalewatch:metadata"] },
    { ownerRules: [], discoverOwners: false, names: ["stalewatch"] },
  ])("creates two caches with unique names, and measures delays once: $names", async ({ names, ...ownerRules }) => {
    cluster.register({ ...runs, subresources: ["status"] });
    addOwner(runs, "export");
    await using sidecar = await startSidecar(cluster, { watchResources, ...ownerRules });
    await cluster.settle({ advance: MINUTE });
    cluster.objects.patch(runs, "shop/export", { status: { observedGeneration: 1 } });
    await cluster.settle({ advance: MINUTE });
    cluster.objects.patch(runs, "shop/export", { spec: { wanted: 1 } });
    await cluster.settle({ advance: MINUTE });
    cluster.objects.patch(runs, "shop/export", { status: { observedGeneration: 2 } });
    await cluster.settle({ advance: MINUTE });
    const { caches, delays } = await sidecar.json<CachesReport & { delays: readonly DelayView[] }>("/api/v1/caches");
    expect(caches.flatMap(({ resource, name }) => (resource === "runs" ? [name] : [])).toSorted()).toEqual(names);
    expect(delays.find(({ resource }) => resource === "runs")).toMatchObject({
      delay: "observed_generation",
      count: 1,
    });
    const { body } = await sidecar.get("metrics", "/metrics");
    expect([...body.matchAll(/^store_resource_version\{(?!name="stalewatch-profiles)/gm)]).toHaveLength(caches.length);
  });
});

describe("--owners captf", () => {
  it("evaluates its types once, also together with generic", async () => {
    await using sidecar = await start({ ownerRules: captfOwners });
    for (const { resource } of captfOwners) {
      cluster.register(resource);
      const kind = defineResource(resource);
      const label = "captf.infrastructure.cluster.x-k8s.io";
      const name = resource.kind.toLowerCase();
      addOwner(kind, name, {
        labels: { [`${label}/owner-kind`]: resource.kind, [`${label}/owner-name`]: name, [`${label}/op`]: "apply" },
      });
    }
    await cluster.settle({ advance: 2 * MINUTE });
    expect((await ownersIn(sidecar)).toSorted()).toEqual([
      "TerraformCluster terraformcluster owner-status ReadyWithFailedJob",
      "TerraformMachine terraformmachine owner-status ReadyWithFailedJob",
      "TerraformMachinePool terraformmachinepool owner-status ReadyWithFailedJob",
    ]);
    for (const { resource } of captfOwners) expect(cluster.openWatches(resource)).toBe(2);
  });
});
