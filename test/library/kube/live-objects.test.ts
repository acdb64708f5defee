import { beforeEach, describe, expect, it } from "vitest";
import {
  isAlreadyExists,
  isConflict,
  isNotFound,
  type Job,
  KubeClient,
  type Live,
  resources,
} from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";

const { jobs } = resources;
const ref = { namespace: "default", name: "a" };
const draft = {
  metadata: { name: "a", namespace: "default", labels: { app: "x" } },
  spec: { template: { spec: { containers: [{ name: "main", image: "i" }], restartPolicy: "Never" } } },
};

let client: KubeClient;
beforeEach(async () => {
  const cluster = await EmbeddedCluster.start();
  client = new KubeClient({ transport: cluster.transport(), env: { clock: cluster.clock } });
  return () => cluster[Symbol.asyncDispose]();
});

/** Returns the first Job as a cache would store it. */
async function cachedJob(): Promise<unknown> {
  for await (const { items } of client.list(jobs)) return items[0];
  return undefined;
}

describe("live objects", () => {
  it("have all fields, and can be changed and updated", async () => {
    const created = await client.create(jobs, draft);
    expect(created).toMatchObject({ apiVersion: "batch/v1", kind: "Job", spec: draft.spec });
    const read = await client.get(jobs, ref);
    read.spec.suspend = true;
    const updated = await client.update(jobs, read);
    expect(updated.metadata.resourceVersion).not.toBe(created.metadata.resourceVersion);
    updated.status.active = 3;
    const withStatus = await client.update(jobs, updated, { subresource: "status" });
    expect(withStatus).toMatchObject({ spec: { suspend: true, template: draft.spec.template }, status: { active: 3 } });
    await expect(client.update(jobs, read)).rejects.toSatisfy(isConflict);
  });

  it("are the only objects that update accepts", async () => {
    await client.create(jobs, draft);
    const cached = (await cachedJob()) as Live<Job>;
    expect(cached).toMatchObject({ metadata: { name: "a" } });
    const error = { code: "NOT_LIVE", message: expect.stringMatching(/jobs\.v1\.batch.*patch the object/) };
    await expect(client.update(jobs, cached)).rejects.toMatchObject(error);
    const live = await client.get(jobs, ref);
    await expect(client.update(jobs, { ...live })).rejects.toMatchObject(error);
    await expect(client.update(jobs, structuredClone(live))).rejects.toMatchObject(error);
    await client.patch(jobs, cached.metadata, { type: "merge", body: { spec: { suspend: true } } });
    await expect(client.get(jobs, cached.metadata)).resolves.toMatchObject({ spec: { suspend: true } });
  });

  it("are reported as missing or existing by the API server", async () => {
    await expect(client.get(jobs, ref)).rejects.toSatisfy(isNotFound);
    await client.create(jobs, draft);
    await expect(client.create(jobs, draft)).rejects.toSatisfy(isAlreadyExists);
    await expect(client.create(jobs, draft)).rejects.toMatchObject({
      code: "API_ALREADY_EXISTS",
      status: 409,
      resource: "jobs.v1.batch default/a",
      message: expect.stringContaining("create jobs.v1.batch default/a"),
    });
  });
});

describe("patch", () => {
  it("supports three patch types, the status subresource and a resourceVersion precondition", async () => {
    const { metadata } = await client.create(jobs, draft);
    const merged = await client.patch(jobs, ref, {
      type: "merge",
      body: { metadata: { labels: { app: null, b: "1" } } },
    });
    expect(merged.metadata.labels).toMatchObject({ b: "1" });
    expect(merged.metadata.labels).not.toHaveProperty("app");
    const json = { type: "json", body: [{ op: "replace", path: "/spec/suspend", value: true }] } as const;
    await client.patch(jobs, ref, { type: "merge", body: { spec: { suspend: false } } });
    expect((await client.patch(jobs, ref, json)).spec.suspend).toBe(true);
    const strategic = { type: "strategic", body: { metadata: { finalizers: ["x.test/y"] } } } as const;
    expect((await client.patch(jobs, ref, strategic)).metadata.finalizers).toEqual(["x.test/y"]);
    const status = { type: "merge", body: { status: { active: 2 } } } as const;
    expect((await client.patch(jobs, ref, status, { subresource: "status" })).status.active).toBe(2);

    const { resourceVersion } = metadata;
    await expect(client.patch(jobs, ref, status, { resourceVersion })).rejects.toSatisfy(isConflict);
    await expect(client.patch(jobs, ref, json, { resourceVersion })).rejects.toSatisfy(isConflict);
    const now = (await client.get(jobs, ref)).metadata.resourceVersion;
    const patched = await client.patch(jobs, ref, json, { resourceVersion: now });
    await expect(
      client.patch(jobs, ref, status, { resourceVersion: patched.metadata.resourceVersion }),
    ).resolves.toBeDefined();
  });
});

describe("delete", () => {
  it("returns the object if finalizers delay its deletion", async () => {
    await client.create(jobs, draft);
    await expect(client.delete(jobs, ref, { propagationPolicy: "Background" })).resolves.toBeUndefined();
    await client.create(jobs, { ...draft, metadata: { ...draft.metadata, finalizers: ["x.test/y"] } });
    const remaining = await client.delete(jobs, ref, { propagationPolicy: "Background" });
    expect(remaining?.metadata.deletionTimestamp).toBeDefined();
  });

  it("supports UID and resourceVersion preconditions", async () => {
    const { metadata } = await client.create(jobs, draft);
    await expect(client.delete(jobs, ref, { uid: "another" })).rejects.toSatisfy(isConflict);
    await expect(client.delete(jobs, ref, { resourceVersion: "1" })).rejects.toSatisfy(isConflict);
    const { uid, resourceVersion } = metadata;
    await client.delete(jobs, ref, { uid, resourceVersion, propagationPolicy: "Background" });
    await expect(client.get(jobs, ref)).rejects.toSatisfy(isNotFound);
  });

  it("does not delete the object in a dry run", async () => {
    await client.create(jobs, draft);
    await client.delete(jobs, ref, { dryRun: true, propagationPolicy: "Background" });
    await expect(client.get(jobs, ref)).resolves.toBeDefined();
  });
});

describe("the API server", () => {
  it("returns its version, its resource types and permissions", async () => {
    expect((await client.serverVersion()).gitVersion).toMatch(/^v1\./);
    const served = await client.discover();
    expect(served).toContainEqual({
      group: "batch",
      version: "v1",
      kind: "Job",
      resource: "jobs",
      namespaced: true,
      hasStatus: true,
      verbs: expect.arrayContaining(["list", "watch"]),
    });
    expect(served).toContainEqual(expect.objectContaining({ group: "", version: "v1", kind: "Pod" }));
    expect(served.filter(({ resource }) => resource.includes("/"))).toEqual([]);
    await expect(client.review({ verb: "list", group: "batch", resource: "jobs" })).resolves.toMatchObject({
      allowed: true,
    });
    await expect(client.review({ verb: "get", nonResourcePath: "/metrics" })).resolves.toMatchObject({ allowed: true });
  });
});
