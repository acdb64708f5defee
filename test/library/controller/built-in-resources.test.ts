import { Readable } from "node:stream";
import { inspect } from "node:util";
import type { V1Deployment } from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import {
  Controller,
  defineResource,
  KubeClient,
  metadataOf,
  type ReconcileContext,
  resources,
  type Source,
  subresourceOf,
} from "../../../src/index.ts";
import { type Run, runs } from "./objects.ts";
import { Rig } from "./rig.ts";

const labels = { app: "web" };
const metadata = { name: "web", namespace: "shop", labels };
const template = { metadata: { labels }, spec: { containers: [{ name: "main", image: "web", args: ["serve"] }] } };
const deployment = { metadata, spec: { selector: { matchLabels: labels }, template } };
const token = subresourceOf(resources.serviceAccounts, "token");

type Step<V> = (context: ReconcileContext<Run>) => V;

/** Calls `first` in the first reconcile, and triggers another one each second. Returns the distinct values that these read. */
async function readsAfter<V>(
  rig: Rig,
  owned: Source,
  steps: { before?: () => void; first?: Step<Promise<unknown>>; read: Step<V> },
): Promise<V[]> {
  const seen = new Set<V>();
  let count = 0;
  const reconcile: Step<Promise<undefined>> = async (context) => {
    if (count++ === 0) await steps.first?.(context);
    else seen.add(steps.read(context));
  };
  await rig.run(new Controller("run", { for: runs, owns: [owned], reconcile }));
  rig.cluster.faults.delay("group" in owned ? owned : owned.resource, 5_000);
  steps.before?.();
  await rig.settle(2_000);
  rig.createRun("a");
  for (let second = 0; second < 10; second += 1) {
    await rig.settle(1_000);
    rig.cluster.objects.patch(runs, "shop/a", { metadata: { labels: { second: String(second) } } });
  }
  expect(rig.lines.filter(({ level }) => level === "error")).toEqual([]);
  return [...seen];
}

describe("caches", () => {
  test("contain a model of client-node as JSON", async () => {
    await using rig = await Rig.make();
    const deployments = defineResource<V1Deployment>({
      group: "apps",
      version: "v1",
      kind: "Deployment",
      resource: "deployments",
    });
    const lastUpdateTime = "2026-01-01T00:00:00Z";
    rig.cluster.objects.create(deployments, { ...deployment, status: { conditions: [{ lastUpdateTime }] } });
    const times = await readsAfter(rig, deployments, {
      read: ({ cached }) => cached(deployments).get("shop/web")?.status?.conditions?.[0]?.lastUpdateTime,
    });
    expect(times).toEqual([lastUpdateTime]);
  });

  test("contain the pod template of fullJobs", async () => {
    await using rig = await Rig.make();
    rig.cluster.objects.create(resources.jobs, { metadata, spec: { template } });
    const args = await readsAfter(rig, resources.fullJobs, {
      read: ({ cached }) => cached(resources.fullJobs).get("shop/web")?.spec.template.spec.containers[0]?.args,
    });
    expect(args).toEqual([["serve"]]);
  });

  test("contain only metadata with metadataOf", async () => {
    await using rig = await Rig.make();
    const objects = await readsAfter(rig, metadataOf(resources.deployments), {
      first: ({ write }) => write.create(resources.deployments, deployment),
      read: ({ cached }) => cached(metadataOf(resources.deployments)).get("shop/web"),
    });
    // The first read comes from the response, and the second from the event.
    expect(objects).toEqual(Array.from({ length: 2 }, () => ({ metadata: expect.objectContaining(metadata) })));
  });
});

describe("a reconcile waits for a stale cache", () => {
  test("after a scale", async () => {
    await using rig = await Rig.make();
    rig.cluster.objects.create(resources.deployments, deployment);
    const scale = subresourceOf(resources.deployments, "scale");
    const replicas = await readsAfter(
      rig,
      { resource: resources.deployments, scope: { labelSelector: "app=web" } },
      {
        first: ({ write }) => write.patch(scale, metadata, { type: "merge", body: { spec: { replicas: 3 } } }),
        read: ({ cached }) => cached(resources.deployments).get("shop/web")?.spec.replicas,
      },
    );
    expect(replicas).toEqual([3]);
  });

  test("after an eviction", async () => {
    await using rig = await Rig.make();
    rig.cluster.objects.create(resources.pods, { ...template, metadata });
    const pods = await readsAfter(rig, resources.pods, {
      first: ({ write }) => write.create(subresourceOf(resources.pods, "eviction"), { metadata: { name: "web" } }),
      read: ({ cached }) => cached(resources.pods).get("shop/web"),
    });
    expect(pods).toEqual([undefined]);
  });

  test.each([true, false])("after deleteCollection (the object is already cached: %s)", async (isCached) => {
    await using rig = await Rig.make();
    const create = (): void => void rig.cluster.objects.create(resources.configMaps, { metadata });
    if (isCached) create();
    const objects = await readsAfter(rig, resources.configMaps, {
      ...(!isCached && { before: create }),
      first: ({ write }) => write.deleteCollection(resources.configMaps, { namespace: "shop", all: true }),
      read: ({ cached }) => cached(resources.configMaps).get("shop/web"),
    });
    expect(objects).toEqual([undefined]);
  });
});

test.each<[keyof typeof resources, object, string]>([
  ["pods", { namespace: "shop" }, "would delete all"],
  ["pods", { namespace: "shop", labelSelector: " ", fieldSelector: "," }, "would delete all"],
  ["pods", { namespace: "shop", all: true, labels }, "labels"],
  ["pods", { labelSelector: "app=web" }, "set a namespace"],
  ["nodes", { namespace: "shop", all: true }, "cluster-scoped"],
])("deleteCollection of %s rejects %j", async (name, options, message) => {
  await using rig = await Rig.make();
  await expect(rig.client.deleteCollection(resources[name], options)).rejects.toThrow(message);
  expect(rig.takeRequests()).toEqual([]);
});

describe("a token", () => {
  test("is not in logs and traces, even if the controller logs the response", async () => {
    await using rig = await Rig.make({ traced: true });
    rig.cluster.objects.create(resources.serviceAccounts, { metadata });
    let issued = "";
    await readsAfter(rig, resources.serviceAccounts, {
      async first({ write, log }) {
        const response = await write.create(token, { metadata });
        issued = response.status.token;
        log.info("Issued token", { json: JSON.stringify(response), text: inspect(response) });
      },
      read: () => undefined,
    });
    const output = inspect([rig.lines, rig.tracer.spans], { depth: null });
    expect(output).toContain("create serviceaccounts/token");
    expect(output).toContain("expirationTimestamp");
    expect(output).not.toContain(issued);
  });

  test("is not in the error about a damaged response", async () => {
    const body = Readable.from([Buffer.from('{"status":{"token":hunter2"}}')]);
    const exchange = async () => ({ status: 201, headers: { "content-type": "application/json" }, body });
    const client = new KubeClient({ transport: { exchange, close: async () => {} } });
    const error = inspect(await client.create(token, { metadata }).catch((thrown: unknown) => thrown));
    expect(error).toContain("API_INVALID_RESPONSE");
    expect(error).not.toContain("hunter2");
  });

  test("cannot be listed", async () => {
    await using rig = await Rig.make();
    expect(() => rig.client.list(token)).toThrow("not supported for the subresource token");
  });
});
