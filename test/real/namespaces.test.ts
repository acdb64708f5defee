import { expect, onTestFinished, test } from "vitest";
import { Controller, ControllerGroup } from "../../src/library/controller/index.ts";
import { KubeClient, loadCluster, resources } from "../../src/library/kube/index.ts";
import { type ClusterAccess, clusterTools, describeReal, eventually, sharedCluster } from "./harness/index.ts";

const { configMaps, leases } = resources;
const USER = "tenant-controller";

describeReal("a controller with Roles in several namespaces", clusterTools, () => {
  test("is stopped neither by a missing or deleted namespace nor by another controller's selector", async () => {
    const access = sharedCluster();
    const first = await access.namespace("tenant");
    const late = `${first}-late`;
    await grant(access, first);
    const done = new Set<string>();
    const tenants = new Controller("tenants", {
      for: configMaps,
      owns: [leases],
      namespaces: [late, first],
      async reconcile({ key, object, cached, write }) {
        if (cached(leases).ownedBy(object).length > 0) done.add(key);
        else await write.create(leases, { metadata: { generateName: "child-" }, spec: {} });
      },
    });
    const scope = { namespace: first, fieldSelector: "data.color=red" };
    const rejected = new Controller("rejected", { for: { resource: configMaps, scope }, reconcile() {} });
    const reconciled = async (namespace: string, name: string): Promise<void> => {
      await access.raw.post(`/api/v1/namespaces/${namespace}/configmaps`, { metadata: { name } });
      await eventually(`${name} has a child`, async () => done.has(`${namespace}/${name}`));
    };

    const cluster = await loadCluster({ kubeconfig: access.kubeconfig({ credentials: access.authority.issue(USER) }) });
    const group = new ControllerGroup({ controllers: [tenants, rejected] });
    const stop = new AbortController();
    const running = group.run({ signal: stop.signal, client: new KubeClient({ transport: cluster.transport }) });
    onTestFinished(async () => {
      stop.abort();
      await running;
      await cluster.close();
    });

    await reconciled(first, "before");
    const errors = group.status().caches.map(({ lastError }) => lastError);
    expect(errors).toContainEqual(expect.stringContaining(late));
    expect(errors).toContainEqual(expect.stringContaining("data.color"));

    await access.raw.post("/api/v1/namespaces", { metadata: { name: late } });
    await grant(access, late);
    await reconciled(late, "late");

    expect((await access.raw.exchange("DELETE", `/api/v1/namespaces/${late}`)).status).toBe(200);
    await reconciled(first, "after");
  });
});

async function grant({ raw }: ClusterAccess, namespace: string): Promise<void> {
  const apiGroup = "rbac.authorization.k8s.io";
  const path = `/apis/${apiGroup}/v1/namespaces/${namespace}`;
  const metadata = { name: USER };
  const rules = [
    { apiGroups: [""], resources: ["configmaps"], verbs: ["list", "watch"] },
    { apiGroups: [""], resources: ["configmaps/finalizers"], verbs: ["update"] },
    { apiGroups: ["coordination.k8s.io"], resources: ["leases"], verbs: ["list", "watch", "create"] },
  ];
  await raw.post(`${path}/roles`, { metadata, rules });
  const subjects = [{ apiGroup, kind: "User", name: USER }];
  await raw.post(`${path}/rolebindings`, { metadata, roleRef: { apiGroup, kind: "Role", name: USER }, subjects });
}
