import { expect, it } from "vitest";
import { InformerController } from "../../../src/client-node.ts";
import { noopLog } from "../../../src/library/base/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { RecordingTracer } from "../controller/recording.ts";
import { batchOf, fixedInformer } from "./application.ts";

it("a trace names the trigger, and describes a write of client-node", async () => {
  await using cluster = await EmbeddedCluster.start();
  const tracer = new RecordingTracer();
  const stop = new AbortController();
  await new InformerController("report", {
    for: fixedInformer(),
    reconcile: () =>
      batchOf(cluster)
        .deleteNamespacedJob({ namespace: "shop", name: "b", gracePeriodSeconds: 1 })
        .finally(() => stop.abort()),
    env: { tracer, log: noopLog },
  }).run(stop);
  expect(tracer.reconciles("report")[0]?.attributes["stalewatch.triggered_by"]).toEqual(["add jobs.v1.batch shop/a"]);
  expect(tracer.spans.find(({ name }) => name === "delete jobs")?.attributes).toMatchObject({
    "http.request.method": "DELETE",
    "http.response.status_code": 404,
    "server.address": "cluster.test",
    "server.port": 443,
    "url.full": "https://cluster.test/k8s/clusters/a/apis/batch/v1/namespaces/shop/jobs/b",
  });
});
