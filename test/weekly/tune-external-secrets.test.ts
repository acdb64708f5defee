import { expect, test } from "vitest";
import type { Recommendation } from "../../src/runtime/tuning/index.ts";
import { freePort } from "../real/harness/daemon.ts";
import {
  clusterTools,
  Daemon,
  describeReal,
  eventually,
  pause,
  Prometheus,
  RealCluster,
  requireTool,
  stalewatch,
} from "../real/harness/index.ts";
import { forEach } from "../real/jobs.ts";
import { externalSecret, externalSecrets, SECRETS } from "../long/faults/silent-controllers/programs.ts";

const OBJECTS = 60;
const REFRESH_SECONDS = 30;

/** Prints what a user reads. Returns the ranking, and its first answer. */
async function tune({ url }: Prometheus): Promise<{ table: string; answer: Recommendation | undefined }> {
  const run = async (...args: string[]): Promise<string> =>
    (await stalewatch("tune", `--prometheus=${url}`, ...args)).stdout;
  const [table, details, json] = await Promise.all([run(), run("externalsecret"), run("--output=json")]);
  console.log(`${table}\n${details}`);
  const { controllers } = JSON.parse(json) as { controllers: Recommendation[] };
  return { table, answer: controllers[0] };
}

function deviation(measured: { readonly value: number } | undefined, truth: number): number {
  return Math.abs((measured?.value ?? 0) / truth - 1);
}

describeReal("stalewatch tune on external-secrets", [...clusterTools, "prometheus", ...externalSecrets.tools], () => {
  test("finds the refresh interval, and names retries as the load while the store fails", async () => {
    await using cluster = await RealCluster.start({ controllerManager: false });
    await externalSecrets.install(cluster);
    // Its failing object would add retries to the healthy phase.
    await cluster.raw.exchange("DELETE", `${SECRETS}/externalsecrets`);
    await forEach(Array.from({ length: OBJECTS }).keys(), (at) =>
      cluster.raw.post(
        `${SECRETS}/externalsecrets`,
        externalSecret(`secret-${at}`, { refreshInterval: `${REFRESH_SECONDS}s` }),
      ),
    );
    const address = `127.0.0.1:${await freePort()}`;
    await using prometheus = await Prometheus.start({ targets: [address] });
    await using _program = new Daemon({
      name: "external-secrets",
      command: requireTool("external-secrets"),
      args: [`--metrics-addr=${address}`],
      directory: cluster.directory,
      env: { KUBECONFIG: cluster.kubeconfig() },
    });
    const ready = async (status: string): Promise<boolean> =>
      (await prometheus.query(`externalsecret_status_condition{condition="Ready",status="${status}"} == 1`)).length ===
      OBJECTS;
    await eventually("all are synced", () => ready("True"), { timeoutMs: 120_000, everyMs: 1_000 });
    await pause(6 * REFRESH_SECONDS * 1_000);
    const healthy = await tune(prometheus);
    expect(healthy.answer).toMatchObject({ controller: "externalsecret", limit: null });
    expect(healthy.answer).toMatchObject({ missing: [], syncPeriodSeconds: 36_000, load: { largest: "requeues" } });
    expect(deviation(healthy.answer?.inputs.requeueAfterSeconds, REFRESH_SECONDS)).toBeLessThan(0.15);
    expect(deviation(healthy.answer?.inputs.objects, OBJECTS)).toBeLessThan(0.15);

    await cluster.raw.patch(`${SECRETS}/secretstores/fake`, {
      spec: { provider: { fake: { data: [{ key: "other", value: "b" }] } } },
    });
    await eventually("all fail", () => ready("False"), { timeoutMs: 120_000, everyMs: 1_000 });
    // The load describes the last 120 scrapes.
    await pause(70_000);
    const failing = await tune(prometheus);
    expect(failing.table).toMatch(/^CONTROLLER .*\nexternalsecret +errors .* retries .* fix the errors$/m);
    expect(failing.answer).toMatchObject({ apply: null, load: { largest: "retries" } });
  }, 480_000);
});
