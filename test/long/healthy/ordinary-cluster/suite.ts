import { afterAll, beforeAll, expect, test } from "vitest";
import { clusterTools, describeReal, kubernetesMinor, pause, usageOf } from "../../../real/harness/index.ts";
import { TARGET } from "../../delays/lag-proof/proof.ts";
import { type Fault, faultsOfThisVersion, findFaults, type Outcome, PATIENCE_SECONDS } from "./faults.ts";
import { cachesOf, HealthWatch, type Phase, progress } from "./health.ts";
import { keepBusy, type Scene, startScene } from "./scene.ts";

interface PhasePlan {
  readonly seconds: number;
  /** The seconds at which the next API server restarts. */
  readonly restartsAt: readonly number[];
}

export interface OrdinaryOptions {
  readonly quiet: PhasePlan;
  readonly busy: PhasePlan & { readonly jobEveryMs: number };
}

/** From the first change that the watch has missed. */
const DEAD_WATCH_SECONDS = 150;
const SETTLE_MS = 180_000;
const SETUP_MS = 900_000;
/** The default of a pod. Every other restart is a crash instead. */
const GRACE_MS = 30_000;

/** A healthy cluster gets an all-clear and no alert while its API servers restart. Afterwards, each fault is found. */
export function describeOrdinaryCluster({ quiet, busy }: OrdinaryOptions): void {
  const name = `an ordinary cluster, quiet for ${quiet.seconds} s and busy for ${busy.seconds} s`;
  describeReal(name, [...clusterTools, "prometheus", "prometheus-alertmanager"], () => {
    const summary: string[] = [];
    let scene: Scene;
    let health: HealthWatch;
    let restarts = 0;

    const report = (text: string): void => {
      summary.push(text);
      progress(text);
    };
    const restartAt = async (seconds: readonly number[]): Promise<void> => {
      const from = Date.now();
      for (const at of seconds) {
        await pause(Math.max(0, from + at * 1_000 - Date.now()));
        const { apiServers } = scene.cluster;
        const index = restarts % apiServers.length;
        const graceMs = restarts++ % 2 === 0 ? 0 : GRACE_MS;
        const began = Date.now();
        await health.excuse(async () => {
          await apiServers[index]?.kill(graceMs);
          await apiServers[index]?.start();
        });
        const how = graceMs === 0 ? "SIGKILL" : "SIGTERM";
        report(`API server ${index + 1} was ready ${Math.round((Date.now() - began) / 1_000)} s after ${how}`);
      }
    };
    /** Waits for all parts even if one fails, so that the next test does not overlap with them. */
    const expectAllClear = async (observing: Promise<Phase>, ...others: readonly Promise<void>[]): Promise<void> => {
      const ends = Promise.allSettled(others);
      const phase = await observing;
      report(phase.summary);
      expect.soft((await ends).filter(({ status }) => status === "rejected")).toEqual([]);
      expect.soft(phase.violations).toEqual([]);
      expect(phase.judged).toBeGreaterThan(0);
    };
    const alerts = async (state: string): Promise<string[]> => {
      const series = await scene.monitoring.prometheus.query(`count_over_time(ALERTS{alertstate="${state}"}[1d])`);
      return series.map(({ metric }) => JSON.stringify(metric));
    };

    beforeAll(async () => {
      progress(`starting Kubernetes 1.${kubernetesMinor()}`);
      scene = await startScene();
      progress(
        `the sidecar runs at ${scene.sidecar.urls.status}, and Prometheus at ${scene.monitoring.prometheus.url}`,
      );
      health = new HealthWatch(scene.sidecar);
      await health.settle(SETTLE_MS);
    }, SETUP_MS);
    afterAll(async () => {
      progress(`summary of ${name}:\n${summary.join("\n")}`);
      await scene?.[Symbol.asyncDispose]();
    });

    test("nothing is unknown while it is quiet", { timeout: timeoutOf(quiet) }, async () => {
      await expectAllClear(health.observe("quiet", quiet.seconds), restartAt(quiet.restartsAt));
    });

    test("nothing is unknown while it is busy", { timeout: timeoutOf(busy) }, async () => {
      const observing = health.observe("busy", busy.seconds);
      await expectAllClear(observing, restartAt(busy.restartsAt), keepBusy(scene.cluster, busy.jobEveryMs, observing));
    });

    test("the sidecar has read its target", async () => {
      const { cpuSeconds, maximumResidentBytes } = usageOf(scene.sidecar.pid);
      report(
        `the sidecar has used ${cpuSeconds.toFixed(0)} s of CPU time and at most ${maximumResidentBytes >> 20} MiB`,
      );
      expect(await scene.monitoring.prometheus.query(`stalewatch_target_up{target="${TARGET}"} == 1`)).toHaveLength(1);
      const caches = (await cachesOf(scene.sidecar)).filter(({ target }) => target === TARGET);
      // Older versions of kube-controller-manager do not export the versions of their caches.
      if (kubernetesMinor() >= 36) expect(caches.length).toBeGreaterThan(50);
    });

    test("no alert has fired, not even during a restart", async () => {
      const [pending, firing] = [await alerts("pending"), await alerts("firing")];
      report(`alerts that fired: ${firing.join(" ") || "none"}. Pending at some time: ${pending.join(" ") || "none"}`);
      expect(firing).toEqual([]);
    });

    test("then each fault is found", { timeout: PATIENCE_SECONDS * 1_000 + SETUP_MS }, async () => {
      const outcomes = await findFaults(scene, faultsOfThisVersion());
      for (const [fault, outcome] of outcomes) report(lineOf(fault, outcome));
      report(`alerts that fired: ${(await alerts("firing")).join(" ") || "none"}`);
      for (const [{ name: fault, freezes, alert }, { found, alerted }] of outcomes) {
        expect.soft(found, fault).toBeLessThanOrEqual(freezes ? DEAD_WATCH_SECONDS : PATIENCE_SECONDS);
        if (alert) expect.soft(alerted, `alert for ${fault}`).toBeLessThan(Infinity);
      }
    });
  });
}

function timeoutOf({ seconds }: PhasePlan): number {
  return 3 * seconds * 1_000 + SETUP_MS;
}

function lineOf({ name }: Fault, { found, alerted }: Outcome): string {
  const alert = Number.isFinite(alerted) ? `, alert after ${alerted.toFixed(0)} s` : "";
  return `${name}: ${Number.isFinite(found) ? `found after ${found.toFixed(0)} s` : "not found"}${alert}`;
}
