import { afterAll, beforeAll, expect, test } from "vitest";
import { ruleFile } from "../../../src/monitor/mixin/index.ts";
import { clusterTools, describeReal, eventually } from "../../real/harness/index.ts";
import { GoControllers } from "./go-controllers/programs.ts";

const TOOLS = [...clusterTools, "kube-scheduler", "resync-peer", "prometheus"] as const;
const JOBS = 5_000;
const TIMEOUT_MS = 3_000_000;
const KCM = 'job="kube-controller-manager"';
const PEER = 'job="orders-operator"';

/** What the rules read or record, with the labels that they rely on. */
const SERIES = [
  `workqueue_depth{${KCM}, name="job", controller=""}`,
  `workqueue_adds_total{${KCM}, name="horizontalpodautoscaler"}`,
  `workqueue_longest_running_processor_seconds{${KCM}, name="job"}`,
  `queue:workqueue_finished:total{${KCM}, name="job"} > 0`,
  `controller:workqueue_depth:sum{${KCM}, controller="job"}`,
  'controller:workqueue_depth:sum{job="kube-scheduler"}',
  `controller_runtime_reconcile_total{${PEER}, controller="orders", result="success"} > 0`,
  `workqueue_longest_running_processor_seconds{${PEER}, name="orders"}`,
  `queue:workqueue_finished:total{${PEER}, name="orders"} > 0`,
  `controller:workqueue_depth:sum{${PEER}, controller="orders"}`,
  `controller:reconcile_errors:increase15m{${PEER}, controller="orders"}`,
  `rest_client_requests_total{${PEER}, code="200", method="GET"}`,
  'apiserver_watch_cache_consistent_read_total{resource="jobs", fallback="false"}',
];

/**
 * Runs a burst of Jobs with a restart of all controllers in it. The rules have their shipped durations: shorter ones would not shorten
 * the burst, and so would judge a burst that is many times as long. An alert is pending from the moment at which its condition holds, so
 * the run need not last as long as `for`. It ends when all work is done and no alert is pending.
 * There is no sidecar, because its alerts would hold back those under test.
 */
describeReal(`healthy Go controllers with a restart and ${JOBS} Jobs`, TOOLS, () => {
  const programs = new GoControllers();
  const wait = { timeoutMs: TIMEOUT_MS, everyMs: 2_000 };
  const labelsOf = async (query: string): Promise<Record<string, string>[]> =>
    (await programs.prometheus.query(query)).map(({ metric }) => metric);
  const none = (query: string): Promise<true> =>
    eventually(
      `no result of ${query}`,
      async () => {
        expect(await labelsOf(query)).toEqual([]);
        return true as const;
      },
      wait,
    );

  beforeAll(async () => {
    await programs.start(ruleFile({ severities: [["StalewatchDown", "off"]] }));
    await programs.create(0, JOBS / 2);
    await programs.restart();
    await programs.create(JOBS / 2, JOBS);
    await eventually("all Jobs have succeeded", () => programs.haveAllJobsSucceeded(), wait);
  }, TIMEOUT_MS);
  afterAll(() => programs[Symbol.asyncDispose]());

  test.each(SERIES)("Prometheus has %s", async (query) => {
    await eventually(query, async () => (await labelsOf(query)).length > 0, { timeoutMs: 90_000, everyMs: 1_000 });
  });

  test("every queue drains, and every worker finishes", { timeout: TIMEOUT_MS }, async () => {
    await none("up == 0 or controller:workqueue_depth:sum != 0 or workqueue_longest_running_processor_seconds > 1");
  });

  test("no alert fires or remains pending", { timeout: TIMEOUT_MS }, async () => {
    console.log("pending at some time:", await labelsOf("count_over_time(ALERTS[1d])"));
    await none('ALERTS{alertstate="pending"}');
    expect(await labelsOf('count_over_time(ALERTS{alertstate="firing"}[1d])')).toEqual([]);
  });

  test("no evaluation of a rule has failed", async () => {
    const metrics = await (await fetch(`${programs.prometheus.url}/metrics`)).text();
    expect(new Set(metrics.match(/(?<=^prometheus_rule_evaluation_failures_total.* )\d+$/gm))).toEqual(new Set(["0"]));
  });
});
