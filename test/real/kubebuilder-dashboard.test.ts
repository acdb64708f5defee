import { afterAll, beforeAll, expect, test } from "vitest";
import { noopLog } from "../../src/library/base/index.ts";
import { Controller, defineInterval, type ManagedController } from "../../src/library/controller/index.ts";
import { type Cluster, loadCluster, resources } from "../../src/library/kube/index.ts";
import { Manager } from "../../src/library/manager/index.ts";
import { clusterTools, describeReal, eventually, Prometheus, sharedCluster } from "./harness/index.ts";

/** The metrics of controller-runtime that the dashboards of Kubebuilder read, each with the labels that tell its series apart. */
const COUNTED: [metric: string, labels: string[]][] = [
  ["controller_runtime_reconcile_errors_total", ["controller"]],
  ["controller_runtime_reconcile_total", ["controller", "result"]],
  ["process_cpu_seconds_total", []],
  ["process_resident_memory_bytes", []],
  ["workqueue_adds_total", ["name"]],
  ["workqueue_queue_duration_seconds_bucket", ["name", "le"]],
  ["workqueue_retries_total", ["name"]],
  ["workqueue_work_duration_seconds_bucket", ["name", "le"]],
];

/** The same for gauges that are 0 while the controller is idle. */
const IDLE_AT_ZERO: typeof COUNTED = [
  ["controller_runtime_active_workers", ["controller"]],
  ["workqueue_depth", ["name"]],
  ["workqueue_unfinished_work_seconds", ["name"]],
];

/** Prometheus adds them, and the dashboards select by them. */
const TARGET_LABELS = { namespace: "operators", pod: "ticker-0" };

/** Reconciles its objects every second. Fails for objects without data. */
function ticker(namespace: string): ManagedController {
  const Tick = defineInterval({ name: "TestTick", type: "schedule", duration: "1s" });
  return new Controller("ticker", {
    for: { resource: resources.configMaps, scope: { namespace } },
    intervals: [Tick],
    reconcile({ object, requeue }) {
      if (object.data === undefined) throw new Error("the ConfigMap has no data");
      return requeue.after(Tick);
    },
  });
}

describeReal("the metrics that Kubebuilder's Grafana dashboards need", [...clusterTools, "prometheus"], () => {
  const stop = new AbortController();
  let cluster: Cluster;
  let running: Promise<void>;
  let prometheus: Prometheus;

  beforeAll(async () => {
    const access = sharedCluster();
    const namespace = await access.namespace("kubebuilder");
    for (const [name, data] of Object.entries({ good: { some: "data" }, bad: undefined })) {
      const configMap = { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data };
      await access.raw.post(`/api/v1/namespaces/${namespace}/configmaps`, configMap);
    }
    cluster = await loadCluster({ kubeconfig: access.kubeconfig() });
    const manager = new Manager({
      controllers: [ticker(namespace)],
      cluster,
      metricsBindAddress: "127.0.0.1:0",
      healthProbeBindAddress: "0",
      env: { log: noopLog },
    });
    running = manager.run({ signal: stop.signal });
    const { metrics = "" } = await manager.whenListening();
    prometheus = await Prometheus.start({ targets: [new URL(metrics).host], labels: TARGET_LABELS });
  });
  afterAll(async () => {
    await prometheus?.[Symbol.asyncDispose]();
    stop.abort();
    await running;
    await cluster?.close();
  });

  async function expectSeries(query: string, labels: readonly string[]): Promise<void> {
    const samples = await eventually(`data for ${query}`, async () => {
      const found = await prometheus.query(query);
      return found.length > 0 && found;
    });
    for (const { metric } of samples) {
      expect(metric).toMatchObject(TARGET_LABELS);
      expect(Object.keys(metric)).toEqual(expect.arrayContaining([...labels]));
    }
  }

  test.each(COUNTED)("%s is above 0 and has the labels %j", (metric, labels) => expectSeries(`${metric} > 0`, labels));

  test.each(IDLE_AT_ZERO)("%s has the labels %j", (metric, labels) => expectSeries(metric, labels));
});
