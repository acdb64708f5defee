import { expect, test } from "vitest";
import { LARGE } from "../../../bench/load/runs.ts";
import { soak } from "./soak/suite.ts";

// The history of each CronJob grows until minute 21, when it has ten runs.
test("memory of the sidecar is the same in minutes 22 to 32 and 50 to 60 with 1,000 events per second", async () => {
  const { heap, resident, openFiles } = await soak(LARGE, 3_600);
  expect(heap).toBeLessThan(1.02);
  expect(resident).toBeLessThan(1.035);
  expect(openFiles).toBeLessThan(1.1);
});
