import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type ControllersAnswer, hasProblem } from "../../src/monitor/controllers/index.ts";
import { ControllerManager } from "./harness/controller-manager.ts";
import { clusterTools, Daemon, describeReal, eventually, RealCluster, requireTool, Sidecar } from "./harness/index.ts";
import { DelayingProxy } from "./harness/proxies.ts";

const WAIT = { timeoutMs: 90_000, everyMs: 300 };
const KINDS = ["daemonset", "deployment", "statefulset"];
const NAMES = [...KINDS, "default-scheduler"];
const spec = { containers: [{ name: "main", image: "example.test/main" }] };

async function rowsOf(sidecar: Sidecar): Promise<ControllersAnswer["controllers"]> {
  return (await sidecar.api<ControllersAnswer>("controllers")).controllers.filter(({ name }) => NAMES.includes(name));
}

describeReal("kube-controller-manager and kube-scheduler stop answering", [...clusterTools, "kube-scheduler"], () => {
  const stack = new AsyncDisposableStack();
  let cluster: RealCluster;
  let proxy: DelayingProxy;
  let sidecar: Sidecar;
  let programs: AsyncDisposableStack;

  const startPrograms = async (): Promise<void> => {
    const { server } = proxy;
    const name = "kube-scheduler";
    const args = [`--kubeconfig=${cluster.kubeconfig({ server })}`, "--secure-port=0", "--leader-elect=false"];
    programs = stack.use(new AsyncDisposableStack());
    programs.use(new Daemon({ name, command: requireTool(name), args, directory: cluster.directory }));
    programs.use(await ControllerManager.start(cluster, { server, controllers: KINDS }));
  };
  const createObjects = async (name: string): Promise<void> => {
    const labels = { app: name };
    const workload = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } };
    for (const kind of KINDS)
      await cluster.raw.post(`/apis/apps/v1/namespaces/default/${kind}s`, { metadata: { name }, spec: workload });
    await cluster.raw.post("/api/v1/namespaces/default/pods", { metadata: { name }, spec });
  };
  const whenOk = (): Promise<unknown> =>
    eventually("all have answered", async () => (await rowsOf(sidecar)).every(({ status }) => status === "ok"), WAIT);
  const expectFindings = async (name: string): Promise<void> => {
    const before = Date.now();
    await createObjects(name);
    const after = Date.now();
    await eventually("all are reported", async () => (await rowsOf(sidecar)).every(hasProblem), WAIT);
    const { at, controllers } = await sidecar.api<ControllersAnswer>("controllers");
    const reported = controllers.filter(hasProblem);
    expect(new Set(reported.map((row) => row.name))).toEqual(new Set(NAMES));
    for (const { waitingObjects } of reported) {
      const waiting = waitingObjects.find((object) => object.name === name);
      expect(waiting?.ageSeconds).toBeLessThanOrEqual((Date.parse(at) - before) / 1_000);
      expect(waiting?.ageUpperBoundSeconds).toBeGreaterThanOrEqual((Date.parse(at) - after) / 1_000);
    }
  };

  beforeAll(async () => {
    cluster = stack.use(await RealCluster.start());
    await cluster.killControllerManager();
    const resource = ["pods", ...KINDS.map((kind) => `${kind}s`)];
    proxy = stack.use(await DelayingProxy.start(cluster, { resource, delayMs: 0 }));
    const thresholds = join(cluster.directory, "thresholds.yaml");
    writeFileSync(thresholds, "- { check: no-answer, warning: 8s }");
    sidecar = stack.use(
      await Sidecar.start({ kubeconfig: cluster.kubeconfig(), args: [`--thresholds=${thresholds}`] }),
    );
    await startPrograms();
    await createObjects("healthy");
    await whenOk();
  }, 300_000);
  afterAll(() => stack.disposeAsync());

  test("frozen watches are reported with bounds of the true age, until they work again", async () => {
    proxy.halfOpen();
    await expectFindings("frozen");
    proxy.cut();
    await whenOk();
  });

  test("stopped processes are reported with bounds of the true age, until they run again", async () => {
    await programs.disposeAsync();
    await expectFindings("stopped");
    await startPrograms();
    await whenOk();
  });
});
