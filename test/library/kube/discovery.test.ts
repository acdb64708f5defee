import { describe, expect, it } from "vitest";
import {
  defineResource,
  Discovery,
  findServed,
  KubeClient,
  resources,
  whenServed,
} from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { DiscoveryFaults } from "./discovery-faults.ts";
import { recordingEnv } from "./recording-env.ts";
import { json, ScriptedTransport } from "./scripted-transport.ts";

const workload = { group: "kueue.x-k8s.io", version: "v1beta1", kind: "Workload", resource: "workloads" };
const workloads = defineResource(workload);

function clientOf(cluster: EmbeddedCluster): KubeClient {
  return new KubeClient({ transport: cluster.transport(), env: { clock: cluster.clock } });
}

function discoveryOf(cluster: EmbeddedCluster, transport = cluster.transport()): Discovery {
  return new Discovery({ transport, env: { clock: cluster.clock } });
}

describe("KubeClient.discover", () => {
  it("returns the same types with and without aggregated discovery, and does not wait for qps", async () => {
    await using cluster = await EmbeddedCluster.start();
    cluster.register({ ...workload, subresources: ["status"] });
    const [aggregated, perVersion] = [new DiscoveryFaults(cluster), new DiscoveryFaults(cluster, "per version")];
    const discover = (transport: DiscoveryFaults) =>
      new KubeClient({ transport, qps: 1, env: { clock: cluster.clock } }).discover();
    const found = await discover(aggregated);
    expect(found).toContainEqual(expect.objectContaining({ ...workload, hasStatus: true }));
    expect(found).toEqual(await discover(perVersion));
    expect(aggregated.requests).toEqual(["/api 200", "/apis 200"]);
  });

  it("accepts the aggregated discovery of Kubernetes 1.29", async () => {
    const transport = new ScriptedTransport(json({ items: [] }), json({ items: [] }));
    await new KubeClient({ transport }).discover();
    expect(transport.requests[1]?.headers["accept"]).toContain(";v=v2beta1;as=APIGroupDiscoveryList,");
  });

  it("rejects a response that lists no API versions", async () => {
    const transport = new ScriptedTransport(json({ items: [] }), json({ login: "required" }));
    await expect(new KubeClient({ transport }).discover()).rejects.toMatchObject({ code: "API_INVALID_RESPONSE" });
  });

  it("returns the resource types of one API version", async () => {
    await using cluster = await EmbeddedCluster.start();
    cluster.register(workload);
    const found = await clientOf(cluster).discover(undefined, "kueue.x-k8s.io/v1beta1");
    expect(found).toEqual([expect.objectContaining({ ...workload, namespaced: true })]);
  });

  it("returns nothing for an API version that is not served", async () => {
    await using cluster = await EmbeddedCluster.start();
    await expect(clientOf(cluster).discover(undefined, "kueue.x-k8s.io/v1beta1")).resolves.toEqual([]);
  });

  it("logs each outage of aggregated API servers once, on one line", async () => {
    const { env, warnings } = recordingEnv();
    const names = ["metrics.k8s.io/v1beta1", "custom.metrics.k8s.io/v1beta1"];
    const down = json({ kind: "Status", message: "service unavailable" }, 503);
    const up = json({ resources: [] });
    const responses = [down, down, up].flatMap((response) => [
      json({ versions: [] }),
      json({ groups: [{ versions: names.map((groupVersion) => ({ groupVersion })) }] }),
      response,
      response,
    ]);
    const client = new KubeClient({ transport: new ScriptedTransport(...responses, ...responses.slice(0, 4)), env });
    await client.discover();
    await client.discover();
    expect(warnings).toEqual([
      {
        message: "Skipping unavailable API versions",
        fields: {
          apiVersions: names,
          error: expect.stringContaining("is unavailable (503 ServiceUnavailable)") as string,
        },
      },
    ]);
    await client.discover();
    await client.discover();
    expect(warnings).toHaveLength(2);
  });

  it.each([401, 403, 429, 500, 503])("throws if the API server responds with %i", async (status) => {
    const client = new KubeClient({ transport: new ScriptedTransport(json({ kind: "Status" }, status)) });
    await expect(client.discover(undefined, "kueue.x-k8s.io/v1beta1")).rejects.toMatchObject({ status });
  });
});

