// What a process has recorded is a state of its modules, so vitest.config.ts gives this file its own.
import { Registry } from "prom-client";
import { expect, it } from "vitest";
import { InformerController } from "../../../src/client-node.ts";
import { noopLog } from "../../../src/library/base/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { batchOf, informerOf } from "./application.ts";

const namespace = "shop";

async function warningsOf(change: "labels" | "status" | "job", reconcile: (create: () => unknown) => unknown) {
  await using cluster = await EmbeddedCluster.start();
  const { objects } = cluster;
  const batch = batchOf(cluster, false);
  const [listCronJobs, listJobs] = [() => batch.listCronJobForAllNamespaces(), () => batch.listJobForAllNamespaces()];
  const cronJobs = informerOf(cluster, "/apis/batch/v1/cronjobs", listCronJobs);
  const jobs = informerOf(cluster, "/apis/batch/v1/jobs", listJobs);
  const warnings: string[] = [];
  const controller = new InformerController("report", {
    for: cronJobs,
    owns: [jobs],
    reconcile: () => reconcile(() => batchOf(cluster)),
    registry: new Registry(),
    env: { clock: cluster.clock, log: { ...noopLog, warn: (message) => void warnings.push(message) } },
  });
  const { uid } = objects.create(resources.cronJobs, {
    metadata: { name: "a", namespace },
    spec: { schedule: "@daily" },
  }).metadata;
  const stop = new AbortController();
  const running = controller.run(stop);
  await cluster.settle({ advance: 1_000 });
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name: "a", uid, controller: true }];
  for (const name of ["x", "y"]) {
    const patch = change === "status" ? { status: { active: [{ name }] } } : { metadata: { labels: { name } } };
    if (change === "job") objects.create(resources.jobs, { metadata: { name, namespace, ownerReferences } });
    else objects.patch(resources.cronJobs, `${namespace}/a`, patch);
    await cluster.settle({ advance: 1_000 });
  }
  stop.abort();
  await Promise.all([running, cluster.settle({ advance: 1_000 })]);
  return warnings;
}

it("a controller is warned when a Job or a status appears while no client records, and not before", async () => {
  const warned = ["Reconciles cannot wait for their own writes"];
  expect(await warningsOf("labels", () => {})).toEqual([]);
  expect(await warningsOf("status", () => {})).toEqual(warned);
  expect(await warningsOf("job", () => {})).toEqual(warned);
  expect(await warningsOf("job", (createClient) => createClient())).toEqual([]);
});
