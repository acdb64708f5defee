// The rules and the dashboard of the installed package, with two controllers and no sidecar.
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Controller, defineInterval, loadCluster, Manager, resources } from "stalewatch";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { computePanel, loadGrafana } from "../faults/alerts/grafana.ts";
import { headOf, type Monitoring, scrapeJobs, startMonitoring, textOf } from "../../real/alerts/monitoring.ts";
import { answersOf, type Dashboard, lineOf } from "../faults/alerts/panels.ts";
import { kubectl, MONITORING, objectsOf } from "../../real/chart/tools.ts";
import {
  buildCache,
  type ClusterAccess,
  clusterTools,
  Daemon,
  DelayingProxy,
  describeReal,
  eventually,
  freePort,
  type Json,
  packedProduct,
  pause,
  sharedCluster,
} from "../../real/harness/index.ts";
import { root } from "../../real/installed-package.ts";

const WAIT = { timeoutMs: 180_000, everyMs: 1_000 };
/** Longer than the shortened StalewatchDown and StalewatchWatchStalled need for a notification. */
const QUIET_MS = 35_000;
/** A failed scrape restarts the `for` of an alert, and on a busy machine a scrape can take longer than the default of 1 s. */
const SCRAPE = { scrape_interval: "3s", scrape_timeout: "3s" };
const Tick = defineInterval({ name: "Tick", type: "wait", duration: "2s" });

const installed = (path: string): string =>
  readFileSync(join(packedProduct().project, "node_modules/stalewatch", path), "utf8");
const manifest = (name: string): string => join(root, "examples/backup", name);

const TOOLS = [...clusterTools, "kubectl", "prometheus", "prometheus-alertmanager", "grafana-data"] as const;

