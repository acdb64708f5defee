import { expect, test } from "vitest";
import { LARGE } from "../../bench/load/runs.ts";
import { soak } from "./soak/suite.ts";

test("memory of the sidecar is the same in minutes 10 to 20 and 50 to 60 with 1,000 events per second", async () => {
  const { heap, resident, openFiles } = await soak(LARGE, 3_600);
  expect(heap).toBeLessThan(1.03);
  expect(resident).toBeLessThan(1.05);
  expect(openFiles).toBeLessThan(1.1);
});
