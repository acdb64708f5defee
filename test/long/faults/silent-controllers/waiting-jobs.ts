import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import type { Finding } from "../../../../src/cluster/findings/index.ts";
import { headOf, textOf } from "../../../real/alerts/monitoring.ts";
import { ControllerManager, eventually, pause } from "../../../real/harness/index.ts";
import { background, createJob, forEach, jobNames } from "../../../real/jobs.ts";
import { scheduler } from "./programs.ts";
import { type Observer, type Stage, WAIT } from "./stage.ts";

const NAMESPACES = ["shop", "data"] as const;

async function findingsOf({ sidecar }: Observer): Promise<Finding[]> {
  return (await sidecar.api<{ findings: Finding[] }>("jobs")).findings;
}

async function whenResolved({ monitoring: { notifications, prometheus } }: Observer): Promise<void> {
  const count = (wanted: string): number => notifications.filter(({ status }) => status === wanted).length;
  const hasEnded = async (): Promise<boolean> =>
    count("resolved") >= count("firing") && (await prometheus.query('ALERTS{alertstate="firing"}')).length === 0;
  await eventually("the end of the alerts", hasEnded, WAIT);
}

/** The observer needs a short threshold of `no-progress`. */
export function describeWaitingJobs(stage: Stage, observer: () => Observer): void {
  describe("Jobs that wait for kube-scheduler", () => {
    let jobController: ControllerManager;

    beforeAll(async () => {
      jobController = await ControllerManager.start(stage.cluster, { controllers: ["job"] });
      for (const name of NAMESPACES) {
        await stage.cluster.raw.post("/api/v1/namespaces", { metadata: { name } });
        stage.startKubelet(name);
      }
      const installed = "cluster:stalewatch_installed:timestamp < time() - 1";
      await eventually(
        "the installation",
        async () => (await observer().monitoring.prometheus.query(installed)).length > 0,
        WAIT,
      );
    });
    beforeEach(() => void observer().monitoring.notifications.splice(0));
    afterAll(() => jobController?.kill());

    test("a gate and an unknown schedulerName are named, and a pod that it places is not", async () => {
      const { notifications } = observer().monitoring;
      const containers = [{ name: "main", image: "example.test/main" }];
      const pods = {
        placed: {},
        gated: { schedulingGates: [{ name: "example.com/approval" }] },
        foreign: { schedulerName: "volcano" },
      };
      for (const [name, spec] of Object.entries(pods))
        await createJob(stage.cluster, "shop", name, {
          template: { spec: { restartPolicy: "Never", containers, ...spec } },
        });
      await eventually("two notifications", () => notifications.flatMap(({ alerts }) => alerts).length >= 2, WAIT);
      const lines = (await findingsOf(observer())).map(
        ({ object, severity, reason, message }) => `${object.name} ${severity} ${reason}: ${message}`,
      );
      await stage.cluster.raw.delete("/apis/batch/v1/namespaces/shop/jobs", background);
      await whenResolved(observer());
      expect(lines.toSorted()).toEqual([
        expect.stringMatching(/^foreign warning PodNotScheduled: .*volcano/),
        expect.stringMatching(/^gated warning SchedulingGated: .*example\.com\/approval/),
      ]);
    });

    test("20 Jobs in two namespaces are one notification if it stops", async () => {
      const { notifications } = observer().monitoring;
      await stage.stopPrograms([scheduler]);
      await forEach(jobNames(20).entries(), ([at, name]) => createJob(stage.cluster, NAMESPACES[at % 2] ?? "", name));
      await eventually("20 findings", async () => (await findingsOf(observer())).length === 20, WAIT);
      const first = await eventually("a notification", () => notifications[0], WAIT);
      await pause(5_000);
      await stage.startPrograms();
      await whenResolved(observer());
      expect(notifications.map(headOf)).toEqual([
        "firing platform StalewatchJobsBlocked",
        "resolved platform StalewatchJobsBlocked",
      ]);
      expect(textOf(first)).toMatch(/^.*default-scheduler.*\n.*\b20\b/);
    });
  });
}
