// Prometheus Operator only gives a status to the monitors that a Prometheus selects. A missing label is the monitor's problem.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type ControllersReport, hasProblem } from "../../../src/controllers/index.ts";
import { installOperatorCrds } from "../../real/chart/tools.ts";
import {
  clusterTools,
  Daemon,
  describeReal,
  eventually,
  freePort,
  pause,
  RealCluster,
  requireTool,
  Sidecar,
} from "../../real/harness/index.ts";

const apiVersion = "monitoring.coreos.com/v1";
const API = `/apis/${apiVersion}/namespaces/default`;
const SELECTED = { release: "stack" };
/** Covers the longest grace period that applies here, of eight minutes. */
const WAIT = { timeoutMs: 600_000, everyMs: 2_000 };

describeReal("Prometheus Operator", [...clusterTools, "kubectl", "prometheus-operator"], () => {
  test("isn't accused for monitors that nothing selects, and their problem ends when they get the label", async () => {
    await using cluster = await RealCluster.start({ controllerManager: false });
    const { raw, directory } = cluster;
    await installOperatorCrds(cluster);
    await using stack = new AsyncDisposableStack();
    const args = [
      "--feature-gates=StatusForConfigurationResources=true",
      `--web.listen-address=127.0.0.1:${await freePort()}`,
    ];
    const env = { KUBECONFIG: cluster.kubeconfig() };
    const operator = new Daemon({
      name: "prometheus-operator",
      command: requireTool("prometheus-operator"),
      args,
      directory,
      env,
    });
    stack.defer(() => operator.kill());
    const thresholds = join(directory, "thresholds.yaml");
    writeFileSync(thresholds, JSON.stringify([{ check: "no-answer", warning: "10s" }]));
    const sidecar = stack.use(
      await Sidecar.start({ kubeconfig: cluster.kubeconfig(), args: [`--thresholds=${thresholds}`] }),
    );

    const createMonitor = (name: string, labels: object): Promise<unknown> => {
      const spec = { selector: { matchLabels: { app: name } }, endpoints: [{ port: "metrics" }] };
      return raw.post(`${API}/servicemonitors`, {
        apiVersion,
        kind: "ServiceMonitor",
        metadata: { name, labels },
        spec,
      });
    };
    const whenBound = (name: string): Promise<unknown> =>
      eventually(`${name} has a status`, async () => (await raw.get(`${API}/servicemonitors/${name}`))["status"], WAIT);
    const accusations: string[] = [];
    const whenListed = async (expected: string): Promise<void> => {
      const isListed = async (): Promise<boolean> => {
        const { controllers, failingObjects } = await sidecar.api<ControllersReport>("controllers");
        const rows = controllers.filter(({ resources }) => resources.some((type) => type.endsWith("coreos.com")));
        accusations.push(...rows.filter(hasProblem).map(({ why }) => why));
        const monitors = failingObjects.filter(({ kind }) => kind === "ServiceMonitor");
        return (
          monitors
            .map(({ name, state }) => `${name} ${state}`)
            .sort()
            .join(", ") === expected
        );
      };
      await eventually(`the listed monitors are "${expected}"`, isListed, WAIT);
    };

    const spec = { replicas: 0, serviceMonitorSelector: { matchLabels: SELECTED } };
    await raw.post(`${API}/prometheuses`, { apiVersion, kind: "Prometheus", metadata: { name: "main" }, spec });
    for (const name of ["web", "cart"]) {
      await createMonitor(name, SELECTED);
      await whenBound(name);
    }
    await pause(2_000);
    for (const name of ["mail", "queue", "redis"]) await createMonitor(name, {});
    await whenListed("mail warning, queue warning, redis warning");
    for (const name of ["mail", "queue", "redis"])
      await raw.patch(`${API}/servicemonitors/${name}`, { metadata: { labels: SELECTED } });
    await whenListed("");
    expect(accusations).toEqual([]);
  });
});
