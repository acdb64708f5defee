// Compares the scrape of a sidecar with golden/shop.txt, which says why each value is right. No command rewrites that file.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { addJob, addPod } from "../jobs/rig.ts";
import { startSidecar } from "./rig.ts";

const namespace = "shop";
const SUCCESS = { phase: "Succeeded", count: "succeeded", condition: { type: "Complete" } };
const FAILURE = { phase: "Failed", count: "failed", condition: { type: "Failed", reason: "BackoffLimitExceeded" } };

/** Plays the first 430 seconds of 2026, and returns the last scrape. The earlier scrapes must leave no series behind. */
async function scrapeOfShop(): Promise<string> {
  await using cluster = await EmbeddedCluster.start();
  const { objects, clock } = cluster;
  const startedAt = clock.now();
  const now = (): string => new Date(clock.now()).toISOString().replace(".000", "");
  const cronJob = { namespace, name: "export" };
  const { uid } = objects.create(resources.cronJobs, {
    metadata: cronJob,
    spec: { schedule: "*/2 * * * *", timeZone: "UTC" },
  }).metadata;
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name: "export", uid, controller: true }];
  await using sidecar = await startSidecar(cluster);

  async function scrapeAt(second: number): Promise<string> {
    await cluster.settle({ advance: startedAt + second * 1_000 - clock.now() });
    return (await sidecar.get("metrics", "/metrics")).body;
  }

  function start(name: string, metadata: object = {}, status: object = {}): void {
    const job = addJob(cluster, name, {
      metadata: { namespace, ...metadata },
      status: { startTime: now(), active: 1 },
    });
    addPod(cluster, name, job.uid, {
      metadata: { namespace },
      spec: { nodeName: "node" },
      status: { startTime: now(), ...status },
    });
  }

  async function run(name: string, from: number, until: number, exitCode: number): Promise<void> {
    await scrapeAt(from);
    start(name, { ownerReferences });
    objects.patch(resources.cronJobs, cronJob, { status: { lastScheduleTime: now() } });
    const { phase, condition, count } = exitCode === 0 ? SUCCESS : FAILURE;
    await scrapeAt(until - 2);
    const containerStatuses = [{ name: "main", state: { terminated: { exitCode, finishedAt: now() } } }];
    objects.patch(resources.pods, { namespace, name: `${name}-x` }, { status: { phase, containerStatuses } });
    await scrapeAt(until);
    const conditions = [{ ...condition, status: "True", lastTransitionTime: now() }];
    objects.patch(resources.jobs, { namespace, name }, { status: { active: null, [count]: 1, conditions } });
  }

  await scrapeAt(10);
  start("works");
  const waiting = { reason: "CreateContainerConfigError", message: 'configmap "prices" not found' };
  start("no-config", {}, { phase: "Pending", containerStatuses: [{ name: "main", state: { waiting } }] });
  await run("export-29453762", 120, 140, 0);
  await run("export-29453764", 243, 270, 0);
  await run("export-29453766", 360, 405, 3);
  return await scrapeAt(430);
}

function linesOf(text: string): string[] {
  return text.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
}

it("a scrape has the values that follow from what has happened in the cluster", async () => {
  const expected = linesOf(readFileSync(join(import.meta.dirname, "golden/shop.txt"), "utf8"));
  const prefixes = expected.filter((line) => line.endsWith("*")).map((line) => line.slice(0, -1));
  const actual = linesOf(await scrapeOfShop())
    .filter((line) => !line.endsWith(" 0"))
    .map((line) => prefixes.find((prefix) => line.startsWith(prefix))?.concat("*") ?? line);
  expect([...new Set(actual)].toSorted()).toEqual(expected.toSorted());
});
