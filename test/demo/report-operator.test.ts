import { expect, test } from "vitest";
import { installReports, keepReporting, OPERATOR_USERS } from "../../src/demo/report-operator.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";

const reports = { group: "example.com", resource: "reports" };
const log = { debug() {}, info() {}, warn() {}, error() {}, child: () => log };

test("the demo keeps editing its Report, and goes on if the user deletes it", async () => {
  await using cluster = await EmbeddedCluster.start({ users: OPERATOR_USERS });
  installReports(cluster);
  const { metadata } = cluster.objects.create(reports, { metadata: { namespace: "shop", name: "sales" } });
  await using _ = keepReporting(cluster, log);
  await cluster.settle({ advance: 45_000 });
  expect(cluster.objects.get(reports, metadata)).toMatchObject({ spec: { edition: 2 } });
  cluster.objects.delete(reports, metadata);
  await cluster.settle({ advance: 45_000 });
  expect(cluster.objects.list(reports)).toEqual([]);
});
