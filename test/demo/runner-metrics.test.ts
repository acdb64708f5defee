import { expect, test } from "vitest";
import { skipOutcome } from "../../src/demo/runner-metrics.ts";

test.each([
  { jobs: 2, corrected: 3, skips: 1, outcome: "working" },
  { jobs: 3, corrected: 2, skips: 1, outcome: "working" },
  { jobs: 3, corrected: 3, skips: 0, outcome: "missed" },
  { jobs: 3, corrected: 3, skips: 1, outcome: "skipped" },
])("three runs with $jobs Jobs, $corrected corrected reads and $skips skips are $outcome", (facts) => {
  expect(skipOutcome(facts, { runs: 3, jobs: facts.jobs })).toBe(facts.outcome);
});
