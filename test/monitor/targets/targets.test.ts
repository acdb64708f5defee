import { describe, expect, it } from "vitest";
import { resolveEnv } from "../../../src/runtime/base/index.ts";
import { Discovery, KubeClient, resources } from "../../../src/runtime/kube/index.ts";
import { HeadSet } from "../../../src/monitor/lag/index.ts";
import { Targets } from "../../../src/monitor/targets/index.ts";
import { PrometheusMeter } from "../../../src/runtime/telemetry/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { FakeTarget } from "../sidecar/fake-target.ts";

/** Scrapes a target with caches of Jobs and pods until `stop`. */
async function rig() {
  const cluster = await EmbeddedCluster.start();
  const meter = new PrometheusMeter({ processMetrics: false, clock: cluster.clock });
  const env = resolveEnv({ clock: cluster.clock, meter });
  const client = new KubeClient({ transport: cluster.transport(), env });
  const target = new FakeTarget(cluster.clock);
  const heads = new HeadSet({ client, probeIntervalMs: 15_000, env });
  const discovery = new Discovery({ transport: cluster.transport(), env });
  const targets = new Targets({ heads, env, discovery, targets: [target.as("kcm")], intervalMs: 15_000 });
  const stop = new AbortController();
  const running = Promise.all([discovery, heads, targets].map((part) => part.run({ signal: stop.signal })));
  for (const [group, resource] of [
    ["batch", "jobs"],
    ["", "pods"],
  ] as const) {
    target.store({ group, resource, value: cluster.currentVersion() });
  }
  return {
    cluster,
    target,
    heads,
    targets,
    series: async (name: string): Promise<readonly string[]> =>
      (await meter.scrape()).body
        .toString()
        .split("\n")
        .filter((line) => line.startsWith(`${name}{`)),
    stop: async (): Promise<void> => {
      stop.abort();
      await cluster.settle({ advance: 1_000 });
      await running;
    },
    [Symbol.asyncDispose]: async (): Promise<void> => {
      stop.abort();
      await cluster.settle({ advance: 1_000 });
      await running;
      await cluster[Symbol.asyncDispose]();
    },
  };
}

describe("targets", () => {
  it("have no gauges after the end", async () => {
    await using run = await rig();
    await run.cluster.settle({ advance: 30_000 });
    expect(await run.series("stalewatch_target_up")).toHaveLength(1);
    await run.stop();
    for (const name of ["stalewatch_target_up", "stalewatch_target_measurement_status", "stalewatch_cache_state"])
      expect(await run.series(name)).toEqual([]);
  });

  it("keep the head watch of a resource type for ten minutes after its cache has disappeared", async () => {
    await using run = await rig();
    const types = async (): Promise<readonly string[]> =>
      (await run.series("stalewatch_head_resource_version")).map((line) => /resource="(\w+)"/.exec(line)?.[1] ?? "");
    await run.cluster.settle({ advance: 20_000 });
    for (const resource of [resources.jobs, resources.pods]) {
      run.cluster.objects.create(resource, { metadata: { name: "a", namespace: "shop" } });
    }
    await run.cluster.settle({ advance: 10_000 });
    expect(await types()).toEqual(["jobs", "pods"]);
    const [removed] = run.target.stores.splice(1);
    await run.cluster.settle({ advance: 500_000 });
    if (removed) run.target.stores.push(removed); // within ten minutes
    await run.cluster.settle({ advance: 700_000 });
    expect(await types()).toEqual(["jobs", "pods"]);
    run.target.startedAt = 1_800_000_000; // a restart does not end the watches
    await run.cluster.settle({ advance: 700_000 });
    expect(await types()).toEqual(["jobs", "pods"]);
    run.target.stores.pop();
    await run.cluster.settle({ advance: 700_000 });
    expect(await types()).toEqual(["jobs"]);
  });
});
