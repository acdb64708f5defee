// An operator whose CRD has a status, but not the subresource, as many of kopf have.
// The suite has its own cluster, because `controllers` reads all namespaces and types.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { ControllersReport, ControllerView } from "../../src/controllers/index.ts";
import { clusterTools, describeReal, pause, persistently, RealCluster, Sidecar, stalewatch } from "./harness/index.ts";

const RBAC = "/apis/rbac.authorization.k8s.io/v1";
const DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
const WIDGETS = "/apis/example.com/v1/namespaces/default/widgets";
const name = "alpha";

async function install({ raw }: RealCluster): Promise<void> {
  const open = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  const schema = { openAPIV3Schema: { type: "object", properties: { spec: open, status: open } } };
  await raw.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
    metadata: { name: "widgets.example.com" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { kind: "Widget", plural: "widgets" },
      versions: [{ name: "v1", served: true, storage: true, schema }],
    },
  });
  const rules = [{ apiGroups: ["example.com"], resources: ["widgets"], verbs: ["list", "watch", "patch"] }];
  await raw.post(`${RBAC}/clusterroles`, { metadata: { name }, rules });
  await raw.post(`${RBAC}/clusterrolebindings`, {
    metadata: { name },
    roleRef: { kind: "ClusterRole", name },
    subjects: [{ kind: "ServiceAccount", namespace: "default", name }],
  });
  const pod = { serviceAccountName: name, containers: [{ name, image: name }] };
  const template = { metadata: { labels: { name } }, spec: pod };
  await raw.post(DEPLOYMENTS, { metadata: { name }, spec: { selector: { matchLabels: { name } }, template } });
  const widget = { apiVersion: "example.com/v1", kind: "Widget", metadata: { name: "a" }, spec: { size: 1 } };
  await persistently(() => raw.post(WIDGETS, widget));
  await raw.patch(`${WIDGETS}/a?fieldManager=kopf`, { status: { observedGeneration: 1 } });
}

/** Writes the status of the Deployment as it is while its pod runs or crashes. */
async function setReady({ raw }: RealCluster, isReady: boolean): Promise<void> {
  const available = { type: "Available", status: isReady ? "True" : "False", lastTransitionTime: new Date() };
  const status = { observedGeneration: 1, replicas: 1, readyReplicas: Number(isReady), conditions: [available] };
  await raw.patch(`${DEPLOYMENTS}/${name}/status`, { status });
}

const rowIn = ({ controllers }: ControllersReport): ControllerView | undefined =>
  controllers.find((row) => row.name === name);

describeReal("an operator without the status subresource", clusterTools, () => {
  test("is quiet while it runs, and reported without a profile when it crashes", async () => {
    await using cluster = await RealCluster.start({ controllerManager: false });
    await install(cluster);
    await setReady(cluster, true);
    const thresholds = join(cluster.directory, "thresholds.yaml");
    writeFileSync(thresholds, JSON.stringify([{ check: "no-answer", warning: "1s" }]));
    const args = [`--thresholds=${thresholds}`];
    await using sidecar = await Sidecar.start({ kubeconfig: cluster.kubeconfig(), args });
    const ofSidecar = async (): Promise<ControllerView | undefined> => rowIn(await sidecar.api("controllers"));
    const ofCommand = async (kubeconfig: string): Promise<ControllerView | undefined> => {
      const { stdout } = await stalewatch("controllers", "-o=json", `--kubeconfig=${kubeconfig}`, ...args);
      return rowIn(JSON.parse(stdout) as ControllersReport);
    };
    const groups = ["", "apps", "batch", "coordination.k8s.io", "rbac.authorization.k8s.io", "apiextensions.k8s.io"];
    const credentials = await cluster.user("reader", [
      { apiGroups: groups, resources: ["*"], verbs: ["list", "watch"] },
    ]);
    const withoutWidgets = cluster.kubeconfig({ credentials });

    const healthy = { status: "ok", resources: ["widgets.example.com"], waiting: 0, finding: null };
    await expect.poll(ofSidecar, { timeout: 60_000 }).toMatchObject(healthy);
    expect(await ofCommand(cluster.kubeconfig())).toMatchObject(healthy);
    expect(await ofCommand(withoutWidgets)).toMatchObject({ uncheckedTypes: ["widgets.example.com"], finding: null });

    // A crash in the same second as its last write would leave open whether it still works.
    await pause(1_000);
    await setReady(cluster, false);
    const crashed = { status: "warning", finding: { cause: "not-running" } };
    await expect.poll(ofSidecar, { timeout: 60_000 }).toMatchObject(crashed);
    expect(await ofCommand(cluster.kubeconfig())).toMatchObject(crashed);
    expect(await ofCommand(withoutWidgets)).toMatchObject(crashed);
  });
});
