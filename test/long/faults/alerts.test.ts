import { afterAll, beforeAll, expect, test } from "vitest";
import { clusterTools, describeReal, eventually, pause } from "../../real/harness/index.ts";
import { createJob, forEach } from "../../real/jobs.ts";
import { rounds } from "./alerts/faults.ts";
import { loadGrafana } from "./alerts/grafana.ts";
import { MonitoredCluster } from "./alerts/monitored-cluster.ts";
import {
  headOf,
  type Monitoring,
  type Notification,
  shortened,
  startMonitoring,
  textOf,
} from "../../real/alerts/monitoring.ts";
import { firstRows, panelQueries, resultsOf } from "./alerts/panels.ts";
import { DashboardReader, testDashboards } from "./alerts/reader.ts";

const WAIT = { timeoutMs: 300_000, everyMs: 500 };

/** Longer than the `keep_firing_for` of any alert that these faults raise, so that one that the new sidecar does not confirm ends. */
const AFTER_RESTART_MS = 75_000;
/** Longer than any `for` and `group_wait` together. */
const QUIET_MS = 70_000;

/**
 * Restarting the sidecar during a dead watch can make its lag count as recurring. StalewatchCacheLagging would then
 * outlast the page that inhibits it, which is a documented limit. The range is that of the rule, including its offset.
 */
const RECURRING_LAG = shortened(
  'resets(target:stalewatch_cache_lagging:max{target="kube-controller-manager"}[35m]) > 1',
);

/** Prometheus repeats a resolved alert for 15 minutes, so one of an earlier round can ride along in a notification about the same program. */
function withoutEarlierRounds(sent: Notification, startedAt: number): Notification {
  const alerts = sent.alerts.filter(({ status, endsAt }) => status === "firing" || Date.parse(endsAt) >= startedAt);
  return { ...sent, alerts };
}

