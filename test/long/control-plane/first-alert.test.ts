import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { headOf, type Monitoring, scrapeJobs, startMonitoring, textOf } from "../../real/alerts/monitoring.ts";
import {
  type ClusterAccess,
  clusterTools,
  describeReal,
  eventually,
  pause,
  sharedCluster,
  Sidecar,
} from "../../real/harness/index.ts";
import { createJob, forEach, jobNames, jobSpec } from "../../real/jobs.ts";

const WAIT = { timeoutMs: 240_000, everyMs: 500 };

/** Leaves a new Prometheus 30 s for its first scrape, before StalewatchDown fires. */
const SPEED = 10;

/** Longer than `group_interval`, and than StalewatchOldFindings needs to arrive. */
const SETTLED_MS = 40_000;

describeReal(
  "a quota that blocks three Jobs and a CronJob",
  [...clusterTools, "prometheus", "prometheus-alertmanager"],
  () => {
    const stack = new AsyncDisposableStack();
    let cluster: ClusterAccess;
    let namespace: string;
    let before: Monitoring;
    let after: Monitoring;

    async function startSidecar(): Promise<Sidecar> {
      const thresholds = join(cluster.directory, "thresholds.yaml");
      writeFileSync(thresholds, "- { check: quota-exceeded, warning: 15s }");
      const args = [`--namespace=${namespace}`, `--thresholds=${thresholds}`];
      return stack.use(await Sidecar.start({ kubeconfig: cluster.kubeconfig(), args }));
    }

    async function monitor({ metricsAddress }: Sidecar): Promise<Monitoring> {
      // A notification lacks the message after a failed scrape, and a busy machine can need over a second.
      const config = scrapeJobs({ stalewatch: metricsAddress }, { scrape_interval: "3s" });
      return stack.use(await startMonitoring({ config, toleratesStalls: true }, SPEED));
    }

    async function breakJobs(): Promise<void> {
      const { raw } = cluster;
      const core = `/api/v1/namespaces/${namespace}`;
      const hard = { pods: "0" };
      await raw.post(`${core}/resourcequotas`, { metadata: { name: "compute" }, spec: { hard } });
      await raw.patch(`${core}/resourcequotas/compute/status`, { status: { hard, used: hard } });
      const pod = { metadata: { name: "probe" }, spec: { containers: [{ name: "main", image: "main" }] } };
      await eventually("the quota rejects pods", async () => {
        return (await raw.exchange("POST", `${core}/pods?dryRun=All`, pod)).body.includes("exceeded quota");
      });
      await forEach(jobNames(3), (name) => createJob(cluster, namespace, name));
      await raw.post(`/apis/batch/v1/namespaces/${namespace}/cronjobs`, {
        metadata: { name: "report" },
        spec: { schedule: "* * * * *", concurrencyPolicy: "Forbid", jobTemplate: { spec: jobSpec } },
      });
    }

    async function whenRejected(count: number): Promise<void> {
      await eventually(
        `${count} Jobs have been rejected for over a second`,
        async () => {
          const { items = [] } = await cluster.raw.get(
            `/api/v1/namespaces/${namespace}/events?fieldSelector=reason=FailedCreate`,
          );
          const past = items.filter((event) => Date.parse(event["firstTimestamp"]) + 1_000 < Date.now());
          return new Set(past.map((event) => event["involvedObject"].name as string)).size === count;
        },
        WAIT,
      );
    }

    beforeAll(async () => {
      cluster = sharedCluster();
      namespace = await cluster.namespace("shop");
      stack.defer(async () => void (await cluster.raw.delete(`/api/v1/namespaces/${namespace}`)));
      const sidecar = await startSidecar();
      await pause(10_000);
      await breakJobs();
      await whenRejected(4);
      // Prometheus Operator also needs a while until the first scrape.
      before = await monitor(sidecar);
      after = await monitor(await startSidecar());
      for (const { prometheus, notifications } of [before, after]) {
        const owners = async (): Promise<number> =>
          (await prometheus.query("group by (owner_name) (stalewatch_finding_alert_since_timestamp_seconds)")).length;
        await eventually(
          "a notification, and four owners",
          async () => notifications.length > 0 && (await owners()) === 4,
          WAIT,
        );
      }
      await pause(SETTLED_MS);
    }, 600_000);
    afterAll(() => stack.disposeAsync());

    test("ten seconds after the installation is one notification", async () => {
      expect(before.notifications.map(headOf)).toEqual(["firing platform StalewatchJobsBlocked"]);
      expect(before.notifications.map(textOf).join()).toMatch(new RegExp(`^.*quota ${namespace}/compute\\b`));
      const alerts = await before.prometheus.query("ALERTS");
      expect(alerts.map(({ metric }) => metric["alertname"])).toEqual(["StalewatchJobsBlocked"]);
    });

    test("before the installation is one summary, to the platform", () => {
      expect(after.notifications.map(headOf)).toEqual(["firing platform StalewatchOldFindings"]);
    });
  },
);
