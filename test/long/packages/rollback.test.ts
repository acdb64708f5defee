// The last release must be able to open the state directory of the checkout.
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster, OUTCOME_ANNOTATION, simulateJobs } from "../../../src/testing/index.ts";
import * as checkout from "../../sidecar/rig.ts";
import { createJob, MINUTE } from "../../sidecar/stories/workloads.ts";
import { LAST_RELEASE } from "../../side-by-side/corrected-results.ts";
import { buildRelease } from "../../side-by-side/history.ts";

it("the last release opens the state directory after a rollback, and the checkout opens it again", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "stalewatch-rollback-"));
  await buildRelease(LAST_RELEASE, join(folder.path, "release"));
  const release = (await import(join(folder.path, "release/test/sidecar/rig.ts"))) as typeof checkout;
  await using cluster = await EmbeddedCluster.start();
  simulateJobs(cluster);
  const options = { stateDir: folder.path, probeIntervalMs: 0 };
  const messagesOf = async (sidecar: checkout.Rig): Promise<string[]> => {
    await cluster.settle({ advance: 2_000 });
    await sidecar.get("metrics", "/metrics");
    const report = await sidecar.json<JobsReport>("/api/v1/jobs");
    await sidecar.stop();
    expect(JSON.stringify(report)).not.toContain("undefined");
    expect(sidecar.lines.filter(({ message }) => /saved|save /.test(message))).toEqual([]);
    return report.findings.map(({ object, message }) => `${object.name}: ${message}`).toSorted();
  };

  const first = await checkout.startSidecar(cluster, options);
  const stuck = { name: "late", annotations: { [OUTCOME_ANNOTATION]: "image-pull-fails" } };
  createJob(cluster, stuck, { activeDeadlineSeconds: 60, ttlSecondsAfterFinished: 0 });
  await cluster.settle({ advance: 2 * MINUTE });
  createJob(cluster, { name: "hook", annotations: { [OUTCOME_ANNOTATION]: "fails 1s" } }, { backoffLimit: 0 });
  await cluster.settle({ advance: 5_000 });
  for (const name of ["late", "hook"]) cluster.objects.delete(resources.jobs, name);
  const [hook, late] = await messagesOf(first);
  expect([hook, late]).toEqual([expect.stringContaining("code 1"), expect.stringContaining("deadline")]);

  expect(await messagesOf(await release.startSidecar(cluster, options))).toEqual([hook, late]);
  expect(await messagesOf(await checkout.startSidecar(cluster, options))).toEqual([hook, late]);
});
