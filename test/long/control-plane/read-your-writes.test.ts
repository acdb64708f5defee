import { expect, test } from "vitest";
import { clusterTools, describeReal, sampleOf, sharedCluster } from "../../real/harness/index.ts";
import { owners, runExample } from "./read-your-writes/example.ts";

/** Each test makes four writes per owner. */
const SLOW = { timeout: 400_000 };
/** Minimum number of owners whose update arrives before the child. On a busy machine, some arrive later. */
const early = owners / 4;

describeReal("the consistency gate with watches that are 500 ms late", clusterTools, () => {
  test("if enabled, each owner has exactly one child, and metrics count the skipped reconciles", SLOW, async () => {
    const { children, page } = await runExample(sharedCluster(), "");
    expect([...children.values()]).toEqual(Array.from({ length: owners }, () => 1));
    const labels = { controller: "example", group: "coordination.k8s.io", resource: "leases" };
    const skips = sampleOf(page, "stale_sync_skips_total", labels);
    const waits = sampleOf(page, "stale_sync_wait_seconds_count", labels);
    const waited = sampleOf(page, "stale_sync_wait_seconds_sum", labels);
    expect(skips).toBeGreaterThanOrEqual(early);
    expect(waits).toBeGreaterThanOrEqual(early);
    expect(waited / waits).toBeGreaterThan(0.05);
    expect(waited / waits, "a wait ends with the event, not with the fallback interval").toBeLessThan(5);
  });

  test("if disabled, the same controller creates duplicates", SLOW, async () => {
    const { children, page } = await runExample(sharedCluster(), "StaleControllerConsistencyConfigMap=false");
    expect(children.size).toBe(owners);
    expect([...children.values()].filter((count) => count > 1).length).toBeGreaterThanOrEqual(early);
    expect(sampleOf(page, "stale_sync_skips_total", { controller: "example", resource: "leases" })).toBe(0);
  });
});
