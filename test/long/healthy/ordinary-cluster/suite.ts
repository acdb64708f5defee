import { afterAll, beforeAll, expect, test } from "vitest";
import {
  clusterTools,
  describeReal,
  eventually,
  type Json,
  kubernetesMinor,
  pause,
  stalewatch,
  type Tool,
  usageOf,
} from "../../../real/harness/index.ts";
import { TARGET } from "../../delays/lag-proof/proof.ts";
import { burst, rollOut } from "./busy.ts";
import { failJobs, type Fault, faultsOfThisVersion, findFaults, type Outcome, PATIENCE_SECONDS } from "./faults.ts";
import { cachesOf, expectAllClear, progress } from "./health.ts";
import { describeIdle } from "./idle.ts";
import { failingLives, healthyLives, type JobLife } from "./lives.ts";
import { load, outcomeOf } from "./load.ts";
import type { Plan } from "./plans.ts";
import { WAIT } from "./programs.ts";
import { alertsSoFar, testRules } from "./rules.ts";
import { type Scene, startScene } from "./scene.ts";

const TOOLS: readonly Tool[] = [
  ...clusterTools,
  "kube-scheduler",
  "resync-peer",
  "prometheus",
  "prometheus-alertmanager",
];

/** From the first change that the watch has missed. */
const DEAD_WATCH_SECONDS = 150;
const SETUP_MS = 1_200_000;
/** The default of a pod. Every other restart is a crash instead. */
const GRACE_MS = 30_000;

