import { expect, test } from "vitest";
import { headOf, textOf } from "../../../real/alerts/monitoring.ts";
import { eventually, kubernetesMinor } from "../../../real/harness/index.ts";
import { progress } from "./health.ts";
import { WAIT } from "./programs.ts";
import type { Scene } from "./scene.ts";

const KCM = 'job="kube-controller-manager"';
const PEER = 'job="orders-operator"';

/** What the rules read or record, with the labels that they rely on. */
const SERIES = [
  'up{job="stalewatch"} == 1',
  `workqueue_depth{${KCM}, name="job", controller=""}`,
  `workqueue_adds_total{${KCM}, name="horizontalpodautoscaler"}`,
  `workqueue_longest_running_processor_seconds{${KCM}, name="job"}`,
  `queue:workqueue_finished:total{${KCM}, name="job"} > 0`,
  'workqueue_depth{job="kube-scheduler"}',
  `controller_runtime_reconcile_total{${PEER}, controller="orders", result="success"} > 0`,
  `workqueue_longest_running_processor_seconds{${PEER}, name="orders"}`,
  `queue:workqueue_finished:total{${PEER}, name="orders"} > 0`,
  `rest_client_requests_total{${PEER}, code="200", method="GET"}`,
  'apiserver_watch_cache_consistent_read_total{resource="jobs", fallback="false"}',
];

async function labelsOf({ monitoring }: Scene, query: string): Promise<string[]> {
  return (await monitoring.prometheus.query(query)).map(({ metric }) => JSON.stringify(metric));
}

export function alertsSoFar(scene: Scene, state: "pending" | "firing"): Promise<string[]> {
  return labelsOf(scene, `count_over_time(ALERTS{alertstate="${state}"}[1d])`);
}

/** An alert is pending from the moment at which its condition holds, so the scene need not last as long as `for`. */
export function testRules(sceneOf: () => Scene): void {
  const whenNone = async (query: string): Promise<void> => {
    const hasNone = async (): Promise<true> => {
      expect(await labelsOf(sceneOf(), query)).toEqual([]);
      return true;
    };
    await eventually(`no result of ${query}`, hasNone, WAIT);
  };

  test.for(SERIES)("Prometheus has %s", async (query, { skip }) => {
    skip(query.startsWith("apiserver_") && kubernetesMinor() < 36, "older API servers lack the metric or its labels");
    await eventually(query, async () => (await labelsOf(sceneOf(), query)).length > 0, { ...WAIT, timeoutMs: 90_000 });
  });

  test("every queue drains, and every worker finishes", async () => {
    // Without a cloud provider, the service controller of old versions does not start, but fills its queue of nodes.
    const queues = `workqueue_depth${kubernetesMinor() < 31 ? '{name!="node"}' : ""}`;
    await whenNone(`up == 0 or ${queues} != 0 or workqueue_longest_running_processor_seconds > 1`);
  });

  test("no alert has fired, not even during a restart, and none remains pending", async () => {
    const scene = sceneOf();
    progress(`pending at some time: ${(await alertsSoFar(scene, "pending")).join(" ") || "none"}`);
    await whenNone('ALERTS{alertstate="pending"}');
    expect(await alertsSoFar(scene, "firing")).toEqual([]);
    expect(scene.monitoring.notifications.map((sent) => `${headOf(sent)}\n${textOf(sent)}`)).toEqual([]);
  });

  test("the rollouts have skipped reconciles, but StalewatchStaleSkips was never pending", async ({ skip }) => {
    skip(kubernetesMinor() < 36, "older controllers skip no reconciles");
    const scene = sceneOf();
    const skips = `increase(controller:stale_sync_skips:total{${KCM}, controller="replicaset"}[1d]) > 0`;
    expect(await labelsOf(scene, skips)).not.toEqual([]);
    expect(await labelsOf(scene, 'count_over_time(ALERTS{alertname="StalewatchStaleSkips"}[1d])')).toEqual([]);
  });

  test("no evaluation of a rule has failed", async () => {
    const metrics = await (await fetch(`${sceneOf().monitoring.prometheus.url}/metrics`)).text();
    expect(new Set(metrics.match(/(?<=^prometheus_rule_evaluation_failures_total.* )\d+$/gm))).toEqual(new Set(["0"]));
  });
}
