import { afterAll, beforeAll, expect, test } from "vitest";
import { clusterTools, describeReal, eventually, pause } from "../../real/harness/index.ts";
import { createJob, forEach, jobNames } from "../../real/jobs.ts";
import { faults, oldJobs } from "./alerts/faults.ts";
import { loadGrafana } from "./alerts/grafana.ts";
import { MonitoredCluster } from "./alerts/monitored-cluster.ts";
import { headOf, type Monitoring, startMonitoring, textOf } from "../../real/alerts/monitoring.ts";
import { firstRows, panelQueries, resultsOf } from "./alerts/panels.ts";
import { DashboardReader, testDashboards } from "./alerts/reader.ts";

const WAIT = { timeoutMs: 300_000, everyMs: 250 };

/** Longer than any `keep_firing_for`, so that an alert that the new sidecar does not confirm ends. */
const AFTER_RESTART_MS = 50_000;
const QUIET_MS = 180_000;

/** Injects the faults one after another. Prints each notification, and what the first row of each dashboard shows. */
describeReal("notifications", [...clusterTools, "prometheus", "prometheus-alertmanager", "grafana-data"], () => {
  const monitored = new MonitoredCluster();
  const withoutData = new Set(panelQueries);
  const reader = new DashboardReader(() => monitoring.prometheus);
  let monitoring: Monitoring;

  beforeAll(async () => {
    loadGrafana();
    await monitored.start();
    await forEach(jobNames(200), (name) => createJob(monitored.cluster, "legacy", `export-${name}`));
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
  }, 400_000);
  afterAll(async () => {
    await monitoring?.[Symbol.asyncDispose]();
    await monitored[Symbol.asyncDispose]();
  });

  test.each([oldJobs, ...faults])(
    "$name: one notification, none for a restart of the sidecar, and one at the end",
    async (fault) => {
      const { prometheus, notifications } = monitoring;
      await fault.inject(monitored);
      const from = Date.now();
      const first = await eventually("a notification", () => notifications[0], WAIT);
      const seconds = Math.round((Date.now() - from) / 1_000);
      if (monitored.sidecar.running) {
        await monitored.sidecar.stop();
        await monitored.startSidecar();
      }
      await Promise.all([fault.spread?.(monitored), pause(AFTER_RESTART_MS)]);
      const rows = await eventually("the dashboards show it", async () => {
        const shown = await firstRows(prometheus);
        expect(shown).toMatch(fault.shows);
        for (const query of withoutData) if ((await resultsOf(prometheus, query)).length > 0) withoutData.delete(query);
        return shown;
      });
      await reader.expectToRead(fault.name);
      expect.soft(notifications.map(headOf)).toEqual([`firing ${fault.notifies}`]);
      await fault.fix(monitored);
      console.log(`${fault.name}, after ${seconds} s: ${headOf(first)}\n${textOf(first)}\n\n${rows}`);
      await eventually(
        "all alerts have ended",
        async () =>
          notifications.at(-1)?.status === "resolved" &&
          (await prometheus.query('ALERTS{alertstate="firing"}')).length === 0,
        WAIT,
      );
      const all = notifications.splice(0);
      expect(all.map(headOf), all.map(textOf).join("\n")).toEqual([
        `firing ${fault.notifies}`,
        `resolved ${fault.notifies}`,
      ]);
      expect(textOf(first)).toMatch(fault.text);
    },
    900_000,
  );

  test("a quiet cluster sends nothing", { timeout: QUIET_MS + 10_000 }, async () => {
    await pause(QUIET_MS);
    expect(monitoring.notifications.map(textOf)).toEqual([]);
  });

  testDashboards(reader);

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
