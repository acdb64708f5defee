import { expect, test } from "vitest";
import { type ControllersAnswer, hasProblem } from "../../src/monitor/controllers/index.ts";
import { ControllerManager } from "../real/harness/controller-manager.ts";
import {
  clusterTools,
  Daemon,
  describeReal,
  eventually,
  type Json,
  Kubelet,
  pause,
  type PodStep,
  RealCluster,
  requireTool,
  Sidecar,
} from "../real/harness/index.ts";

const ROUNDS = 6;
const ROUND_MS = 600_000;
const PODS = 500;
const APPS = "/apis/apps/v1/namespaces/default";
const CONTROLLERS = ["deployment", "replicaset", "statefulset", "daemonset", "job", "cronjob", "garbagecollector"];
const containers = [{ name: "main", image: "example.test/main" }];

/** Leaves the scheduling to kube-scheduler. */
const plan = (pod: Json): readonly PodStep[] => (pod["spec"].nodeName ? ["running"] : []);

function workload(name: string, spec: object): object {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers } };
  return { metadata: { name }, spec: { selector: { matchLabels: labels }, template, ...spec } };
}

async function startPrograms(cluster: RealCluster): Promise<AsyncDisposable> {
  const stack = new AsyncDisposableStack();
  stack.use(await ControllerManager.start(cluster, { controllers: CONTROLLERS }));
  const args = [`--kubeconfig=${cluster.kubeconfig()}`, "--secure-port=0"];
  const name = "kube-scheduler";
  stack.use(new Daemon({ name, command: requireTool(name), args, directory: cluster.directory }));
  return stack;
}

async function createObjects({ raw }: RealCluster): Promise<void> {
  await raw.post("/api/v1/nodes", { metadata: { name: "worker-1" }, status: { allocatable: { pods: "1000" } } });
  await raw.patch("/api/v1/nodes/worker-1", { spec: { taints: null } }); // no node controller removes not-ready
  const pods = {
    plain: {},
    gated: { schedulingGates: [{ name: "example.test/gate" }] },
    unplaceable: { nodeSelector: { disk: "none" } },
  };
  for (const [name, spec] of Object.entries(pods))
    await raw.post("/api/v1/namespaces/default/pods", { metadata: { name }, spec: { containers, ...spec } });
  await raw.post(`${APPS}/deployments`, workload("web", { replicas: PODS }));
  await raw.post(`${APPS}/deployments`, workload("paused", { paused: true }));
  await raw.post(`${APPS}/statefulsets`, workload("store", { replicas: 3 }));
  await raw.post(`${APPS}/daemonsets`, workload("agent", {}));
}

describeReal("a healthy control plane for an hour", [...clusterTools, "kube-scheduler"], () => {
  test(`rollouts of ${PODS} pods and restarts of the controllers cause no finding`, async () => {
    await using cluster = await RealCluster.start();
    await cluster.killControllerManager();
    await using sidecar = await Sidecar.start({ kubeconfig: cluster.kubeconfig() });
    await eventually("the sidecar is ready", async () => (await sidecar.readyz()).status === 200);
    await using _kubelet = new Kubelet(cluster, { namespace: "default", plan });
    await createObjects(cluster);
    const read = async (): Promise<ControllersAnswer["controllers"]> =>
      (await sidecar.api<ControllersAnswer>("controllers")).controllers;
    const problems = new Set<string>();
    for (let round = 0; round < ROUNDS; round += 1) {
      const end = performance.now() + ROUND_MS;
      await using _programs = await startPrograms(cluster);
      const template = { metadata: { annotations: { round: String(round) } } };
      for (const path of ["deployments/web", "deployments/paused", "statefulsets/store", "daemonsets/agent"])
        await cluster.raw.patch(`${APPS}/${path}`, { spec: { template } });
      while (performance.now() < end) {
        for (const { name, why } of (await read()).filter(hasProblem)) problems.add(`${name}: ${why}`);
        await pause(2_000);
      }
      const { status } = await cluster.raw.get(`${APPS}/deployments/web`);
      expect.soft(status).toMatchObject({ replicas: PODS, updatedReplicas: PODS, availableReplicas: PODS });
      console.log(round, (await read()).map(({ name, status: state }) => `${name}=${state}`).join(" "), [...problems]);
    }
    expect([...problems]).toEqual([]);
    const answered = (await read()).filter(({ status }) => status === "ok").flatMap(({ resources }) => resources);
    const types = ["pods", "deployments.apps", "statefulsets.apps", "daemonsets.apps"];
    expect(answered).toEqual(expect.arrayContaining(types));
  });
});
