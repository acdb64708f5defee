import { expect, it } from "vitest";
import type { ControllersReport } from "../../../src/controllers/index.ts";
import { defineResource, KubeClient, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { registerRoles } from "../../cluster/logs/operators.ts";
import { startSidecar } from "../../sidecar/rig.ts";
import { binding, clusterRole } from "../roles.ts";

const MINUTE = 60_000;
const SCRAPE_MS = 30_000;
const group = "rbac.authorization.k8s.io";
const widgets = defineResource({ group: "example.com", version: "v1", kind: "Widget", resource: "widgets" });
const bindings = { group, resource: "clusterrolebindings" };

it("a sidecar keeps a program linked whose binding is deleted, and sees that within two minutes of a wait", async () => {
  await using cluster = await EmbeddedCluster.start();
  registerRoles(cluster);
  cluster.register({ ...widgets, subresources: ["status"] });
  const bind = (): void =>
    void cluster.objects.create(bindings, { ...binding("alpha", "alpha"), metadata: { name: "alpha" } });
  cluster.objects.create(
    { group, resource: "clusterroles" },
    { ...clusterRole("alpha", "widgets/status"), metadata: { name: "alpha" } },
  );
  bind();
  // The name of the second would make it a guess.
  for (const name of ["alpha", "widget-operator"]) {
    const pod = { serviceAccountName: name, containers: [{ name: "main", image: "main" }] };
    const template = { metadata: { labels: { name } }, spec: pod };
    const spec = { replicas: 1, selector: { matchLabels: { name } }, template };
    cluster.objects.create(resources.deployments, { metadata: { name, namespace: "ops" }, spec });
    cluster.objects.patch(resources.deployments, `ops/${name}`, {
      status: { observedGeneration: 1, readyReplicas: 1 },
    });
  }
  cluster.objects.create(widgets, { metadata: { name: "a", namespace: "shop" }, spec: {} });
  const client = new KubeClient({ transport: cluster.transport(), env: { clock: cluster.clock } });
  const reaction = { type: "merge", body: { status: { observedGeneration: 1 } } } as const;
  await client.patch(widgets, { name: "a", namespace: "shop" }, reaction, {
    subresource: "status",
    fieldManager: "manager",
  });
  await using sidecar = await startSidecar(cluster);
  const linkAfter = async (ms: number): Promise<string | undefined> => {
    for (let left = ms; left > 0; left -= SCRAPE_MS) {
      await sidecar.get("metrics", "/metrics");
      await cluster.settle({ advance: SCRAPE_MS });
    }
    const { controllers } = await sidecar.json<ControllersReport>("/api/v1/controllers");
    return controllers.find(({ name }) => name === "alpha")?.evidence.find((line) => line.startsWith("This is its"));
  };
  const allowed = "This is its workload: it is allowed to write the status of widgets.example.com";

  expect(await linkAfter(MINUTE)).toBe(allowed);
  cluster.objects.delete(bindings, "alpha");
  expect(await linkAfter(3 * MINUTE)).toBe(allowed);
  cluster.objects.patch(widgets, "shop/a", { spec: { size: 2 } });
  expect(await linkAfter(2 * MINUTE)).toBe(allowed.replace("is allowed", "was allowed"));
  bind();
  expect(await linkAfter(2 * MINUTE)).toBe(allowed);
});
