import { readFileSync } from "node:fs";
import { beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { loadGrafana } from "../faults/alerts/grafana.ts";
import { headOf, scrapeJobs, shortened, startMonitoring, textOf } from "../../real/alerts/monitoring.ts";
import { panelsOf } from "../../dashboards/dashboard-panels.ts";
import { dashboards, firstRows, resultsOf } from "../faults/alerts/panels.ts";
import {
  type ClusterAccess,
  clusterTools,
  Daemon,
  describeReal,
  eventually,
  freePort,
  Kubelet,
  pause,
  Prometheus,
  requireTool,
  sharedCluster,
  Sidecar,
} from "../../real/harness/index.ts";
import { createJob, forEach, jobNames } from "../../real/jobs.ts";

const WAIT = { timeoutMs: 400_000, everyMs: 500 };

/** Slower than usual: on a busy machine, the samples of an agent can be so late that its cluster looks silent. */
const SPEED = 5;

/** Starts an agent with the configuration in docs/deploy.md. */
function startAgent(cluster: string, sidecar: Sidecar, central: Prometheus): Promise<Prometheus> {
  const [, example = ""] = /## Many clusters.*?```yaml\n(.*?)```/s.exec(readFileSync("docs/deploy.md", "utf8")) ?? [];
  const config = parse(
    shortened(example, SPEED).replace("eu-1", cluster).replace("https://prometheus.example.com", central.url),
  ) as object;
  return Prometheus.start({ targets: [sidecar.metricsAddress], config, args: ["--enable-feature=agent"] });
}

describeReal(
  "rules and dashboards",
  [...clusterTools, "prometheus", "prometheus-3", "prometheus-alertmanager", "resync-peer", "grafana-data"],
  () => {
    let cluster: ClusterAccess;
    let namespace: string;
    beforeAll(async () => {
      loadGrafana();
      cluster = sharedCluster();
      namespace = await cluster.namespace("orders");
    });

    test.concurrent(
      "tell two clusters in one Prometheus apart, and report one that falls silent",
      { timeout: 1_200_000 },
      async () => {
        // Both agents scrape the same sidecar, so that only the label `cluster` distinguishes their series.
        await using sidecar = await Sidecar.start({
          kubeconfig: cluster.kubeconfig(),
          args: [`--namespace=${namespace}`],
        });
        await using _kubelet = new Kubelet(cluster, { namespace, plan: () => ["running", "failed"] });
        await using central = await startMonitoring(
          { args: ["--web.enable-remote-write-receiver"], toleratesStalls: true },
          SPEED,
        );
        const { prometheus, notifications } = central;
        await using _eu = await startAgent("eu-1", sidecar, prometheus);
        await using us = await startAgent("us-1", sidecar, prometheus);
        const installed = "cluster:stalewatch_installed:timestamp < time() - 1";
        await eventually("both clusters are known", async () => (await prometheus.query(installed)).length === 2, WAIT);
        // Until then, Prometheus may have reported correctly that there is no sidecar.
        const sent = (): typeof notifications => notifications.filter(({ alerts }) => alerts[0]?.labels["cluster"]);
        await createJob(cluster, namespace, "import-failing");
        await eventually("two notifications", () => sent().length >= 2, WAIT);
        expect(
          sent()
            .map((one) => textOf(one).split(":")[0] ?? "")
            .toSorted(),
        ).toEqual(["eu-1", "us-1"].map((name) => `[${name}] Job ${namespace}/import-failing has failed`));
        expect(await firstRows(prometheus)).toMatch(/Failed: 2\n/);
        expect(await firstRows(prometheus, "eu-1")).toMatch(/Failed: 1\n.*eu-1/s);
        expect(await firstRows(prometheus, "eu-1")).not.toContain("us-1");

        await us[Symbol.asyncDispose]();
        await eventually("the silent cluster pages", () => sent().length > 2, WAIT);
        await pause(400_000 / SPEED); // longer than the `group_interval`
        // Nothing shows that its Job has been repaired, so that alert stays open.
        expect(sent().slice(2).map(headOf), sent().map(textOf).join("\n")).toEqual(["firing on-call StalewatchDown"]);
        expect(await prometheus.query('ALERTS{cluster="us-1", alertname="StalewatchJobFailed"}')).toHaveLength(1);
        expect(sent().map(textOf).at(2)).toMatch(/^\[us-1\] .*Stalewatch/);
        expect(await firstRows(prometheus)).toContain("Silent clusters: 1");
      },
    );

    test.concurrent(
      "work with native histograms: only a controller that has stopped pages",
      { timeout: 400_000 },
      async () => {
        await forEach(jobNames(15), (name) =>
          cluster.raw.post(`/api/v1/namespaces/${namespace}/configmaps`, { metadata: { name } }),
        );
        const addresses = { busy: `127.0.0.1:${await freePort()}`, hung: `127.0.0.1:${await freePort()}` };
        const start = (name: keyof typeof addresses, reconcileTime: string): Daemon => {
          const args = [
            `--namespaces=${namespace}`,
            "--sync-period=2s",
            `--reconcile-time=${reconcileTime}`,
            `--metrics-bind-address=${addresses[name]}`,
          ];
          return new Daemon({
            name,
            args,
            directory: cluster.directory,
            env: { KUBECONFIG: cluster.kubeconfig() },
            command: requireTool("resync-peer"),
          });
        };
        await using _busy = start("busy", "1s");
        await using _hung = start("hung", "1h");
        await using monitoring = await startMonitoring({
          nativeHistograms: true,
          config: scrapeJobs(addresses, { scrape_native_histograms: true }),
        });
        const { prometheus } = monitoring;
        const stopped = 'ALERTS{alertname=~"StalewatchControllerStopped|StalewatchQueueNotDraining"}';
        await eventually(
          "the page",
          () => monitoring.notifications.map(headOf).includes("firing on-call StalewatchControllerStopped"),
          WAIT,
        );
        expect((await prometheus.query(stopped)).map(({ metric }) => metric["job"])).toEqual(["hung"]);
        // A rule on the classic histogram would page for both.
        const classic =
          "sum without (priority) (workqueue_depth) > 0 unless rate(workqueue_work_duration_seconds_count[30s]) > 0";
        expect(await prometheus.query(classic)).toHaveLength(2);
        const finished = await prometheus.query("queue:workqueue_finished:total > 0");
        expect(finished.map(({ metric }) => metric["job"])).toEqual(["busy"]);
        const quantiles = dashboards
          .flatMap(panelsOf)
          .flatMap(({ targets = [] }) => targets.map(({ expr }) => expr))
          .filter((query) => /histogram_quantile.*(queue_duration|reconcile_time)_seconds/.test(query));
        expect(quantiles).toHaveLength(3);
        for (const query of quantiles) expect(await resultsOf(prometheus, query), query).not.toEqual([]);
      },
    );
  },
);
