import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type ControllersAnswer, hasProblem } from "../../../src/monitor/controllers/index.ts";
import { headOf, type Monitoring, scrapeJobs, startMonitoring, textOf } from "../alerts/monitoring.ts";
import { ControllerManager } from "../harness/controller-manager.ts";
import { clusterTools, Daemon, describeReal, eventually, RealCluster, requireTool, Sidecar } from "../harness/index.ts";
import { DelayingProxy } from "../harness/proxies.ts";

const WAIT = { timeoutMs: 90_000, everyMs: 300 };
const KINDS = ["daemonset", "deployment", "statefulset"];
const NAMES = [...KINDS, "default-scheduler"];
const spec = { containers: [{ name: "main", image: "example.test/main" }] };

function isSlow({ response }: ControllersAnswer["controllers"][number]): boolean {
  return (response?.percentiles.p99.lowerBoundSeconds ?? 0) >= 1;
}

async function rowsOf(sidecar: Sidecar): Promise<ControllersAnswer["controllers"]> {
  return (await sidecar.api<ControllersAnswer>("controllers")).controllers.filter(({ name }) => NAMES.includes(name));
}

const TOOLS = [...clusterTools, "kube-scheduler", "prometheus", "prometheus-alertmanager"] as const;

/** With `withAlerts`, also waits for the notifications of each fault, which takes two minutes more. */
export function describeSilentControllers(options: { withAlerts: boolean }): void {
  describeReal("kube-controller-manager and kube-scheduler stop answering", TOOLS, () => defineTests(options));
}

function defineTests({ withAlerts }: { withAlerts: boolean }): void {
  const stack = new AsyncDisposableStack();
  let cluster: RealCluster;
  let proxy: DelayingProxy;
  let sidecar: Sidecar;
  let programs: AsyncDisposableStack;
  let monitoring: Monitoring;
  let faultAt = 0;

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
    const before = (faultAt = Date.now());
    await Promise.all([createObjects(name), createObjects(`${name}-too`)]);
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

  /** Alertmanager groups the alerts of both programs, and repeats the first if the second comes later. */
  const alertsWith = (status: string): string[] => {
    const alerts = monitoring.notifications.flatMap((sent) => sent.alerts).filter((alert) => alert.status === status);
    // Prometheus repeats the end of an earlier alert.
    const current = alerts.filter(({ startsAt }) => Date.parse(startsAt) >= faultAt);
    const unique = new Map(current.map(({ labels, startsAt }) => [JSON.stringify([labels, startsAt]), labels]));
    return [...unique.values()].map((labels) => `${labels["alertname"]} ${labels["severity"]} ${labels["program"]}`);
  };
  const expectOneAlertPerProgram = async (status: string): Promise<void> => {
    if (!withAlerts) return;
    await eventually(`both alerts are ${status}`, () => alertsWith(status).length >= 2, WAIT);
    const expected = ["kube-controller-manager", "kube-scheduler"].map(
      (program) => `StalewatchControllerNotAnswering critical ${program}`,
    );
    expect(alertsWith(status).toSorted()).toEqual(expected);
    expect(alertsWith("firing").toSorted()).toEqual(expected);
    if (status === "firing") return;
    for (const sent of monitoring.notifications.splice(0)) console.log(`${headOf(sent)}\n${textOf(sent)}`);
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
    if (withAlerts)
      monitoring = stack.use(await startMonitoring({ config: scrapeJobs({ stalewatch: sidecar.metricsAddress }) }));
    await startPrograms();
    await createObjects("healthy");
    await whenOk();
  }, 300_000);
  afterAll(() => stack.disposeAsync());

  test("late watches show in the response time", async () => {
    proxy.delayMs = 3_000;
    await createObjects("late");
    await eventually("all have answered late", async () => (await rowsOf(sidecar)).every(isSlow), WAIT);
    proxy.delayMs = 0;
    await whenOk();
  });

  test("frozen watches are reported with bounds of the true age, until they work again", async () => {
    proxy.halfOpen();
    await expectFindings("frozen");
    await expectOneAlertPerProgram("firing");
    proxy.cut();
    await whenOk();
    await expectOneAlertPerProgram("resolved");
  });

  test("stopped processes are reported with bounds of the true age, until they run again", async () => {
    await programs.disposeAsync();
    await expectFindings("stopped");
    await expectOneAlertPerProgram("firing");
    await startPrograms();
    await whenOk();
    await expectOneAlertPerProgram("resolved");
  });
}