describe("Discovery", () => {
  const { signal } = new AbortController();

  it("reads an API version every ten minutes without aggregated discovery, and a new one at once", async () => {
    await using cluster = await EmbeddedCluster.start();
    const faults = new DiscoveryFaults(cluster, "per version");
    const discovery = discoveryOf(cluster, faults);
    const requestsAfter = async (advance: number): Promise<readonly string[]> => {
      await cluster.settle({ advance });
      await discovery.read(signal);
      return faults.requests.splice(0);
    };
    await requestsAfter(0);
    cluster.register(workload);
    expect((await requestsAfter(599_000)).toSorted()).toEqual([
      "/api 200",
      "/apis 200",
      "/apis/kueue.x-k8s.io/v1beta1 200",
    ]);
    expect(await requestsAfter(1_000)).toContain("/apis/apps/v1 200");
  });

  it("keeps the types while the list of API versions fails, and logs that once", async () => {
    await using cluster = await EmbeddedCluster.start();
    const { env, warnings } = recordingEnv();
    const discovery = new Discovery({ transport: cluster.transport(), env });
    const before = await discovery.read(signal);
    cluster.forbid({ verb: "get" });
    await discovery.read(signal);
    expect(await discovery.read(signal)).toEqual(before);
    expect(warnings).toMatchObject([{ message: "Discovery of resource types failed" }]);
  });

  it.each([
    ["another API server lists it in between", true, true],
    ["no API server lists it", false, false],
  ])("decides about a missing type if %s", async (_, isListed, isKept) => {
    await using cluster = await EmbeddedCluster.start();
    const faults = new DiscoveryFaults(cluster);
    const discovery = discoveryOf(cluster, faults);
    for (const lists of [true, false, isListed, false]) {
      if (lists) faults.groups.clear();
      else faults.groups.set("apps", "omitted");
      await discovery.read(signal);
      await cluster.settle({ advance: 60_000 });
    }
    expect(findServed(discovery.latest?.types ?? [], resources.deployments) !== undefined).toBe(isKept);
  });

  it("keeps the preferred version first while it fails", async () => {
    const types = [{ resource: "runs", responseKind: { kind: "Run" } }];
    const script = ["Current", "Stale"].flatMap((freshness) => {
      const versions = [
        { version: "v2", freshness, resources: types },
        { version: "v1", resources: types },
      ];
      return [json({ items: [] }), json({ items: [{ metadata: { name: "example.com" }, versions }] })];
    });
    const discovery = new Discovery({ transport: new ScriptedTransport(...script) });
    await discovery.read(signal);
    expect(await discovery.read(signal)).toMatchObject({
      types: [{ version: "v2" }, { version: "v1" }],
      unread: [{ apiVersion: "example.com/v2", isKnown: true }],
    });
  });
});

/** Starts to wait for Workloads. `served` changes when the wait ends. */
function waitForWorkloads(cluster: EmbeddedCluster, signal: AbortSignal): { served: boolean } {
  const wait = { served: false };
  const discovery = discoveryOf(cluster);
  void discovery.run({ signal });
  const startWhen = whenServed(discovery, [workloads]);
  startWhen(workloads, signal)?.then(
    () => (wait.served = true),
    () => {}, // aborted at the end of the test
  );
  return wait;
}

describe("whenServed", () => {
  it("does not delay other resource types", async () => {
    await using cluster = await EmbeddedCluster.start();
    const startWhen = whenServed(discoveryOf(cluster), [workloads]);
    expect(startWhen(resources.jobs, new AbortController().signal)).toBeUndefined();
  });

  it("finds a resource type that is installed later, even if RBAC forbids to list it", async () => {
    await using cluster = await EmbeddedCluster.start();
    cluster.forbid({ resource: "workloads" });
    const stop = new AbortController();
    const wait = waitForWorkloads(cluster, stop.signal);
    await cluster.settle({ advance: 599_000 });
    expect(wait.served).toBe(false);
    cluster.register(workload);
    await cluster.settle({ advance: 61_000 });
    expect(wait.served).toBe(true);
    stop.abort();
  });

  it("keeps asking while the API server does not respond", async () => {
    await using cluster = await EmbeddedCluster.start();
    const stop = new AbortController();
    cluster.faults.unreachable(true);
    const wait = waitForWorkloads(cluster, stop.signal);
    await cluster.settle({ advance: 300_000 });
    expect(wait.served).toBe(false);
    cluster.register(workload);
    cluster.faults.unreachable(false);
    await cluster.settle({ advance: 6_000 });
    expect(wait.served).toBe(true);
    stop.abort();
  });
});
