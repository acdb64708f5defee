import { expect, it } from "vitest";
import { rfc3339 } from "../../../../src/cluster/findings/index.ts";
import { expectedWithinMs, RecordOfRuns } from "../../../../src/cluster/objects/index.ts";
import { at, job } from "../../builders.ts";

const DAY = 86_400;

it.each([
  ["weekly work counts until its next run is overdue", [0, 7, 14], 10.5],
  ["irregular work counts for a day", [0, 4, 14], 1],
  ["hourly work counts for a day", [0, 1 / 24, 2 / 24], 1],
  ["a one-off Job counts for a day", [0], 1],
])("a failure of %s", (_, days, expected) => {
  const record = new RecordOfRuns("shop/Job/export-*");
  const runs = days.map((day) => {
    const time = rfc3339(at(Math.round(day * DAY)));
    const conditions = [
      { type: day === days.at(-1) ? "Failed" : "Complete", status: "True", lastTransitionTime: time },
    ];
    return job({ metadata: { name: `export-${day}`, creationTimestamp: time }, status: { conditions } });
  });
  for (const run of runs) record.add(run);
  expect(expectedWithinMs(job(), record)).toBe(expected * DAY * 1_000);
});
