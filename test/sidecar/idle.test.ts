import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { Controller } from "../../src/library/controller/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { Manager } from "../../src/library/manager/index.ts";
import { ruleFile } from "../../src/alerting/index.ts";
import type { SidecarOptions } from "../../src/sidecar/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { startSidecar } from "./rig.ts";

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

async function samplesOf(options: Partial<SidecarOptions> = {}): Promise<readonly string[]> {
  await using sidecar = await startSidecar(cluster, options);
  const { body } = await sidecar.get("metrics", "/metrics");
  return body.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
}

/** Alerts also cover controllers that are written with the library. */
async function samplesOfManager(): Promise<readonly string[]> {
  const writer = new Controller("writer", { for: resources.jobs, reconcile: () => {} });
  const manager = new Manager({ controllers: [writer], cluster: cluster.connect(), metricsBindAddress: "127.0.0.1:0" });
  const running = manager.run({ signal: new AbortController().signal });
  const { metrics } = await manager.whenListening();
  await cluster.settle();
  const text = await (await fetch(`${metrics}/metrics`)).text();
  await manager[Symbol.asyncDispose]();
  await running;
  return text.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
}

describe("/metrics of an idle sidecar", () => {
  it("has fewer than 800 series, and fewer than 250 more for the controllers of the cluster", async () => {
    const { true: controllers = [], false: others = [] } = Object.groupBy(await samplesOf(), (sample) =>
      String(/^stalewatch_controller_|"stalewatch-profiles"|group="apps"/.test(sample)),
    );
    expect(others.length).toBeLessThan(800);
    expect(controllers.length).toBeLessThan(250);
  });

  it("exports every counter that an alert needs, before it increases", async () => {
    const samples = [...(await samplesOf()), ...(await samplesOfManager())];
    const exported = new Set(samples.map((line) => /^\w+/.exec(line)?.[0]));
    const needed = ruleFile()
      .groups.flatMap(({ rules }) => rules)
      .flatMap(({ expr }) => expr.match(/\b[a-z]\w+_total\b/g) ?? [])
      .filter((name) => !/^(apiserver|capi)_|_controller_stale_sync_skips_total$/.test(name)); // other programs export these
    expect(needed).toContain("stale_sync_skips_total");
    expect(needed.filter((name) => !exported.has(name))).toEqual([]);
  });

  it("exports no series for intervals and writes that its own controllers never use", async () => {
    const samples = await samplesOf();
    expect(samples.filter((line) => /RetryBase|GateRequeue|^stale_sync|_recorded_events_total/.test(line))).toEqual([]);
  });
});