/** Injects the faults in rounds. Prints each notification, and what the first row of each dashboard shows. */
describeReal("notifications", [...clusterTools, "prometheus", "prometheus-alertmanager", "grafana-data"], () => {
  const monitored = new MonitoredCluster();
  const withoutData = new Set(panelQueries);
  const reader = new DashboardReader(() => monitoring.prometheus);
  let monitoring: Monitoring;

  beforeAll(async () => {
    loadGrafana();
    await monitored.start();
    // A padded number names a shard, whereas Jobs that differ only in another long number would count as runs of one.
    const shards = Array.from({ length: 200 }, (_, index) => `export-shard-${String(index).padStart(4, "0")}`);
    await forEach(shards, (name) => createJob(monitored.cluster, "legacy", name));
    await eventually(
      "their pods have waited since an earlier second",
      async () => {
        const { items = [] } = await monitored.cluster.raw.get("/api/v1/namespaces/legacy/pods");
        const waiting = items.filter((pod) => Date.parse(pod["status"].startTime) + 1_000 < Date.now());
        const { daemon } = monitored.controllerManager;
        const state = `${items.length} pods, kube-controller-manager ${daemon.running ? "runs" : "has exited"}`;
        expect(waiting.length, `${state}\n${daemon.tail()}`).toBe(200);
        return true;
      },
      { ...WAIT, everyMs: 1_000 },
    );
    await monitored.startSidecar();
    await eventually(
      "200 Jobs are stuck",
      async () => (await monitored.sidecar.api<{ findings: unknown[] }>("jobs")).findings.length === 200,
      { ...WAIT, everyMs: 2_000 },
    );
    monitoring = await startMonitoring({
      config: monitored.scrapeConfig,
      args: ["--enable-feature=exemplar-storage"],
    });
  });
  afterAll(async () => {
    await monitoring?.[Symbol.asyncDispose]();
    await monitored[Symbol.asyncDispose]();
  });

  async function noteQueriesWithData(): Promise<void> {
    for (const query of withoutData) {
      const results = await resultsOf(monitoring.prometheus, query);
      if (results.length > 0) withoutData.delete(query);
    }
  }

  test.each(rounds.map((faults) => [faults.map(({ name }) => name).join(" and "), faults] as const))(
    "%s: one notification each, none for a restart of the sidecar, and one at the end",
    async (title, faults) => {
      const { prometheus, notifications } = monitoring;
      const heads = (status: string): string[] => faults.map(({ notifies }) => `${status} ${notifies}`).toSorted();
      const startedAt = Date.now();
      const received = (): Notification[] => notifications.map((sent) => withoutEarlierRounds(sent, startedAt));
      await forEach(faults, async (fault) => await fault.inject(monitored));
      await eventually("a notification for each fault", () => notifications.length >= faults.length, WAIT);
      if (monitored.sidecar.running) {
        await monitored.sidecar.stop();
        await monitored.startSidecar();
      }
      await Promise.all([forEach(faults, async (fault) => await fault.spread?.(monitored)), pause(AFTER_RESTART_MS)]);
      await reader.expectToRead(faults.map(({ name }) => name));
      // The assertions are soft until the repair, because a fault that stayed would fail every later round too.
      let rows = "";
      const isShown = async (): Promise<boolean> => {
        rows = await firstRows(prometheus);
        return faults.every(({ shows }) => shows.test(rows));
      };
      await eventually("the dashboards show it", isShown, { timeoutMs: 60_000, everyMs: 1_000 }).catch(
        (error: unknown) => expect.soft(error, rows).toBeUndefined(),
      );
      await noteQueriesWithData();
      await eventually(
        "no lag counts as recurring",
        async () => (await prometheus.query(RECURRING_LAG)).length === 0,
        WAIT,
      );
      expect.soft(received().map(headOf).toSorted()).toEqual(heads("firing"));
      await forEach(faults, async (fault) => await fault.fix(monitored));
      console.log([title, ...received().map((sent) => `${headOf(sent)}\n${textOf(sent)}`), rows].join("\n\n"));
      await eventually(
        "all alerts have ended",
        async () =>
          // An unexpected notification must not end the wait early, or the next round would get the last one of this.
          heads("resolved").every((head) => received().map(headOf).includes(head)) &&
          (await prometheus.query('ALERTS{alertstate="firing"}')).length === 0,
        WAIT,
      );
      const all = received();
      notifications.length = 0;
      expect(all.map(headOf).toSorted(), all.map(textOf).join("\n")).toEqual([
        ...heads("firing"),
        ...heads("resolved"),
      ]);
      for (const { notifies, text } of faults)
        expect(all.filter((sent) => headOf(sent) === `firing ${notifies}`).map(textOf)).toEqual([
          expect.stringMatching(text),
        ]);
    },
    900_000,
  );

  test("a quiet cluster sends nothing", async () => {
    await pause(QUIET_MS);
    expect(monitoring.notifications.map(textOf)).toEqual([]);
  });

  testDashboards(reader);

  test("one failed run of a frequent CronJob is counted, and sends nothing", async () => {
    // A threshold for failures would replace the wait that frequent work gets by default.
    await monitored.sidecar.stop();
    await monitored.startSidecar(0, ["job-failed", "no-success"]);
    monitored.failsNextHeartbeat = true;
    const failedRuns = 'stalewatch_workload_recent_runs{owner_name="heartbeat", result="failed"} == 1';
    const isCounted = async (): Promise<boolean> => (await monitoring.prometheus.query(failedRuns)).length === 1;
    await eventually("the failure is counted", isCounted, WAIT);
    await pause(QUIET_MS);
    await noteQueriesWithData();
    expect(monitoring.notifications.map(textOf)).toEqual([]);
  });

  test("every query of every panel has returned data", () => {
    expect([...withoutData]).toEqual([]);
  });

  test("no evaluation of a rule has failed", async () => {
    const metrics = await (await fetch(`${monitoring.prometheus.url}/metrics`)).text();
    const failures = metrics.match(
      /(?<=^prometheus_(?:rule_evaluation|template_text_expansion)_failures_total.* )\d+$/gm,
    );
    expect(new Set(failures)).toEqual(new Set(["0"]));
  });
});
