import { expect, onTestFinished, test } from "vitest";
import { startCronJob } from "../../src/demo/routine.ts";
import { resources } from "../../src/index.ts";
import { EmbeddedCluster, simulateJobs } from "../../src/testing/index.ts";

test("the status of the healthy CronJob always shows that its last run is active or has succeeded", async () => {
  await using cluster = await EmbeddedCluster.start();
  onTestFinished(simulateJobs(cluster));
  using _ = startCronJob(cluster);
  const states: string[] = [];
  cluster.objects.onChange(resources.cronJobs, ({ object: { status } }) => {
    const { active = [], lastScheduleTime = "", lastSuccessfulTime = "" } = status;
    states.push(`${active.length} active, ${lastSuccessfulTime >= lastScheduleTime ? "succeeded" : "open"}`);
  });
  await cluster.settle({ advance: 180_000 });
  expect(states.slice(0, 4)).toEqual([
    "1 active, open",
    "0 active, succeeded",
    "1 active, open",
    "0 active, succeeded",
  ]);
});