describeReal("a controller without a sidecar", TOOLS, () => {
  const stack = new AsyncDisposableStack();
  let cluster: ClusterAccess;
  let namespace: string;
  /** Delivers the watch of Jobs to the InformerController. */
  let proxy: DelayingProxy;
  let monitoring: Monitoring;
  let quietSince: number;

  beforeAll(async () => {
    loadGrafana();
    cluster = sharedCluster();
    namespace = await cluster.namespace("alone");
    const serviceMonitors = join(buildCache, "bin/operator-crds/monitoring.coreos.com_servicemonitors.yaml");
    const crds = ["-f", serviceMonitors, "-f", join(root, "examples/client-node/crd.yaml")];
    await kubectl(cluster, "create", "--validate=false", ...crds);
    await kubectl(cluster, "wait", "--for=condition=Established", "--timeout=90s", ...crds);
    await kubectl(cluster, "apply", "-f", manifest("deploy.yaml"), "-f", manifest("monitoring.yaml"));
    const jobs = [await startInformerController(), await startManager()];
    const rules = parse(installed("alerts/controller.rules.yaml")) as object;
    monitoring = stack.use(await startMonitoring({ rules, config: { scrape_configs: jobs.flat() } }));
  }, 400_000);
  afterAll(() => stack.disposeAsync());

  async function startInformerController(): Promise<object[]> {
    proxy = stack.use(await DelayingProxy.start(cluster, { resource: "jobs", delayMs: 0 }));
    const directory = join(cluster.directory, "example");
    cpSync(join(root, "examples/client-node"), directory, { recursive: true });
    writeFileSync(join(directory, "package.json"), '{ "type": "module" }');
    symlinkSync(join(packedProduct().project, "node_modules"), join(directory, "node_modules"));
    const env = { KUBECONFIG: cluster.kubeconfig({ server: proxy.server }), PORT: String(await freePort()) };
    stack.use(new Daemon({ name: "reports", command: process.execPath, args: ["with-stalewatch.ts"], directory, env }));
    return scrapeJobs({ reports: `127.0.0.1:${env.PORT}` }, SCRAPE).scrape_configs;
  }

  /** Returns the scrape job that the ServiceMonitor describes, with the token of the account that the manifest binds. */
  async function startManager(): Promise<object[]> {
    const connection = await loadCluster({ kubeconfig: cluster.kubeconfig() });
    stack.defer(() => connection.close());
    await cluster.raw.post(`/api/v1/namespaces/${namespace}/configmaps`, { metadata: { name: "settings" } });
    const controller = new Controller("settings", {
      for: { resource: resources.configMaps, scope: { namespace } },
      intervals: [Tick],
      reconcile: ({ requeue }) => requeue.after(Tick),
    });
    const options = { cluster: connection, metricsBindAddress: ":0", healthProbeBindAddress: "0" };
    const manager = stack.use(new Manager({ controllers: [controller], ...options }));
    void manager.run({ signal: new AbortController().signal }).catch(() => {}); // `whenListening` rejects too
    const { metrics = "" } = await manager.whenListening();
    const [monitor, binding] = objectsOf(readFileSync(manifest("monitoring.yaml"), "utf8"));
    const [[endpoint], [account]] = [monitor?.["spec"].endpoints, binding?.["subjects"]] as [[Json], [Json]];
    await cluster.raw.post("/api/v1/namespaces", { metadata: { name: account["namespace"] } });
    const scrape = {
      ...SCRAPE,
      scheme: endpoint["scheme"],
      tls_config: { insecure_skip_verify: endpoint["tlsConfig"].insecureSkipVerify },
      authorization: { credentials: await cluster.serviceAccountToken(account["namespace"], account["name"], 3_600) },
    };
    return scrapeJobs({ settings: new URL(metrics).host }, scrape).scrape_configs;
  }

  function createReport(name: string): Promise<Json> {
    const report = { apiVersion: "example.com/v1", kind: "Report", metadata: { name } };
    return cluster.raw.post(`/apis/example.com/v1/namespaces/${namespace}/reports`, report);
  }

  /** Waits until each panel of the first screen has this text. Panels that say that they need the sidecar may be empty instead. */
  async function expectFirstRow(expected: Readonly<Record<string, unknown>>): Promise<void> {
    const { panels } = JSON.parse(installed("dashboards/stalewatch-controllers.json")) as Dashboard;
    const read = async (): Promise<object> => {
      const shown: Record<string, string> = {};
      for (const panel of panels.filter(({ type }) => type !== "row")) {
        const text = (await computePanel(panel, answersOf(monitoring.prometheus))).map(lineOf).join("\n");
        if (text !== "" || !panel.description?.startsWith("Needs the sidecar.")) shown[panel.title] = text;
      }
      expect(shown).toEqual({
        "Targets down": "no sidecar",
        "Stopped controllers": "0",
        "Missing leaders": expect.stringMatching(/^(0|no Lease seen)$/),
        Lag: expect.stringMatching(/reports at least: \d/),
        "Cache versions": expect.stringMatching(/per minute: reports jobs: \d/),
        "Deepest queue": "0",
        "Skipped reconciles": expect.stringMatching(/^(?=.*reports report jobs: \d)(?=.*settings configmaps: \d)/s),
        "Requeues by interval": expect.stringMatching(/^settings \S+: \d/m),
        ...expected,
      });
      return shown;
    };
    console.log(await eventually("the first row is filled", read, { ...WAIT, everyMs: 2_000 }));
  }

  test("the ServiceMonitor selects the Service, and its role lets Prometheus scrape", async () => {
    const place = "namespaces/backup-controller";
    const { spec } = await cluster.raw.get(`${MONITORING}/${place}/servicemonitors/backup-controller`);
    const service = await cluster.raw.get(`/api/v1/${place}/services/backup-controller`);
    expect(service.metadata.labels).toEqual(spec.selector.matchLabels);
    expect(service["spec"].ports).toMatchObject([{ name: spec.endpoints[0].port }]);
    const running = "group by (job) (stalewatch_longest_stale_sync_wait_seconds)";
    await eventually("both are scraped", async () => (await monitoring.prometheus.query(running)).length === 2, WAIT);
    quietSince = Date.now();
  }, 200_000);

  test("healthy controllers send nothing, and fill the first row of the dashboard", async () => {
    await createReport("sales");
    const jobs = `/apis/batch/v1/namespaces/${namespace}/jobs`;
    await eventually("it has its Job", async () => (await cluster.raw.get(jobs)).items?.length === 1, WAIT);
    await expectFirstRow({ "Stale caches": "0", Problems: "" });
    await pause(Math.max(0, quietSince + QUIET_MS - Date.now()));
    expect(monitoring.notifications.map(textOf)).toEqual([]);
  }, 400_000);

  test("a frozen watch sends one notification, and the dashboard names it", async () => {
    const { notifications, prometheus } = monitoring;
    // client-node replaces its watch every 30 s, so new ones must freeze too.
    proxy.delayMs = 3_600_000;
    await createReport("costs");
    const first = await eventually("a notification", () => notifications[0], WAIT);
    expect(textOf(first)).toMatch(
      /^reports has a stalled watch of jobs(?:: silent)?\nA write of the controller has not reached /,
    );
    await expectFirstRow({
      "Stale caches": "1",
      Problems: expect.stringMatching(/^Cache (lagging|stalled) \| reports \| jobs \| .* \| For at least: \d/),
    });
    proxy.delayMs = 0;
    proxy.cut();
    await eventually("the alert has ended", () => notifications.at(-1)?.status === "resolved", WAIT);
    expect(notifications.map(headOf)).toEqual([
      "firing on-call StalewatchWatchStalled",
      "resolved on-call StalewatchWatchStalled",
    ]);
    expect(await prometheus.query('ALERTS{alertstate="firing"}')).toEqual([]);
  }, 600_000);
});
