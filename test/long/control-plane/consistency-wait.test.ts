import { expect, test } from "vitest";
import { clusterTools, describeReal, sampleOf, sharedCluster } from "../../real/harness/index.ts";
import { runExample } from "../../real/read-your-writes/example.ts";

describeReal("the consistency gate with watches that are 500 ms late", clusterTools, () => {
  test("ends a wait with the event, not with the fallback interval", async () => {
    const { page } = await runExample(sharedCluster(), "");
    const labels = { controller: "example", group: "coordination.k8s.io", resource: "leases" };
    const waits = sampleOf(page, "stale_sync_wait_seconds_count", labels);
    const waited = sampleOf(page, "stale_sync_wait_seconds_sum", labels);
    expect(waited / waits).toBeLessThan(5);
  });
});
