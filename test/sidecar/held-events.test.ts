import { expect, test } from "vitest";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { Runs } from "../jobs/run-histories.ts";
import { type Rig, startSidecar } from "./rig.ts";

/** Versions, lag, response times and what it knows about runs. */
const MEASURED = /^(store_resource_version|stalewatch_(cache_lag|controller_response|job_|cronjob_)\w*)[{ ]/;

async function measuredBy(sidecar: Rig): Promise<readonly string[]> {
  const { body } = await sidecar.get("metrics", "/metrics");
  // Leases are polled instead of held, so their cache has its own version and bounds.
  return body
    .split("\n")
    .filter((line) => MEASURED.test(line) && !line.includes('resource="leases"'))
    .toSorted();
}

async function reportsOf(sidecar: Rig): Promise<readonly unknown[]> {
  return [await sidecar.json("/api/v1/jobs?all=true"), await sidecar.json("/api/v1/cronjobs")];
}

test.for([
  ["in the middle of a run", 16 + 11],
  ["after two runs", 2 * 16],
] as const)("%s, metrics and reports are the same with and without holding", async ([, steps]) => {
  await using cluster = await EmbeddedCluster.start();
  await cluster.settle({ advance: 1_000 });
  const runs = new Runs(cluster, "export");
  await using prompt = await startSidecar(cluster, { holdsRoutine: false });
  await using holding = await startSidecar(cluster);
  await cluster.settle({ advance: 10_000 });
  for (let step = 0; step < steps; step += 1) {
    runs.next();
    await cluster.settle({ advance: 500 });
  }
  expect(await reportsOf(holding)).toEqual(await reportsOf(prompt));
  const measured = await measuredBy(holding);
  expect(measured).toEqual(await measuredBy(prompt));
  expect(measured).toContain('stalewatch_controller_response_seconds_count{controller="default-scheduler"} 4');
  expect(measured.filter((line) => line.startsWith("store_resource_version")).length).toBeGreaterThan(3);
});

test.for([
  { started: 200, scraped: ["200"] },
  { started: 201, scraped: [] },
])("of $started new Jobs, a scrape has $scraped, and the API all", async ({ started, scraped }) => {
  await using cluster = await EmbeddedCluster.start();
  const series = Array.from({ length: started }, (_, at) => new Runs(cluster, `export-${at}`));
  await using sidecar = await startSidecar(cluster);
  await cluster.settle({ advance: 10_000 });
  for (const runs of series) runs.next();
  await cluster.settle({ advance: 500 });
  const { body } = await sidecar.get("metrics", "/metrics");
  expect(body.match(/(?<=^stalewatch_running_jobs\S* )\d+/gm) ?? []).toEqual(scraped);
  expect(await sidecar.json("/api/v1/jobs")).toMatchObject({ objects: { jobs: started } });
});