/** A healthy cluster gets an all-clear and no alert: idle, busy, and while its programs restart. Afterwards, each fault is found. */
export function describeOrdinaryCluster(plan: Plan): void {
  describeReal("an ordinary cluster", [...TOOLS, ...plan.operators.flatMap(({ tools }) => tools)], () => {
    const { jobsPerLife } = plan.load;
    let scene: Scene;
    let restarts = 0;
    /** Those of the namespace of the load, after the latest phase. */
    let jobs: readonly Json[] = [];

    const restartAt = async (seconds: readonly number[]): Promise<void> => {
      const from = Date.now();
      for (const at of seconds) {
        await pause(Math.max(0, from + at * 1_000 - Date.now()));
        const { apiServers } = scene.cluster;
        const index = restarts % apiServers.length;
        const graceMs = restarts++ % 2 === 0 ? 0 : GRACE_MS;
        const began = Date.now();
        await scene.health.excuse(async () => {
          await apiServers[index]?.kill(graceMs);
          await apiServers[index]?.start();
        });
        const how = graceMs === 0 ? "SIGKILL" : "SIGTERM";
        progress(`API server ${index + 1} was ready ${Math.round((Date.now() - began) / 1_000)} s after ${how}`);
      }
    };
    const expectEnd = ({ name, end }: JobLife): void => {
      const own = jobs.filter(({ metadata }) => metadata.labels?.["life"] === name);
      if (end === "gone") return expect(own).toEqual([]);
      expect(own.length).toBeGreaterThanOrEqual(jobsPerLife);
      expect(new Set(own.map(outcomeOf))).toEqual(new Set([end]));
    };
    const linesAboutStuck = (): string[] =>
      scene.sidecar.log
        .split("\n")
        .filter((line) => line.includes("is stuck") && line.includes(`"key":"${scene.place.namespace}/`));

    beforeAll(async () => {
      progress(`starting Kubernetes 1.${kubernetesMinor()}`);
      scene = await startScene(plan.operators);
      progress(
        `the sidecar runs at ${scene.sidecar.urls.status}, and Prometheus at ${scene.monitoring.prometheus.url}`,
      );
    }, SETUP_MS);
    afterAll(() => scene?.[Symbol.asyncDispose]());

    test.each(["jobs", "cronjobs", "controllers"])("%s says that it is fine, without the sidecar", async (command) => {
      const kubeconfig = `--kubeconfig=${scene.cluster.kubeconfig()}`;
      const { code, stdout } = await stalewatch(command, kubeconfig, "--exit-code", "-o=json");
      const { conclusion, unknowns } = JSON.parse(stdout);
      progress(`${command}: ${conclusion} ${unknowns.join("; ")}`);
      expect({ code, conclusion, unknowns }).toEqual({ code: 0, conclusion: "fine", unknowns: [] });
    });

    describeIdle(() => scene, plan.idleSeconds);

    test("nothing is unknown while it is quiet", async () => {
      const { seconds, restartsAt } = plan.quiet;
      expectAllClear(await scene.health.observe("quiet", seconds, { during: [restartAt(restartsAt)] }));
    });

    test("nothing is unknown in a burst with a restart of all controllers", async () => {
      expectAllClear(await scene.health.observe("burst", 0, { during: [burst(scene, plan.burst)] }));
    });

    test("nothing is unknown while Jobs look stuck", async () => {
      const { seconds, restartsAt } = plan.load;
      const loading = load(scene.place, jobsPerLife, seconds).then((all) => (jobs = all));
      const during = [loading, restartAt(restartsAt), rollOut(scene.cluster, loading)];
      expectAllClear(await scene.health.observe("load", seconds, { during }));
      expect(linesAboutStuck()).toEqual([]);
    });

    test.each(healthyLives)("$name ends as $end", expectEnd);

    test("the CronJobs ran every minute", () => {
      const runs = jobs.filter(({ metadata }) => /^(allow|forbid)-\d+$/.test(metadata.name));
      expect(runs.length).toBeGreaterThanOrEqual(6); // limited by the history of each CronJob
    });

    test("the sidecar counts all Jobs", async () => {
      await eventually("the counts are equal", () => countsAllJobs(scene), { ...WAIT, timeoutMs: 120_000 });
    });

    test("the sidecar has read its target", async () => {
      const { cpuSeconds, maximumResidentBytes } = usageOf(scene.sidecar.pid);
      progress(
        `the sidecar has used ${cpuSeconds.toFixed(0)} s of CPU time and at most ${maximumResidentBytes >> 20} MiB`,
      );
      expect(await scene.monitoring.prometheus.query(`stalewatch_target_up{target="${TARGET}"} == 1`)).toHaveLength(1);
      const caches = (await cachesOf(scene.sidecar)).filter(({ target }) => target === TARGET);
      // Older versions of kube-controller-manager do not export the versions of their caches.
      if (kubernetesMinor() >= 37) expect(caches.length).toBeGreaterThan(50);
    });

    testRules(() => scene);

    let reported: ReadonlySet<string> = new Set();

    test("then each fault is found", async () => {
      const outcomes = await findFaults(scene, faultsOfThisVersion(), async () => {
        reported = await failJobs(scene, jobsPerLife);
      });
      jobs = await scene.place.jobs();
      for (const [fault, outcome] of outcomes) progress(lineOf(fault, outcome));
      progress(`alerts that fired: ${(await alertsSoFar(scene, "firing")).join(" ") || "none"}`);
      for (const [{ name: fault, freezes, alert }, { found, alerted }] of outcomes) {
        expect.soft(found, fault).toBeLessThanOrEqual(freezes ? DEAD_WATCH_SECONDS : PATIENCE_SECONDS);
        if (alert) expect.soft(alerted, `alert for ${fault}`).toBeLessThan(Infinity);
      }
    });

    test.each(failingLives)("$name ends as $end", expectEnd);

    test("Jobs that fail are reported as failed, and never as stuck", () => {
      const failed = jobs.filter((job) => outcomeOf(job).startsWith("Failed"));
      expect(reported).toEqual(new Set(failed.map(({ metadata }) => `job-failed ${metadata.name}`)));
      expect(linesAboutStuck()).toEqual([]);
    });
  });
}

async function countsAllJobs({ cluster, sidecar }: Scene): Promise<true> {
  const { objects } = await sidecar.api<{ objects: Record<string, number> }>("jobs");
  expect(objects["jobs"]).toBe((await cluster.raw.get("/apis/batch/v1/jobs")).items?.length);
  return true;
}

function lineOf({ name }: Fault, { found, alerted }: Outcome): string {
  const alert = Number.isFinite(alerted) ? `, alert after ${alerted.toFixed(0)} s` : "";
  return `${name}: ${Number.isFinite(found) ? `found after ${found.toFixed(0)} s` : "not found"}${alert}`;
}
