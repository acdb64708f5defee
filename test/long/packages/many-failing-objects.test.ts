import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { ControllersReport } from "../../../src/controllers/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { sampleOf, samplesOf, Sidecar, usageOf } from "../../real/harness/index.ts";

const COUNT = 10_000;
/** The chart's default. */
const MEMORY_LIMIT = 512 << 20;
const CAUSES = ["the secret is missing", "the bucket denies access", "the quota is used up"];

test("the sidecar stays within its memory limit with 10,000 failing objects, and says what it left out", async () => {
  await using cluster = await EmbeddedCluster.start({ http: true });
  const widgets = { group: "example.com", version: "v1", kind: "Widget", resource: "widgets" };
  cluster.register({ ...widgets, subresources: ["status"] });
  const lastTransitionTime = new Date(Date.now() - 2 * 3_600_000).toISOString();
  for (let index = 0; index < COUNT; index++) {
    const message = `cannot apply widget-${index}: ${CAUSES[index % 3]}. ${"See the log for details. ".repeat(12)}`;
    const conditions = [
      { type: "Ready", status: "False", reason: `ApplyFailed${index % 3}`, message, lastTransitionTime },
    ];
    const metadata = { namespace: `team-${index % 200}`, name: `widget-${index}` };
    cluster.objects.create(widgets, { metadata, spec: {}, status: { observedGeneration: 1, conditions } });
  }
  const kubeconfig = join(folderOf({}), "kubeconfig");
  writeFileSync(kubeconfig, cluster.kubeconfig());
  await using sidecar = await Sidecar.start({ kubeconfig });
  const omitted = async () => sampleOf(await sidecar.metrics(), "stalewatch_object_failing_omitted_objects", {});
  await expect.poll(omitted, { timeout: 120_000, interval: 1_000 }).toBe(COUNT - 5_000);
  const before = usageOf(sidecar.pid).cpuSeconds;
  for (let scrape = 0; scrape < 20; scrape++) await sidecar.metrics();
  const cpuMs = (usageOf(sidecar.pid).cpuSeconds - before) * 50;
  expect(samplesOf(await sidecar.metrics(), "stalewatch_object_alert_since_timestamp_seconds", {})).toHaveLength(200);
  const { failingObjects, failingGroups } = await sidecar.api<ControllersReport>("controllers");
  expect([failingObjects.length, failingGroups.reduce((sum, { count }) => sum + count, 0)]).toEqual([500, COUNT]);
  const page = await (await fetch(`${sidecar.urls.status}/?show=objects&q=widget-9999`)).text();
  expect(page).toContain("team-199/widget-9999");
  const { maximumResidentBytes } = usageOf(sidecar.pid);
  console.log(`a peak of ${maximumResidentBytes >> 20} MiB, and ${Math.round(cpuMs)} ms of CPU time per scrape`);
  expect(maximumResidentBytes).toBeLessThan(MEMORY_LIMIT);
}, 300_000);
