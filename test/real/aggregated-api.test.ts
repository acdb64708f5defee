import { once } from "node:events";
import { createServer as createPlainServer } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import type { DoctorResult } from "../../src/cli/doctor/index.ts";
import { clusterTools, describeReal, eventually, RealCluster, stalewatch } from "./harness/index.ts";

const GROUP = "/apis/aggregated.example.com/v1";
const API_SERVICE = "/apis/apiregistration.k8s.io/v1/apiservices";
const TITLE = "APIService v1.aggregated.example.com (Service default/aggregated)";

/** Serves two empty resource types. Only `gadgets` end the initial events of a watch as WatchList requires. */
function serveAggregatedApi({ cert, key }: { cert: string; key: string }): Server {
  const resources = ["gadgets", "widgets"].map((name) => {
    const kind = name === "gadgets" ? "Gadget" : "Widget";
    return { name, singularName: "", namespaced: true, kind, verbs: ["list", "watch"] };
  });
  return createServer({ cert, key }, ({ url = "" }, response) => {
    const { pathname, searchParams } = new URL(url, "https://localhost");
    response.setHeader("content-type", "application/json");
    if (searchParams.has("watch")) {
      const annotations = pathname.endsWith("/gadgets") ? { "k8s.io/initial-events-end": "true" } : {};
      const metadata = { resourceVersion: "7", annotations };
      const object = { kind: "PartialObjectMetadata", apiVersion: "meta.k8s.io/v1", metadata };
      response.write(`${JSON.stringify({ type: "BOOKMARK", object })}\n`); // the watch stays open
    } else if (pathname === GROUP) {
      const groupVersion = "aggregated.example.com/v1";
      response.end(JSON.stringify({ kind: "APIResourceList", apiVersion: "v1", groupVersion, resources }));
    } else response.writeHead(404).end("{}");
  });
}

describeReal("an aggregated API without the end of the initial events", clusterTools, () => {
  let cluster: RealCluster;
  let server: Server;

  beforeAll(async () => {
    // The broken API would reach every client of a shared cluster, and doctor examines all of it.
    cluster = await RealCluster.start({ controllerManager: false });
    server = serveAggregatedApi(cluster.authority.issue("aggregated"));
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    const name = "aggregated";
    await cluster.raw.post("/api/v1/namespaces/default/services", {
      metadata: { name },
      spec: { type: "ExternalName", externalName: "localhost", ports: [{ port }] },
    });
    await cluster.raw.post(API_SERVICE, {
      metadata: { name: "v1.aggregated.example.com" },
      spec: {
        group: "aggregated.example.com",
        version: "v1",
        groupPriorityMinimum: 100,
        versionPriority: 100,
        insecureSkipTLSVerify: true,
        service: { namespace: "default", name, port },
      },
    });
    await eventually("the API is served", async () => (await cluster.raw.exchange("GET", GROUP)).status === 200);
  });

  afterAll(async () => {
    await cluster?.stop();
    server?.closeAllConnections();
    server?.close();
  });

  test("doctor names the resource type that informers never sync, and no other", async () => {
    const { code, stdout } = await stalewatch("doctor", `--kubeconfig=${cluster.kubeconfig()}`, "-o", "json");
    expect(code).toBe(1);
    const diagnoses = JSON.parse(stdout) as DoctorResult[];
    expect(diagnoses.filter(({ ok }) => !ok)).toEqual([
      {
        check: "api",
        ok: false,
        message: expect.stringContaining(`widgets: ${TITLE}`) as string,
        remedy: expect.stringContaining("KUBE_FEATURE_WatchListClient=false") as string,
      },
    ]);
  });

  test("lag names the API of a cache that never syncs, but not of one that is only slow", async () => {
    const metrics = createPlainServer((_, response) => {
      response.setHeader("content-type", "text/plain; version=0.0.4");
      const stores = ["gadgets", "widgets"].map((resource) => {
        const labels = `name="shop",group="aggregated.example.com",version="v1",resource="${resource}"`;
        return `informer_store_resource_version{${labels}} 0\n`;
      });
      response.end(stores.join(""));
    }).listen(0, "127.0.0.1");
    onTestFinished(() => void metrics.close());
    await once(metrics, "listening");
    const target = `--target=shop=http://127.0.0.1:${(metrics.address() as AddressInfo).port}`;
    const { code, stdout } = await stalewatch("lag", `--kubeconfig=${cluster.kubeconfig()}`, target, "--exit-code");
    expect(code).toBe(10);
    const lines = stdout.split("\n");
    expect(lines.find((line) => line.includes("widgets"))).toMatch(/never_synced .* \d+s\b.*APIService v1\./);
    expect(lines.find((line) => line.includes("gadgets"))).toMatch(/unknown .* first list.* \d+s\b/);
  });
});
