import { expect, it } from "vitest";
import { rfc3339 } from "../../../src/cluster/findings/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { startSidecar } from "../../sidecar/rig.ts";
import { addJob } from "../rig.ts";

it.each([
  ["links to the other problem of its workload", "sync-", ["default/Job/sync-*/job-failed"]],
  ["doesn't link to the problem of another workload", "export-", []],
])("the row of a Job whose deletion is blocked %s", async (_, generateName, expected) => {
  await using cluster = await EmbeddedCluster.start();
  const finished = (type: string): object => ({
    conditions: [{ type, status: "True", lastTransitionTime: rfc3339(cluster.clock.now()) }],
  });
  const metadata = { generateName: "sync-", finalizers: ["example.com/hold"] };
  addJob(cluster, "sync-x7k2p", { metadata, status: finished("Complete") });
  cluster.objects.delete(resources.jobs, "sync-x7k2p");
  await cluster.settle({ advance: 3_600_000 });
  addJob(cluster, `${generateName}b4n9q`, { metadata: { generateName }, status: finished("Failed") });
  await using sidecar = await startSidecar(cluster, { probeIntervalMs: 0 });
  await cluster.settle({ advance: 5_000 });
  const { body } = await sidecar.get("status", "/?finding=default/Job/sync-*/job-deletion-blocked");
  expect(body).toContain("example.com/hold");
  const links = body.matchAll(/Also: <a href="[^"]*finding=([^"&]+)/g);
  expect([...new Set(Array.from(links, ([, id = ""]) => decodeURIComponent(id)))]).toEqual(expected);
});
