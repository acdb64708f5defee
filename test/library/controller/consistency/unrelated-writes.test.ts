// Writes that look as if they concerned a cache, but for which no event will come.
import { Registry } from "prom-client";
import { expect, it } from "vitest";
import { InformerController } from "../../../../src/client-node.ts";
import { noopLog, sleep } from "../../../../src/library/base/index.ts";
import { Controller } from "../../../../src/library/controller/index.ts";
import { defineResource, resources } from "../../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../../src/testing/index.ts";
import { batchOf, informerOf } from "../../client-node/application.ts";
import { runs } from "../objects.ts";
import { Rig } from "../rig.ts";

const { configMaps, cronJobs } = resources;
const ref = { namespace: "shop", name: "x" };

it.each([
  ["labelSelector", (app) => `app=${app}`],
  ["fieldSelector", (app) => `metadata.name=${app}`],
])("a Job outside a controller's %s doesn't hold its objects", async (selector, selecting) => {
  await using cluster = await EmbeddedCluster.start();
  const batch = batchOf(cluster);
  const stop = new AbortController();
  const reconciled = [];
  const running = ["a", "b"].map((app) => {
    const query = { [selector]: selecting(app) };
    const path = (plural) => `/apis/batch/v1/${plural}?${new URLSearchParams(query).toString()}`;
    const jobs = informerOf(cluster, path("jobs"), () => batch.listJobForAllNamespaces(query));
    return new InformerController(app, {
      for: informerOf(cluster, path("cronjobs"), () => batch.listCronJobForAllNamespaces(query)),
      owns: [jobs],
      syncPeriod: 0,
      registry: new Registry(),
      env: { clock: cluster.clock, log: noopLog },
      async reconcile() {
        reconciled.push(app);
        await sleep(cluster.clock, app === "a" ? 10 : 50);
        if (app === "b" || jobs.list().length > 0) return;
        const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "main" }] } };
        const body = { metadata: { name: app, labels: { app } }, spec: { template } };
        await batch.createNamespacedJob({ namespace: "shop", body });
      },
    }).run(stop);
  });
  await cluster.settle({ advance: 1_000 });
  for (const app of ["a", "b"]) {
    const metadata = { namespace: "shop", name: app, labels: { app } };
    cluster.objects.create(cronJobs, { metadata, spec: { schedule: "@daily" } });
  }
  await cluster.settle({ advance: 1_000 });
  cluster.objects.patch(cronJobs, "shop/b", { metadata: { labels: { edited: "yes" } } });
  await cluster.settle({ advance: 1_000 });
  expect(reconciled.filter((app) => app === "b")).toHaveLength(2);
  stop.abort();
  await Promise.all([...running, cluster.settle({ advance: 60_000 })]);
});

it("removing the last finalizer of an object outside the selector makes no cache stale", async () => {
  await using rig = await Rig.make();
  const patch = { type: "merge", body: { metadata: { finalizers: null } } };
  const owns = [{ resource: configMaps, scope: { labelSelector: "app=a" } }];
  const reconcile = async ({ write }) => void (await write.patch(configMaps, ref, patch));
  await rig.run(new Controller("runner", { for: runs, owns, reconcile }));
  rig.cluster.objects.create(configMaps, { metadata: { ...ref, finalizers: ["example.com/cleanup"] } });
  rig.cluster.objects.delete(configMaps, ref);
  rig.createRun("one");
  await rig.settle(40_000);
  expect(rig.cluster.objects.get(configMaps, ref)).toBeUndefined();
  expect(rig.lines.filter(({ message }) => message.includes("stale"))).toEqual([]);
});

it("a delete in a version that isn't served doesn't hide the object", async () => {
  await using rig = await Rig.make();
  const old = defineResource({ group: "batch", version: "v1beta1", kind: "CronJob", resource: "cronjobs" });
  const seen = [];
  const reconcile = async ({ cached, write }) => {
    seen.push(await write.delete(old, ref).catch(({ status }) => status), cached(cronJobs).get(ref)?.metadata.name);
  };
  rig.cluster.objects.create(cronJobs, { metadata: ref, spec: { schedule: "@daily" } });
  await rig.run(new Controller("runner", { for: runs, owns: [cronJobs], reconcile }));
  rig.createRun("one");
  await rig.settle(1_000);
  expect(seen).toEqual([404, "x"]);
});

it("a delete leaves the dependents of an object with the finalizer orphan", async () => {
  await using rig = await Rig.make();
  const { objects } = rig.cluster;
  const { uid } = objects.create(configMaps, { metadata: { ...ref, finalizers: ["orphan"] } }).metadata;
  const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name: "x", uid }];
  objects.create(configMaps, { metadata: { namespace: "shop", name: "child", ownerReferences } });
  const reconcile = async ({ write }) => void (await write.delete(configMaps, ref));
  await rig.run(new Controller("runner", { for: runs, reconcile }));
  rig.createRun("one");
  await rig.settle(5_000);
  expect(objects.list(configMaps).map(({ metadata }) => metadata.name)).toEqual(["child"]);
});
