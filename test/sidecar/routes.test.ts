import { expect, it } from "vitest";
import type { JobsReport } from "../../src/jobs/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { addJob } from "../jobs/rig.ts";
import { startSidecar } from "./rig.ts";

it.each([
  ["", 3],
  ["?namespace=shop", 1],
  ["?namespace=shop&namespace=bank", 2],
  ["?namespace=empty", 0],
])("/api/v1/jobs%s counts %i Jobs", async (query, jobs) => {
  await using cluster = await EmbeddedCluster.start();
  for (const namespace of ["default", "shop", "bank"]) addJob(cluster, "export", { metadata: { namespace } });
  await using sidecar = await startSidecar(cluster);
  const { objects } = await sidecar.json<JobsReport>(`/api/v1/jobs${query}`);
  expect(objects["jobs"] ?? 0).toBe(jobs);
});
