import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Finding } from "../../../src/monitor/findings/index.ts";
import { headOf, type Monitoring, scrapeJobs, startMonitoring, textOf } from "../../real/alerts/monitoring.ts";
import {
  clusterTools,
  Daemon,
  describeReal,
  eventually,
  type Json,
  Kubelet,
  pause,
  type PodStep,
  RealCluster,
  requireTool,
  Sidecar,
} from "../../real/harness/index.ts";
import { createJob, forEach, jobNames } from "../../real/jobs.ts";

const WAIT = { timeoutMs: 120_000, everyMs: 500 };
const NAMESPACES = ["shop", "data"];

/** Leaves the scheduling to kube-scheduler. */
const plan = (pod: Json): readonly PodStep[] => (pod["spec"].nodeName ? ["running"] : []);

describeReal(
  "pods that wait for kube-scheduler",
  [...clusterTools, "kube-scheduler", "prometheus", "prometheus-alertmanager"],
  () => {
    const stack = new AsyncDisposableStack();
    let cluster: RealCluster;
    let scheduler: Daemon;
    let sidecar: Sidecar;
    let monitoring: Monitoring;

    const startScheduler = (): Daemon => {
      const args = [`--kubeconfig=${cluster.kubeconfig()}`, "--secure-port=0"];
      return stack.use(
        new Daemon({
          name: "kube-scheduler",
          command: requireTool("kube-scheduler"),
          args,
          directory: cluster.directory,
        }),
      );
    };
    const findings = async (): Promise<Finding[]> => (await sidecar.api<{ findings: Finding[] }>("jobs")).findings;
    const createWith = (name: string, spec: object): Promise<unknown> => {
      const containers = [{ name: "main", image: "example.test/main" }];
      return createJob(cluster, "default", name, {
        template: { spec: { restartPolicy: "Never", containers, ...spec } },
      });
    };

    beforeAll(async () => {
      cluster = stack.use(await RealCluster.start());
      await cluster.raw.post("/api/v1/nodes", {
        metadata: { name: "worker-1" },
        status: { allocatable: { pods: "110" } },
      });
      await cluster.raw.patch("/api/v1/nodes/worker-1", { spec: { taints: null } }); // no node controller removes not-ready
      for (const name of NAMESPACES) await cluster.raw.post("/api/v1/namespaces", { metadata: { name } });
      scheduler = startScheduler();
      const thresholds = join(cluster.directory, "thresholds.yaml");
      writeFileSync(thresholds, "- { check: no-progress, warning: 20s }");
      sidecar = stack.use(
        await Sidecar.start({ kubeconfig: cluster.kubeconfig(), args: [`--thresholds=${thresholds}`] }),
      );
      monitoring = stack.use(await startMonitoring({ config: scrapeJobs({ stalewatch: sidecar.metricsAddress }) }));
      const installed = "cluster:stalewatch_installed:timestamp < time() - 1";
      await eventually("the installation", async () => (await monitoring.prometheus.query(installed)).length > 0, WAIT);
    }, 300_000);
    afterAll(() => stack.disposeAsync());

    test(
      "a gate and an unknown schedulerName are named, and a pod that it places is not",
      { timeout: 300_000 },
      async () => {
        stack.use(new Kubelet(cluster, { namespace: "default", plan }));
        await createWith("placed", {});
        await createWith("gated", { schedulingGates: [{ name: "example.com/approval" }] });
        await createWith("foreign", { schedulerName: "volcano" });
        await eventually(
          "two notifications",
          () => monitoring.notifications.flatMap(({ alerts }) => alerts).length >= 2,
          WAIT,
        );
        expect(
          (await findings())
            .map(({ object, severity, message }) => `${object.name} ${severity}: ${message}`)
            .toSorted(),
        ).toEqual([
          "foreign warning: Scheduler volcano has not placed the pod",
          "gated warning: The scheduling gate example.com/approval has not been removed from the pod",
        ]);
        await cluster.raw.delete("/apis/batch/v1/namespaces/default/jobs", { propagationPolicy: "Background" });
        await allResolved();
      },
    );

    test("20 Jobs in two namespaces are one notification if it stops", { timeout: 300_000 }, async () => {
      monitoring.notifications.length = 0;
      await scheduler.kill("SIGTERM");
      await forEach(jobNames(20).entries(), ([at, name]) => createJob(cluster, NAMESPACES[at % 2] ?? "", name));
      await eventually("20 findings", async () => (await findings()).length === 20, WAIT);
      const first = await eventually("a notification", () => monitoring.notifications[0], WAIT);
      await pause(5_000);
      for (const namespace of NAMESPACES) stack.use(new Kubelet(cluster, { namespace, plan }));
      startScheduler();
      await allResolved();
      expect(monitoring.notifications.map(headOf)).toEqual([
        "firing platform StalewatchJobsBlocked",
        "resolved platform StalewatchJobsBlocked",
      ]);
      expect(textOf(first)).toMatch(/^Jobs are blocked by scheduler default-scheduler: .*\nAffected \(20\): Job /);
    });

    async function allResolved(): Promise<void> {
      await eventually(
        "the end of the alerts",
        async () =>
          monitoring.notifications.at(-1)?.status === "resolved" &&
          (await monitoring.prometheus.query('ALERTS{alertstate="firing"}')).length === 0,
        WAIT,
      );
    }
  },
);
