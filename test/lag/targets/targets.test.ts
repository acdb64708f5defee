import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { resources } from "../../../src/library/kube/index.ts";
import { PrometheusMeter } from "../../../src/library/telemetry/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { FakeTarget } from "../../sidecar/fake-target.ts";
import { type Scraper, startScraper } from "./scraper.ts";

let cluster: EmbeddedCluster;
let meter: PrometheusMeter;
let target: FakeTarget;
let scraper: Scraper;

beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  meter = new PrometheusMeter({ processMetrics: false, clock: cluster.clock });
  target = new FakeTarget(cluster.clock);
  target.store({ group: "batch", resource: "jobs", value: cluster.currentVersion() });
  target.store({ resource: "pods", value: cluster.currentVersion() });
  scraper = startScraper(cluster, [target.as("kcm")], { meter });
});
afterEach(async () => {
  await scraper[Symbol.asyncDispose]();
  await cluster[Symbol.asyncDispose]();
});

async function series(name: string): Promise<readonly string[]> {
  const lines = (await meter.scrape()).body.toString().split("\n");
  return lines.filter((line) => line.startsWith(`${name}{`));
}

const types = async (): Promise<readonly string[]> =>
  (await series("stalewatch_head_resource_version")).map((line) => /resource="(\w+)"/.exec(line)?.[1] ?? "");

describe("targets", () => {
  it("have no gauges after the end", async () => {
    await cluster.settle({ advance: 30_000 });
    expect(await series("stalewatch_target_up")).toHaveLength(1);
    await scraper[Symbol.asyncDispose]();
    for (const name of ["stalewatch_target_up", "stalewatch_target_measurement_status", "stalewatch_cache_state"])
      expect(await series(name)).toEqual([]);
  });

  it("have the name of their program, until they export another or end", async () => {
    const name = "stalewatch_target_program_info";
    await cluster.settle({ advance: 30_000 });
    // The name of its informers shows which component it is.
    const id = 'program_id="kube-system/kube-controller-manager"';
    expect(await series(name)).toEqual([`${name}{target="kcm",program="",${id}} 1`]);
    for (const program of ["orders", "billing"]) {
      target.more = `stalewatch_program_info{program="${program}"} 1\n`;
      await cluster.settle({ advance: 30_000 });
      expect(await series(name)).toEqual([`${name}{target="kcm",program="${program}",${id}} 1`]);
    }
    await scraper[Symbol.asyncDispose]();
    expect(await series(name)).toEqual([]);
  });

  it("keep the head watch of a resource type for ten minutes after its cache has disappeared", async () => {
    await cluster.settle({ advance: 20_000 });
    for (const resource of [resources.jobs, resources.pods]) {
      cluster.objects.create(resource, { metadata: { name: "a", namespace: "shop" } });
    }
    await cluster.settle({ advance: 10_000 });
    expect(await types()).toEqual(["jobs", "pods"]);
    const [removed] = target.stores.splice(1);
    await cluster.settle({ advance: 500_000 });
    if (removed) target.stores.push(removed); // within ten minutes
    await cluster.settle({ advance: 700_000 });
    expect(await types()).toEqual(["jobs", "pods"]);
    target.startedAt = 1_800_000_000; // a restart does not end the watches
    await cluster.settle({ advance: 700_000 });
    expect(await types()).toEqual(["jobs", "pods"]);
    target.stores.pop();
    await cluster.settle({ advance: 700_000 });
    expect(await types()).toEqual(["jobs"]);
  });
});
