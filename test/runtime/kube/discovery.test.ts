import { describe, expect, it } from "vitest";
import { defineResource, KubeClient, resources, whenServed } from "../../../src/runtime/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { recordingEnv } from "./recording-env.ts";
import { json, ScriptedTransport } from "./scripted-transport.ts";

const workload = { group: "kueue.x-k8s.io", version: "v1beta1", kind: "Workload", resource: "workloads" };
const workloads = defineResource(workload);

function clientOf(cluster: EmbeddedCluster): KubeClient {
  return new KubeClient({ transport: cluster.transport(), env: { clock: cluster.clock } });
}

describe("KubeClient.discover", () => {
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
        fields: { apiVersions: names, error: expect.stringContaining("service unavailable") as string },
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

/** Starts to wait for Workloads. `served` changes when the wait ends. */
function waitForWorkloads(cluster: EmbeddedCluster, signal: AbortSignal): { served: boolean } {
  const wait = { served: false };
  const startWhen = whenServed({ client: clientOf(cluster), clock: cluster.clock, optional: [workloads] });
  startWhen(workloads, signal)?.then(
    () => (wait.served = true),
    () => {}, // aborted at the end of the test
  );
  return wait;
}

describe("whenServed", () => {
  it("does not delay other resource types", async () => {
    await using cluster = await EmbeddedCluster.start();
    const startWhen = whenServed({ client: clientOf(cluster), clock: cluster.clock, optional: [workloads] });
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

  it("keeps asking while the API server does not answer", async () => {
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
