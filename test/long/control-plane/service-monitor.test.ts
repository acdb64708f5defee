// examples/backup/monitoring.yaml, with a real API server, a Manager and Prometheus.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Controller, loadCluster, Manager, resources } from "stalewatch";
import { afterAll, beforeAll, expect, test } from "vitest";
import { scrapeJobs } from "../../real/alerts/monitoring.ts";
import { kubectl, MONITORING, objectsOf } from "../../real/chart/tools.ts";
import {
  buildCache,
  type ClusterAccess,
  clusterTools,
  describeReal,
  eventually,
  type Json,
  Prometheus,
  sharedCluster,
} from "../../real/harness/index.ts";
import { root } from "../../real/installed-package.ts";

const WAIT = { timeoutMs: 180_000, everyMs: 1_000 };

const manifest = (name: string): string => join(root, "examples/backup", name);

describeReal("the ServiceMonitor of a controller", [...clusterTools, "kubectl", "prometheus"], () => {
  const stack = new AsyncDisposableStack();
  let cluster: ClusterAccess;

  beforeAll(async () => {
    cluster = sharedCluster();
    const crd = join(buildCache, "bin/operator-crds/monitoring.coreos.com_servicemonitors.yaml");
    await kubectl(cluster, "create", "--validate=false", "-f", crd);
    await kubectl(cluster, "wait", "--for=condition=Established", "--timeout=90s", "-f", crd);
    await kubectl(cluster, "apply", "-f", manifest("deploy.yaml"), "-f", manifest("monitoring.yaml"));
  }, 400_000);
  afterAll(() => stack.disposeAsync());

  /** Returns the address of its metrics. */
  async function startManager(): Promise<string> {
    const connection = await loadCluster({ kubeconfig: cluster.kubeconfig() });
    stack.defer(() => connection.close());
    const scope = { namespace: await cluster.namespace("scraped") };
    const controller = new Controller("settings", { for: { resource: resources.configMaps, scope }, reconcile() {} });
    const options = { cluster: connection, metricsBindAddress: ":0", healthProbeBindAddress: "0" };
    const manager = stack.use(new Manager({ controllers: [controller], ...options }));
    void manager.run({ signal: new AbortController().signal }).catch(() => {}); // `whenListening` rejects too
    const { metrics = "" } = await manager.whenListening();
    return new URL(metrics).host;
  }

  /** Returns what the ServiceMonitor describes, with the token in the Secret that it names. */
  async function scrapeSettings(): Promise<object> {
    const [monitor] = objectsOf(readFileSync(manifest("monitoring.yaml"), "utf8")) as [Json];
    const [endpoint] = monitor["spec"].endpoints as [Json];
    const { name, key } = endpoint["authorization"].credentials;
    const secret = `/api/v1/namespaces/backup-controller/secrets/${name}`;
    const token = await eventually("it has a token", async () => (await cluster.raw.get(secret))["data"]?.[key], WAIT);
    return {
      scrape_interval: "3s",
      scrape_timeout: "3s",
      scheme: endpoint["scheme"],
      tls_config: { insecure_skip_verify: endpoint["tlsConfig"].insecureSkipVerify },
      authorization: { credentials: atob(token) },
    };
  }

  test("selects the Service", async () => {
    const place = "namespaces/backup-controller";
    const { spec } = await cluster.raw.get(`${MONITORING}/${place}/servicemonitors/backup-controller`);
    const service = await cluster.raw.get(`/api/v1/${place}/services/backup-controller`);
    expect(service.metadata.labels).toEqual(spec.selector.matchLabels);
    expect(service["spec"].ports).toMatchObject([{ name: spec.endpoints[0].port }]);
  });

  test("and its role let Prometheus scrape a Manager", async () => {
    const config = scrapeJobs({ "backup-controller": await startManager() }, await scrapeSettings());
    const prometheus = stack.use(await Prometheus.start({ config }));
    const scraped = async () => (await prometheus.query("stalewatch_program_info"))[0];
    expect((await eventually("it is scraped", scraped, WAIT)).metric).toMatchObject({ program: "settings" });
  }, 200_000);
});
