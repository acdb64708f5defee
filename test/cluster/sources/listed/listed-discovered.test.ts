import { expect, test } from "vitest";
import { ListedDiscovered } from "../../../../src/cluster/sources/listed/listed-discovered.ts";
import { defineResource, KubeClient } from "../../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../../src/testing/index.ts";

test("a type whose list has failed isn't watched", async () => {
  await using cluster = await EmbeddedCluster.start();
  const { clock } = cluster;
  const widgets = defineResource({ group: "example.com", version: "v1", kind: "Widget", resource: "widgets" });
  cluster.register(widgets);
  cluster.faults.failRequests({ match: { resource: "widgets", verb: "list" }, status: 400 });
  const client = new KubeClient({ transport: cluster.transport(), env: { clock } });
  const listed = new ListedDiscovered({ client, namespaces: [], timeoutMs: 5_000, clock });
  listed.update([widgets], { observer: {}, keptLabels: [] });
  await listed.read();
  const [{ type }] = listed.unreadable();
  await listed.watch(type, new AbortController().signal);
  expect(cluster.openWatches()).toBe(0);
});
